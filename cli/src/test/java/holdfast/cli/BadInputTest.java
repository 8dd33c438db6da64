package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Invalid input produces one clear message and exit code 2, and no node is contacted. */
final class BadInputTest {

    @TempDir
    Path directory = Path.of("");

    private ServerSocketChannel listener = openListener();

    private static ServerSocketChannel openListener() {
        try {
            ServerSocketChannel channel = ServerSocketChannel.open();
            channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            channel.configureBlocking(false);
            return channel;
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @BeforeEach
    void listenerIsOpen() {
        assertThat(listener.isOpen()).isTrue();
    }

    @AfterEach
    void closeListener() throws IOException {
        listener.close();
    }

    private int port() throws IOException {
        return ((InetSocketAddress) listener.getLocalAddress()).getPort();
    }

    private String validInventory() throws IOException {
        return "all:\n  hosts:\n    pve1: { ansible_host: 127.0.0.1, ansible_port: %d }\n".formatted(port());
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private void assertRejected(String inventory, String message, String... more) throws IOException {
        List<String> words = new ArrayList<>(
                List.of("scan", "-i", file("hosts.yml", inventory).toString()));
        words.addAll(List.of(more));
        assertCommandRejected(message, words.toArray(String[]::new));
    }

    private void assertCommandRejected(String message, String... words) throws IOException {
        Invocation run = Invocation.of(words);
        assertThat(run.err()).contains(message);
        assertThat(run.code()).as(run.err()).isEqualTo(2);
        assertThat(run.out()).isEmpty();
        assertThat(run.err().lines().filter(line -> !line.startsWith(" ")))
                .as("one message and an optional hint, with the option's help between them")
                .hasSizeLessThanOrEqualTo(2);
        assertThat(run.err()).doesNotContain("Exception", "bug", "\tat ");
        assertThat(listener.accept()).as("a connection to the node").isNull();
    }

    /** Users habitually type -i and -F as they would for ssh. */
    @Test
    void sshFileGivenAsInventoryIsRecognized() throws IOException {
        assertRejected("\n# mine\nHost pve1\n  User root\n", "is an SSH configuration file", "-f", "1");
        assertRejected("-----BEGIN OPENSSH PRIVATE KEY-----\nb3Bl\n", "--private-key", "-f", "1");
    }

    /** The other tests are meaningful only if a valid command line does connect. */
    @Test
    void validInputContactsNode() throws IOException {
        Invocation run = Invocation.of(
                "scan",
                "-i",
                file("hosts.yml", validInventory()).toString(),
                "--timeout",
                "1",
                "--checks",
                "time.skew");
        assertThat(run.code()).isEqualTo(3);
        assertThat(listener.accept()).isNotNull();
    }

    @Test
    void unmatchedHostPatternIsRejected() throws IOException {
        assertRejected(validInventory(), "nosuchhost", "-l", "nosuchhost");
    }

    @Test
    void emptySelectionIsRejected() throws IOException {
        assertRejected(validInventory(), "no host", "-l", "all:!pve1");
        assertRejected("all:\n  hosts: {}\n", "the inventory is empty");
    }

    @Test
    void duplicateHostIsReported() throws IOException {
        String twice = validInventory() + "    pve1: {}\n";
        assertRejected(twice, "duplicate key \"pve1\": first defined on line 3", "--strict");

        Invocation run = Invocation.of("scan", "-i", file("hosts.yml", twice).toString(), "--checks", "time.skew");

        assertThat(run.out().replaceAll("\\s+", " ")).contains("hosts.yml:4:5: duplicate key \"pve1\"");
        assertThat(run.code()).isEqualTo(3);
        assertThat(listener.accept()).as("a connection to the node").isNull();
    }

    @Test
    void cyclicGroupIsRejected() throws IOException {
        assertRejected("""
                all:
                  hosts: { pve1: {} }
                  children:
                    one: { children: { two: {} } }
                    two: { children: { one: {} } }
                """, "one");
    }

    @Test
    void yamlAliasBombIsRejected() throws IOException {
        StringBuilder bomb = new StringBuilder("a: &a [x,x,x,x,x,x,x,x,x,x]\n");
        for (char name = 'b'; name < 'k'; name++) {
            bomb.append("%1$s: &%1$s [%2$s]\n"
                    .formatted(name, ("*" + (char) (name - 1) + ",").repeat(9) + "*" + (char) (name - 1)));
        }
        assertRejected(bomb.toString(), "alias");
    }

    @Test
    void tabIndentationIsRejected() throws IOException {
        assertRejected("all:\n\thosts:\n\t\tpve1: {}\n", "tab");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"\"127.0.0.1\\nroot\"", "\"$(id)\"", "\"`id`\"", "\"-oProxyCommand=id\"", "\"a b\"", "\"a;b\""})
    void invalidAddressIsRejected(String value) throws IOException {
        assertRejected("all:\n  hosts:\n    pve1: { ansible_host: %s }\n".formatted(value), "ansible_host");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"root\\nid\"", "\"$(id)\"", "\"-x\""})
    void invalidUserIsRejected(String value) throws IOException {
        assertRejected("all:\n  hosts:\n    pve1: { ansible_user: %s }\n".formatted(value), "ansible_user");
    }

    @Test
    void networkWithShellSyntaxIsRejected() throws IOException {
        assertRejected(
                validInventory().replace(" }\n", ", holdfast: { firewall: { admin_networks: ['$(id)'] } } }\n"),
                "holdfast.firewall.admin_networks");
    }

    @Test
    void unknownPolicyKeySuggestsClosestMatch() throws IOException {
        assertRejected(
                validInventory().replace(" }\n", ", holdfast: { sshd: { root_logn: no } } }\n"),
                "did you mean root_login?");
        assertRejected(
                validInventory(),
                "did you mean root_login?",
                "--policy",
                file("policy.yml", "sshd: { root_logn: no }\n").toString());
    }

    @Test
    void unreadablePrivateKeyIsRejected() throws IOException {
        assertRejected(
                validInventory(),
                "nokey does not exist",
                "--private-key",
                directory.resolve("nokey").toString());
        assertRejected(validInventory(), "--private-key: cannot read ", "--private-key", directory.toString());
    }

    @Test
    void missingFilesAreRejected() throws IOException {
        assertCommandRejected(
                "nosuch.yml", "scan", "-i", directory.resolve("nosuch.yml").toString());
        assertRejected(
                validInventory(),
                "nopolicy.yml",
                "--policy",
                directory.resolve("nopolicy.yml").toString());
        assertRejected(
                validInventory(),
                "noconfig",
                "-F",
                directory.resolve("noconfig").toString());
    }

    @Test
    void unknownCheckSuggestsClosestMatch() throws IOException {
        assertRejected(validInventory(), "unknown check 'sshd.root-logn'", "--checks", "sshd.root-logn");
        assertRejected(validInventory(), "sshd.root-login", "--checks", "sshd.root-logn");
        assertRejected(validInventory(), "unknown tag 'ssh'", "-t", "ssh");
        assertRejected(validInventory(), "no checks match this combination", "-t", "sshd", "--skip-tags", "access");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "1001"})
    void forksOutOfRangeAreRejected(String forks) throws IOException {
        assertRejected(validInventory(), "--forks expects 1 to 1000, not '" + forks + "'", "--forks", forks);
    }

