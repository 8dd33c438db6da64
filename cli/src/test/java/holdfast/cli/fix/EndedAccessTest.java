package holdfast.cli.fix;

import static holdfast.cli.fix.Team.fingerprint;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.fix.Team.Operator;
import holdfast.cli.fix.Team.Result;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Neither an undo nor an outdated policy restores an access that another run has ended. */
@Tag("integration")
final class EndedAccessTest {

    private static final String ANY_QUORUM = "--ignore-quorum practice";

    /** Makes the node's records look like those of the version that stored only the plans. */
    private static void dropAccessRecords(Team team, String... runs) {
        for (String run : runs) {
            String record = "/var/lib/holdfast/%s/access".formatted(run);
            assertThat(team.cluster.node(1).has(record)).isTrue();
            team.cluster.node(1).without(record);
        }
    }

    @Test
    void outdatedPolicyRestoresNoKeyUnlessAsked() throws IOException {
        try (Team team = new Team(1)) {
            Operator current = team.first.lists("ann", 1, 5).lists("bob", 2);
            assertThat(current.fix().exits(0).summary("grants")).contains("account bob", fingerprint(2));
            team.second.pull(current);
            team.second.fix("--check").exits(0);
            Result replaced = current.lists("bob", 3).fix().exits(0);
            assertThat(replaced.summary("grants")).contains(fingerprint(3));
            assertThat(replaced.text()).doesNotContain("not fixed automatically");

            assertThat(team.second.lists("ann", 1).fix().exits(1).text())
                    .contains("run " + replaced.id() + " by ", "git pull", "--restore-key " + fingerprint(2));
            assertThat(team.working(1, "bob")).containsExactly(3);
            assertThat(team.working(1, "ann")).containsExactly(1);

            dropAccessRecords(team, replaced.id());
            assertThat(team.second.fix().exits(1).text()).contains("run " + replaced.id() + " by ");

            assertThat(team.second.fix("--restore-key", fingerprint(2)).exits(0).summary("grants"))
                    .contains(fingerprint(2));
            assertThat(team.working(1, "bob")).containsExactly(2);
        }
    }

    @Test
    @Tag("exhaustive")
    void removalCountsOnEveryNodeOfTheRunAndARestoreOnlyWhereItWasMade() throws IOException {
        try (Team team = new Team(SimulatedCluster.fleet(1, 1))) {
            team.first.lists("bob", 1, 2).fix("-l c1n1").exits(0);
            team.first.lists("bob", 2).fix("-l c1n1").exits(0);

            assertThat(team.second.lists("bob", 1, 2).fix().exits(1).text()).contains("on c1n1 removed the key");
            team.second.fix("-l c1n1 --restore-key", fingerprint(1)).exits(0);
            team.second.fix().exits(1);
            assertThat(team.working(2, "bob")).isEmpty();

            team.second.fix("--restore-key", fingerprint(1)).exits(0);
            assertThat(team.working(2, "bob")).containsExactly(1, 2);
        }
    }

    @Test
    @Tag("exhaustive")
    void undoneRunsDoNotCountAsLaterRuns() throws IOException {
        try (Team team = new Team(1)) {
            Operator operator = team.first;
            operator.lists("bob", 1).fix().exits(0);
            String added = operator.lists("bob", 1, 2).fix().exits(0).id();
            String removed = operator.lists("bob", 2).fix().exits(0).id();

            assertThat(team.second.undo(added, "--from-nodes").exits(1).text())
                    .contains("account bob has changed since", removed);
            assertThat(team.working(1, "bob")).containsExactly(2);

            assertThat(operator.undo("last").exits(0).summary("grants")).contains(fingerprint(1));
            assertThat(team.second.undo(added, "--from-nodes").exits(0).summary("ends"))
                    .contains(fingerprint(2));
            assertThat(operator.undo(added).exits(1).text()).contains("has already undone this change");

            operator.lists("bob", 1, 2).fix().exits(0);
            assertThat(team.working(1, "bob")).containsExactly(1, 2);
        }
    }

    @Test
    @Tag("exhaustive")
    void undoRefusesAnAccountThatWasChangedByHandOrByAnOlderVersion() throws IOException {
        try (Team team = new Team(1)) {
            String created = team.first.lists("bob", 1).fix().exits(0).id();
            team.cluster
                    .node(1)
                    .file("/home/bob/.ssh/authorized_keys", Team.key(7).text() + "\n");
            assertThat(team.first.undo(created).exits(1).text()).contains(fingerprint(7) + " added");

            String later = team.first.fix().exits(0).id();
            dropAccessRecords(team, created, later);
            assertThat(team.first.undo(created).exits(1).text()).contains("run " + later + " by ");

            team.first.undo(later).exits(0);
            assertThat(team.first.undo(created).exits(0).summary("ends")).contains("account bob");
        }
    }

