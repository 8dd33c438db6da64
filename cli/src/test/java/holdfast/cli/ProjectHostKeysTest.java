package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.embedded.SimulatedCluster;
import holdfast.remote.node.HostKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two projects use the same address. The node there is that of {@code right}, and the user knows its key. Each command
 * runs as its own process.
 */
@Tag("integration")
@SuppressWarnings("NullAway.Init")
final class ProjectHostKeysTest {

    private static final String OTHER_KEY = "AAAAC3NzaC1lZDI1NTE5AAAAIAANvLI4TGykabf83gXlLfG839noGc+YXDl9TEUkrvvw";
    private static final String SCAN = "scan --checks time.synchronized --store none";

    @TempDir
    private Path home;

    private SimulatedCluster cluster;
    private String nodeLine;
    private String otherLine;

    @BeforeEach
    void createProjects() throws IOException {
        cluster = SimulatedCluster.start(1);
        nodeLine = cluster.node(1).knownHostsLine() + "\n";
        otherLine = nodeLine.replaceFirst("AAAA\\S+", OTHER_KEY);
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.copy(cluster.directory().resolve("id_ed25519"), home.resolve("key"), StandardCopyOption.COPY_ATTRIBUTES);
        write("ssh_config", "IdentityFile %1$s/key\nUserKnownHostsFile %1$s/known_hosts\nUser root\n".formatted(home));
        write("known_hosts", nodeLine);
        project("right", nodeLine);
        project("wrong", otherLine);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void project(String name, String keys) throws IOException {
        write(name + "/holdfast.yml", "inventory: fleet.yml\nknown_hosts: fleet.known_hosts\n");
        write(name + "/fleet.known_hosts", keys);
        write(name + "/fleet.yml", Files.readString(cluster.inventory()));
    }

    private void write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private void trustAll() throws IOException {
        write(".config/holdfast/config.yml", "trust: " + home);
    }

    private String run(String directory, int code, String line) throws IOException, InterruptedException {
        return run("", directory, code, line);
    }

    private String run(String setUp, String directory, int code, String line) throws IOException, InterruptedException {
        String[] words = "%s -F %s/ssh_config".formatted(line, home).split(" ");
        // holdfast edits a file only if it can keep the file's group.
        String before = "chgrp $(id -g) known_hosts */fleet.known_hosts; cd %s; ".formatted(directory);
        Launched run = Launched.in(home, before + setUp, words);
        assertThat(run.code()).as(run.output()).isEqualTo(code);
        return run.output();
    }

    private String fingerprint() {
        String[] words = nodeLine.strip().split(" ", -1);
        return new HostKey(words[1], words[2]).fingerprint();
    }

    @Test
    void keysOfTheInventorysProjectApplyFromAnyDirectoryWithoutTrust() throws Exception {
        assertThat(run("right", 3, "fix --check -i ../wrong/fleet.yml"))
                .contains("wrong/fleet.known_hosts", "inventory sync -i ../wrong/fleet.yml -F " + home);
        run("wrong", 0, SCAN + " -i ../right/fleet.yml");
    }

    @Test
    @Tag("exhaustive")
    void initAgainDoesNotAdoptAnotherMachine() throws Exception {
        String init = "init root@127.0.0.1:%d --yes --known-hosts %s/known_hosts"
                .formatted(cluster.node(1).port(), home);
        assertThat(run("wrong", 3, init + " --force")).contains("wrong/fleet.known_hosts");
        assertThat(run("right", 3, init + " --force --trust -d ../wrong")).contains("wrong/fleet.known_hosts");
        assertThat(home.resolve("wrong/fleet.known_hosts")).hasContent(otherLine);

        run("wrong", 0, init + " -d new");
    }

    @Test
    @Tag("exhaustive")
    void timerGetsTheKeysOfItsInventory() throws Exception {
        String print = "schedule print --program /bin/sh -- -i ../wrong/fleet.yml";
        assertThat(run("right", 0, print))
                .containsPattern("--untrusted-known-hosts[\\s\\\\]+\\S+/wrong/fleet.known_hosts");
        trustAll();
        assertThat(run("right", 0, print))
                .containsPattern("--project-known-hosts[\\s\\\\]+\\S+/wrong/fleet.known_hosts");

        write("fleet.yml", Files.readString(cluster.inventory()));
        run(".", 3, SCAN + " -i fleet.yml --untrusted-known-hosts wrong/fleet.known_hosts");
    }

    @Test
    @Tag("exhaustive")
    void syncReplacesTheKeyOfAnUntrustedProjectAndThatOfTheUser() throws Exception {
        write("known_hosts", otherLine);

        assertThat(run("wrong", 3, "inventory sync --yes")).doesNotContain("--fingerprint " + fingerprint());
        run("wrong", 0, "inventory sync --yes --known-hosts ../known_hosts --fingerprint " + fingerprint());

        assertThat(home.resolve("wrong/fleet.known_hosts")).hasContent(nodeLine);
        run("wrong", 0, SCAN);
    }

    @Test
    @Tag("exhaustive")
    void syncLeavesAnUntrustedProjectAloneIfOnlyTheUsersKeyIsOld() throws Exception {
        write("known_hosts", otherLine);

        String sync =
                run("right", 0, "inventory sync --yes --known-hosts ../known_hosts --fingerprint " + fingerprint());

        assertThat(sync).doesNotContain("right/fleet.known_hosts");
        assertThat(home.resolve("known_hosts")).hasContent(nodeLine);
    }

    @Test
    @Tag("exhaustive")
    void syncWritesOnlyToTheFileThatTheSettingNames() throws Exception {
        write("known_hosts", otherLine);
        write("bare/fleet.yml", Files.readString(cluster.inventory()));
        write("bare/fleet.known_hosts", "");
        String setting = "export HOLDFAST_KNOWN_HOSTS=%s/bare/fleet.known_hosts; ".formatted(home);

        run(setting, "bare", 0, "inventory sync --yes -i fleet.yml --fingerprint " + fingerprint());

        assertThat(home.resolve("bare/fleet.known_hosts")).hasContent(nodeLine);
        assertThat(home.resolve("known_hosts")).hasContent(otherLine);
    }

    @Test
    @Tag("exhaustive")
    void initAcceptsAnotherSitesAddressesOnlyWithTheFingerprint() throws Exception {
        cluster.close();
        cluster = SimulatedCluster.start(2);
        nodeLine = cluster.node(1).knownHostsLine();
        Path clustersKeys = cluster.directory().resolve("known_hosts");
        String otherSite = Files.readString(clustersKeys).replaceAll("AAAA\\S+", OTHER_KEY);
        write("known_hosts", otherSite);
        write("key", Files.readString(cluster.directory().resolve("id_ed25519")));
        write(
                "ssh_config",
                Files.readString(cluster.sshConfig())
                        .replace(clustersKeys.toString(), home + "/known_hosts")
                        .replace(cluster.directory() + "/id_ed25519", home + "/key"));
        String init = "init root@192.0.2.11 --yes -d second";
        String wrong = new HostKey("ssh-ed25519", OTHER_KEY).fingerprint();

        assertThat(run(".", 3, init + " --trust --known-hosts known_hosts"))
                .contains("--fingerprint SHA256:FINGERPRINT");
        assertThat(run(".", 2, init + " --fingerprint " + fingerprint())).contains("--trust");
        run(".", 3, init + " --trust --fingerprint " + wrong);
        assertThat(home.resolve("second/fleet.known_hosts")).doesNotExist();
        write("known_hosts", otherSite + "@revoked " + nodeLine);
        assertThat(run(".", 3, init + " --trust --fingerprint " + fingerprint()))
                .contains("revoked");
        write("known_hosts", otherSite);

        run(".", 0, init + " --trust --fingerprint " + fingerprint());

        assertThat(home.resolve("second/fleet.known_hosts"))
                .content()
                .contains(nodeLine, cluster.node(2).knownHostsLine());
        run("second", 0, SCAN);
        assertThat(home.resolve("known_hosts")).hasContent(otherSite);
    }

    @Test
    @Tag("exhaustive")
    void syncKeepsTheUsersKeyOfAnotherProjectsNode() throws Exception {
        trustAll();
        write("known_hosts", otherLine);

        run("right", 0, "inventory sync --yes -i ../wrong/fleet.yml --fingerprint " + fingerprint());

        assertThat(home.resolve("wrong/fleet.known_hosts")).hasContent(nodeLine);
        assertThat(home.resolve("known_hosts")).hasContent(otherLine);
    }
}
