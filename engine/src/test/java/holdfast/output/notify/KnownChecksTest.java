package holdfast.output.notify;

import static holdfast.audit.scan.Runs.finding;
import static holdfast.audit.scan.Runs.node;
import static holdfast.audit.scan.Runs.run;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.CheckRegistry;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Finding.Status;
import holdfast.audit.result.Run;
import holdfast.audit.scan.Runs;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class KnownChecksTest {

    @CheckInfo(
            id = "updates.possible",
            title = "",
            problem = "",
            severity = Severity.CRITICAL,
            references = {},
            since = 2)
    private static final class Later implements Check.OfNode<Instant> {
        @Override
        public Probe<Instant> probe(Policy policy) {
            return new Probe.Now();
        }

        @Override
        public Verdict evaluate(Instant now, Policy policy) {
            return Verdict.fail("too old");
        }
    }

    private static final Finding OLD = finding("time.skew", Severity.HIGH, Status.PASS, "fine");

    private Map<String, String> state = Map.of();

    private List<String> notified(Finding... findings) {
        return notified(run(0, List.of(node("pve1", findings))));
    }

    private List<String> notified(Run run) {
        Notification all = Notification.of(run, state, Optional.empty(), Optional::empty, EnumSet.allOf(Topic.class));
        Notification filtered =
                new KnownChecks(CheckRegistry.of(List.of(new Later()))).filter(all, run, state, Optional.empty());
        state = filtered.conditions();
        return filtered.events().stream()
                .map(event -> event.check() + " " + event.change().label())
                .toList();
    }

    private static Finding later(Status status, String message) {
        return finding("updates.possible", Severity.CRITICAL, status, message);
    }

    @Test
    void theFirstResultOfANewCheckIsNotNotifiedButLaterChangesAre() {
        notified(OLD);
        Finding broken = finding("time.skew", Severity.HIGH, Status.FAIL, "apart");
        assertThat(notified(broken, later(Status.FAIL, "too old"))).containsExactly("time.skew began");
        assertThat(notified(broken, later(Status.FAIL, "too old"))).isEmpty();
        assertThat(notified(broken, later(Status.PASS, "fine"))).containsExactly("updates.possible ended");
        assertThat(notified(broken, later(Status.FAIL, "too old"))).containsExactly("updates.possible began");
    }

    @Test
    void aNodeThatWasUnreachableAtTheUpgradeGetsTheSameTreatmentLater() {
        Finding failing = later(Status.FAIL, "too old");
        notified(run(0, List.of(node("pve1", OLD), node("pve2", OLD))));
        assertThat(notified(run(1, List.of(node("pve1", OLD, failing), Runs.unreachable("pve2", "time.skew")))))
                .containsExactly(" began");
        assertThat(notified(run(2, List.of(node("pve1", OLD, failing), node("pve2", OLD, failing)))))
                .containsExactly(" ended");
    }

    @Test
    void aClusterThatWasUnreachableAtTheUpgradeGetsTheSameTreatmentLater() {
        Finding failing = later(Status.FAIL, "too old");
        notified(run(
                0, List.of(node("pve1", OLD), node("pve2", OLD)), Runs.cluster("remote", "", List.of("pve2"), OLD)));
        notified(run(1, List.of(node("pve1", OLD, failing), Runs.unreachable("pve2", "time.skew"))));
        assertThat(notified(run(
                        2,
                        List.of(node("pve1", OLD, failing), node("pve2", OLD)),
                        Runs.cluster("remote", "", List.of("pve2"), OLD, failing))))
                .containsExactly(" ended");
    }

    @Test
    void aNewChannelIsNotifiedOfCriticalFailuresOfAllChecks() {
        assertThat(notified(OLD, later(Status.FAIL, "too old"))).containsExactly("updates.possible began");
    }

    @Test
    void raisingThePinnedVersionIsNeitherNotifiedNorDrift() {
        Finding pinned = later(Status.SKIP, "new and not counted, would fail: too old");
        notified(OLD, pinned);
        assertThat(notified(OLD, later(Status.FAIL, "too old"))).isEmpty();
        assertThat(Drift.between(
                                run(0, List.of(node("pve1", pinned))),
                                run(1, List.of(node("pve1", later(Status.FAIL, "too old")))),
                                "")
                        .any())
                .isFalse();
    }
}