    @Test
    void offboardedAccountReturnsOnNoMember() throws IOException {
        try (Team team = new Team(2)) {
            String created = team.first
                    .lists("ann", 1)
                    .lists("cid", 2)
                    .fix("-l pve1", ANY_QUORUM)
                    .exits(0)
                    .id();
            team.second.pull(team.first);
            String offboarded = team.first.offboard("cid").id();

            assertThat(team.first.undo(created).exits(1).text()).contains("run " + offboarded + " by ");
            assertThat(team.second.fix("-l pve2", ANY_QUORUM).exits(1).text())
                    .contains("run " + offboarded + " by ", "offboarded the account cid");
            assertThat(team.working(1, "cid")).isEmpty();
            assertThat(team.working(2, "cid")).isEmpty();
            assertThat(team.working(2, "ann")).containsExactly(1);

            dropAccessRecords(team, offboarded);
            assertThat(team.first.undo(offboarded).exits(0).summary("grants")).contains("account cid", fingerprint(2));
            team.second.fix(ANY_QUORUM).exits(0);
            assertThat(team.working(2, "cid")).containsExactly(2);
        }
    }

    @Test
    void historyOfTheControllerReplacesRecordsThatWereLostWithTheDisk() throws IOException {
        try (Team team = new Team(1)) {
            SimulatedNode node = team.cluster.node(1);
            Set<String> installed = node.snapshot().keySet();
            Map<String, String> accounts = Stream.of("/etc/passwd", "/etc/shadow", "/etc/group")
                    .collect(Collectors.toMap(file -> file, node::read));
            team.first.lists("bob", 1, 2).lists("cid", 3).fix().exits(0);
            String removed = team.first.lists("bob", 2).fix().exits(0).id();
            String offboarded = team.first.offboard("cid").id();
            for (String file : node.snapshot().keySet()) {
                if (!installed.contains(file)) {
                    node.without(file);
                }
            }
            accounts.forEach(node::file);
            List.of("/home/bob", "/home/cid")
                    .forEach(home -> node.without(home + "/.ssh").without(home));

            assertThat(team.first
                            .lists("bob", 1, 2)
                            .lists("cid", 3)
                            .fix()
                            .exits(1)
                            .text())
                    .contains(
                            "run %s removed the key".formatted(removed),
                            "run %s offboarded the account cid".formatted(offboarded));
            assertThat(team.working(1, "bob")).isEmpty();
            assertThat(team.working(1, "cid")).isEmpty();

            team.first.lists("bob", 2).fix("--restore-key", fingerprint(3)).exits(0);
            assertThat(team.working(1, "bob")).containsExactly(2);
            assertThat(team.working(1, "cid")).containsExactly(3);
        }
    }

    @Test
    void formerMembersKeyIsRemovedOnTwoNodes() throws IOException {
        try (Team team = new Team(2)) {
            String file = "/etc/pve/priv/authorized_keys";
            String kept = team.cluster.node(1).read("/root/.ssh/authorized_keys");
            team.cluster.share(file, kept + Team.key(7).text().replace("key7", "root@pve3") + "\n");
            team.cluster.nodes().forEach(SimulatedNode::linkRootKeys);

            team.cluster.stopCorosync(team.cluster.node(2));
            assertThat(team.first
                            .run("fix --yes --checks sshd.authorized-keys")
                            .exits(1)
                            .text())
                    .contains("no quorum");
            team.cluster.heal();

            team.first.run("fix --yes --checks sshd.authorized-keys").exits(0);

            assertThat(team.cluster.node(1).read(file)).isEqualTo(kept);
        }
    }

    @Test
    void planNamesWhereALostKeyStillWorks() throws IOException {
        try (Team team = new Team(2)) {
            team.first.lists("bob", 1).fix("-l pve1", ANY_QUORUM).exits(0);
            SimulatedNode node = team.cluster.node(1);
            node.file(
                    "/home/ops/.ssh/authorized_keys",
                    node.read("/home/ops/.ssh/authorized_keys") + Team.key(1).text() + "\n");
            team.first.approved.add(fingerprint(1));
            team.cluster.stopCorosync(team.cluster.node(2));

            assertThat(team.first.lists("bob", 2).fix("-l pve1").summary("remains"))
                    .contains(
                            fingerprint(1) + " (key1) is still accepted for ops on pve1",
                            "delete it from sshd.authorized_keys",
                            "pve2 is down",
                            "holdfast fix\n",
                            "--ignore-quorum practice");
        }
    }

    @Test
    @Tag("exhaustive")
    void undoDoesNotRevokeANewTokenWithTheSameName() throws IOException {
        try (Team team = new Team(1)) {
            String create =
                    "token create ci@pve!build --role PVEVMUser --path /vms --owner ops --purpose test --with-user --yes --secret-file "
                            + team.cluster.directory().resolve("secret");
            team.first.run(create + "1").exits(0);
            team.second.run("token revoke ci@pve!build --yes").exits(0);
            team.second.run(create + "2").exits(0);

            assertThat(team.first.undo("last").exits(1).text()).contains("has changed since");
            assertThat(team.cluster.node(1).read("/etc/pve/user.cfg")).contains("token:ci@pve!build");

            assertThat(team.second.undo("last").exits(0).summary("ends")).contains("token ci@pve!build");
        }
    }
}
