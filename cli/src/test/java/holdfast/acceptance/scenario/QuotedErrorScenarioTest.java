package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A scan names the cause that the failing program has, and its advice ends with a working node. */
@Tag("exhaustive")
final class QuotedErrorScenarioTest extends Scenario {

    private static final String OLD_ENTRY = "/etc/apt/sources.list.d/acceptance-old.list";
    private static final String NEW_ENTRY = "/etc/apt/sources.list.d/acceptance-new.sources";

    @Test
    void repositoryWithTwoKeyringsFailsWithTheErrorOfApt() {
        Node node = cluster.last();
        cleanUp.restore(node, "", OLD_ENTRY, NEW_ENTRY);
        node.write(OLD_ENTRY, "deb [signed-by=/etc/apt/old.gpg] http://repository.invalid/debian stable main\n");
        node.write(NEW_ENTRY, """
                Types: deb
                URIs: http://repository.invalid/debian
                Suites: stable
                Components: main
                Signed-By: /etc/apt/new.gpg
                """);
        assertThat(node.succeeds("apt-cache policy")).isFalse();

        Invocation scan = scanUpdates(node);
        assertThat(scan.with("fail")).as(scan.problems()).hasSize(1);
        assertThat(scan.message(node.name(), "updates.possible"))
                .contains("Conflicting values set for option Signed-By", OLD_ENTRY, NEW_ENTRY);

        node.sh("rm " + OLD_ENTRY);
        assertThat(node.succeeds("apt-cache policy")).isTrue();
        assertThat(scanUpdates(node).out()).doesNotContain("Conflicting values");
    }

    @Test
    void tokenWithoutPermissionsGetsANoteAndNoFailure() {
        String user = "acceptance-idle@pve";
        cleanUp.restoreAccess();
        cluster.first().sh("""
                pveum user add %1$s
                pveum acl modify /vms --users %1$s --roles PVEAuditor
                pveum user token add %1$s idle >/dev/null""".formatted(user));

        Invocation scan = holdfast.expect(0, "scan", "--checks", "access.ineffective-tokens");
        assertThat(scan.out()).contains(user + "!idle", "pveum acl modify");

        cluster.first().sh("pveum acl modify /vms --tokens '%s!idle' --roles PVEAuditor".formatted(user));
        assertThat(holdfast.expect(0, "scan", "--checks", "access.ineffective-tokens")
                        .out())
                .doesNotContain(user);
    }

    private Invocation scanUpdates(Node node) {
        return holdfast.run("scan", "-l", node.name(), "--checks", "updates.possible", "--format=json");
    }
}
