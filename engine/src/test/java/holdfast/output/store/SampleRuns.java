package holdfast.output.store;

import holdfast.audit.check.Severity;
import holdfast.audit.result.AppliedChange;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Fingerprint;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.result.WaiverReview;
import holdfast.inventory.discovery.InventoryComparison;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.node.Phase;
import holdfast.testkit.StoredFindings;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;

/** Synthetic runs, reproducible for a given seed. */
final class SampleRuns {

    private static final Instant START = Instant.parse("2026-01-01T03:00:00.120Z");
    private static final Waiver WAIVER =
            new Waiver("sshd.*", List.of("pve1*"), "until the move", "ops", LocalDate.of(2026, 6, 30));

    private SampleRuns() {}

    /** Returns the run ID for a number. IDs sort in the order of their numbers. */
    static String id(int number) {
        return "20260101T030000Z-%06x".formatted(number);
    }

    /** Returns an empty run. */
    static Run empty(int number, String command, String series) {
        return new Run(
                id(number),
                command,
                START.plusSeconds(86_400L * number),
                START.plusSeconds(86_400L * number + 70),
                new Run.Context(
                        "0.1.0", "ops", "desk", List.of("fleet.yml"), "ab".repeat(32), "", Series.parse(series)),
                List.of("sshd.root-login", "time.skew"),
                List.of(),
                List.of());
    }

    private static Run with(Run run, List<NodeResult> nodes, List<ClusterResult> clusters) {
        return new Run(
                run.id(),
                run.command(),
                run.startedAt(),
                run.finishedAt(),
                run.context(),
                run.checks(),
                nodes,
                clusters);
    }

    /**
     * Returns a run of a healthy fleet that changes slightly every day.
     *
     * @param day the number of the run
     * @param nodes the number of nodes
     * @param checks the number of checks per node; at most five of them include a measurement
     */
    static Run fleet(int day, int nodes, int checks) {
        RandomGenerator today = new Random(day * 31L + 5);
        List<NodeResult> results = new ArrayList<>();
        for (int n = 1; n <= nodes; n++) {
            String name = "pve%04d".formatted(n);
            boolean unreachable = today.nextInt(2000) == 0;
            List<Finding> findings = new ArrayList<>();
            for (int c = 0; c < checks; c++) {
                findings.add(
                        unreachable
                                ? unknown(check(c))
                                : c < 5
                                        ? measured(check(c), 1 + today.nextInt(60_000))
                                        : steady(check(c), n, failsOn(n, c, day)));
            }
            results.add(
                    unreachable
                            ? new NodeResult(
                                    name,
                                    "10.0.%d.%d".formatted(n / 250, n % 250),
                                    Optional.empty(),
                                    NodeResult.State.UNREACHABLE,
                                    Optional.of(new NodeResult.NodeError(Phase.CONNECT, "no route to host")),
                                    Optional.empty(),
                                    5000 + today.nextInt(100),
                                    findings,
                                    List.of())
                            : new NodeResult(
                                    name,
                                    "10.0.%d.%d".formatted(n / 250, n % 250),
                                    Optional.of("lab" + n / 16),
                                    NodeResult.State.OK,
                                    Optional.empty(),
                                    Optional.of(facts(name, day / 30)),
                                    300 + today.nextInt(2000),
                                    findings,
                                    List.of()));
        }
        return with(empty(day, "scan", "fleet"), results, List.of());
    }

    /** Returns a run with three checks whose findings do not name the node. */
    static Run alike(int day, int firstNode, int nodes, BiPredicate<Integer, Integer> fails) {
        List<NodeResult> results = new ArrayList<>();
        for (int node = firstNode; node < firstNode + nodes; node++) {
            List<Finding> findings = new ArrayList<>();
            for (int check = 0; check < 3; check++) {
                findings.add(steady(check(check), 0, fails.test(node, check)));
            }
            results.add(new NodeResult(
                    "pve" + node,
                    "10.0.0." + node,
                    Optional.empty(),
                    NodeResult.State.OK,
                    Optional.empty(),
                    Optional.empty(),
                    300,
                    findings,
                    List.of()));
        }
        return with(empty(day, "scan", "fleet"), results, List.of());
    }

