package holdfast.remote.node.ssh.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.remote.node.ssh.JumpHosts;
import holdfast.remote.node.ssh.OpenSsh;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SshArgumentsTest {

    @TempDir
    Path home;

    @Test
    void optionsAreParsedLikeGetopt() throws Exception {
        assertThat(settings("-p", "2222", "-lops", "-qTttp", "3", "-4", "-J", "a,b"))
                .containsExactly("addressfamily inet", "port 2222", "user ops", "port 3", "proxyjump a,b");
        assertThat(settings("-o", "Port=1", "-o", "User me", "-oHostName=h", "-o", "IdentityFile \"a b\""))
                .containsExactly("port 1", "user me", "hostname h", "identityfile a b");
        assertThat(parse("-Fnone").configFiles()).hasValue(List.of());
        assertThat(parse("-F", "~/other").configFiles()).hasValue(List.of(home.resolve("other")));
        assertThat(parse("-F", "conf/ssh").configFiles())
                .hasValue(List.of(Path.of("conf/ssh").toAbsolutePath()));
    }

    @Test
    void settingsAreOrderedBySshPrecedence() throws Exception {
        assertThat(settings("-o", "AddressFamily=inet", "-6", "-b", "192.0.2.1", "-b", "192.0.2.2"))
                .containsExactly(
                        "bindaddress 192.0.2.2", "bindaddress 192.0.2.1", "addressfamily inet6", "addressfamily inet");
    }

    @Test
    void missingKeyFilesAreNotedAndSkipped() throws Exception {
        Files.createFile(home.resolve("key"));
        SshArguments read = parse("-i", "~/key", "-i", "~/missing");
        assertThat(read.settings())
                .singleElement()
                .satisfies(line ->
                        assertThat(line.value()).isEqualTo(home.resolve("key").toString()));
        assertThat(read.notes())
                .containsExactly("ssh arguments: -i: identity file " + home.resolve("missing") + " does not exist");
    }

    @Test
    void irrelevantOptionsAreIgnoredAndUnsupportedOnesNotedOnce() throws Exception {
        assertThat(parse(
                                "-C",
                                "-o",
                                "ControlMaster=auto",
                                "-o",
                                "ControlPersist=60s",
                                "-o",
                                "ControlPath=~/.ansible/cp/%h",
                                "-S",
                                "none",
                                "-vvv",
                                "-o",
                                "ForwardAgent=yes",
                                "-o",
                                "LogLevel=ERROR",
                                "-o",
                                "ServerAliveInterval=30",
                                "-o",
                                "ConnectTimeout=10")
                        .notes())
                .isEmpty();
        assertThat(parse("-L", "8006:localhost:8006", "-X", "-o", "RemoteForward=1 a:1", "-L1:a:1")
                        .notes())
                .containsExactly("ssh arguments: ignoring unsupported options: -L, -X, -o remoteforward");
    }

    @ParameterizedTest
    @CsvSource({
        "-p, ssh arguments: -p requires a value",
        "-o, ssh arguments: -o requires a value",
        "-j, ssh arguments: -j is not a valid ssh option",
        "--jump, ssh arguments: --jump is not a valid ssh option",
        "-oPort, ssh arguments: -o: port requires a value",
        "-oProt=22, ssh arguments: -o prot is not a valid SSH configuration option",
        "-oMatch=all, ssh arguments: -o: match is only allowed in configuration files",
        "-V, 'ssh arguments: -V makes ssh print information and exit without logging in: remove the option'",
        "-Qcipher, 'ssh arguments: -Q makes ssh exit without logging in: remove the option'",
        "-oUser=\"x, ssh arguments: -o: missing closing quotation mark",
    })
    void invalidArgumentsAreRejected(String word, String message) {
        assertThatThrownBy(() -> parse(word))
                .isInstanceOf(SshConfigException.class)
                .hasMessage(message);
    }

    @Test
    void unknownSettingsCanBeIgnored() throws Exception {
        assertThat(settings("-oIgnoreUnknown=use*", "-oUseKeychain=yes")).containsExactly("ignoreunknown use*");
        assertThatThrownBy(() -> parse("-J", "a", "-J", "b")).hasMessageContaining("list multiple hops as -J a,b");
    }

    @Test
    void operandsAreHostAndCommand() throws Exception {
        SshArguments read = parse("-q", "ops@gate", "-p", "22", "nc", "-w", "3");
        assertThat(read.operands()).containsExactly("ops@gate", "nc", "-w", "3");
        assertThat(read.settings()).hasSize(1);
        assertThat(parse("--", "-x").operands()).containsExactly("-x");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ssh -W %h:%p gate                                  | gate
        ssh -q -W [%h]:%p -l ops -p 2222 gate              | ops@gate:2222
        exec /usr/bin/ssh gate -p2200 -W '%h:%p'           | gate:2200
        ssh -o "User=ops" -W %h:%p ssh://gate:23           | ops@gate:23
        ssh ops@gate -W %h:%p 2>/dev/null                  | ops@gate
        ssh gate nc %h %p                                  |
        ssh -W other:22 gate                               |
        ssh -W %h:%p $GATE                                 |
        ssh -W %h:%p gate && true                          |
        nc -X connect -x proxy:3128 %h %p                  |
        ssh gate                                           |
        """)
    void sshProxyCommandBecomesJumpHost(String command, String jump) throws Exception {
        SshEnvironment environment = environment();
        SshConfigContext around = new SshConfigContext(
                environment, (name, family) -> false, new MatchCommands(environment, Duration.ZERO), x -> {});
        Files.createDirectories(home.resolve(".ssh"));
        Path file = Files.writeString(home.resolve(".ssh/config"), "Host pve1\nProxyCommand " + command);
        SshConfigs configs = new SshConfigs(List.of(file), around, RouteOverrides.NONE);
        HostSettings host = configs.resolve(OpenSsh.target("pve1", 0));
        if (jump == null) {
            assertThat(host.jumps()).isEmpty();
            assertThat(host.proxyCommand().map(proxy -> proxy.line().where())).hasValue(file + ":2");
            return;
        }
        assertThat(host.proxyCommand()).isEmpty();
        assertThat(JumpHosts.chain(host, configs)).singleElement().satisfies(hop -> {
            String user = hop.user().equals("me") ? "" : hop.user() + "@";
            assertThat(user + hop.host() + (hop.port() == 22 ? "" : ":" + hop.port()))
                    .isEqualTo(jump);
        });
    }

    private List<String> settings(String... words) throws Exception {
        return parse(words).settings().stream()
                .map(line -> line.keyword() + " " + String.join(" ", line.words()))
                .toList();
    }

    private SshArguments parse(String... words) throws SshConfigException {
        return SshArguments.parse(List.of(words), "ssh arguments", environment());
    }

    private SshEnvironment environment() {
        return new SshEnvironment(home, "me", name -> Optional.empty());
    }
}
