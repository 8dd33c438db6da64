package holdfast.model.service;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.OfferedAlgorithms;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Service;
import holdfast.testkit.Transcripts;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NextLoadTest {

    private static final String OWN = "/etc/ssh/sshd_config.d/50-own.conf";
    private static final String KEY = "SHA256:HhV0T+R3nDOw/TRP81YBSSQmVQQg3UWIVKGD8H83hUo";

    private Policy policy = Policies.builtIn().base();
    private String hostKey = "SHA256:REI/jjW7ZScEJjms5rkMlRGCSfW9307d/+PAm59iJZg";
    private boolean byKey = true;
    private int failedAttempts;

    private static String recorded(String name) {
        return Transcripts.read("unloaded/" + name + ".txt");
    }

    private Reading<NextLoad> read(Service service, String output) {
        OfferedAlgorithms server = new OfferedAlgorithms("OpenSSH_9.2p1", List.of(), List.of(), List.of(), List.of());
        LoginUsed login = new LoginUsed(
                "ops", byKey, Optional.of(KEY), Optional.of(server), List.of(), false, false, false, failedAttempts);
        return NextLoad.of(service, Sections.parse(output), new NextLoad.Clients(policy, login, Optional.of(hostKey)));
    }

    private List<LoadFault> sshd(String output) {
        return read(Service.SSHD, output).toOptional().orElseThrow().faults();
    }

    private List<LoadFault> proxy(String output) {
        return read(Service.PVEPROXY, output).toOptional().orElseThrow().faults();
    }

    /** Edits a recording as if this line had been added to its changed file. */
    private static String with(String line) {
        String keyword = line.substring(0, line.indexOf(' '));
        return recorded("sshd-harmless")
                .replaceAll("setting\t" + keyword + " .*\n", "")
                .replace("\ngroups\t", "\nsetting\t%s\nline\t%s\t4\t%s\ngroups\t".formatted(line, OWN, line));
    }

    @Test
    void harmlessEditIsOnlyNamed() {
        assertThat(read(Service.SSHD, recorded("sshd-harmless")))
                .isEqualTo(Reading.known(new NextLoad(List.of(OWN), List.of())));
        assertThat(proxy(recorded("pveproxy-harmless"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            allow-groups   | AllowGroups sshusers                  | CONTROLLER | this machine's login as ops
            port           | Port 2244                             | CONTROLLER | this machine's login as ops
            key-file       | AuthorizedKeysFile /etc/ssh/keys/%u   | CONTROLLER | this machine's login as ops
            match          | ForceCommand /usr/local/bin/gate      | CONTROLLER | this machine's login as ops
            listen-address | ListenAddress 10.84.1.21              | CLIENT     | the members' root logins
            host-key       | HostKey /etc/ssh/ssh_host_ed25519_key | CLIENT     | the members' root logins
            root-login     | PermitRootLogin prohibit-password     | CLIENT     | the login of root from 192.0.2.5
            """)
    void harmfulLineIsNamedWithItsFile(String name, String line, LoadFault.Kind kind, String loss) {
        List<LoadFault> faults = sshd(recorded("sshd-" + name));

        assertThat(faults.getFirst().kind()).isEqualTo(kind);
        assertThat(LoadFault.describe(faults)).singleElement().asString().contains("'" + line + "' in " + OWN, loss);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "denygroups ops",
                "pubkeyauthentication no",
                "authenticationmethods publickey,password",
                "usepam no",
                "maxsessions 0",
                "refuseconnection yes",
                "chrootdirectory /srv",
                "pubkeyacceptedalgorithms rsa-sha2-512",
                "ciphers aes128-cbc",
                "kexalgorithms diffie-hellman-group1-sha1",
                "hostkeyalgorithms rsa-sha2-512"
            })
    void settingEndsThisMachinesLogin(String line) {
        LoadFault fault = sshd(with(line)).getFirst();

        assertThat(fault.kind()).isEqualTo(LoadFault.Kind.CONTROLLER);
        assertThat(fault.cause()).contains(line);
    }

    @Test
    void loginMethodDecidesWhetherPasswordsMatter() {
        assertThat(sshd(with("passwordauthentication no")))
                .extracting(LoadFault::kind)
                .containsExactly(LoadFault.Kind.CLIENT);
        byKey = false;
        assertThat(sshd(with("passwordauthentication no")))
                .extracting(LoadFault::kind)
                .contains(LoadFault.Kind.CONTROLLER);
    }

    @Test
    void clientThatAnUnchangedFileRefusesHasNoAccessToLose() {
        assertThat(sshd(recorded("sshd-root-login").replaceFirst(OWN, "/etc/ssh/sshd_config.d/60-other.conf")))
                .isEmpty();
    }

    @Test
    void replacedHostKeyIsNamed() {
        hostKey = "SHA256:former";
        String file = "/etc/ssh/ssh_host_ed25519_key";

        assertThat(sshd(recorded("sshd-harmless").replaceFirst(OWN, file)))
                .flatExtracting(LoadFault::files)
                .containsExactly(file);
    }

    @Test
    void rejectedFilesAreNamed() {
        assertThat(sshd(recorded("sshd-typo")).getFirst().correction()).isEqualTo("correct the error in " + OWN);
        assertThat(proxy(recorded("pveproxy-typo")).getFirst().cause())
                .isEqualTo("/etc/default/pveproxy: unknown policy 'Deny'");
        assertThat(proxy(recorded("pveproxy-other-key")).getFirst().files())
                .containsExactly("/etc/pve/nodes/pve1/pve-ssl.pem", "/etc/pve/nodes/pve1/pve-ssl.key");
    }

    @Test
    void accessListMustKeepThisMachineAndTheMembersUnlessItIsLoaded() {
        String output = recorded("pveproxy-access-list");

        assertThat(proxy(output))
                .extracting(LoadFault::kind)
                .containsExactly(LoadFault.Kind.CONTROLLER, LoadFault.Kind.CLIENT, LoadFault.Kind.CLIENT);
        assertThat(proxy(output.replace("/etc/default/pveproxy", "/etc/pve/nodes/pve1/pve-ssl.pem")))
                .isEmpty();
    }

    @Test
    void accessListMustKeepTheAdminNetworks() {
        Problems problems = new Problems();
        String yaml = "firewall: {admin_networks: [10.84.1.0/24, 192.0.2.0/24]}";
        policy = Policies.of(Yaml.read("policy.yml", yaml, problems).orElseThrow(), problems)
                .base();

        assertThat(proxy(recorded("pveproxy-harmless")))
                .extracting(LoadFault::loss)
                .containsExactly("API access from 192.0.2.0/24 (firewall.admin_networks)");
    }

    @Test
    void listenAddressMattersOnlyForRestart() {
        assertThat(proxy(recorded("pveproxy-listen-ip")))
                .hasSize(2)
                .allMatch(fault -> fault.isCausedBy(Service.PVEPROXY.restart()))
                .noneMatch(fault -> fault.isCausedBy(Service.PVEPROXY.reload()));
    }

    @Test
    void incompleteOutputIsUnknown() {
        String output = recorded("sshd-harmless");

        assertThat(read(Service.SSHD, output.substring(0, output.length() / 2)).isKnown())
                .isFalse();
        assertThat(read(Service.SSHD, output.replace("setting\tmaxsessions 10\n", ""))
                        .isKnown())
                .isFalse();
    }

    @Test
    void limitOfAttemptsMustCoverTheKeysThatAreOfferedFirst() {
        failedAttempts = 2;

        assertThat(sshd(with("maxauthtries 3"))).isEmpty();
        assertThat(sshd(with("maxauthtries 2"))).extracting(LoadFault::kind).containsExactly(LoadFault.Kind.CONTROLLER);
    }

    @Test
    void removedExceptionEndsTheLoginsOfThisMachineAndTheMembers() {
        String output = with("authenticationmethods publickey,password").replaceFirst(OWN, "/etc/ssh/sshd_config");

        assertThat(LoadFault.describe(sshd(output)))
                .singleElement()
                .asString()
                .contains("the change in /etc/ssh/sshd_config", OWN, "this machine", "members");
    }

    @Test
    void wrapperThatThisSessionUsesIsNoFault() {
        assertThat(sshd("#: forced\n#= 0\n" + recorded("sshd-match"))).isEmpty();
    }

    @Test
    void accessListMustKeepALocalReverseProxy() {
        String output =
                recorded("pveproxy-harmless").replace("#: clients\n", "#: clients\nlocal\t127.0.0.1\t127.0.0.1\n");

        assertThat(proxy(output)).singleElement().asString().contains("127.0.0.1");
    }
}