    @Test
    void nonNumericForksAreRejected() throws IOException {
        assertRejected(validInventory(), "--forks expects 1 to 1000, not 'many'", "--forks", "many");
    }

    @Test
    void invalidReportTargetIsRejected() throws IOException {
        assertRejected(validInventory(), "--report expects FORMAT=FILE", "--report", "scan.json");
        assertRejected(validInventory(), "not 'xml'", "--report", "xml=scan.xml");
        assertRejected(
                validInventory(),
                "--report: cannot write to ",
                "--report",
                "json=" + directory.resolve("no/such/scan.json"));
        assertRejected(validInventory(), "--report: cannot write to ", "--report", "json=" + directory);
    }

    @Test
    void helpIsShownDespiteInvalidOptions() {
        Invocation help = Invocation.of("scan", "--fail-on", "never", "--frobnicate", "--help");
        assertThat(help.code()).isZero();
        assertThat(help.out()).startsWith("Usage: holdfast scan");
    }

    @Test
    void invalidOptionsAreRejected() throws IOException {
        assertRejected(validInventory(), "--format expects console, json", "--format", "yaml");
        assertRejected(
                validInventory(), "--fail-on expects low, medium, high or critical, not 'never'", "--fail-on", "never");
        assertRejected(validInventory(), "unknown option '--frobnicate'", "--frobnicate");
        assertRejected(validInventory(), "--timeout must be 1 to 600 seconds", "--timeout", "0");
        assertRejected(validInventory(), "a changed host key is always rejected", "--host-keys", "no");
    }

    @Test
    void missingInventoryIsRejected() throws IOException {
        assertCommandRejected("no inventory", "scan");
    }

    @Test
    void missingCommandListsCommands() {
        Invocation run = Invocation.of();
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("Everyday commands:", "scan ", "missing command");
        assertThat(run.out()).isEmpty();
    }

    @Test
    void passwordPromptWithoutTerminalIsRejected() throws IOException {
        assertRejected(validInventory(), "standard input is not a terminal", "-K");
    }

    @Test
    void allErrorsAreReportedTogether() throws IOException {
        Invocation run = Invocation.of("scan", "-i", file("hosts.yml", """
                        all:
                          hosts:
                            pve1: { ansible_host: "$(id)" }
                            pve2: { ansible_port: 99999 }
                        """).toString());
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("ansible_host", "ansible_port", "2 errors; no node was contacted");
    }
}
