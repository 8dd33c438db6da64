package holdfast.remote.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Execution;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Secret;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.config.HostKeys;
import holdfast.remote.node.ssh.config.Prompter;
import holdfast.remote.node.ssh.config.SshOptions;
import holdfast.remote.node.ssh.config.Timeouts;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import holdfast.testkit.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the connector against real sshd, ssh-keygen and ssh-agent. */
@Tag("openssh")
@Timeout(60)
class OpenSshTest {

    @TempDir
    Path home;

    private OpenSsh ssh;

    @BeforeEach
    void start() throws Exception {
        ssh = OpenSsh.started(home);
    }

    @AfterEach
    void stop() {
        if (ssh != null) {
            ssh.close();
        }
    }

    @Test
    void keyLoginToKnownHostRunsCommand() throws Exception {
        try (SshConnector connector = SshConnector.of(ssh.options())) {
            List<Phase> phases = new ArrayList<>();
            AtomicInteger markerCount = new AtomicInteger();
            try (Connection connection = connector.open(ssh.target(), phases::add)) {
                Execution execution = connection.execute(new Command(
                        "/bin/sh -c 'cat; echo err >&2; exit 3'",
                        List.of("hello MARK world".getBytes(StandardCharsets.UTF_8)),
                        "MARK".getBytes(StandardCharsets.UTF_8),
                        markerCount::incrementAndGet,
                        1000,
                        Duration.ofSeconds(10)));
                assertThat(execution.ended()).isNull();
                assertThat(execution.exit()).hasValue(3);
                assertThat(execution.stdout()).asString().isEqualTo("hello MARK world");
                assertThat(execution.stderr()).asString().isEqualTo("err\n");
                assertThat(execution.truncated()).isFalse();
                assertThat(execution.markerAtNanos()).isPresent();
                assertThat(markerCount).hasValue(1);
                assertThat(connection.address()).isEqualTo("127.0.0.1:" + ssh.port);
                assertThat(connection.user()).isEqualTo(ssh.user);
            }
            assertThat(phases).containsExactly(Phase.RESOLVE, Phase.CONNECT, Phase.HOST_KEY, Phase.AUTHENTICATE);
            assertThat(ssh.notices).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ed25519, OPENSSH",
        "rsa, OPENSSH",
        "ecdsa, OPENSSH",
        "rsa, PEM",
        "ecdsa, PEM",
        "rsa, PKCS8",
        "ecdsa, PKCS8",
    })
    void everyKeyFileFormatLogsIn(String type, String format) throws Exception {
        ssh.keygen("key", type, format.equals("OPENSSH") ? "-q" : "-m", format.equals("OPENSSH") ? "-q" : format);
        ssh.authorize("key.pub");
        assertThat(whoami(ssh.withKey("key"))).isEqualTo(ssh.user);
    }

