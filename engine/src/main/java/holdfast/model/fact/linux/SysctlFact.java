package holdfast.model.fact.linux;

import holdfast.model.fact.Attribute;
import holdfast.model.fact.Condition;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Fact;
import holdfast.model.fact.FactProbe;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.fact.Rows;
import holdfast.model.fact.ValueOrigin;
import holdfast.model.fact.ValueType;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A kernel parameter: its running value, and its value after the next boot. */
public final class SysctlFact implements Fact<SysctlFact.State> {

    static final String VALUE = "value";
    static final String AT_BOOT = "after the next boot";

    private static final String PERSISTENT = "persistent";
    private static final String INTERFACES = "interfaces";
    private static final Pattern OF_INTERFACES =
            Pattern.compile("net/ipv4/conf/all/(accept|secure|send)_redirects|net/ipv6/conf/all/accept_(ra|redirects)");
    private static final Pattern KEY = Pattern.compile("[a-z]+(/[\\w*@-][\\w*@.:-]{0,63}){1,8}");

    private static final FactSchema SCHEMA = new FactSchema(
            "sysctl",
            "A kernel parameter, such as net.ipv4.ip_forward; * matches within one component",
            new Attribute(VALUE, ValueType.TEXT, "The running value, and the value after the next boot"),
            List.of(),
            List.of(
                    new FactSchema.Option(
                            PERSISTENT, "false accepts a parameter that no file sets, if its running value is correct"),
                    new FactSchema.Option(
                            INTERFACES, "true also reads and fixes the interfaces that can override a 0 in conf.all")),
            true);

    static final FactProbe<State> PROBE = new FactProbe<>(
            "sysctl",
            Perl.command(PerlScript.beside(SysctlFact.class, "sysctl.pl")),
            Duration.ofSeconds(15),
            CacheMode.NOTHING,
            State::new,
            State::only);

    /** The running values, and the parsed files. */
    public static final class State {
        final Rows rows;
        final Reading<SysctlFiles> files;
        final Reading<SysctlFiles> legacy;

        State(Rows rows) {
            this(rows, files(rows, "line"), files(rows, "legacy"));
        }

        private State(Rows rows, Reading<SysctlFiles> files, Reading<SysctlFiles> legacy) {
            this.rows = rows;
            this.files = files;
            this.legacy = legacy;
        }

        private static Reading<SysctlFiles> files(Rows rows, String role) {
            return rows.of(":files").map(lines -> new SysctlFiles(lines, role));
        }

        private State only(List<String> parameters) {
            List<String> subjects = new ArrayList<>(parameters);
            Collections.addAll(subjects, ":files", ":node");
            return new State(rows.only(subjects), files, legacy);
        }

