package holdfast.model.fact.linux;

import holdfast.base.text.Shell;
import holdfast.model.fact.Condition;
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

    /** Returns the fix, or the first reason why one global line in holdfast's file would not have the required effect. */
    Remedy remedy(List<Deviation> deviations) {
        SettingSource source = values.source();
        String name = values.name();
        if (values.of(Kind.TARGET).isEmpty()) {
            return withoutTarget();
        }
        if (canCutOffAccess()) {
            return manually("a change of %s can cut off access to the node".formatted(name));
        }
        Optional<Observation> scoped = firstScoped(deviations);
        if (scoped.isPresent()) {
            return Remedy.refused(
                    "%s overrides the global setting".formatted(scoped.get().label()),
                    "change or remove it (%s)".formatted(scoped.get().origin()));
        }
        Optional<String> value = valueToWrite(deviations.getFirst());
        if (value.isEmpty()) {
            return manually("the check gives no value for %s that can be written to %s".formatted(name, source.name()));
        }
        List<String> lines = lines(value.get());
        Optional<SettingRow> winner = overridingLine(/* turnsFlagOff= */ lines.isEmpty());
        if (winner.isPresent()) {
            return Remedy.refused(
                    "%s in %s overrides holdfast's drop-in file"
                            .formatted(name, winner.get().place()),
                    "change or remove that line");
        }
        return noted(steps(lines), value.get());
    }

    private boolean canCutOffAccess() {
        Syntax syntax = values.source().syntax();
        return (syntax == Syntax.SUDOERS && !SAFE_IN_SUDOERS.contains(values.name()))
                || (syntax == Syntax.SYSTEMD && values.name().contains("Watchdog"));
    }

    /** Returns a wrong value that applies only to one user, command or section. A global line would not replace it. */
    private static Optional<Observation> firstScoped(List<Deviation> deviations) {
        return deviations.stream()
                .flatMap(deviation -> deviation.found().stream())
                .filter(found -> !found.value("scope").equals(Reading.known(SettingValues.GLOBAL)))
                .findFirst();
    }

    /** Returns the last global line that would still decide the value after the fix. */
    private Optional<SettingRow> overridingLine(boolean turnsFlagOff) {
        // The rows are in the order in which the program reads them, and the target marks the place of holdfast's line.
        SettingRow target = values.of(Kind.TARGET).getLast();
        for (SettingRow line : values.lines("").reversed()) {
            // A flag is on if any file names it, and the fix edits only one file. For other keys, the last line wins.
            boolean overrides = turnsFlagOff
                    ? !line.file().equals(target.file())
                    : values.rows().lastIndexOf(line) > values.rows().lastIndexOf(target);
            if (overrides) {
                return Optional.of(line);
            }
        }
        return Optional.empty();
    }

    /** Returns the value in the file's syntax; empty if the check implies none, or if it cannot be written safely. */
    private Optional<String> valueToWrite(Deviation deviation) {
        // The default comes first, because the bound of a condition can be weaker than it.
        Optional<String> value =
                sufficientLine(deviation).or(() -> sufficientDefault(deviation)).or(() -> requiredValue(deviation));
        return value.flatMap(values.key().form()::written).filter(WRITABLE.asMatchPredicate());
    }

    /** Two programs can read different lines of one file. The fix replaces both, so it keeps a value that is right. */
    private Optional<String> sufficientLine(Deviation deviation) {
        if (values.of(Kind.FIRST).isEmpty() || deviation.conditions().isEmpty()) {
            return Optional.empty();
        }
        return values.observations("*").stream()
                .filter(found -> deviation.conditions().stream()
                        .allMatch(condition -> found.value(condition.attribute().name())
                                .matches(value -> condition.test(value).orElse(false))))
                .flatMap(found -> found.value("value").stream())
                .findFirst();
    }

    /** For a setting that was not found, returns the program's default if that meets all conditions. */
    private Optional<String> sufficientDefault(Deviation deviation) {
        Optional<String> preset = values.key().preset().flatMap(values.key().form()::parse);
        if (preset.isEmpty()
                || deviation.found().isPresent()
                || deviation.conditions().isEmpty()) {
            return Optional.empty();
        }
        for (Condition condition : deviation.conditions()) {
            boolean isMet = condition.attribute().name().equals("value")
                    && condition.test(preset.get()).orElse(false);
            if (!isMet) {
                return Optional.empty();
            }
        }
        return preset;
    }

    private static Optional<String> requiredValue(Deviation deviation) {
        boolean onlyNeedsLine = deviation.attributes().equals(Set.of("configured"))
                && deviation.wanted("configured").equals(Optional.of("true"));
        if (onlyNeedsLine) {
            // The present value is right, and the check requires that a file sets it.
            return deviation.found().flatMap(found -> found.value("value").toOptional());
        }
        // These attributes are forms of the same value. If several must change, the check must give a value for each.
        List<String> wrong = Stream.of("value", "mode", "words")
                .filter(deviation.attributes()::contains)
                .toList();
        boolean isDerivable = !wrong.isEmpty() && deviation.wanted().keySet().containsAll(wrong);
        return isDerivable ? deviation.wanted(wrong.getFirst()) : Optional.empty();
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