    /** Half a percent of all findings change status each week. */
    private static boolean failsOn(int node, int check, int day) {
        boolean fails = new Random(node * 1009L + check).nextInt(12) == 0;
        int week = day / 7;
        for (int w = 1; w <= week; w++) {
            fails ^= new Random(node * 7919L + check * 104_729L + w * 1_299_709L).nextInt(200) == 0;
        }
        return fails;
    }

    static String check(int number) {
        return "%s.%s-%02d"
                .formatted(
                        List.of("sshd", "time", "cluster", "access", "firewall", "certificate")
                                .get(number % 6),
                        List.of("root-login", "synchronized", "administrators").get(number % 3),
                        number);
    }

    private static NodeFacts facts(String name, int month) {
        return new NodeFacts(
                name,
                "Debian GNU/Linux 12 (bookworm)",
                "6.8.12-%d-pve".formatted(month + 1),
                Map.of("pve-manager", "8.3." + month));
    }

    private static Finding measured(String check, int millis) {
        String shown = "%d.%03d ms".formatted(millis / 1000, millis % 1000);
        return StoredFindings.withoutBasis(
                check,
                "The clock agrees with the others",
                Severity.MEDIUM,
                Finding.Status.PASS,
                "the clock is off by %s, as chrony measures it; at most 100 ms are allowed".formatted(shown),
                "",
                "",
                List.of(
                        "chronyc -c tracking: reference 192.0.2.10, stratum 3, offset " + shown
                                + ", leap status normal",
                        "systemctl is-active chrony.service: active",
                        "/etc/chrony/chrony.conf: pool 2.debian.pool.ntp.org iburst"),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Fingerprint.of(Finding.Status.PASS, Severity.MEDIUM, List.of(check + " the clock is off by …")));
    }

    private static Finding steady(String check, int node, boolean fails) {
        Finding.Status status = fails ? Finding.Status.FAIL : Finding.Status.PASS;
        // A third of the checks include node-specific text.
        String own = check.hashCode() % 3 == 0 ? "node %d: ".formatted(node) : "";
        String message = own
                + (fails
                        ? "root can log in with a password from 10.0.0.0/24: PermitRootLogin yes"
                        : "root does not log in with a password, whatever address it comes from");
        return StoredFindings.withoutBasis(
                check,
                "Root does not log in over SSH",
                Severity.HIGH,
                status,
                message,
                fails ? "PermitRootLogin no" : "",
                fails ? "PermitRootLogin yes (/etc/ssh/sshd_config:33)" : "",
                List.of(
                        own + "sshd -T -C user=root,host=other,addr=192.0.2.1: permitrootlogin "
                                + (fails ? "yes" : "no"),
                        "sshd -T -C user=root,host=peer,addr=10.0.0.12: permitrootlogin prohibit-password",
                        "/etc/ssh/sshd_config:33: PermitRootLogin yes"),
                fails
                        ? List.of("write /etc/ssh/sshd_config.d/00-holdfast-root-login.conf", "reload ssh.service")
                        : List.of(),
                fails
                        ? Optional.of(new Finding.RenderedFile(
                                "/etc/ssh/sshd_config.d/00-holdfast-root-login.conf",
                                "# Written by holdfast for the check " + check + ".\nPermitRootLogin no\n"))
                        : Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                fails,
                Fingerprint.of(status, Severity.HIGH, List.of(message)));
    }

    private static Finding unknown(String check) {
        return StoredFindings.withoutBasis(
                check,
                "Root does not log in over SSH",
                Severity.HIGH,
                Finding.Status.UNKNOWN,
                "the node could not be reached: no route to host",
                "",
                "",
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Fingerprint.of(Finding.Status.UNKNOWN, Severity.HIGH, List.of(check)));
    }