        /** The files are parsed from the rows. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof State that && rows.equals(that.rows);
        }

        @Override
        public int hashCode() {
            return rows.hashCode();
        }
    }

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public String shownBy(Query query) {
        return "sysctl " + query.subject()
                + (query.option("interfaces").isPresent() ? ", and the same key of each interface" : "");
    }

    @Override
    public Optional<String> problem(Query query) {
        if (!isKey(SysctlFiles.path(query.subject()))) {
            return Optional.of("expected a kernel parameter such as net.ipv4.ip_forward");
        }
        if (coversInterfaces(query)
                && !OF_INTERFACES.matcher(SysctlFiles.path(query.subject())).matches()) {
            return Optional.of(
                    "interfaces applies only to accept_ra, accept_redirects, secure_redirects and send_redirects in conf.all");
        }
        return Stream.of(PERSISTENT, INTERFACES)
                .filter(name -> query.option(name)
                        .filter(value -> ValueType.BOOLEAN.parse(value).isEmpty())
                        .isPresent())
                .findFirst()
                .map(name -> name + " must be true or false");
    }

    private static boolean coversInterfaces(Query query) {
        return query.option(INTERFACES).flatMap(ValueType.BOOLEAN::parse).equals(Optional.of("true"));
    }

    static boolean isKey(String path) {
        return KEY.matcher(path).matches();
    }

    @Override
    public Probe<State> probe(Query query, Policy policy) {
        return PROBE.reading(SysctlFiles.path(query.subject()));
    }

    @Override
    public Reading<List<Observation>> observe(State state, Query query) {
        boolean mustBeSet =
                !query.option(PERSISTENT).flatMap(ValueType.BOOLEAN::parse).equals(Optional.of("false"));
        return state.rows.of(SysctlFiles.path(query.subject())).then(printed -> {
            List<SysctlRow> rows = printed.stream().map(SysctlRow::of).toList();
            List<Observation> found = new ArrayList<>();
            // Until conf.all is 0, that is the fault to report.
            boolean showsInterfaces = coversInterfaces(query)
                    && rows.stream()
                            .anyMatch(row -> row.role().equals("key")
                                    && SysctlFiles.normal(row.value()).equals("0"));
            for (SysctlRow row : rows) {
                String name = SysctlFiles.name(row.path());
                switch (row.role()) {
                    case "key" -> {
                        Observation running = Observation.of(name, Map.of(VALUE, SysctlFiles.normal(row.value())));
                        found.add(running);
                        if (!row.state().equals("ro")) {
                            atBoot(state, row.path(), running.in(AT_BOOT), mustBeSet)
                                    .ifPresent(found::add);
                        }
                    }
                    case "unreadable" ->
                        found.add(Observation.of(name, Map.of())
                                .with(VALUE, Reading.unknown("it was not read: %s", row.value())));
                    case "interface" -> {
                        if (showsInterfaces && !row.state().equals("overridden")) {
                            Observation running = Observation.of(name, Map.of(VALUE, SysctlFiles.normal(row.value())));
                            found.add(running);
                            atBoot(state, row.path(), running.in(AT_BOOT), false)
                                    .ifPresent(found::add);
                        }
                    }
                    case "related" -> {}
                    default -> {
                        return Reading.unknown("unrecognized row '%s'", row.role());
                    }
                }
            }
            return Reading.known(found);
        });
    }

    private static Optional<Observation> atBoot(State state, String key, Observation item, boolean mustBeSet) {
        if (!(state.files instanceof Reading.Known<SysctlFiles>(var files))) {
            return Optional.of(item.with(VALUE, state.files.map(_ -> "")));
        }
        Optional<SysctlFiles.Line> line =
                files.deciding(key).filter(one -> one.value().isPresent());
        if (line.isPresent()) {
            String place = line.get().place();
            Reading<String> value = line.get().isExact()
                    ? Reading.known(line.get().value().orElseThrow())
                    : Reading.unknown("the pattern in %s is not supported", place);
            return Optional.of(item.with(VALUE, value).from(ValueOrigin.setIn(place)));
        }
        boolean isIgnored = files.naming(key).isEmpty()
                && state.legacy.matches(legacy -> legacy.naming(key).isPresent());
        return mustBeSet || isIgnored
                ? Optional.of(item.with(VALUE, Reading.known(Condition.UNSET))
                        .from(isIgnored ? "/etc/sysctl.conf is not read at boot" : ""))
                : Optional.empty();
    }

    @Override
    public String canonical(Query query, String attribute, String value) {
        return SysctlFiles.normal(value);
    }

    @Override
    public String describe(Observation found, Condition condition, String value) {
        return value.equals(Condition.UNSET)
                ? "%s is not set in any sysctl.d file, expected %s%s"
                        .formatted(
                                found.name(),
                                condition.expected(),
                                found.origin().remark())
                : Fact.super.describe(found, condition, value);
    }

    @Override
    public String describeMissing(Query query) {
        return "the kernel has no parameter " + query.subject();
    }

    @Override
    public Optional<Remedy> fix(State state, Query query, List<Deviation> deviations) {
        return Optional.of(
                state.files instanceof Reading.Known<SysctlFiles>(var files)
                                && state.rows.of(":node") instanceof Reading.Known<List<List<String>>>(var node)
                                && state.rows.of(SysctlFiles.path(query.subject()))
                                        instanceof Reading.Known<List<List<String>>>(var rows)
                        ? new SysctlFix(files, node, rows, coversInterfaces(query)).remedy(deviations)
                        : Remedy.refused(
                                "the sysctl.d files could not be read",
                                "inspect them: systemd-analyze cat-config sysctl.d"));
    }
}
