package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the rules that {@code notify.delivery} has copied with Proxmox VE's own programs. */
@Tag("exhaustive")
final class NotificationRulesScenarioTest extends Scenario {

    private static final String CHECK = "notify.delivery";
    private static final String CONFIG = "/etc/pve/notifications.cfg";
    private static final String PRIVATE = "/etc/pve/priv/notifications.cfg";
    private static final String JOBS = "/etc/pve/jobs.cfg";

    /** Prints each job with what vzdump does after an error: "matchers", "mail" or "nothing". It sends nothing. */
    private static final String VZDUMP_ROUTES = """
            use PVE::Jobs; use PVE::VZDump;
            PVE::Cluster::cfs_update(1);
            my $jobs = PVE::Cluster::cfs_read_file("jobs.cfg")->{ids};
            for my $id (sort keys %$jobs) {
                my $options = { %{ PVE::VZDump::read_vzdump_defaults() }, %{ $jobs->{$id} }, "job-id" => $id };
                $options->{mailto} = [ $options->{mailto} ] if $options->{mailto} && !ref $options->{mailto};
                my $route = "nothing";
                local *PVE::Notify::notify = sub {
                    my ($severity, undef, undef, $fields, $recipient) = @_;
                    my $event = join " ", $severity, @$fields{qw(type job-id hostname)};
                    die "unexpected event: $event" if $event ne "error vzdump $id " . PVE::INotify::nodename();
                    $route = $recipient ? "mail" : "matchers";
                };
                PVE::VZDump::send_notification({ opts => $options, cmdline => "" }, [], 0, "error");
                print "route $id $route\\n";
            }
            """;

    private Node node;

    @BeforeEach
    void useDefaults() {
        cluster.assumeProgram("vzdump");
        cluster.assumeProgram("postfix");
        node = cluster.last();
        assumeTrue(
                node.succeeds("! grep -s . %s %s".formatted(CONFIG, JOBS)), "the cluster has its own targets or jobs");
        cleanUp.restoreAccess();
        cleanUp.restore(node, "", CONFIG, PRIVATE, JOBS);
        node.sh("pveum user modify root@pam --email acceptance-%d@localhost".formatted(System.currentTimeMillis()));
    }

    @Test
    void builtInEntriesAndEventTypesAreThoseOfTheNode() {
        node.write(CONFIG, "unknown: type\n");
        assumeTrue(!node.succeeds("pvesh get /cluster/notifications/matchers"), "the parser is a substitute");
        node.sh("rm " + CONFIG);

        assertThat(api("matchers"))
                .contains("\"default-matcher\"", "[\"mail-to-root\"]")
                .doesNotContain("match-");
        assertThat(api("endpoints/sendmail")).contains("\"mail-to-root\"", "[\"root@pam\"]");
        assertThat(api("matcher-field-values")).contains("\"fencing\"", "\"replication\"", "\"vzdump\"");
        assertThat(api("matcher-fields")).contains("\"type\"", "\"hostname\"", "\"job-id\"");

        // A missing parser, worker or queue would make this unknown.
        Invocation scan = scan();
        assertThat(scan.with("pass")).as(scan.problems()).hasSize(1);
    }

    @Test
    void backupJobsTakeTheRouteThatVzdumpTakes() {
        Set<String> modes = new LinkedHashSet<>(List.of("none"));
        modes.addAll(node.sh(
                        "perl -",
                        "use PVE::VZDump::Common; print qq($_\\n) for @{ PVE::VZDump::Common::get_confdesc()->{'notification-mode'}{enum} }")
                .lines()
                .toList());
        List<String> jobs = new ArrayList<>();
        for (String mode : modes) {
            String job = "vzdump: %s-%s\n\tschedule 2099-01-01\n\tall 1\n\tnotification-mode %1$s\n";
            jobs.add(job.formatted(mode, "plain"));
            jobs.add(job.formatted(mode, "mailed") + "\tmailto acceptance@localhost\n");
        }
        node.write(JOBS, String.join("\n", jobs));
        node.write(
                CONFIG,
                "matcher: default-matcher\n\tmatch-field exact:type=fencing,replication\n\ttarget mail-to-root\n");

        List<String> routes = node.sh("perl -", VZDUMP_ROUTES)
                .lines()
                .filter(line -> line.startsWith("route "))
                .toList();
        String report = scan().out();

        assertThat(routes).hasSameSizeAs(jobs);
        for (String route : routes) {
            String job = route.split(" ")[1];
            boolean isUnrouted = report.contains("job %s reach no working target".formatted(job));
            String found = isUnrouted ? "matchers" : report.contains("job %s ".formatted(job)) ? "nothing" : "mail";
            assertThat("route %s %s".formatted(job, found)).isEqualTo(route);
        }
    }

    @Test
    void fileThatTheApiRejectsFails() {
        node.write(CONFIG, "matcher: default-matcher\n\tunknown-key 1\n\ttarget mail-to-root\n");
        assumeTrue(!node.succeeds("pvesh get /cluster/notifications/matchers"), "the parser is a substitute");

        assertThat(scan().message(node.name(), CHECK)).contains("rejects " + CONFIG);
    }

    /** The server's address is no URL, so the target fails without a connection. */
    @Test
    void targetThatABackupCannotNotifyFails() {
        node.write(CONFIG, "unknown: type\n");
        assumeTrue(!node.succeeds("pvesh get /cluster/notifications/matchers"), "the sender is a substitute");
        node.write(PRIVATE, "gotify: acceptance\n\ttoken none\n");
        node.write(CONFIG, "gotify: acceptance\n\tserver none\n\nmatcher: default-matcher\n\ttarget acceptance\n");
        assertThat(scan().with("pass")).hasSize(1);
        String since = node.sh("date +%s").strip();

        assertThat(node.succeeds("vzdump %d --notification-mode notification-system"
                        .formatted(cluster.marker().lastVmid())))
                .as("the backup of a guest that does not exist")
                .isFalse();
        node.await(
                "the failure is logged",
                "{ journalctl --since @%s; cat /var/log/pve/tasks/*/*:vzdump:*; } | grep 'could not notify.*acceptance'"
                        .formatted(since));

        assertThat(scan().message(node.name(), CHECK)).contains("the target acceptance could not be sent");
    }

    private String api(String path) {
        return node.sh("pvesh get /cluster/notifications/%s --output-format json".formatted(path));
    }

    private Invocation scan() {
        return holdfast.run("scan", "-l", node.name(), "--checks", CHECK, "--format=json");
    }
}
