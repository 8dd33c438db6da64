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
        String[] words = "%s -F %s/ssh_config".formatted(line, home).split(" ");
        // holdfast edits a file only if it can keep the file's group.
        String before = "chgrp $(id -g) known_hosts */fleet.known_hosts; cd %s; ".formatted(directory);
        Launched run = Launched.in(home, before, words);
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
    void syncKeepsTheUsersKeyOfAnotherProjectsNode() throws Exception {
        trustAll();
        String thirdLine = otherLine.replace("rvvw", "rvvx");
        write("known_hosts", thirdLine);

        run("right", 0, "inventory sync --yes -i ../wrong/fleet.yml --fingerprint " + fingerprint());

        assertThat(home.resolve("wrong/fleet.known_hosts")).hasContent(nodeLine);
        assertThat(home.resolve("known_hosts")).hasContent(thirdLine);
    }
}
