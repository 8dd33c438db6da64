package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.checks.cluster.LoginCauses.Cause;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The logins, tunnels and consoles that fail between members, which together are one failure of {@link MemberLogin}.
 *
 * @param tested the number of all logins that were tested
 */
record MemberLoginFaults(
        List<FailedLogin> logins,
        int tested,
        TunnelFaults tunnels,
        List<ConsoleFaults.Fault> consoles,
        LoginCauses causes) {

    Verdict failure(MemberLoginFix fix) {
        Verdict.Fail failure = FaultId.addTo(fail("%s", text()), ids())
                .expected(expected())
                .actual(actual())
                .evidence(evidence());
        List<FailedLogin> unexplained =
                logins.stream().filter(login -> causesOf(login).isEmpty()).toList();
        List<FailedLogin> toMainAddress = toMainAddress(unexplained);
        if (!toMainAddress.isEmpty()) {
            return failure.remedy(withRepairs(fix.remedy(toMainAddress)));
        }
        Stream<Advice> networkAdvice = unexplained.stream().flatMap(login -> login.networkAdvice().stream());
        Verdict.Fail advised = failure.advice(
                Stream.concat(networkAdvice, repairs().stream()).distinct().toList());
        return includeLoginsOrTunnels() ? advised : advised.severity(Severity.MEDIUM);
    }

    boolean includeLoginsOrTunnels() {
        return !logins.isEmpty() || !tunnels.failed().isEmpty();
    }

    private static List<FailedLogin> toMainAddress(List<FailedLogin> logins) {
        return logins.stream().filter(FailedLogin::isToMainAddress).toList();
    }

    private List<Cause> causesOf(FailedLogin login) {
        return causes.ofLogin(login.from(), login.to(), login.error());
    }

    /** Returns the settings of sshd and ssh that explain failed logins. */
    private List<Cause> settings() {
        return logins.stream()
                .flatMap(login -> causesOf(login).stream())
                .distinct()
                .toList();
    }

    private List<String> consoleTexts() {
        return consoles.stream()
                .map(ConsoleFaults.Fault::description)
                .distinct()
                .toList();
    }

    private Stream<FaultId> ids() {
        List<FaultId> ids = new ArrayList<>();
        logins.forEach(login -> ids.add(login.id()));
        tunnels.failed().forEach(tunnel -> ids.add(TunnelFaults.id(tunnel)));
        consoles.forEach(console -> ids.add(console.id()));
        return ids.stream().distinct();
    }

    private String text() {
        List<String> parts = new ArrayList<>();
        if (!logins.isEmpty()) {
            parts.add(summarizeLogins());
        }
        List<String> settings = settings().stream().map(Cause::description).toList();
        if (!settings.isEmpty()) {
            parts.add(firstOf(settings));
        }
        if (!tunnels.failed().isEmpty()) {
            parts.add(tunnels.summary());
        }
        if (!consoles.isEmpty()) {
            parts.add(firstOf(consoleTexts()));
        }
        return String.join("; ", parts);
    }

    private static String firstOf(List<String> texts) {
        return texts.getFirst() + Plural.moreClauses(texts.size(), 1);
    }

    /** If all failures involve one member, only that member is named. */
    private String summarizeLogins() {
        List<FailedLogin> failed = toMainAddress(logins);
        if (failed.isEmpty()) {
            return "root cannot log in through a migration or replication network: "
                    + firstOf(logins.stream().map(FailedLogin::describe).toList());
        }
        FailedLogin first = failed.getFirst();
        if (failed.size() == 1) {
            return "root on %s cannot log in to %s: %s"
                    .formatted(first.sourceName(), first.targetName(), first.shortError());
        }
        long sources = failed.stream().map(FailedLogin::from).distinct().count();
        long targets = failed.stream().map(FailedLogin::to).distinct().count();
        if (targets == 1) {
            return "%d members cannot log in to %s: %s".formatted(sources, first.targetName(), first.shortError());
        }
        if (sources == 1) {
            return "root on %s cannot log in to %d members: %s"
                    .formatted(first.sourceName(), targets, first.shortError());
        }
        return Faults.of(failed.stream().map(login -> new FaultMessage(login.id(), login.describe())))
                .because();
    }

    private String expected() {
        return "key-based SSH login from each member to every other member"
                + (tunnels.failed().isEmpty() ? "" : ", with a tunnel for live migrations")
                + (consoles.isEmpty() ? "" : ", with consoles and shells");
    }

    private String actual() {
        List<String> counts = new ArrayList<>();
        if (!logins.isEmpty()) {
            counts.add("%d of %d logins fail".formatted(logins.size(), tested));
        }
        int failedTunnels = tunnels.failed().size();
        if (failedTunnels > 0) {
            counts.add("%d of %d tunnels for live migrations fail".formatted(failedTunnels, tunnels.tested()));
        }
        if (!consoles.isEmpty()) {
            counts.add("consoles or shells fail");
        }
        return String.join(", and ", counts);
    }

    private List<String> evidence() {
        List<String> lines = new ArrayList<>();
        logins.forEach(login -> lines.add(login.describe()));
        settings().forEach(setting -> lines.add(setting.description()));
        tunnels.failed().forEach(tunnel -> lines.add(TunnelFaults.describe(tunnel)));
        lines.addAll(consoleTexts());
        return lines;
    }

    private List<Advice> repairs() {
        List<Advice> repairs = new ArrayList<>();
        settings().forEach(setting -> repairs.add(setting.repair()));
        repairs.addAll(tunnels.advice());
        consoles.forEach(console -> repairs.add(console.repair()));
        return repairs;
    }

    /** The fix is refused if a setting would still block other logins afterward. */
    private Remedy withRepairs(Remedy fix) {
        Remedy remedy = settings().isEmpty()
                ? fix
                : Remedy.refused(
                        "the logins fail for more than one reason", fix.advice().toArray(CharSequence[]::new));
        return remedy.advising(Stream.concat(remedy.advice().stream(), repairs().stream())
                .distinct()
                .toList());
    }
}
