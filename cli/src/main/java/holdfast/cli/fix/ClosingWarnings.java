package holdfast.cli.fix;

import holdfast.audit.check.FaultEntry;
import holdfast.audit.drift.Difference;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.cli.baseline.BaselineFile;
import holdfast.cli.console.PipelineJob;
import holdfast.cli.console.UsageError;
import holdfast.cli.notify.NotifyOptions;
import holdfast.operation.fix.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the reviewer of a saved plan must know although no fix is refused.
 *
 * @param result the state of the nodes at the end of the run
 */
record ClosingWarnings(Run result, Plan plan, Optional<BaselineFile> baseline) {

    private static final String FORMER_ADMINS = "host.former-admins";
    private static final String FORMER_ADMIN_KEY = "former-admin";
    private static final int MAX_NAMES = 20;

    List<String> ofPlan() {
        Optional<String> channels = PipelineJob.isRunning() ? unusableChannel() : Optional.empty();
        return Stream.of(channels.stream(), baseline.flatMap(this::nextScan).stream(), ofApply().stream())
                .flatMap(warnings -> warnings)
                .toList();
    }

    /** A runner can lack what a channel has on a workstation, such as sendmail. */
    private static Optional<String> unusableChannel() {
        try {
            new NotifyOptions().channels();
            return Optional.empty();
        } catch (UsageError e) {
            return Optional.of("the scheduled scan will not start, because it cannot notify: " + e.why());
        }
    }

    /** Returns a warning for each person who was removed from the policy, and still has access. */
    List<String> ofApply() {
        Map<String, List<String>> hostsByPerson = new TreeMap<>();
        for (NodeResult node : result.nodes()) {
            node.findings().stream()
                    .filter(finding -> finding.check().equals(FORMER_ADMINS) && finding.status() == Finding.Status.FAIL)
                    .flatMap(finding -> finding.basis().open().stream())
                    .map(FaultEntry::ofSubject)
                    .filter(fault -> fault.key().equals(FORMER_ADMIN_KEY))
                    .flatMap(fault -> fault.value().stream())
                    .forEach(name -> hostsByPerson
                            .computeIfAbsent(name, _ -> new ArrayList<>())
                            .add(node.name()));
        }
        List<String> warnings = new ArrayList<>();
        hostsByPerson.forEach((name, hosts) ->
                warnings.add("%s is no longer in host.admins, but still has access to %s; to end it: %s"
                        .formatted(
                                Clean.line(name, TextSize.NAME),
                                Plural.list(hosts, MAX_NAMES),
                                PipelineJob.command("access offboard " + Shell.word(name + "@pam")))));
        return warnings;
    }

    /** Names what fails {@code scan --since approved --fail-on-drift}, apart from the checks that the plan fixes. */
    private Optional<String> nextScan(BaselineFile file) {
        if (file.content().isEmpty()) {
            return Optional.of("the scheduled scan will fail, because " + file.describeAbsence());
        }
        Set<String> planned = plan.changing().stream()
                .flatMap(target -> PlanSteps.checks(target).stream())
                .collect(Collectors.toSet());
        Map<String, String> reasons = new TreeMap<>();
        for (Difference difference :
                Drift.between(file.asRun(result), result, "").differences()) {
            if (difference.worse()) {
                reasons.put(difference.check().orElse(difference.where()), difference.label());
            }
        }
        result.missing().forEach(host -> reasons.put(host, "unreachable"));
        result.findings()
                .filter(finding -> finding.status() == Finding.Status.UNKNOWN
                        && result.missing().isEmpty())
                .forEach(finding -> reasons.put(finding.check(), "unknown"));
        result.findings()
                .filter(Finding::waiverExpired)
                .forEach(finding -> reasons.put(finding.check(), "expired waiver"));
        reasons.keySet().removeAll(planned);
        List<String> named = reasons.entrySet().stream()
                .map(reason -> "%s (%s)".formatted(reason.getKey(), reason.getValue()))
                .toList();
        return named.isEmpty()
                ? Optional.empty()
                : Optional.of("the scheduled scan will fail until you resolve, waive or approve: "
                        + Plural.list(named, MAX_NAMES));
    }
}
