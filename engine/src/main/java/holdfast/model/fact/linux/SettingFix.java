package holdfast.model.fact.linux;

import holdfast.base.text.Shell;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Observation;
import holdfast.model.fact.linux.SettingRow.Kind;
import holdfast.model.fact.linux.SettingSource.Syntax;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.PamModule;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.ServiceLoads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Sets a key in holdfast's drop-in, or in the main file of a program that has no drop-ins. */
record SettingFix(SettingValues values) {

    /** Nothing that starts a comment, a quotation or another line in any of the syntaxes. */
    private static final Pattern WRITABLE = Pattern.compile("[\\w./:@%+*-]([\\w./:@%+*=, -]{0,500}[\\w./:@%+*-])?");

    /** The others can keep holdfast or an administrator from becoming root, or write passwords to a log. */
    private static final Set<String> SAFE_IN_SUDOERS = Set.of(
            "always_set_home",
            "env_reset",
            "lecture",
            "log_allowed",
            "log_denied",
            "log_host",
            "log_year",
            "logfile",
            "loglinelen",
            "mail_badpass",
            "passwd_timeout",
            "passwd_tries",
            "pwfeedback",
            "syslog",
            "timestamp_timeout",
            "timestamp_type",
            "umask",
            "use_pty",
            "visiblepw");

    /** Proxmox VE only warns about an invalid line, and then ignores it. */
    private static final String VZDUMP_PARSER = "$SIG{__WARN__} = sub { die @_ };"
            + " my $keys = PVE::VZDump::Common::get_confdesc(); delete $_->{requires} for values %$keys;"
            + " PVE::JSONSchema::parse_config({type => q(object), properties => $keys}, q(vzdump.conf), shift)";

    Remedy remedy(List<Deviation> deviations) {
        SettingSource source = values.source();
        String name = values.name();
        if (values.of(Kind.TARGET).isEmpty()) {
            return withoutTarget();
        }
        if ((source.syntax() == Syntax.SUDOERS && !SAFE_IN_SUDOERS.contains(name))
                || (source.syntax() == Syntax.SYSTEMD && name.contains("Watchdog"))) {
            return manually("a change of %s can cut off access to the node".formatted(name));
        }
        Optional<Observation> scoped = deviations.stream()
                .flatMap(deviation -> deviation.found().stream())
                .filter(found -> !found.value("scope").equals(Reading.known(SettingValues.GLOBAL)))
                .findFirst();
        if (scoped.isPresent()) {
            return Remedy.refused(
                    "%s overrides the global setting".formatted(scoped.get().label()),
                    "change or remove it (%s)".formatted(scoped.get().origin()));
        }
        Optional<String> value = sufficientDefault(deviations.getFirst())
                .or(() -> wanted(deviations.getFirst()))
                .flatMap(values.key().form()::written)
                .filter(WRITABLE.asMatchPredicate());
        if (value.isEmpty()) {
            return manually("the check gives no value for %s that can be written to %s".formatted(name, source.name()));
        }
        SettingRow target = values.of(Kind.TARGET).getLast();
        List<String> lines = lines(value.get());
        // A flag cannot be turned off by a later line.
        Optional<SettingRow> winner = values.lines("").reversed().stream()
                .filter(line -> lines.isEmpty()
                        ? !line.file().equals(target.file())
                        : values.rows().lastIndexOf(line) > values.rows().lastIndexOf(target))
                .findFirst();
        if (winner.isPresent()) {
            return Remedy.refused(
                    "%s in %s overrides holdfast's drop-in file"
                            .formatted(name, winner.get().place()),
                    "change or remove that line");
        }
        return noted(steps(lines), value.get());
    }

    /** The bound of a condition can be weaker than the default that the program will have once it is in use. */
    private Optional<String> sufficientDefault(Deviation deviation) {
        return values.key()
                .preset()
                .flatMap(values.key().form()::parse)
                .filter(preset -> deviation.found().isEmpty()
                        && !deviation.conditions().isEmpty()
                        && deviation.conditions().stream()
                                .allMatch(one -> one.attribute().name().equals("value")
                                        && one.test(preset).orElse(false)));
    }

