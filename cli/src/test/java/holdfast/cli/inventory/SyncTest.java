package holdfast.cli.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.cli.console.OutputFile;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.remote.node.HostKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
final class SyncTest extends OwnState {

    private Invocation run(SimulatedCluster cluster, int code, String line, String... answers) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(
                List.of("-i", inventory().toString(), "-F", cluster.sshConfig().toString(), "-T", "20"));
        if (line.startsWith("inventory")) {
            words.addAll(List.of("--known-hosts", directory.resolve("keys").toString()));
        }
        Invocation run = answers.length == 0
                ? program().run(words)
                : program().answering(List.of(answers), words.toArray(String[]::new));
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return run;
    }

    private Path inventory() {
        return directory.resolve("hosts.yml");
    }

    /** Writes an inventory, and returns its text. */
    private String hosts(String variables, int... numbers) throws IOException {
        StringBuilder text = new StringBuilder("# edited by hand\npractice:\n  hosts:\n");
        for (int number : numbers) {
            text.append("    pve%d: { ansible_host: 192.0.2.1%d%s }\n"
                    .formatted(number, number, variables.replace("N", "" + number)));
        }
        return Files.readString(Files.writeString(inventory(), text));
    }

    @Test
    void newMemberIsReportedAndAddedWithoutALogin() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String before = hosts("", 1, 2);
            String scan = "scan --checks cluster.inventory";
            assertThat(run(cluster, 1, scan).out()).contains("pve3", "inventory sync");
            run(cluster, 1, "inventory sync --check");
            assertThat(inventory()).hasContent(before);

            run(cluster, 0, "inventory sync --yes");

            assertThat(cluster.node(3).commands()).isEmpty();
            assertThat(Files.readString(inventory())).startsWith(before).contains("pve3: { ansible_host: 192.0.2.13");
            assertThat(directory.resolve("keys")).content().contains("pve3").doesNotContain("pve1");
            run(cluster, 0, scan);
            run(cluster, 0, scan + " -l pve1");
            String after = Files.readString(inventory());
            run(cluster, 0, "inventory sync --yes");
            assertThat(inventory()).hasContent(after);
        }
    }

    @Test
    void memberIsNotAddedWithoutQuorumOrAgainstAKnownKey() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String before = hosts("", 1, 2);
            run(cluster, 0, "inventory sync --yes");
            Path keys = directory.resolve("keys");
            String other = Files.readString(keys)
                    .replaceFirst(
                            " AAAA\\S+", " " + cluster.node(1).knownHostsLine().split(" ", -1)[2]);
            Files.writeString(keys, other);
            hosts("", 1, 2);

            assertThat(run(cluster, 1, "inventory sync --yes").out()).contains("ssh-keygen");
            assertThat(keys).hasContent(other);
            Files.delete(keys);
            cluster.partition(cluster.node(1));
            assertThat(run(cluster, 1, "inventory sync --yes").out()).contains("quorum");
            assertThat(inventory()).hasContent(before);
        }
    }

    private static final String OVERRIDE =
            "overrides:\r\n  %s: # the backup job\r\n    sshd: { root_login_from: [198.51.100.9] }\r\n";

    @Test
    void overrideFollowsAJoinAndARename() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            hosts("", 1, 2);
            Path policy = Files.writeString(directory.resolve("policy.yml"), OVERRIDE.formatted("pve1, pve2"));
            String sync = "inventory sync --policy " + policy;
            run(cluster, 0, sync + " --yes");
            assertThat(policy).content().isEqualTo(OVERRIDE.formatted("\"pve1, pve2, pve3\""));

            Files.writeString(inventory(), Files.readString(inventory()).replace("pve2:", "second:"));
            run(cluster, 1, sync + " --yes");
            run(cluster, 1, sync, "no");
            assertThat(policy).content().doesNotContain("second");
            assertThat(run(cluster, 0, sync, "yes").out()).contains("198.51.100.9");
            assertThat(policy).content().isEqualTo(OVERRIDE.formatted("\"pve1, pve3, second\""));

            Files.writeString(policy, OVERRIDE.formatted("'former_group'"));
            run(cluster, 0, sync, "typo", "practice");
            assertThat(policy).content().isEqualTo(OVERRIDE.formatted("practice"));
        }
    }

    @Test
    void unreachableHostBlocksAJoinOnlyIfItMayHaveTheNewMembersKey() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            Files.writeString(
                    inventory(), hosts("", 1, 2) + "    lab1: { ansible_host: 127.0.0.1, ansible_port: 1 }\n");
            for (int number : new int[] {3, 1}) {
                assertThat(inventory()).content().doesNotContain("pve3");
                Files.writeString(
                        directory.resolve("keys"), "[127.0.0.1]:1 ssh-ed25519 %s\n".formatted(key(cluster, number)));
                run(cluster, 1, "inventory sync --yes");
            }
            assertThat(inventory()).content().contains("pve3");
        }
    }

    @Test
    @Tag("ansible")
    void memberThatAPluginListsGetsItsHostKeyWithoutAnEdit() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String plugin = """
    plugin: generator
    hosts: {name: 'pve{{ n }}', parents: [{name: nodes}]}
    layers: {n: [%s]}
    """;
            Files.writeString(
                    Files.createDirectory(directory.resolve("group_vars")).resolve("nodes.yml"),
                    "holdfast: {host: {admin_user: ops, admin_keys: [ssh-ed25519 %s]}}".formatted(key(cluster, 1)));
            for (int n = 1; n <= 3; n++) {
                Files.writeString(
                        Files.createDirectories(directory.resolve("host_vars")).resolve("pve" + n),
                        "ansible_host: 192.0.2.1" + n);
            }
            Files.writeString(inventory(), plugin.formatted("1, 2, 3"));
            Path known = cluster.directory().resolve("known_hosts");
            Files.write(
                    known,
                    Files.readAllLines(known).stream()
                            .filter(line -> !line.contains(key(cluster, 3)))
                            .toList());

            assertThat(run(cluster, 0, "inventory sync --yes").out()).contains("host_vars/pve3");
            assertThat(directory.resolve("keys")).content().contains(key(cluster, 3));

            Files.writeString(inventory(), plugin.formatted("1, 2"));
            assertThat(run(cluster, 1, "inventory sync --yes").out()).contains("plugin", "pve3:");
            assertThat(inventory()).hasContent(plugin.formatted("1, 2"));
        }
    }

    /** Gives a node an outdated key in the operator's known_hosts, and returns that file. */
    private static Path outdate(SimulatedCluster cluster, int number) throws IOException {
        Path file = cluster.directory().resolve("known_hosts");
        return Files.writeString(file, Files.readString(file).replace(key(cluster, number), key(cluster, 1)));
    }

    private static String key(SimulatedCluster cluster, int number) {
        return cluster.node(number).knownHostsLine().split(" ", -1)[2];
    }

    @Test
    void changedHostKeyIsReplacedOnlyAtThePrompt() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String before = hosts(", ring0_addr: 192.0.2.1N", 1, 2, 3);
            Path known = outdate(cluster, 3);
            assertThat(run(cluster, 1, "inventory sync --yes").err()).doesNotContain("ssh-keygen");
            run(cluster, 1, "inventory sync --yes", "no");
            run(cluster, 1, "inventory sync --check", "yes");
            assertThat(known).content().doesNotContain(key(cluster, 3));

            run(cluster, 0, "inventory sync", "yes");

            assertThat(known).content().contains(key(cluster, 2), key(cluster, 3));
            assertThat(directory.resolve("keys")).content().contains(key(cluster, 3));
            assertThat(inventory()).hasContent(before);
        }
    }

    @Test
    void hostKeyThatTheMembersDoNotHaveIsNeverOffered() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            hosts(", ring0_addr: 192.0.2.1N", 1, 2, 3);
            Path known = outdate(cluster, 3);
            cluster.share("/etc/pve/nodes/pve3/ssh_known_hosts", "pve3 ssh-ed25519 %s\n".formatted(key(cluster, 1)));

            assertThat(run(cluster, 1, "inventory sync", "yes").out()).contains("updatecerts");
            assertThat(known).content().doesNotContain(key(cluster, 3));
        }
    }

    @Test
    void onlyAPinnedMemberVouchesForTheNewKeyOfAPinnedNode() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            hosts(", ring0_addr: 192.0.2.1N", 1, 2);
            String old = cluster.node(2).knownHostsLine().replace(key(cluster, 2), key(cluster, 1)) + "\n";
            Path project = Files.writeString(directory.resolve("project"), old);
            String sync = "inventory sync --yes --project-known-hosts " + project;
            String fingerprint = new HostKey("ssh-ed25519", key(cluster, 2)).fingerprint();
            assertThat(run(cluster, 1, sync).out()).contains("ssh-keygen -lf", "SHA256:FINGERPRINT");

            Files.writeString(project, old + cluster.node(1).knownHostsLine());
            assertThat(run(cluster, 1, sync).out()).doesNotContain("ssh-keygen -lf", "SHA256:FINGERPRINT");
            run(cluster, 1, sync + " --fingerprint " + new HostKey("ssh-ed25519", key(cluster, 1)).fingerprint());
            run(cluster, 1, sync + " --check --fingerprint " + fingerprint);
            assertThat(project).content().doesNotContain(key(cluster, 2));

            run(cluster, 0, sync + " --fingerprint " + fingerprint);
            assertThat(project).content().contains(key(cluster, 2));
        }
    }

    @Test
    void membersOfAReinstalledClusterAreConfirmedByTheirFingerprints() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            hosts(", ring0_addr: 192.0.2.1N", 1, 2);
            Path project = Files.write(
                    directory.resolve("project"),
                    List.of(
                            cluster.node(1).knownHostsLine().replace(key(cluster, 1), key(cluster, 2)),
                            cluster.node(2).knownHostsLine().replace(key(cluster, 2), key(cluster, 1))));

            Invocation sync = run(cluster, 0, "inventory sync --project-known-hosts " + project, "yes", "yes");

            assertThat(sync.out()).contains("ssh-keygen -lf");
            assertThat(Files.readAllLines(project))
                    .containsExactly(
                            cluster.node(1).knownHostsLine(), cluster.node(2).knownHostsLine());
        }
    }

    @Test
    void sharedKeyIsReplacedAfterTheUserAcceptedTheNewOneInSsh() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String before = hosts(", ring0_addr: 192.0.2.1N", 1, 2, 3);
            Files.writeString(inventory(), before.replace("pve3: {", "pve3: { ansible_user: bob,"));
            cluster.node(3).file("/state/refuse-bob", "");
            Path shared = Files.writeString(
                    directory.resolve("keys"),
                    cluster.node(3).knownHostsLine().replace(key(cluster, 3), key(cluster, 1)));

            assertThat(run(cluster, 0, "inventory sync", "yes").out()).contains("fix -k");

            assertThat(shared).content().contains(key(cluster, 3)).doesNotContain(key(cluster, 1));
            assertThat(inventory()).content().contains("ansible_user: root");
        }
    }

    @Test
    void oldKeyIsRemovedFromAFileThatAlreadyHasTheNewOne() throws IOException {
        String type = "pve3 ssh-ed25519 ";
        String current = type + "AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
        Path file = Files.writeString(directory.resolve("keys"), current.replace("GKJl", "GKJm") + "\n" + current);

        new HostKeyFile(new OutputFile("--known-hosts", file)).replace(current);

        assertThat(file).hasContent(current);
    }

    @Test
    void otherHostsOnTheLineOfAReplacedKeyKeepTheirKey() throws IOException {
        String current = "pve3 ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
        String old = current.substring("pve3".length()).replace("GKJl", "GKJm") + " comment";
        Path file = Files.write(
                directory.resolve("keys"),
                List.of("pve3,nas" + old, "a,PVE3,b" + old, "pve*" + old, "pve3,!pve4" + old, "@revoked pve3,c" + old));
        HostKeyFile keys = new HostKeyFile(new OutputFile("--known-hosts", file));

        assertThat(keys.replace(current)).isTrue();

        assertThat(Files.readAllLines(file))
                .containsExactly("nas" + old, "a,b" + old, "pve*,!pve3" + old, "@revoked pve3,c" + old, current);
        assertThat(keys.replace(current)).isFalse();
    }

    @Test
    void revokedKeyIsNeverOffered() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            hosts(", ring0_addr: 192.0.2.1N", 1);
            Path known = cluster.directory().resolve("known_hosts");
            Files.writeString(known, "@revoked " + cluster.node(2).knownHostsLine() + "\n" + Files.readString(known));
            String old = cluster.node(2).knownHostsLine().replace(key(cluster, 2), key(cluster, 1));
            Files.writeString(directory.resolve("keys"), old);

            run(cluster, 1, "inventory sync", "yes");

            assertThat(directory.resolve("keys")).hasContent(old);
        }
    }

    @Test
    void memberWithANewNameReplacesTheEntryAtItsAddress() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            Files.writeString(
                    inventory(), hosts(", ring0_addr: 192.0.2.1N", 1, 2, 3).replace("pve3:", "old3:"));
            outdate(cluster, 3);

            run(cluster, 0, "inventory sync", "yes", "yes", "yes");

            assertThat(inventory()).content().contains("pve3:").doesNotContain("old3");
        }
    }

    @Test
    void hostWithoutAClusterNeedsTheFingerprintFromItsConsole() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            hosts("", 2);
            Path known = outdate(cluster, 2);

            assertThat(run(cluster, 3, "inventory sync --yes").out()).contains("ssh-keygen -lf");
            run(cluster, 1, "inventory sync", "yes", "no");

            assertThat(known).content().contains(key(cluster, 2));
        }
    }

    @Test
    void onlyAHostThatHasLeftIsRemoved() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(4)) {
            String before = hosts(", ring0_addr: 192.0.2.1N", 1, 2, 3, 4);
            cluster.node(4).refuse();
            run(cluster, 0, "inventory sync --yes");
            assertThat(inventory()).hasContent(before);

            cluster.remove(cluster.node(4));
            assertThat(run(cluster, 3, "scan --checks cluster.inventory --format json")
                            .with("fail"))
                    .hasSize(1);
            run(cluster, 0, "inventory sync --yes");
            assertThat(Files.readString(inventory())).isEqualTo(hosts(", ring0_addr: 192.0.2.1N", 1, 2, 3));

            String unproven = hosts("", 1, 2, 3, 4);
            run(cluster, 1, "inventory sync --yes");
            assertThat(inventory()).hasContent(unproven);
        }
    }

    private static void separate(SimulatedCluster cluster, int number) {
        cluster.node(number)
                .without("/etc/corosync/corosync.conf")
                .without("/etc/pve/corosync.conf")
                .file("/etc/pve/.members", "{\n\"nodename\": \"pve%d\",\n\"version\": 0\n}\n".formatted(number));
    }

    @Test
    void hostThatHasLeftWithoutDelnodeStaysUntilTheClusterHasRemovedIt() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String before = hosts(", ring0_addr: 192.0.2.1N", 1, 2, 3);
            cluster.stopCorosync(cluster.node(3));
            separate(cluster, 3);

            for (String command : List.of("inventory sync --yes", "scan --checks cluster.inventory", "quorum")) {
                assertThat(run(cluster, 1, command).out())
                        .contains("pvecm delnode pve3")
                        .doesNotContain("not queried", "next: holdfast fix");
            }
            assertThat(inventory()).hasContent(before);
        }
    }

    @Test
    void formerMemberThatRespondsIsKeptAsAStandaloneNode() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            hosts(", ring0_addr: 192.0.2.1N", 1, 2, 3);
            cluster.remove(cluster.node(3));
            separate(cluster, 3);

            run(cluster, 0, "inventory sync", "yes", "no");
            assertThat(inventory()).content().doesNotContain("pve3");

            Files.writeString(
                    inventory(),
                    hosts(", ring0_addr: 192.0.2.1N", 1, 2, 3)
                            + "  vars: { ansible_user: ops, ansible_become: true }\n");
            run(cluster, 0, "inventory sync --yes");
            assertThat(inventory())
                    .content()
                    .containsSubsequence("all:", "pve3", "ansible_user: ops")
                    .doesNotContain("ring0_addr: 192.0.2.13");
            run(cluster, 0, "scan --checks cluster.inventory");
        }
    }

    @Test
    void newMemberGetsRootsLoginOnlyIfItLacksTheAdministrator() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            Path policy = Files.writeString(
                    directory.resolve("policy.yml"),
                    "host: {admin_user: ops, admin_keys: [ssh-ed25519 %s]}".formatted(key(cluster, 1)));
            String sync = "inventory sync --yes --policy " + policy;

            hosts(", ansible_user: ops, ansible_become: true", 1, 2);
            assertThat(run(cluster, 0, sync).out()).doesNotContain("fix -k");
            assertThat(inventory()).content().contains("pve3").doesNotContain("root");

            hosts(", ansible_user: ops, ansible_become: true", 1, 2);
            cluster.node(3).file("/state/refuse-ops", "");
            assertThat(run(cluster, 0, sync).out()).contains("fix -k");
            assertThat(inventory()).content().contains("ansible_user: root");

            hosts(", ansible_user: ops, ansible_become: true", 1, 2);
            cluster.node(3).file("/state/refuse-root", "");
            assertThat(run(cluster, 0, sync).out()).contains("fix -k");

            hosts(", ansible_user: ops, ansible_become: true", 1, 2);
            cluster.node(3).acceptOnlyKeys();
            assertThat(run(cluster, 1, sync).out()).contains("ansible_user").doesNotContain("fix -k");
            assertThat(inventory()).content().contains("pve3").doesNotContain("root");
        }
    }

    @Test
    void formerMemberOfAClusterOfTwoIsKeptByDefault() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            hosts(", ring0_addr: 192.0.2.1N", 1, 2);
            cluster.remove(cluster.node(2));
            separate(cluster, 2);
            run(cluster, 1, "scan --checks cluster.inventory");

            run(cluster, 0, "inventory sync", "yes", "");

            assertThat(inventory()).content().contains("pve2").doesNotContain("ring0_addr: 192.0.2.12");
            run(cluster, 0, "scan --checks cluster.inventory");
        }
    }

    @Test
    void unreadHostWithAnotherNameIsNeitherMissingNorRemoved() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String before = hosts("", 1, 2)
                    + "    rack-c: { ansible_host: 127.0.0.1, ansible_port: %d }\n"
                            .formatted(cluster.node(3).port());
            Files.writeString(inventory(), before);
            String scan = "scan --checks cluster.inventory --format json";
            assertThat(run(cluster, 0, scan).with("pass")).hasSize(1);
            assertThat(run(cluster, 0, scan + " -l pve1").with("skip")).hasSize(1);
            cluster.node(3).refuse();
            assertThat(run(cluster, 3, scan).with("fail")).isEmpty();
            run(cluster, 1, "inventory sync --yes");
            assertThat(inventory()).hasContent(before);
        }
    }

    @Test
    void hostsOfAnotherGroupAreNeverFormerMembers() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String text = hosts("", 1, 2, 3)
                    + "remote:\n  hosts:\n    far1: { ansible_host: 127.0.0.1, ansible_port: 1, ring0_addr: 198.51.100.1 }\n";
            Files.writeString(inventory(), text);

            assertThat(run(cluster, 3, "scan --checks cluster.inventory --format json")
                            .with("pass"))
                    .hasSize(1);
            run(cluster, 3, "inventory sync --yes");
            assertThat(inventory()).hasContent(text);
        }
    }

    @Test
    void unreadHostOfAnotherClusterIsNotTakenForAMemberOfTheSameName() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String text = hosts("", 1, 2, 3).replace("practice:", "site:")
                    + "    pve1.far.example: { ansible_host: 127.0.0.1, ansible_port: 1, ring0_addr: 198.51.100.1 }\n";
            Files.writeString(inventory(), text);

            assertThat(run(cluster, 1, "inventory sync --yes").out()).contains("pve1.far.example");
            assertThat(inventory()).hasContent(text);
        }
    }

    /** Gives pve3's entry an address at which it does not respond, and the known key of node {@code keyOf}. */
    private String moved(SimulatedCluster cluster, String address, String ring, int keyOf) throws IOException {
        Files.writeString(
                cluster.sshConfig(),
                "Host %s\n  HostName 127.0.0.1\n  Port 1\n  HostKeyAlias old\n".formatted(address)
                        + Files.readString(cluster.sshConfig()));
        Files.writeString(directory.resolve("keys"), "old ssh-ed25519 %s\n".formatted(key(cluster, keyOf)));
        return Files.readString(Files.writeString(
                inventory(),
                hosts(", ring0_addr: 192.0.2.1N", 1, 2)
                        + "    pve3: { ansible_host: %s, ring0_addr: %s }\n".formatted(address, ring)));
    }

    @Test
    void movedMemberIsFollowedOnlyWithItsKnownKeyAndQuorum() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String before = moved(cluster, "127.0.0.9", "127.0.0.9", 1);
            run(cluster, 1, "inventory sync --yes");
            assertThat(inventory()).hasContent(before);
            moved(cluster, "127.0.0.9", "127.0.0.9", 3);
            run(cluster, 1, "inventory sync", "no");
            cluster.partition(cluster.node(1));
            run(cluster, 1, "inventory sync --yes");
            assertThat(inventory()).hasContent(before);
            cluster.heal();

            run(cluster, 0, "inventory sync", "yes");

            assertThat(inventory()).hasContent(before.replace("127.0.0.9", "192.0.2.13"));
        }
    }

    @Test
    void movedMemberKeepsANameOrAChosenAddress() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            for (String address : List.of("pve3.example", "127.0.0.8")) {
                String before = moved(cluster, address, "127.0.0.9", 3);
                run(cluster, 1, "inventory sync --yes");
                assertThat(inventory()).hasContent(before);
            }
            run(cluster, 0, "inventory sync --yes --address pve3=192.0.2.13");
            assertThat(inventory()).content().doesNotContain("127.0.0.");
        }
    }

    @Test
    void oneSelectedMemberCannotChangeTheInventory() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String before = hosts("", 1, 2);
            run(cluster, 1, "inventory sync --yes -l pve1");
            assertThat(inventory()).hasContent(before);
        }
    }

    @Test
    void memberIsVerifiedAtTheGivenAddress() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            String before = hosts("", 1, 2);
            assertThat(run(cluster, 1, "inventory sync --yes --address pve3=pve2")
                            .out())
                    .contains("MISMATCH");
            assertThat(inventory()).hasContent(before);

            run(cluster, 0, "inventory sync --yes --address pve3=pve3");
            assertThat(inventory()).content().contains("ansible_host: pve3, ring0_addr: 192.0.2.13");
        }
    }

    /** Gives the only host an address at which it does not respond, for which this key is known. */
    private String movedStandalone(SimulatedCluster cluster, String key) throws IOException {
        Files.writeString(
                cluster.sshConfig(),
                "Host 127.0.0.9\n  Port 1\n  HostKeyAlias old\n" + Files.readString(cluster.sshConfig()));
        Files.writeString(directory.resolve("keys"), "old ssh-ed25519 %s\n".formatted(key));
        return Files.readString(
                Files.writeString(inventory(), "all:\n  hosts:\n    pve1: { ansible_host: 127.0.0.9 }\n"));
    }

    @Test
    void standaloneNodeIsFollowedOnlyWithItsKnownKey() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            String before =
                    movedStandalone(cluster, "AAAAC3NzaC1lZDI1NTE5AAAAIGkjOVmNXS+OUnwm+LnKfEuXAQ4z2BTWxWOcL28H0f8m");
            run(cluster, 3, "inventory sync --yes --address pve1=192.0.2.11");
            movedStandalone(cluster, key(cluster, 1));
            run(cluster, 1, "inventory sync --check --address pve1=192.0.2.11");
            assertThat(inventory()).hasContent(before);

            run(cluster, 0, "inventory sync --yes --address pve1=192.0.2.11");

            assertThat(inventory()).hasContent(before.replace("127.0.0.9", "192.0.2.11"));
            assertThat(Files.readAllLines(directory.resolve("keys"))).hasSize(2);
        }
    }

    @Test
    void restoredNodeGetsRootsLoginOnlyOnRequest() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1).file("/state/refuse-alice", "");
            String before = hosts(", ansible_user: alice, ansible_become: true", 1);
            assertThat(run(cluster, 3, "inventory sync --yes").err()).contains("--restored pve1");
            run(cluster, 1, "inventory sync --check --restored pve1");
            assertThat(inventory()).hasContent(before);

            run(cluster, 0, "inventory sync --yes --restored pve1");

            assertThat(inventory()).content().contains("ansible_user: root").doesNotContain("alice");
        }
    }
}
