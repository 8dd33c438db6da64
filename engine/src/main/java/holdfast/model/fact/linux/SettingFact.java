package holdfast.model.fact.linux;

import holdfast.model.fact.Attribute;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Fact;
import holdfast.model.fact.FactProbe;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.fact.Rows;
import holdfast.model.fact.ValueType;
import holdfast.model.fact.linux.SettingSource.Syntax;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A key of a configuration file and its drop-ins, as the program that owns them resolves it. */
public final class SettingFact implements Fact<Rows> {

    private static final FactSchema SCHEMA = new FactSchema(
            "setting",
            "A key of the configuration that 'in' names, or a module of a PAM stack",
            new Attribute("value", ValueType.TEXT, "The effective value"),
            List.of(
                    new Attribute("words", ValueType.WORDS, "The value as a list"),
                    new Attribute("mode", ValueType.MODE, "The value as a mode, for keys such as UMASK"),
                    new Attribute("configured", ValueType.BOOLEAN, "Whether a line sets the value"),
                    new Attribute("scope", ValueType.TEXT, "global, or the section, PAM service or sudoers scope"),
                    new Attribute("type", ValueType.TEXT, "The type of a PAM rule or of a section"),
                    new Attribute("control", ValueType.TEXT, "The control of a PAM rule"),
                    new Attribute("arguments", ValueType.WORDS, "The arguments of a PAM rule"),
                    new Attribute("earlier_modules", ValueType.WORDS, "The modules before a PAM rule in its stack")),
            List.of(
                    new FactSchema.Option("in", "The configuration: " + SettingSource.names()),
                    new FactSchema.Option("section", "A glob for the sections of a Proxmox VE file; default: all")),
            true);

    static final FactProbe<Rows> LOCAL = probe("setting", "setting-local.pl");

    /** A separate process, so that a hung /etc/pve affects only these settings. */
    private static final FactProbe<Rows> CLUSTER = probe("setting-pve", "setting-cluster.pl");

    private static FactProbe<Rows> probe(String name, String script) {
        return FactProbe.bySubject(
                name, Perl.command(PerlScript.beside(SettingFact.class, script)), Duration.ofSeconds(10));
    }

    @Override
    public Probe<Rows> probe(Query query, Policy policy) {
        SettingSource source = source(query);
        return (source.isOnClusterFileSystem() ? CLUSTER : LOCAL).reading(source.subject(query.subject()));
    }

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public String shownBy(Query query) {
        return query.option("in")
                .flatMap(SettingSource::named)
                .map(source -> (source.syntax() == SettingSource.Syntax.PAM ? "/etc/pam.d/" : "") + source.file())
                .orElse("");
    }

    @Override
    public Optional<String> problem(Query query) {
        Optional<SettingSource> named = query.option("in").flatMap(SettingSource::named);
        if (named.isEmpty()) {
            return Optional.of("%s: set 'in' to %s"
                    .formatted(
                            query.option("in")
                                    .map("unknown configuration '%s'"::formatted)
                                    .orElse("the configuration is not named"),
                            SettingSource.names()));
        }
        SettingSource source = named.get();
        Optional<KnownSetting> key = KnownSetting.of(source, query.subject());
        if (key.isEmpty()) {
            return Optional.of(
                    "'%s' is not a supported key of %s: check its spelling and case (keys that may contain a secret are not read)"
                            .formatted(query.subject(), source.name()));
        }
        if (query.option("section").isPresent() && source.syntax() != Syntax.SECTIONS) {
            return Optional.of("%s has no sections: remove 'section'".formatted(source.name()));
        }
        return query.attributes().stream()
                .filter(attribute -> !applies(attribute, source.syntax(), key.get()))
                .sorted()
                .findFirst()
                .map(attribute -> "%s in %s has no attribute '%s': compare 'value' or 'words'"
                        .formatted(query.subject(), source.name(), attribute));
    }

    private static boolean applies(String attribute, Syntax syntax, KnownSetting key) {
        return switch (attribute) {
            case "mode" -> key.form() == SettingForm.MODE;
            case "type" -> syntax == Syntax.PAM || syntax == Syntax.SECTIONS;
            case "control", "arguments", "earlier_modules" -> syntax == Syntax.PAM;
            default -> true;
        };
    }

    @Override
    public Reading<List<Observation>> observe(Rows state, Query query) {
        return values(state, query)
                .map(values -> values.observations(query.option("section").orElse("*")));
    }

    @Override
    public String canonical(Query query, String attribute, String value) {
        return attribute.equals("value") ? key(query).form().parse(value).orElse(value) : value;
    }

    @Override
    public Reading<List<Observation>> given(Query query, Observation item) {
        return Reading.known(
                List.of(item.values().containsKey("words") ? item : item.with("words", item.value("value"))));
    }

    @Override
    public String describeMissing(Query query) {
        SettingSource source = source(query);
        return switch (source.syntax()) {
            case PAM -> "%s is not in %s".formatted(query.subject(), source.name());
            case SECTIONS ->
                "%s has no matching section (%s)"
                        .formatted(source.name(), query.option("section").orElse("*"));
            default -> "%s is not set in %s".formatted(query.subject(), source.name());
        };
    }

    @Override
    public String describePresent(Query query, Observation found) {
        return "%s is present (%s)".formatted(found.label(), found.origin());
    }

    @Override
    public Optional<Remedy> fix(Rows state, Query query, List<Deviation> deviations) {
        SettingSource source = source(query);
        // datacenter.cfg may contain a proxy password, which the plan and the journal would show.
        if (source.syntax() == Syntax.PAM || source.isOnClusterFileSystem()) {
            return Optional.empty();
        }
        return values(state, query).toOptional().map(values -> new SettingFix(values).remedy(deviations));
    }

    @Override
    public List<String> advice(Query query, List<Deviation> deviations) {
        SettingSource source = source(query);
        String key = query.subject();
        if (source.syntax() == Syntax.PAM) {
            return List.of(
                    "keep a root session open, change the rule for %s, and test a login".formatted(key),
                    "for a rule in /etc/pam.d/common-*, change its profile in /usr/share/pam-configs, then run: pam-auth-update");
        }
        if (source.syntax() == Syntax.SUDOERS) {
            return List.of("keep a root session open, and change %s with visudo".formatted(key));
        }
        return List.of("change %s in %s%s"
                .formatted(
                        key, source.file(), source.isOnClusterFileSystem() ? " with the web interface or pvesh" : ""));
    }

    private static Reading<SettingValues> values(Rows state, Query query) {
        SettingSource source = source(query);
        return state.of(source.subject(query.subject()))
                .map(rows -> new SettingValues(
                        source,
                        query.subject(),
                        key(query),
                        rows.stream().map(SettingRow::parse).toList()));
    }

    private static SettingSource source(Query query) {
        return query.option("in").flatMap(SettingSource::named).orElseThrow();
    }

    private static KnownSetting key(Query query) {
        return KnownSetting.of(source(query), query.subject()).orElseThrow();
    }
}