    @ParameterizedTest
    @ValueSource(strings = {"OPENSSH", "PEM", "PKCS8"})
    void encryptedKeyPromptsOnceForAllHosts(String format) throws Exception {
        if (format.equals("OPENSSH")) {
            ssh.keygen("key", "ed25519", "-N", "secret words");
        } else {
            ssh.keygen("key", "rsa", "-N", "secret words", "-m", format);
        }
        ssh.authorize("key.pub");
        AtomicInteger prompts = new AtomicInteger();
        SshOptions options = ssh.options().withPrompter(prompter((file, attempt) -> {
            prompts.incrementAndGet();
            Thread.sleep(300);
            return attempt == 1 ? "wrong" : "secret words";
        }));
        try (SshConnector connector = SshConnector.of(options);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<String>> logins = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                logins.add(() -> {
                    try (Connection connection = connector.open(ssh.withKey("key"), phase -> {})) {
                        return connection.user();
                    }
                });
            }
            for (Future<String> login : threads.invokeAll(logins)) {
                assertThat(login.get()).isEqualTo(ssh.user);
            }
        }
        assertThat(prompts).hasValue(2);
    }

    @Test
    void configuredKeyPromptsOnlyIfServerAcceptsIt() throws Exception {
        ssh.keygen("key", "ed25519", "-N", "secret words");
        ssh.write(".ssh/config", "IdentityFile " + ssh.path("key"));
        AtomicInteger prompts = new AtomicInteger();
        SshOptions options = ssh.options()
                .withPrompter(prompter((file, attempt) -> {
                    prompts.incrementAndGet();
                    Thread.sleep(1500);
                    return "secret words";
                }))
                .withTimeouts(new Timeouts(Duration.ofSeconds(5), Duration.ofSeconds(10), Duration.ofSeconds(1)));
        assertThat(failure(options, ssh.target())).contains("permission denied (offered: key SHA256:");
        assertThat(prompts).hasValue(0);
        ssh.authorize("key.pub");
        assertThat(whoami(options, ssh.target())).isEqualTo(ssh.user);
        assertThat(prompts).hasValue(1);
    }

    @Test
    void wrongPassphraseFailsAfterThreeAttempts() throws Exception {
        ssh.keygen("key", "ed25519", "-N", "secret words");
        AtomicInteger prompts = new AtomicInteger();
        SshOptions options = ssh.options().withPrompter(prompter((file, attempt) -> {
            prompts.incrementAndGet();
            return "wrong";
        }));
        assertThat(failure(options, ssh.withKey("key")))
                .contains("incorrect passphrase for private key " + ssh.path("key"));
        assertThat(prompts).hasValue(3);
        assertThat(failure(ssh.options(), ssh.withKey("key")))
                .contains("requires a passphrase, but prompts are disabled");
    }

    @Test
    void unusableKeyFilesAreReported() throws Exception {
        assertThat(failure(ssh.withKey("missing"))).contains("missing does not exist");
        ssh.keygen("open", "ed25519");
        Files.setPosixFilePermissions(ssh.path("open"), PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(failure(ssh.withKey("open")))
                .contains("permissions 0644 for private key")
                .contains("too open");
        // Like OpenSSH, ignore the permissions of files owned by other users. systemd credentials belong to root.
        if (Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0)) {
            Files.setAttribute(ssh.path("open"), "unix:uid", 65534);
            assertThat(failure(ssh.withKey("open"))).doesNotContain("too open");
        }
        ssh.write("junk", "no key");
        Files.setPosixFilePermissions(ssh.path("junk"), PosixFilePermissions.fromString("rw-------"));
        assertThat(failure(ssh.withKey("junk"))).contains("does not contain a valid private key");
    }

    @Test
    void rejectedKeyIsReportedWithAcceptedMethods() throws Exception {
        ssh.keygen("other", "ed25519");
        assertThat(failure(ssh.withKey("other")))
                .startsWith(ssh.user + "@127.0.0.1: permission denied (offered: other SHA256:")
                .contains("server accepts publickey)");
        assertThat(ssh.log().lines().filter(line -> line.contains("Connection from")))
                .hasSize(1 + 1);
    }

    @Test
    void agentKeysOfEveryTypeLogIn() throws Exception {
        agent();
        for (String type : List.of("rsa", "ecdsa", "ed25519")) {
            ssh.keygen("in_agent", type);
            ssh.authorize("in_agent.pub");
            ssh.run(List.of("ssh-add", "-q", ssh.path("in_agent").toString()));
            Files.delete(ssh.path("in_agent"));
            Files.delete(ssh.path("in_agent.pub"));
            ssh.write(".ssh/config", "IdentityFile /nonexistent");
            assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
            ssh.run(List.of("ssh-add", "-q", "-D"));
        }
    }

    @Test
    void identitiesOnlyOffersOnlyConfiguredKeys() throws Exception {
        agent();
        ssh.keygen("in_agent", "ed25519");
        ssh.authorize("in_agent.pub");
        ssh.run(List.of("ssh-add", "-q", ssh.path("in_agent").toString()));
        Files.delete(ssh.path("in_agent"));
        ssh.write(".ssh/config", "IdentitiesOnly yes\nIdentityFile /nonexistent");
        assertThat(failure(ssh.target())).contains("no credentials offered");
        ssh.write(".ssh/config", "IdentitiesOnly yes\nIdentityFile " + ssh.path("in_agent"));
        assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
    }

    @Test
    void numberOfOfferedAgentKeysIsLimited() throws Exception {
        agent();
        for (int i = 0; i < 8; i++) {
            ssh.keygen("k" + i, "ed25519");
            ssh.run(List.of("ssh-add", "-q", ssh.path("k" + i).toString()));
        }
        String message = failure(ssh.target());
        assertThat(message.split("SHA256:", -1)).hasSize(1 + Identities.OFFER_LIMIT);
        assertThat(message)
                .contains("at most 5 keys are offered, so select a further one with --private-key")
                .doesNotContain("Too many");
        assertThat(ssh.notices).anyMatch(notice -> notice.contains("only the first 5 of"));
    }

    @Test
    void missingAgentIsNotedAndKeyFilesAreUsed() throws Exception {
        ssh.variables.put("SSH_AUTH_SOCK", ssh.path("gone").toString());
        assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
        assertThat(ssh.notices).anyMatch(notice -> notice.contains("ssh-agent"));
    }

    @Test
    void serverThatOffersOnlySntrupIsReached() throws Exception {
        ssh.close();
        ssh.start("KexAlgorithms sntrup761x25519-sha512@openssh.com");
        trust();
        assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
    }

    @Test
    void forcedCommandIsReportedWithItsOutput() throws Exception {
        ssh.write(
                "authorized_keys",
                "command=\"echo Use the account debian, not root.;exit 142\" " + ssh.key(".ssh/id_ed25519"));
        try (SshConnector connector = SshConnector.of(ssh.options());
                RootSession session = new Sessions(connector, Optional.empty(), Clock.systemUTC()).open(ssh.target())) {
            assertThatThrownBy(() -> session.run("true", Duration.ofSeconds(20), 1000))
                    .hasMessageContaining("output: Use the account debian, not root.")
                    .hasMessageContaining("command= in authorized_keys");
        }
    }

    @Test
    void userCertificateNextToKeyLogsIn() throws Exception {
        ssh.keygen("ca", "ed25519");
        ssh.close();
        ssh.start("TrustedUserCAKeys " + ssh.path("ca.pub"));
        trust();
        for (String type : List.of("ed25519", "rsa", "ecdsa")) {
            Path key = ssh.path("user_" + type);
            ssh.keygen("user_" + type, type);
            ssh.run(List.of(
                    "ssh-keygen", "-q", "-s", ssh.path("ca").toString(), "-I", "id", "-n", ssh.user, key + ".pub"));
            assertThat(whoami(ssh.withKey("user_" + type))).isEqualTo(ssh.user);
        }
        ssh.keygen("late", "ed25519");
        ssh.run(List.of(
                "ssh-keygen",
                "-q",
                "-s",
                ssh.path("ca").toString(),
                "-I",
                "id",
                "-n",
                ssh.user,
                "-V",
                "20200101:20200102",
                ssh.path("late.pub").toString()));
        assertThat(failure(ssh.withKey("late"))).contains("permission denied");
        assertThat(ssh.notices).anyMatch(notice -> notice.contains("late-cert.pub: expired"));
    }

    @Test
    void certificateWorksWithKeyInAgent() throws Exception {
        ssh.keygen("ca", "ed25519");
        ssh.close();
        ssh.start("TrustedUserCAKeys " + ssh.path("ca.pub"));
        trust();
        agent();
        ssh.keygen("user_key", "rsa");
        ssh.run(List.of("ssh-add", "-q", ssh.path("user_key").toString()));
        ssh.run(List.of(
                "ssh-keygen",
                "-q",
                "-s",
                ssh.path("ca").toString(),
                "-I",
                "id",
                "-n",
                ssh.user,
                ssh.path("user_key.pub").toString()));
        Files.delete(ssh.path("user_key"));
        ssh.write(
                ".ssh/config",
                "IdentitiesOnly yes\nIdentityFile " + ssh.path("user_key") + "\nCertificateFile "
                        + ssh.path("user_key-cert.pub"));
        assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
    }

    @Test
    void unknownHostIsRejectedWithFingerprint() throws Exception {
        ssh.write(".ssh/known_hosts", "# nothing");
        assertThat(failure(ssh.target()))
                .startsWith("unknown host key for 127.0.0.1 (ssh-ed25519 SHA256:")
                .contains("ssh-keyscan -p " + ssh.port + " 127.0.0.1")
                .contains("--host-keys accept-new");
    }

    @Test
    void changedHostKeyIsRejectedInEveryMode() throws Exception {
        ssh.keygen("other", "ed25519");
        ssh.write(".ssh/known_hosts", "# a\n" + ssh.name() + " " + ssh.key("other"));
        for (HostKeys mode : HostKeys.values()) {
            assertThat(failure(ssh.options().withHostKeys(mode), ssh.target()))
                    .startsWith("host key changed for 127.0.0.1: expected SHA256:")
                    .contains("holdfast inventory sync", "ssh-keygen -f " + ssh.path(".ssh/known_hosts"))
                    .contains("in known_hosts line 2 (" + ssh.path(".ssh/known_hosts") + ")");
        }
        ssh.keygen("othertype", "ecdsa");
        ssh.write(".ssh/known_hosts", ssh.name() + " " + ssh.key("othertype"));
        assertThat(failure(ssh.options().withHostKeys(HostKeys.ACCEPT_NEW), ssh.target()))
                .startsWith("host key changed");
    }

    @Test
    void acceptNewWritesSameLineAsSsh() throws Exception {
        Path file = ssh.path(".ssh/known_hosts");
        String line = Files.readString(file).strip();
        Files.delete(file);
        assertThat(whoami(ssh.options().withHostKeys(HostKeys.ACCEPT_NEW), ssh.target()))
                .isEqualTo(ssh.user);
        assertThat(file).hasContent(line);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        Path writtenBySsh = ssh.path("theirs");
        ssh.run(List.of(
                "ssh",
                "-F",
                "none",
                "-o",
                "UserKnownHostsFile=" + writtenBySsh,
                "-o",
                "StrictHostKeyChecking=accept-new",
                "-o",
                "HashKnownHosts=no",
                "-o",
                "UpdateHostKeys=no",
                "-i",
                ssh.path(".ssh/id_ed25519").toString(),
                "-p",
                "" + ssh.port,
                "127.0.0.1",
                "true"));
        assertThat(Files.readString(file)).isEqualTo(Files.readString(writtenBySsh));
        // The added key is trusted from now on.
        assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
    }

    @Test
    void keyAcceptedWithDevNullIsStoredAndItsReplacementRejected() throws Exception {
        Path file = ssh.path(".ssh/known_hosts");
        ssh.keygen("earlier", "ed25519");
        for (String checking : List.of("no", "ask")) {
            ssh.write(".ssh/config", "UserKnownHostsFile /dev/null\nStrictHostKeyChecking " + checking);
            SshOptions acceptNew = ssh.options().withHostKeys(HostKeys.ACCEPT_NEW);
            Files.delete(file);

            assertThat(whoami(acceptNew, ssh.target())).isEqualTo(ssh.user);
            assertThat(whoami(ssh.target())).isEqualTo(ssh.user);

            ssh.write(".ssh/known_hosts", ssh.name() + " " + ssh.key("earlier"));
            assertThat(failure(acceptNew, ssh.target())).startsWith("host key changed");
        }
    }

    @Test
    void keyThatCannotBeStoredIsNotAccepted() throws Exception {
        ssh.write(".ssh/config", "UserKnownHostsFile none");

        assertThat(failure(ssh.options().withHostKeys(HostKeys.ACCEPT_NEW), ssh.target()))
                .contains("unknown host key", "set UserKnownHostsFile")
                .doesNotContain("accept-new");
    }

    @Test
    void acceptNewHashesWhenConfigured() throws Exception {
        ssh.write(".ssh/config", "HashKnownHosts yes");
        Path file = ssh.path(".ssh/known_hosts");
        Files.writeString(file, "# no newline at the end");
        assertThat(whoami(ssh.options().withHostKeys(HostKeys.ACCEPT_NEW), ssh.target()))
                .isEqualTo(ssh.user);
        assertThat(Files.readString(file))
                .startsWith("# no newline at the end\n|1|")
                .endsWith(ssh.key("host_ed25519") + "\n");
        assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
        assertThat(ssh.run(List.of("ssh-keygen", "-f", file.toString(), "-F", ssh.name())))
                .contains("found: line 2");
    }

    @Test
    void hashedKnownHostsAreSupported() throws Exception {
        ssh.run(List.of(
                "ssh-keygen", "-q", "-H", "-f", ssh.path(".ssh/known_hosts").toString()));
        assertThat(Files.readString(ssh.path(".ssh/known_hosts"))).startsWith("|1|");
        assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
    }

    @Test
    void revokedKeyIsRejectedOnAnyPort() throws Exception {
        ssh.write(
                ".ssh/known_hosts",
                "@revoked * " + ssh.key("host_ed25519") + "\n" + ssh.name() + " " + ssh.key("host_ed25519"));
        for (HostKeys mode : HostKeys.values()) {
            assertThat(failure(ssh.options().withHostKeys(mode), ssh.target()))
                    .contains("revoked in known_hosts line 1");
        }
    }

    @Test
    void revokedHostKeysFileIsHonored() throws Exception {
        ssh.write("revoked", "# old\n" + ssh.key(".ssh/id_ed25519"));
        ssh.write(".ssh/config", "RevokedHostKeys " + ssh.path("revoked"));
        assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
        ssh.write("revoked", ssh.key("host_ed25519") + " stolen");
        assertThat(failure(ssh.target())).contains("presented a key that is revoked in " + ssh.path("revoked"));
        ssh.run(List.of(
                "ssh-keygen",
                "-q",
                "-k",
                "-f",
                ssh.path("revoked").toString(),
                ssh.path("host_ed25519.pub").toString()));
        assertThat(failure(ssh.target()))
                .contains("so all host keys are rejected")
                .contains("KRL");
    }

    @Test
    void hostCertificatesAreChecked() throws Exception {
        ssh.keygen("ca", "ed25519");
        ssh.run(List.of(
                "ssh-keygen",
                "-q",
                "-s",
                ssh.path("ca").toString(),
                "-I",
                "pve1",
                "-h",
                "-n",
                "pve1.example",
                ssh.path("host_ed25519.pub").toString()));
        ssh.close();
        ssh.start("HostCertificate " + ssh.path("host_ed25519-cert.pub"));
        ssh.write(".ssh/known_hosts", "@cert-authority * " + ssh.key("ca"));
        assertThat(failure(ssh.target())).contains("certificate").contains("pve1.example");
        ssh.write(".ssh/config", "HostKeyAlias pve1.example");
        assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
        ssh.write(".ssh/known_hosts", "@cert-authority * " + ssh.key("ca") + "\n@revoked * " + ssh.key("ca"));
        assertThat(failure(ssh.target())).contains("revoked");
        ssh.write(".ssh/known_hosts", "@cert-authority * " + ssh.key("ca") + "\n@revoked * " + ssh.key("host_ed25519"));
        assertThat(failure(ssh.target())).contains("revoked");
        ssh.write(".ssh/known_hosts", "@cert-authority other " + ssh.key("ca"));
        assertThat(failure(ssh.target())).contains("unknown host key");
    }

    @Test
    void plainKeyVerifiesServerThatOffersItOnlyAsCertificate() throws Exception {
        ssh.keygen("ca", "ed25519");
        ssh.keygen("unknown", "ecdsa");
        String hostKey = ssh.path("host_ed25519.pub").toString();
        ssh.run(List.of("ssh-keygen", "-q", "-s", ssh.path("ca").toString(), "-I", "pve1", "-h", "-n", "x", hostKey));
        ssh.close();
        ssh.start(
                "HostKey " + ssh.path("unknown"),
                "HostCertificate " + ssh.path("host_ed25519-cert.pub"),
                "HostKeyAlgorithms ecdsa-sha2-nistp256,ssh-ed25519-cert-v01@openssh.com");
        String known = ssh.name() + " " + ssh.key("host_ed25519");

        ssh.write(".ssh/known_hosts", known);
        assertThat(whoami(ssh.target())).isEqualTo(ssh.user);

        ssh.write(".ssh/known_hosts", ssh.name() + " " + ssh.key("ca"));
        assertThat(failure(ssh.target())).contains("host key changed");

        ssh.write(".ssh/known_hosts", known + "\n@revoked * " + ssh.key("host_ed25519"));
        assertThat(failure(ssh.target())).contains("revoked");
    }

    @Test
    void expiredHostCertificateIsRejected() throws Exception {
        ssh.keygen("ca", "ed25519");
        ssh.run(List.of(
                "ssh-keygen",
                "-q",
                "-s",
                ssh.path("ca").toString(),
                "-I",
                "pve1",
                "-h",
                "-n",
                "127.0.0.1",
                "-V",
                "20200101:20200102",
                ssh.path("host_ed25519.pub").toString()));
        ssh.close();
        ssh.start("HostCertificate " + ssh.path("host_ed25519-cert.pub"));
        ssh.write(".ssh/known_hosts", "@cert-authority * " + ssh.key("ca"));
        assertThat(failure(ssh.target())).contains("expired");
    }

    @Test
    void hostCertificateWithoutPrincipalsIsNotTrustedButItsKnownKeyIs() throws Exception {
        ssh.keygen("ca", "ed25519");
        String hostKey = ssh.path("host_ed25519.pub").toString();
        ssh.run(List.of("ssh-keygen", "-q", "-s", ssh.path("ca").toString(), "-I", "pve1", "-h", hostKey));
        ssh.close();
        ssh.start("HostCertificate " + ssh.path("host_ed25519-cert.pub"));
        String authority = "@cert-authority * " + ssh.key("ca") + "\n";

        ssh.write(".ssh/known_hosts", authority);
        assertThat(failure(ssh.target())).contains("no principals", "-n 127.0.0.1");

        ssh.write(".ssh/known_hosts", authority + ssh.name() + " " + ssh.key("ca"));
        assertThat(failure(ssh.target())).contains("no principals");

        for (String name : List.of(ssh.name(), "127.0.0.1")) {
            ssh.write(".ssh/known_hosts", authority + name + " " + ssh.key("host_ed25519"));
            assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
        }
    }

    @Test
    void knownKeyTypeIsPreferred() throws Exception {
        ssh.keygen("host_rsa", "rsa");
        ssh.keygen("host_ecdsa", "ecdsa");
        ssh.close();
        ssh.start("HostKey " + ssh.path("host_rsa"), "HostKey " + ssh.path("host_ecdsa"));
        for (String type : List.of("rsa", "ecdsa", "ed25519")) {
            ssh.write(".ssh/known_hosts", ssh.name() + " " + ssh.key("host_" + type));
            assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
        }
    }

    @Test
    void knownHostsEntryWithoutPortMatches() throws Exception {
        ssh.write(".ssh/known_hosts", "127.0.0.1 " + ssh.key("host_ed25519"));
        assertThat(whoami(ssh.target())).isEqualTo(ssh.user);
    }

    @Test
    void secondFactorIsNamedWithTheCommandForAJumpHost() throws Exception {
        try (OpenSsh gate = new OpenSsh(home)) {
            gate.start("AuthenticationMethods publickey,publickey");
            ssh.write(
                    ".ssh/config",
                    "Host gate\nHostName 127.0.0.1\nPort %d\nHost pve1\nProxyJump gate\n".formatted(gate.port));
            ssh.write(".ssh/known_hosts", gate.name() + " " + ssh.key("host_ed25519"));
            assertThatThrownBy(() -> whoami(gate.target()))
                    .hasMessageContaining("accepted the key, but requires a second factor")
                    .hasMessageContaining("before all other Match blocks")
                    .hasMessageContaining("'Match User %s Address 127.0.0.1'", ssh.user);
            assertThatThrownBy(() -> whoami(new Target(
                            "pve1", "pve1", OptionalInt.empty(), Optional.empty(), Optional.empty(), false, false)))
                    .hasMessageContaining("ProxyCommand env ssh -S ~/.ssh/jump-gate -W '[%h]:%p' gate");
        }
    }

    @Test
    void jumpHostsCanBeChained() throws Exception {
        try (OpenSsh second = new OpenSsh(home);
                OpenSsh third = new OpenSsh(home)) {
            second.start();
            third.start();
            ssh.write(".ssh/config", """
                Host a
                  HostName 127.0.0.1
                  Port %d
                Host b
                  HostName localhost
                  Port %d
                  HostKeyAlias b
                Host pve1
                  HostName localhost
                  Port %d
                  HostKeyAlias pve1
                  ProxyJump a,b
                """.formatted(ssh.port, second.port, third.port));
            ssh.write(
                    ".ssh/known_hosts",
                    "%s %4$s\nb %4$s\npve1 %4$s".formatted(ssh.name(), "", "", ssh.key("host_ed25519")));
            // More than the limit of concurrent logins through a jump host.
            int loginCount = TunnelLimiter.MIN_LIMIT + 2;
            try (SshConnector connector = SshConnector.of(ssh.options());
                    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                List<Callable<Integer>> logins = new ArrayList<>();
                for (int i = 0; i < loginCount; i++) {
                    logins.add(() -> {
                        try (Connection connection = connector.open(OpenSsh.target("pve1", 0), phase -> {})) {
                            Execution execution = connection.execute(OpenSsh.command("head -c 300000 /dev/zero"));
                            assertThat(execution.ended()).isNull();
                            return execution.stdout().length;
                        }
                    });
                }
                for (Future<Integer> login : threads.invokeAll(logins)) {
                    assertThat(login.get()).isEqualTo(300_000);
                }
            }
            assertThat(ssh.log().lines().filter(line -> line.contains("Accepted publickey")))
                    .hasSize(1);
            assertThat(second.log().lines().filter(line -> line.contains("Accepted publickey")))
                    .hasSize(1);
            assertThat(third.log().lines().filter(line -> line.contains("Accepted publickey")))
                    .hasSize(loginCount);

            ssh.write(".ssh/known_hosts", "%s %s\npve1 %2$s".formatted(ssh.name(), ssh.key("host_ed25519")));
            assertThat(failure(OpenSsh.target("pve1", 0))).startsWith("jump host b: unknown host key for b ");
            ssh.write(".ssh/known_hosts", "%s %s\nb %2$s".formatted(ssh.name(), ssh.key("host_ed25519")));
            assertThat(failure(OpenSsh.target("pve1", 0))).startsWith("unknown host key for pve1 ");
            ssh.write(".ssh/known_hosts", "%s %s\nb %2$s".formatted(ssh.name(), ssh.key("host_ed25519")));
            ssh.write(".ssh/config", Files.readString(ssh.path(".ssh/config")).replace("Port " + third.port, "Port 1"));
            assertThat(failure(OpenSsh.target("pve1", 0))).startsWith("jump host b cannot reach localhost port 1:");
        }
    }

    @Test
    void jumpHostThatForbidsForwardingIsReported() throws Exception {
        try (OpenSsh gate = new OpenSsh(home)) {
            gate.start("AllowTcpForwarding no");
            ssh.write(".ssh/config", "Host gate\n HostName 127.0.0.1\n Port " + gate.port);
            ssh.write(
                    ".ssh/known_hosts", "%s %3$s\n%s %3$s".formatted(ssh.name(), gate.name(), ssh.key("host_ed25519")));
            assertThat(failure(with("-J", "gate")))
                    .startsWith(
                            "jump host gate does not allow TCP forwarding: check its AllowTcpForwarding and PermitOpen settings");
        }
    }

    @Test
    void sshArgumentsAreApplied() throws Exception {
        try (OpenSsh gate = new OpenSsh(home)) {
            gate.start();
            ssh.keygen("special", "ed25519");
            Files.delete(ssh.path("authorized_keys"));
            ssh.authorize("special.pub");
            ssh.write("known", "%s %3$s\n%s %3$s".formatted(ssh.name(), gate.name(), ssh.key("host_ed25519")));
            Files.delete(ssh.path(".ssh/known_hosts"));
            String trusted = "UserKnownHostsFile=" + ssh.path("known");
            String key = ssh.path("special").toString();
            assertThat(whoami(with("-i", key, "-o", trusted))).isEqualTo(ssh.user);
            String command = "ssh -W %%h:%%p -p %d -i %s -o %s 127.0.0.1".formatted(gate.port, key, trusted);
            assertThat(whoami(with("-i", key, "-o", trusted, "-o", "ProxyCommand=" + command)))
                    .isEqualTo(ssh.user);
            assertThat(gate.log()).contains("Accepted publickey");
            assertThat(ssh.notices).isEmpty();
            assertThat(failure(with("-i", key, "-o", trusted, "-o", "ProxyCommand=false %h %p")))
                    .contains("exited with status 1", "ssh arguments: -o");
        }
    }

    @Test
    void bindAddressAndAddressFamilyAreHonored() throws Exception {
        assertThat(whoami(with("-b", "127.0.0.3"))).isEqualTo(ssh.user);
        assertThat(ssh.log()).contains("Connection from 127.0.0.3 port");
        assertThat(whoami(with("-B", "lo", "-4"))).isEqualTo(ssh.user);
        assertThat(failure(with("-b", "::1"))).contains("BindAddress ::1: no local address in this address family");
        assertThat(failure(with("-b", "192.0.2.1"))).contains("BindAddress 192.0.2.1: ");
        assertThat(failure(with("-6"))).contains("127.0.0.1 has no IPv6 address, which AddressFamily requires");
    }

    @Test
    void hostKeyAliasIsLookedUpInLowerCase() throws Exception {
        ssh.write(".ssh/known_hosts", "pve1 " + ssh.key("host_ed25519"));
        ssh.run(List.of(
                "ssh-keygen", "-q", "-H", "-f", ssh.path(".ssh/known_hosts").toString()));
        assertThat(whoami(with("-o", "HostKeyAlias=PVE1"))).isEqualTo(ssh.user);
        assertThat(failure(with("-o", "HostKeyAlias=PVE2")))
                .contains(" 127.0.0.1 | sed 's/^[^ ]*/pve2/' >> " + ssh.path(".ssh/known_hosts"));
    }

    @Test
    void adviceNeverAppendsToDevNull() throws Exception {
        assertThat(failure(with("-o", "UserKnownHostsFile=/dev/null", "-o", "StrictHostKeyChecking=yes")))
                .contains("unknown host key")
                .doesNotContain(">> /dev/null", "accept-new");
        // The common way to disable host key checking: fall back to the user's known_hosts files.
        assertThat(whoami(with("-o", "UserKnownHostsFile=/dev/null", "-o", "StrictHostKeyChecking=no")))
                .isEqualTo(ssh.user);
        assertThat(ssh.notices)
                .containsExactly(
                        "ssh arguments: -o: ignoring 'StrictHostKeyChecking no': host keys are always verified");
    }

    @Test
    void unreadableKeyIsNotReportedAsMissing() throws Exception {
        Files.createSymbolicLink(ssh.path("loop"), ssh.path("loop"));
        assertThat(failure(with("-o", "IdentityFile=" + ssh.path("loop"), "-o", "IdentitiesOnly=yes")))
                .contains("cannot read private key " + ssh.path("loop") + ": ")
                .doesNotContain("no SSH key found");
    }

    @Test
    void disabledKeysAreNamedWithTheirPlace() throws Exception {
        assertThat(failure(with("-o", "PubkeyAuthentication=no")))
                .contains("'PubkeyAuthentication no' (ssh arguments: -o)")
                .doesNotContain("no SSH key found", "--private-key");
    }

    /** Returns the node with the given ssh arguments. */
    private Target with(String... arguments) {
        Target plain = ssh.target();
        return new Target(
                plain.name(),
                plain.host(),
                plain.port(),
                plain.user(),
                plain.privateKey(),
                plain.become(),
                plain.local(),
                List.of(arguments),
                plain.secretArguments(),
                plain.unusable());
    }

    @Test
    void largeOutputIsTruncatedAtLimit() throws Exception {
        try (SshConnector connector = SshConnector.of(ssh.options());
                Connection connection = connector.open(ssh.target(), phase -> {})) {
            Execution execution = connection.execute(new Command(
                    "head -c 100000000 /dev/zero", new byte[0], new byte[0], 1_000_000, Duration.ofSeconds(20)));
            assertThat(execution.truncated()).isTrue();
            assertThat(execution.stdout()).hasSize(1_000_000);
            assertThat(execution.ended()).isEqualTo("the command's output exceeded 1000000 bytes");
            assertThat(execution.exit()).isEmpty();
            Execution complete = connection.execute(new Command(
                    "head -c 100000000 /dev/zero", new byte[0], new byte[0], 200_000_000, Duration.ofSeconds(20)));
            assertThat(complete.stdout()).hasSize(100_000_000);
            assertThat(complete.exit()).hasValue(0);
        }
    }

    @Test
    void unreadInputDoesNotBlock() throws Exception {
        try (SshConnector connector = SshConnector.of(ssh.options());
                Connection connection = connector.open(ssh.target(), phase -> {})) {
            Execution execution = connection.execute(
                    new Command("sleep 30", new byte[20_000_000], new byte[0], 1000, Duration.ofSeconds(2)));
            assertThat(execution.ended()).isEqualTo("the command timed out after 2 s");
            assertThat(connection.execute(OpenSsh.command("echo still here")).stdout())
                    .asString()
                    .isEqualTo("still here\n");
            Execution all = connection.execute(
                    new Command("wc -c", new byte[20_000_000], new byte[0], 1000, Duration.ofSeconds(20)));
            assertThat(all.stdout()).asString().isEqualTo("20000000\n");
        }
    }

    @Test
    void signalIsReportedAndStandardErrorIsCapped() throws Exception {
        try (SshConnector connector = SshConnector.of(ssh.options());
                Connection connection = connector.open(ssh.target(), phase -> {})) {
            assertThat(connection.execute(OpenSsh.command("kill -TERM $$")).ended())
                    .isEqualTo("the command was terminated by signal TERM");
            Execution noisy = connection.execute(OpenSsh.command("head -c 1000000 /dev/zero >&2; exit 5"));
            assertThat(noisy.stderr()).hasSize(64 << 10);
            assertThat(noisy.exit()).hasValue(5);
        }
    }

    @Test
    void connectionLostDuringCommandIsReported() throws Exception {
        try (SshConnector connector = SshConnector.of(ssh.options());
                Connection connection = connector.open(ssh.target(), phase -> {})) {
            Execution execution = connection.execute(OpenSsh.command("echo begun; sleep 0.5; kill -9 $PPID; sleep 20"));
            assertThat(execution.ended()).startsWith("the connection to 127.0.0.1:" + ssh.port + " was lost: ");
            assertThat(execution.stdout()).asString().isEqualTo("begun\n");
            assertThatThrownBy(() -> connection.execute(OpenSsh.command("true")))
                    .isInstanceOf(NodeException.class)
                    .hasMessageContaining("lost");
        }
    }

    @Test
    void keepalivesDetectUnresponsiveServer() throws Exception {
        ssh.write(".ssh/config", "ServerAliveInterval 1\nServerAliveCountMax 1");
        try (SshConnector connector = SshConnector.of(ssh.options());
                Connection connection = connector.open(ssh.target(), phase -> {})) {
            Execution execution = connection.execute(OpenSsh.command("kill -STOP $PPID; sleep 20"));
            assertThat(execution.ended()).contains("was lost: the server stopped responding to keepalives");
        }
    }

    @Test
    void hungAuthenticationTimesOut() throws Exception {
        SshOptions options = ssh.options()
                .withTimeouts(new Timeouts(Duration.ofSeconds(5), Duration.ofSeconds(5), Duration.ofSeconds(1)));
        // To the client, a stopped sshd child looks the same as a hung /etc/pve.
        try (SshConnector connector = SshConnector.of(options)) {
            NodeException problem = catchThrowableOfType(
                    NodeException.class,
                    () -> connector.open(ssh.target(), phase -> {
                        if (phase == Phase.AUTHENTICATE) {
                            ssh.signalChildren("STOP");
                        }
                    }));
            assertThat(problem.phase()).isEqualTo(Phase.AUTHENTICATE);
            assertThat(problem.why())
                    .startsWith("authentication as " + ssh.user
                            + "@127.0.0.1 timed out after 1 s: on Proxmox VE, a hung /etc/pve");
        }
    }

    @Test
    void interruptAbortsCommand() throws Exception {
        try (SshConnector connector = SshConnector.of(ssh.options());
                Connection connection = connector.open(ssh.target(), phase -> {})) {
            Thread me = Thread.currentThread();
            Thread.ofVirtual().start(() -> {
                try {
                    Thread.sleep(500);
                } catch (InterruptedException e) {
                    return;
                }
                me.interrupt();
            });
            Execution execution = connection.execute(OpenSsh.command("sleep 20"));
            assertThat(execution.ended()).isEqualTo("interrupted");
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    private void agent() throws Exception {
        Path socket = ssh.path("agent.sock");
        ssh.helper("ssh-agent", "-D", "-a", socket.toString());
        Await.until("the agent listens", () -> Files.exists(socket));
        ssh.variables.put("SSH_AUTH_SOCK", socket.toString());
    }

    private void trust() throws IOException {
        ssh.write(".ssh/known_hosts", ssh.name() + " " + ssh.key("host_ed25519"));
    }

    private String whoami(Target target) throws Exception {
        return whoami(ssh.options(), target);
    }

    private static String whoami(SshOptions options, Target target) throws Exception {
        try (SshConnector connector = SshConnector.of(options);
                Connection connection = connector.open(target, phase -> {})) {
            Execution execution = connection.execute(OpenSsh.command("id -un"));
            assertThat(execution.ended()).isNull();
            return new String(execution.stdout(), StandardCharsets.UTF_8).strip();
        }
    }

    private String failure(Target target) throws Exception {
        return failure(ssh.options(), target);
    }

    private static String failure(SshOptions options, Target target) throws Exception {
        try (SshConnector connector = SshConnector.of(options)) {
            NodeException problem = catchThrowableOfType(
                    NodeException.class,
                    () -> connector.open(target, phase -> {}).close());
            assertThat(problem).isNotNull();
            return problem.why();
        }
    }

    private interface PassphraseSource {
        String answer(Path file, int attempt) throws Exception;
    }

    private static Prompter prompter(PassphraseSource answer) {
        return new Prompter() {
            @Override
            public Secret password(String login) throws IOException {
                throw new IOException("not expected");
            }

            @Override
            public Secret passphrase(Path keyFile, int attempt) throws IOException {
                try {
                    return Secret.of(answer.answer(keyFile, attempt).toCharArray());
                } catch (Exception e) {
                    throw new IOException(e);
                }
            }
        };
    }
}