    private static Optional<String> wanted(Deviation deviation) {
        if (deviation.attributes().equals(Set.of("configured"))
                && deviation.wanted("configured").equals(Optional.of("true"))) {
            return deviation.found().flatMap(found -> found.value("value").toOptional());
        }
        List<String> changed = Stream.of("value", "mode", "words")
                .filter(deviation.attributes()::contains)
                .toList();
        return changed.stream().allMatch(deviation.wanted()::containsKey)
                ? changed.stream().findFirst().flatMap(deviation::wanted)
                : Optional.empty();
    }

    private Remedy withoutTarget() {
        SettingSource source = values.source();
        if (source.syntax() == Syntax.PWHISTORY) {
            return Remedy.refused(
                    "this version of pam_pwhistory has no configuration file",
                    "add %s to the module's arguments in /usr/share/pam-configs, then run: pam-auth-update"
                            .formatted(values.name()));
        }
        return values.of(Kind.MODULE).isEmpty()
                ? Remedy.refused(source.file() + " does not exist", "install the package that provides it")
                : Remedy.refused(
                        "/etc/sudoers does not include /etc/sudoers.d",
                        "add the line '@includedir /etc/sudoers.d' at the end with visudo");
    }

    private Remedy manually(String why) {
        return Remedy.refused(
                why,
                "change %s in %s manually"
                        .formatted(values.name(), values.source().name()));
    }

    private List<String> lines(String value) {
        String name = values.name();
        SettingForm form = values.key().form();
        if (form == SettingForm.FLAG) {
            return value.equals("yes") ? List.of(name) : List.of();
        }
        return switch (values.source().syntax()) {
            case LOGIN_DEFS -> List.of(name + "\t" + value);
            case COLON -> List.of(name + ": " + value);
            case USERADD, SYSTEMD ->
                form == SettingForm.LIST ? List.of(name + "=", name + "=" + value) : List.of(name + "=" + value);
            case SUDOERS ->
                List.of("Defaults "
                        + switch (value) {
                            case "yes" -> name;
                            case "no" -> "!" + name;
                            default -> name + "=" + (form == SettingForm.SWITCH ? '"' + value + '"' : value);
                        });
            default -> List.of(name + " = " + value);
        };
    }

    private Remedy.Steps steps(List<String> lines) {
        SettingSource source = values.source();
        List<Change> changes = new ArrayList<>();
        // The file takes effect when it is written. A line is validated before that, so that sudo keeps working.
        if (source.syntax() == Syntax.SUDOERS) {
            changes.add(new Change.Validate("visudo -cf /etc/sudoers", "the sudoers files").manual(""));
            changes.add(new Change.Validate(
                            "printf '%%s\\n' %s | visudo -csf -".formatted(Shell.quote(lines.getFirst())),
                            "the new sudoers line for " + values.name())
                    .manual("visudo -c"));
        } else if (source.syntax() == Syntax.COLON) {
            changes.add(new Change.Validate(
                            "perl -MPVE::VZDump::Common -e %s %s"
                                    .formatted(Shell.quote(VZDUMP_PARSER), Shell.quote(lines.getFirst())),
                            "the new vzdump.conf line for " + values.name())
                    .manual(""));
        }
        SettingEdit edit = new SettingEdit(source, values.name(), lines);
        changes.add(new Change.EditFile(edit.path(), edit, true));
        if (!source.activation().isEmpty()) {
            changes.add(new Change.Reload(
                            source.activation(), "load the new settings of " + source.name(), ServiceLoads.NONE)
                    .keepingVote()
                    .manual(source.activation().replaceFirst("^if .*? && (.*); fi$", "$1")));
        }
        return Remedy.steps(changes.toArray(Change[]::new)).guarded();
    }

    private Remedy noted(Remedy.Steps steps, String value) {
        SettingSource source = values.source();
        if (source.isOfModule() && values.of(Kind.MODULE).isEmpty()) {
            PamModule unused = new PamModule(source.file(), source.name());
            return steps.describing(unused).noting("%s", unused.note());
        }
        boolean hidesNewFiles = source.syntax() == Syntax.LOGIN_DEFS
                && values.name().equals("UMASK")
                && (Integer.parseInt(value, 8) & 05) != 0;
        if (hidesNewFiles) {
            return steps.noting(
                    "a container that is created from a login with this umask can get an /etc that its users cannot read: run 'umask 022' before 'pct create'");
        }
        return values.key().form() == SettingForm.DAYS
                ? steps.noting(
                        "password expiry applies only to accounts that are created later, and also blocks their key logins; exempt break-glass and automation accounts with: chage -M -1 -I -1 USER")
                : steps;
    }
}
