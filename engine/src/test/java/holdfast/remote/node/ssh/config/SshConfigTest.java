package holdfast.remote.node.ssh.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.remote.node.Target;
import holdfast.remote.node.local.ThisMachine;
import holdfast.remote.node.ssh.JumpHosts;
import holdfast.remote.node.ssh.SshConnector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SshConfigTest {

    @TempDir
    Path home;

    private final List<String> notices = new ArrayList<>();
    private final Map<String, String> variables = new LinkedHashMap<>();

    /** The fake resolver: the names that it knows, and the names that were looked up. */
    private final Set<String> names = new HashSet<>();

    private final List<String> lookups = new ArrayList<>();
    private Duration limit = Duration.ofSeconds(30);

    @BeforeEach
    void directory() throws Exception {
        Files.createDirectories(home.resolve(".ssh"));
    }

    @Test
    void firstValueWinsAndPatternsSelectHosts() throws Exception {
        HostSettings pve1 = resolve("pve1", """
            # a comment
            Host pve* !pve9
              HostName %h.example.com   # to the right
              User=admin
              Port = 2222
            Host pve1
              User other
              IdentityFile "~/keys/a key"
              IdentityFile ~/keys/%r@%h
            Host *
              User root
              IdentitiesOnly yes
            """);
        assertThat(pve1.host()).isEqualTo("pve1.example.com");
        assertThat(pve1.user()).isEqualTo("admin");
        assertThat(pve1.port()).isEqualTo(2222);
        assertThat(pve1.identitiesOnly()).isTrue();
        assertThat(pve1.identityFiles())
                .containsExactly(home.resolve("keys/a key"), home.resolve("keys/admin@pve1.example.com"));
        HostSettings pve9 = resolve("pve9", "Host pve* !pve9\n User admin\nHost *\n User root\n");
        assertThat(pve9.user()).isEqualTo("root");
    }

    @Test
    void commandLineOverridesFile() throws Exception {
        write("config", "User file\nPort 1\nMatch user given\n HostName matched\n");
        HostSettings settings = configs().resolve(target("h", OptionalInt.of(7), Optional.of("given")));
        assertThat(settings.user()).isEqualTo("given");
        assertThat(settings.port()).isEqualTo(7);
        assertThat(settings.host()).isEqualTo("matched");
    }

    @Test
    void filesAreIncludedInPlace() throws Exception {
        Files.createDirectories(home.resolve(".ssh/conf.d"));
        write("conf.d/10-a", "Host a\n User included\nHost b\n Port 3\n");
        write("conf.d/20-b", "HostKeyAlias of-b");
        HostSettings settings = resolve("a", "Include conf.d/* missing\nUser after\n");
        assertThat(settings.user()).isEqualTo("included");
        assertThat(settings.hostKeyAlias()).hasValue("of-b");
        assertThat(resolve("a", "Host b\n Include conf.d/*\nHost *\n User after\n")
                        .user())
                .isEqualTo("after");
    }

    @Test
    void recursiveIncludeIsError() throws Exception {
        write("config", "Include config");
        assertThatThrownBy(this::configs)
                .isInstanceOf(SshConfigException.class)
                .hasMessageContaining("Include is nested more than 16 levels deep");
    }

    @Test
    void matchBlocksFollowTheirCriteria() throws Exception {
        String text = """
            Match originalhost a !user root
              Port 1
            Match host *.example.com
              Port 2
            Match all
              HostName %h.example.com
            Match host a.example.com localuser me
              User matched
            """;
        assertThat(resolve("a", text).port()).isEqualTo(1);
        assertThat(resolve("a", text).user()).isEqualTo("matched");
        assertThat(resolve("x.example.com", text).port()).isEqualTo(2);
    }

    @Test
    void tokensExpandAsInSsh() throws Exception {
        String text = """
            Host pve1
              HostName PVE1.example.com
              HostKeyAlias Other
              ProxyJump ops@gate-%n,%r@%h-gate
              IdentityFile ~/.ssh/%n-%k-%j-%%
              IdentityFile %d/%i-%L/%l
            """;
        HostSettings pve1 = resolve("pve1", text);
        String name = ThisMachine.name();
        assertThat(pve1.identityFiles())
                .containsExactly(
                        home.resolve(".ssh/pve1-other-%h-gate-%"),
                        home.resolve("%s-%s/%s"
                                .formatted(
                                        Files.getAttribute(home, "unix:uid"), name.replaceFirst("\\..*", ""), name)));
        assertThat(pve1.jumps())
                .extracting(SshDestination::text)
                .containsExactly("ops@gate-pve1", "me@pve1.example.com-gate");
        assertThat(pve1.knownHostsName()).isEqualTo("other");
    }

    @Test
    void hostNamesAreCanonicalized() throws Exception {
        names.add("pve1.b.example.");
        String text = """
            Host pve1
              User short
            Host pve1.b.example
              User long
              Port 2222
            Match canonical host *.b.example
              HostKeyAlias canonical
            Host *
              CanonicalizeHostname yes
              CanonicalDomains a.example b.example
              CanonicalizePermittedCNAMEs *.a.example:*.b.example
            """;
        HostSettings pve1 = resolve("PVE1", text.replace("Host pve1\n", "Host PVE1\n"));
        assertThat(pve1.host()).isEqualTo("pve1.b.example");
        assertThat(pve1.user()).isEqualTo("short");
        assertThat(pve1.port()).isEqualTo(2222);
        assertThat(pve1.hostKeyAlias()).hasValue("canonical");
        assertThat(lookups).containsExactly("pve1.a.example.", "pve1.b.example.");
        assertThat(notices)
                .singleElement()
                .asString()
                .endsWith("ignoring unsupported SSH option canonicalizepermittedcnames");
        assertThat(resolve("pve1.b.example.", text).host()).isEqualTo("pve1.b.example");
        assertThat(resolve("pve2", text).host()).isEqualTo("pve2");
        lookups.clear();
        assertThat(resolve("a.b.c", text).host()).isEqualTo("a.b.c");
        assertThat(resolve("pve1", "ProxyJump gate\n" + text).host()).isEqualTo("pve1");
        assertThat(lookups).isEmpty();
        assertThatThrownBy(() -> resolve("pve2", "CanonicalizeFallbackLocal no\n" + text))
                .hasMessageContaining("could not resolve host pve2 in any of the CanonicalDomains");
    }

    @Test
    void targetOverridesArgumentsWhichOverrideFiles() throws Exception {
        write("config", "Port 1\nUser file\nHostKeyAlias file\nProxyJump file\n");
        write("other", "Host a\n HostName other\nHost *\n Port 2\n");
        SshConfigs configs = configs();
        String[] arguments = {"-p", "3", "-o", "User=argument", "-J", "gate"};
        HostSettings settings = configs.resolve(target("a", arguments));
        assertThat(List.of(
                        settings.port(),
                        settings.user(),
                        settings.hostKeyAlias().get()))
                .containsExactly(3, "argument", "file");
        assertThat(settings.jumps()).extracting(SshDestination::text).containsExactly("gate");
        Target own = new Target(
                "a",
                "a",
                OptionalInt.of(4),
                Optional.of("own"),
                Optional.empty(),
                false,
                false,
                List.of(arguments),
                false,
                Optional.empty());
        assertThat(configs.resolve(own).login()).isEqualTo("own@a");
        assertThat(configs.resolve(own).port()).isEqualTo(4);
        Target withOtherFile = target("a", "-F", home.resolve(".ssh/other").toString(), "-J", "gate");
        assertThat(configs.resolve(withOtherFile).host()).isEqualTo("other");
        // The jump host is looked up in the same file.
        assertThat(JumpHosts.chain(configs.resolve(withOtherFile), configs))
                .extracting(HostSettings::port)
                .containsExactly(2);
        for (Map.Entry<String, String> error : Map.of(
                        "pve9", "ssh would treat 'pve9' as the destination host",
                        "-Wa:22", "-W makes ssh forward a connection instead of running commands",
                        "-F/nowhere/config", "-F: configuration file /nowhere/config does not exist",
                        "-p0", "ssh arguments: -p: port must be a number from 1 to 65535, not 0")
                .entrySet()) {
            assertThatThrownBy(() -> configs.resolve(target("a", error.getKey())))
                    .hasMessageContaining(error.getValue());
        }
    }

    @Test
    void secretArgumentsAreNotShown() throws Exception {
        write("config", "Port 1\n");
        for (List<String> words : List.of(
                List.of("s3cret"), List.of("-p", "s3cret"), List.of("-F", "/s3cret"), List.of("-o", "s3cret=1"))) {
            Target target = new Target(
                    "a",
                    "a",
                    OptionalInt.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    false,
                    words,
                    true,
                    Optional.empty());
            try (SshConnector connector = SshConnector.of(
                    SshOptions.of(new SshEnvironment(home, "me", name -> Optional.empty()), notices::add))) {
                assertThatThrownBy(() -> connector.open(target, phase -> {}))
                        .hasMessage(
                                "ssh arguments: invalid options; details are hidden because the arguments contain a secret");
            }
        }
        Target missing = new Target(
                "a",
                "a",
                OptionalInt.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                false,
                List.of("-i", "/s3cret"),
                true,
                Optional.empty());
        configs().resolve(missing);
        assertThat(notices)
                .containsExactly(
                        "ssh arguments: some options are ignored; details are hidden because the arguments contain a secret");
    }

    @Test
    void disabledHostKeyCheckingFallsBackToDefaultFiles() throws Exception {
        for (String checking : List.of("no", "ask", "accept-new")) {
            assertThat(resolve("a", "UserKnownHostsFile /dev/null\nStrictHostKeyChecking " + checking)
                            .userKnownHosts())
                    .containsExactly(home.resolve(".ssh/known_hosts"), home.resolve(".ssh/known_hosts2"));
        }
        assertThat(resolve("a", "UserKnownHostsFile /dev/null ~/other").userKnownHosts())
                .containsExactly(home.resolve("other"));
        assertThat(resolve("a", "UserKnownHostsFile /dev/null\nStrictHostKeyChecking yes")
                        .userKnownHosts())
                .isEmpty();
    }

    @Test
    void matchExecSelectsBlockAndRunsOnce() throws Exception {
        Path runs = home.resolve("runs");
        String text = """
            Match originalhost a exec "echo %%n %%h %%p %%r >> %s; echo shown; exec cat"
              HostName found
            Match exec false
              User wrong
            Match !exec "exit 3"
              User right
            Match originalhost b exec "echo never >> %1$s"
            """.formatted(runs);
        write("config", text);
        SshConfigs configs = configs();
        for (int i = 0; i < 3; i++) {
            HostSettings settings = configs.resolve(target("a"));
            assertThat(settings.host()).isEqualTo("found");
            assertThat(settings.user()).isEqualTo("right");
        }
        assertThat(runs).hasContent("a a 22 me");
    }

    @Test
    void hostAndUserNamesCannotInjectCommands() throws Exception {
        Path marker = home.resolve("proof");
        write("config", "Match exec \"true %n %r\"\n User matched\n");
        SshConfigs configs = configs();
        for (String bad :
                List.of("$(touch " + marker + ")", "a;touch " + marker, "a`id`", "-oProxyCommand=x", "a\nb")) {
            assertThatThrownBy(() -> configs.resolve(target(bad))).hasMessageEndingWith("is not a valid host name");
        }
        for (String bad : List.of("a;touch " + marker, "a|b", "-l", "a -b", "a\\")) {
            assertThatThrownBy(() -> configs.resolve(target("a", OptionalInt.empty(), Optional.of(bad))))
                    .hasMessageEndingWith("is not a valid user name");
        }
        assertThat(configs.resolve(target("a", OptionalInt.empty(), Optional.of("EXAMPLE\\ops")))
                        .user())
                .isEqualTo("EXAMPLE\\ops");
        assertThat(marker).doesNotExist();
    }

    @Test
    void matchExecTimeoutIsError() throws Exception {
        write("config", "Match exec \"sleep 60\"\n User x\n");
        limit = Duration.ofMillis(200);
        SshConfigs configs = configs();
        for (String host : List.of("a", "b")) {
            assertThatThrownBy(() -> configs.resolve(target(host)))
                    .hasMessageContaining("config:1: match exec timed out after 0.2 s");
        }
    }

    @Test
    void strictHostKeyCheckingNoIsIgnored() throws Exception {
        assertThat(resolve("a", "StrictHostKeyChecking no").hostKeys()).isEmpty();
        assertThat(notices).singleElement().asString().contains("config:1: ignoring 'StrictHostKeyChecking no'");
        assertThat(resolve("a", "StrictHostKeyChecking yes").hostKeys()).hasValue(HostKeys.STRICT);
    }

    @Test
    void jumpHostsAreResolvedInOrder() throws Exception {
        write("config", """
            Host target
              ProxyJump me@a:2200,ssh://b
            Host a
              ProxyJump gate
            Host b
              ProxyJump never
            Host direct
              ProxyJump none
            Host *
              ProxyJump gate
            """);
        SshConfigs configs = configs();
        assertThat(JumpHosts.chain(configs.resolve(target("target")), configs))
                .extracting(hop -> hop.user() + "@" + hop.host() + ":" + hop.port())
                .containsExactly("me@gate:22", "me@a:2200", "me@b:22");
        assertThat(JumpHosts.chain(configs.resolve(target("direct")), configs)).isEmpty();
        assertThat(JumpHosts.chain(configs.resolve(target("gate")), configs)).isEmpty();
        write("config", "Host a\n ProxyJump b\nHost b\n ProxyJump a\n");
        SshConfigs circle = configs();
        HostSettings a = circle.resolve(target("a"));
        assertThatThrownBy(() -> JumpHosts.chain(a, circle)).hasMessageContaining("contains a loop");
    }

    @Test
    void errorsIncludeFileAndLine() {
        for (Map.Entry<String, String> error : List.of(
                Map.entry("Port 99999", "port must be a number from 1 to 65535, not 99999"),
                Map.entry("IdentitiesOnly maybe", "identitiesonly must be yes or no, not maybe"),
                Map.entry("HostName \"x", "missing closing quotation mark"),
                Map.entry("Match", "requires a criterion"),
                Map.entry("Match planet earth", "unknown criterion: planet"),
                Map.entry("Match host", "host requires a value"),
                Map.entry(
                        "Match localnetwork 999.0.2.0/24", "a list of networks such as 192.0.2.0/24, not 999.0.2.0/24"),
                Map.entry("IdentityFile a\0b", "the line contains a NUL character"),
                Map.entry("Match localnetwork example.com", "a list of networks such as 192.0.2.0/24, not example.com"),
                Map.entry("IdentityFile ~other/key", "another user's home directory"),
                Map.entry("HostName %q", "supports only the tokens %h and %%, not %q"),
                Map.entry("IdentityFile ${NO_SUCH}", "refers to the environment variable NO_SUCH, which is not set"),
                Map.entry("ProxyJump x:y:z", "'x:y:z' is not in the form [user@]host[:port]"),
                Map.entry("User", "user requires a value"))) {
            assertThatThrownBy(() -> resolve("h", "# first line\n" + error.getKey()))
                    .isInstanceOf(SshConfigException.class)
                    .hasMessageContaining(".ssh/config:2: ")
                    .hasMessageContaining(error.getValue());
        }
    }

    @Test
    void agentsAndKnownHostsFilesAreFound() throws Exception {
        variables.put("SSH_AUTH_SOCK", "/run/usual");
        variables.put("OTHER", "/run/other");
        assertThat(resolve("a", "").agent()).hasValue(Path.of("/run/usual"));
        assertThat(resolve("a", "IdentityAgent none").agent()).isEmpty();
        assertThat(resolve("a", "IdentityAgent $OTHER").agent()).hasValue(Path.of("/run/other"));
        assertThat(resolve("a", "IdentityAgent ${OTHER}").agent()).hasValue(Path.of("/run/other"));
        assertThat(resolve("a", "IdentityAgent ~/sock").agent()).hasValue(home.resolve("sock"));
        assertThat(resolve("a", "UserKnownHostsFile ~/a \"~/b c\"").userKnownHosts())
                .containsExactly(home.resolve("a"), home.resolve("b c"));
        assertThat(resolve("a", "UserKnownHostsFile none").userKnownHosts()).isEmpty();
    }

    @Test
    void groupWritableFileIsRejected() throws Exception {
        write("config", "User x");
        Files.setPosixFilePermissions(
                home.resolve(".ssh/config"), java.nio.file.attribute.PosixFilePermissions.fromString("rw-rw-r--"));
        assertThatThrownBy(this::configs).hasMessageContaining("chmod go-w");
    }

    private HostSettings resolve(String host, String text) throws Exception {
        write("config", text);
        return configs().resolve(target(host));
    }

    private static Target target(String host, String... arguments) {
        return new Target(
                host,
                host,
                OptionalInt.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                false,
                List.of(arguments),
                false,
                Optional.empty());
    }

    private static Target target(String host, OptionalInt port, Optional<String> user) {
        return new Target(host, host, port, user, Optional.empty(), false, false);
    }

    private SshConfigs configs() throws SshConfigException {
        SshEnvironment environment = new SshEnvironment(home, "me", name -> Optional.ofNullable(variables.get(name)));
        SshConfigContext around = new SshConfigContext(
                environment,
                (name, family) -> {
                    lookups.add(name);
                    return names.contains(name);
                },
                new MatchCommands(environment, limit),
                notices::add);
        SshConfigs configs = new SshConfigs(List.of(home.resolve(".ssh/config")), around, RouteOverrides.NONE);
        configs.readDefaults();
        return configs;
    }

    private void write(String name, String text) throws Exception {
        Files.writeString(home.resolve(".ssh").resolve(name), text);
    }
}
