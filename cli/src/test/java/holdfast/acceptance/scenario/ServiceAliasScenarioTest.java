package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** systemd can lose track of a running service that gains an alias, if another unit refers to that name. */
@Tag("exhaustive")
final class ServiceAliasScenarioTest extends Scenario {

    private static final String UNITS = "/etc/systemd/system/";
    private static final String SERVICE = "acceptance-daemon.service";
    private static final String DEPENDENT = "acceptance-dependent.service";

    private static final String DAEMON = """
            [Service]
            ExecStart=/bin/sleep infinity
            [Install]
            WantedBy=multi-user.target
            Alias=acceptance-alias.service
            """;

    private static final String CHECK = """
            id: site.daemon
            title: The daemon starts at boot
            severity: low
            require:
              - {unit: acceptance-daemon.service, enabled: true}
            fix: auto
            """;

    private Node node;

    @BeforeEach
    void selectNode() {
        node = cluster.last();
        cleanUp.run(node, "systemctl stop %s || :".formatted(DEPENDENT));
    }

    @Test
    void serviceWhoseAliasIsInUseIsEnabledOnlyWhileStopped() {
        cleanUp.restore(node, "systemctl daemon-reload", UNITS + SERVICE);
        cleanUp.run(node, "systemctl disable --now %s || :".formatted(SERVICE));
        holdfast.files().write("config/holdfast/checks.d/site.daemon.yml", CHECK);
        node.write(UNITS + SERVICE, DAEMON);
        node.sh("systemctl daemon-reload && systemctl start " + SERVICE);
        String running = state(SERVICE);

        fix(0, "site.daemon");
        assertThat(state(SERVICE)).isEqualTo(running);

        node.sh("systemctl disable -q " + SERVICE);
        referTo("acceptance-alias.service");
        String advice = "systemctl stop %1$s && systemctl enable --now %1$s".formatted(SERVICE);
        assertThat(fix(1, "site.daemon")).containsIgnoringWhitespaces(advice);
        assertThat(state(SERVICE)).isEqualTo(running);

        node.sh(advice);
        holdfast.expect(0, "scan", "-l", node.name(), "--checks=site.daemon");
        assertThat(state(SERVICE)).contains("ActiveState=active");
    }

    @Test
    void disabledChronyIsStartedAtBootAndKeepsItsProcess() {
        assumeTrue(node.succeeds("systemctl is-enabled chrony && systemctl is-active chrony"), "chrony is not in use");
        cleanUp.run(node, "systemctl stop chrony && systemctl enable --now chrony");
        node.sh("systemctl disable -q chrony");
        referTo("chronyd.service");
        String running = state("chrony");

        // The check can have further failures, which need a reboot.
        holdfast.run("fix", "--yes", "-l", node.name(), "--checks=host.boots");

        assertThat(node.sh("systemctl show -p WantedBy chrony")).contains("multi-user.target");
        assertThat(state("chrony")).isEqualTo(running);
    }

    private void referTo(String alias) {
        node.sh("systemd-run -q --collect -u %s -p After=%s sleep infinity".formatted(DEPENDENT, alias));
    }

    private String state(String unit) {
        return node.sh("systemctl show -p ActiveState -p MainPID " + unit);
    }

    private String fix(int code, String check) {
        return holdfast.expect(code, "fix", "--yes", "-l", node.name(), "--checks=" + check)
                .out();
    }
}
