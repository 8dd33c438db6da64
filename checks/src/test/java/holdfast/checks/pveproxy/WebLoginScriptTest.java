package holdfast.checks.pveproxy;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code web-login.sh} with stand-ins for openssl, chronyc and journalctl. */
final class WebLoginScriptTest {

    @TempDir
    private Path root;

    private Sections run(String response) {
        return run(
                response,
                "unable to open log file",
                "login of anna@pve failed",
                "Use of uninitialized value at /usr/share/perl5/A.pm line 1");
    }

    private Sections run(String response, String... messages) {
        String journal = Stream.of(messages)
                .map(message -> "1700000000.500000 pve1 pveproxy[7]: " + message + "\n")
                .collect(Collectors.joining());
        ScriptNode node = new ScriptNode(root)
                .file("/response", response)
                .file("/journal", journal)
                .file("/pvedaemon.pid", "")
                .program("openssl", "cat >@ROOT@/request; cat @ROOT@/response")
                .program("chronyc", "exit 1")
                .program("ip", "echo '2: vmbr0 inet 192.0.2.1/24 scope global'")
                .program("journalctl", "cat @ROOT@/journal");
        String script = ScriptFile.beside(WebLogin.class, "web-login.sh")
                .replace("/run/", root + "/")
                .replace("/etc/default", root.toString())
                .replace("/etc/pve", root.toString())
                .replace("/usr/share/pve-manager", root + "/web")
                .replace("/var/lib/dpkg/info", root.toString())
                .replace("-s \"/$file", "-s \"" + root + "/$file");
        String given = "PORT=8006 address=127.0.0.1 listeners=pveproxy bind=\n";
        return Sections.parse(
                node.run(new ProbeCommand("test", Sections.SHELL + given + script, Duration.ofSeconds(20)))
                        .stdout());
    }

    @Test
    void pageIsRequestedWithoutCredentialsAndStaysOnTheNode() throws IOException {
        Sections sections = run("depth=0\nHTTP/1.1 200 OK\r\n\r\nUserName: 'x'\n<script src='pvemanagerlib.js'>\n");

        assertThat(sections.required("page")).isEqualTo("HTTP/1.1 200 OK\nwith script");
        assertThat(Files.readString(root.resolve("request")))
                .isEqualTo("GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
        assertThat(sections.section("last-error")).isEmpty();
    }

    @Test
    void onlyAnErrorOfTheProgramIsQuotedIfNothingResponds() {
        assertThat(run("").required("last-error")).isEqualTo("unable to open log file");
    }

    @Test
    void errorBeforeASuccessfulStartIsNotQuoted() {
        assertThat(run("", "start failed - unknown policy 'x'", "starting server")
                        .section("last-error"))
                .isEmpty();
    }

    @Test
    void settingsAreListedWithoutValuesAndComparedWithTheError() {
        new ScriptNode(root).file("/pveproxy", "# LISTEN_IP=old\n  export LISTEN_IP=192.0.2.9\nTOKEN=secret\n");

        Sections sections = run("", "start failed - unknown policy 'x'");

        assertThat(sections.required("last-error")).isEqualTo("start failed - unknown policy 'x'");
        assertThat(sections.required("changed-since-error")).isEqualTo(root + "/pveproxy");
        assertThat(sections.required("setting-lines")).isEqualTo("2 LISTEN_IP\n3 TOKEN");
        assertThat(sections.required("own-addresses")).isEqualTo("192.0.2.1");
    }

    @Test
    void missingListOfTheScriptsIsAnError() {
        new ScriptNode(root).file("/web/index.html.tpl", "");

        assertThat(run("HTTP/1.1 200 OK\n").text("lost-scripts").isKnown()).isFalse();
    }

    @Test
    void onlyAScriptThatAPackageHasInstalledCanBeLost() {
        assertThat(run("HTTP/1.1 200 OK\n").section("lost-scripts")).isEmpty();

        new ScriptNode(root)
                .file("/pve-manager.md5sums", "0123  usr/share/js/pvemanagerlib.js\n4567  usr/share/js/other.js\n")
                .file("/usr/share/js/pvemanagerlib.js", "script")
                .file("/proxmox-widget-toolkit.md5sums", "89ab  usr/share/js/proxmoxlib.js\n")
                .file("/usr/share/js/proxmoxlib.js", "");

        assertThat(run("HTTP/1.1 200 OK\n").required("lost-scripts")).isEqualTo("/usr/share/js/proxmoxlib.js");
    }

    @ParameterizedTest
    @CsvSource({"-600, current", "4, current", "7, ahead"})
    void keyMayBeFiveMinutesAhead(int minutes, String state) throws IOException {
        Path key = Files.createFile(root.resolve("authkey.pub"));
        Files.setLastModifiedTime(key, FileTime.from(Instant.now().plus(Duration.ofMinutes(minutes))));

        Sections sections = run("HTTP/1.1 200 OK\n");

        assertThat(sections.required("ticket-key")).startsWith(state);
        assertThat(sections.section("synchronized").isPresent()).isEqualTo(state.equals("ahead"));
    }
}