    /** Returns a run with every kind of content, including malicious text. */
    static Run anything(int number, String series, RandomGenerator random) {
        List<NodeResult> nodes = new ArrayList<>();
        List<Integer> names = new ArrayList<>(List.of(1, 2, 3, 4, 5));
        Collections.shuffle(names, new Random(random.nextInt(3)));
        for (int name : names.subList(0, 1 + random.nextInt(5))) {
            boolean read = random.nextInt(4) != 0;
            nodes.add(new NodeResult(
                    "pve" + name,
                    "10.0.0." + name,
                    random.nextBoolean() ? Optional.of("lab") : Optional.empty(),
                    read ? NodeResult.State.OK : NodeResult.State.UNREACHABLE,
                    read
                            ? Optional.empty()
                            : Optional.of(new NodeResult.NodeError(Phase.CONNECT, "no route" + random.nextInt(2))),
                    read ? Optional.of(facts("pve" + name, random.nextInt(2))) : Optional.empty(),
                    random.nextInt(3) == 0 ? 0 : random.nextInt(100_000),
                    findings(random),
                    changes(random)));
        }
        List<ClusterResult> clusters = new ArrayList<>();
        for (int c = random.nextInt(4); c > 0; c--) {
            clusters.add(new ClusterResult(
                    random.nextBoolean() ? "lab" : "lab2",
                    random.nextInt(3) == 0
                            ? Optional.empty()
                            : Optional.of("%02x".formatted(c).repeat(32)),
                    List.of("pve1", "pve2"),
                    random.nextBoolean()
                            ? Optional.empty()
                            : Optional.of(new ClusterResult.Count(random.nextBoolean(), 3, 3, 2, random.nextInt(2))),
                    findings(random),
                    changes(random)));
        }
        Run run = with(empty(number, random.nextInt(3) == 0 ? "fix" : "scan", series), nodes, clusters);
        if (random.nextBoolean()) {
            run = run.withWaivers(List.of(new WaiverReview(
                    WAIVER, one(WaiverReview.State.values(), random), random.nextInt(4), "accepts some")));
        }
        return random.nextInt(4) != 0
                ? run
                : run.withDiscovery(new InventoryComparison(
                        1,
                        List.of(new InventoryComparison.NotInInventory(
                                "lab", Optional.of("ab".repeat(32)), "pve9", List.of("10.0.0.9"), List.of("pve1"))),
                        List.of(new InventoryComparison.NotInCluster(
                                "pve2", InventoryComparison.Reason.REMOVED, "lab", "it was removed")),
                        List.of(new InventoryComparison.Unknown("pve3", "no answer"))));
    }

    private static List<Finding> findings(RandomGenerator random) {
        List<Finding> findings = new ArrayList<>();
        for (int check = 0; check < 7; check++) {
            // Not every selection has every check.
            switch (random.nextInt(7)) {
                case 0 -> {}
                case 1 -> findings.add(unknown(check(check)));
                case 2, 3 -> findings.add(measured(check(check), random.nextInt(5000)));
                case 4 -> findings.add(odd(check(check), random));
                default -> findings.add(steady(check(check), random.nextInt(3), random.nextBoolean()));
            }
        }
        return findings;
    }

    private static Finding odd(String check, RandomGenerator random) {
        Finding.Status status = random.nextBoolean() ? Finding.Status.FAIL : Finding.Status.WAIVED;
        return StoredFindings.withoutBasis(
                check,
                "A title with \"quotes\", ünïcode and 日本語",
                one(Severity.values(), random),
                status,
                "' OR 1=1; DROP TABLE entry; -- \u0000 \u001b[2J 😀 \u202e " + random.nextInt(3),
                "",
                "x".repeat(random.nextInt(3) * 40_000),
                List.of("", "a\nb", "\\u0000"),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(WAIVER),
                false,
                Fingerprint.of(status, Severity.LOW, List.of("odd")));
    }

    private static <T> T one(T[] all, RandomGenerator random) {
        return List.of(all).get(random.nextInt(all.length));
    }

    private static List<AppliedChange> changes(RandomGenerator random) {
        return random.nextInt(5) != 0
                ? List.of()
                : List.of(new AppliedChange(
                        AppliedChange.parseChecks("sshd.root-login"),
                        "/etc/ssh/x.conf",
                        "write",
                        "--- a\n+++ b\n@@ -1 +1 @@\n-x\n+y\n",
                        one(AppliedChange.State.values(), random),
                        random.nextBoolean() ? "" : "done"));
    }
}
