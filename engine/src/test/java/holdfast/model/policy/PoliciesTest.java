package holdfast.model.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.base.text.Recipient;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Yaml;
import holdfast.testkit.Pem;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** A policy is its profile with the layers merged on top, and every error in a layer is reported. */
final class PoliciesTest {

    @Test
    void baselineHasDocumentedDefaults() {
        Policy policy = Policies.builtIn().base();

        assertThat(policy.get(PolicyKeys.PROFILE)).isEqualTo("baseline");
        assertThat(policy.get(PolicyKeys.SSHD_ROOT_LOGIN)).isEqualTo(RootLogin.NO);
        assertThat(policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS)).isEqualTo(RootLogin.PROHIBIT_PASSWORD);
        assertThat(policy.get(PolicyKeys.TIME_SERVERS)).isEmpty();
        assertThat(policy.get(PolicyKeys.TIME_MAX_OFFSET_MS)).isEqualTo(100);
        assertThat(policy.get(PolicyKeys.TIME_MAX_SKEW_MS)).isEqualTo(500);
        assertThat(policy.get(PolicyKeys.PVEPROXY_PORT)).isEqualTo(8006);
        assertThat(policy.get(PolicyKeys.FIREWALL_INPUT_POLICY)).isEqualTo(InputPolicy.DROP);
        assertThat(policy.get(PolicyKeys.CERTIFICATES_WARN_DAYS)).isEqualTo(30);
        assertThat(policy.get(PolicyKeys.CERTIFICATES_FAIL_DAYS)).isEqualTo(7);
        assertThat(policy.get(PolicyKeys.CERTIFICATES_REQUIRE_TRUSTED)).isFalse();
        assertThat(policy.get(PolicyKeys.CERTIFICATES_NAMES)).isEmpty();
        assertThat(policy.get(PolicyKeys.CERTIFICATES_CA_FILE)).isEqualTo(CaFile.NONE);
        assertThat(policy.get(PolicyKeys.CLUSTER_REQUIRE_QUORUM)).isTrue();
        assertThat(policy.get(PolicyKeys.CLUSTER_MIN_MARGIN)).isEqualTo(1);
        assertThat(policy.get(PolicyKeys.CLUSTER_MIN_LINKS)).isEqualTo(1);
        assertThat(policy.get(PolicyKeys.CLUSTER_MAX_LATENCY_MS)).isEqualTo(5);
    }

    @Test
    void everyProfileSetsEveryKey() {
        for (String profile : PolicyKeys.PROFILES) {
            assertThat(Policies.builtIn(profile).base().get(PolicyKeys.PROFILE)).isEqualTo(profile);
        }
    }

    @Test
    void constantOfEachKeyIsNamedAfterItsPath() throws IllegalAccessException {
        List<PolicyKey<?>> declared = new ArrayList<>();
        for (Field field : PolicyKeys.class.getFields()) {
            if (field.get(null) instanceof PolicyKey<?> key) {
                assertThat(field.getName())
                        .isEqualTo(key.path().replace('.', '_').toUpperCase(Locale.ROOT));
                declared.add(key);
            }
        }
        assertThat(declared).containsExactlyInAnyOrderElementsOf(PolicyKeys.all());
    }

    @Test
    void mapsMergeKeyByKeyAndListsReplace() {
        Problems problems = new Problems();
        Policies file =
                Policies.of(yaml("profile: enhanced\ntime: {servers: [a.example.com], max_offset_ms: 70}\n"), problems);
        Policy policy = file.merge(yaml("time: {servers: [b.example.com]}"), problems);

        assertThat(problems.list()).isEmpty();
        assertThat(policy.get(PolicyKeys.TIME_SERVERS)).isEqualTo(List.of("b.example.com"));
        assertThat(policy.get(PolicyKeys.TIME_MAX_OFFSET_MS)).isEqualTo(70);
        assertThat(policy.get(PolicyKeys.TIME_MAX_SKEW_MS)).isEqualTo(100);
        assertThat(policy.get(PolicyKeys.CERTIFICATES_WARN_DAYS)).isEqualTo(45);
    }

    @Test
    void laterFileOverridesEarlierFile(@TempDir Path dir) throws IOException {
        Path one = Files.writeString(dir.resolve("one.yml"), """
            profile: enhanced
            time: {servers: [a.example.com], max_offset_ms: 70}
            access: {lists: [{cluster: a}]}
            """);
        Path two = Files.writeString(
                dir.resolve("two.json"),
                "{\"time\": {\"servers\": [\"b.example.com\"]}, \"access\": {\"root_days\": 3}}");
        Path three = Files.writeString(dir.resolve("three.yml"), "access: {lists: [{cluster: b}]}\n");
        Problems problems = new Problems();
        Policy policy = Policies.read(List.of(one, two, three), problems).base();

        assertThat(problems.list()).isEmpty();
        assertThat(policy.get(PolicyKeys.TIME_SERVERS)).isEqualTo(List.of("b.example.com"));
        assertThat(policy.get(PolicyKeys.TIME_MAX_OFFSET_MS)).isEqualTo(70);
        assertThat(policy.get(PolicyKeys.TIME_MAX_SKEW_MS)).isEqualTo(100);
        assertThat(policy.get(PolicyKeys.ACCESS_ROOT_DAYS)).isEqualTo(3);
        assertThat(policy.get(PolicyKeys.ACCESS_LISTS))
                .extracting(holdfast.model.access.AccessList::cluster)
                .containsExactly(java.util.Optional.of("b"));
        assertThat(Policies.read(List.of(), problems).base())
                .isEqualTo(Policies.builtIn().base());
    }

    @Test
    void emptyFileIsNoted(@TempDir Path dir) throws IOException {
        Path empty = Files.writeString(dir.resolve("empty.yml"), "\n");
        Path template = Files.writeString(dir.resolve("template.yml"), "---\n# sshd:\n#   root_login: no\n");
        Problems problems = new Problems();

        assertThat(Policies.read(List.of(template, empty), problems).notices())
                .containsExactly(
                        template + " is empty and sets no policy keys", empty + " is empty and sets no policy keys");
        assertThat(problems.list()).isEmpty();
    }

    @Test
    void reasonAndOwnerAcceptAnyLanguage() {
        String waivers = "waivers: [{check: a.b, nodes: [pve1], reason: \"%s\", owner: \"%s\", expires: 2027-01-01}]";
        Problems problems = new Problems();
        Policies.of(yaml(waivers.formatted("در بهار تمدید می\u200cشود", "مریم 👩\u200d🔧")), problems);
        assertThat(problems.list()).isEmpty();

        Policies.of(yaml(waivers.formatted("ab\u202ecd", "a\\nb")), problems);
        assertThat(problems.list()).hasSize(2);
    }

    @Test
    void typographicQuoteIsReported() {
        Problems problems = new Problems();
        Policies.of(yaml("sshd: {root_login: “no”}"), problems);

        assertThat(problems.list()).singleElement().asString().endsWith("not \"\\u{201c}no\\u{201d}\"");
    }

    @Test
    void errorsIncludeTheirFileName(@TempDir Path dir) throws IOException {
        Path one = Files.writeString(dir.resolve("one.yml"), "certificates: {warn_days: 5}\ntyme: {}\n");
        Path two = Files.writeString(dir.resolve("two.yml"), "certificates: {fail_days: 6}\n");
        Problems problems = new Problems();
        Policies.read(List.of(one, two, dir.resolve("none.yml")), problems);

        assertThat(problems.list())
                .extracting(problem -> problem.where().file().replaceFirst(".*/", ""))
                .containsExactlyInAnyOrder("one.yml", "two.yml", "none.yml");
        assertThat(problems.list().toString()).contains("did you mean time?", "must not exceed", "no such file");
    }

    @Test
    void policyFileOverridesHostProfile() {
        Problems problems = new Problems();
        Policies file = Policies.of(yaml("certificates: {warn_days: 33}"), problems);
        Policy policy = file.merge(yaml("profile: enhanced"), problems);

        assertThat(policy.get(PolicyKeys.CERTIFICATES_WARN_DAYS)).isEqualTo(33);
        assertThat(policy.get(PolicyKeys.CERTIFICATES_FAIL_DAYS)).isEqualTo(14);
        assertThat(policy.get(PolicyKeys.CERTIFICATES_REQUIRE_TRUSTED)).isTrue();
        assertThat(policy.get(PolicyKeys.CERTIFICATES_NAMES)).isEmpty();
        assertThat(policy.get(PolicyKeys.CERTIFICATES_CA_FILE)).isEqualTo(CaFile.NONE);
    }

    @Test
    void yamlBooleansMeanYesAndNo() {
        for (String no : List.of("no", "false", "off", "'no'")) {
            assertThat(read("sshd: {root_login: " + no + ", password_authentication: " + no + "}")
                            .get(PolicyKeys.SSHD_ROOT_LOGIN))
                    .isEqualTo(RootLogin.NO);
        }
        assertThat(read("sshd: {root_login: yes}").get(PolicyKeys.SSHD_ROOT_LOGIN))
                .isEqualTo(RootLogin.YES);
    }

    @Test
    void emptySectionChangesNothing() {
        assertThat(read("sshd:\ntime:\n")).isEqualTo(Policies.builtIn().base());
        assertThat(read("")).isEqualTo(Policies.builtIn().base());
    }

    @Test
    void waiverIsParsed() {
        assertThat(read("waivers: [{check: a.b, nodes: ['pve*'], reason: r, owner: o, expires: 2027-01-31}]")
                        .get(PolicyKeys.WAIVERS))
                .containsExactly(new Waiver("a.b", List.of("pve*"), "r", "o", LocalDate.of(2027, 1, 31)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`sshd: {rootlogin: no}` | `p:1:8: unknown key sshd.rootlogin; did you mean root_login?`",
                "`ssh: {}` | `p:1:1: unknown key ssh; did you mean sshd?`",
                "`root_login: no` | `p:1:1: unknown key root_login; did you mean sshd.root_login?`",
                "`cluster: {colour: 1}` | `p:1:11: unknown key cluster.colour; valid keys are require_quorum, min_margin, min_links, max_latency_ms`",
                "`profile: strict` | `p:1:10: profile must be baseline | enhanced, not \"strict\"`",
                "`sshd: {root_login: maybe}` | `p:1:20: sshd.root_login must be no | prohibit-password | yes, not \"maybe\"`",
                "`sshd: {break_glass: ops}` | `p:1:21: sshd.break_glass must be a list of Linux user names, not \"ops\"`",
                "`sshd: {break_glass: [Ops]}` | `p:1:22: sshd.break_glass: \"Ops\" is not a Linux user name such as ops`",
                "`sshd: {break_glass: [ops, ops]}` | `p:1:27: sshd.break_glass: ops is listed twice`",
                "`sshd: {break_glass: [[ops]]}` | `p:1:22: sshd.break_glass must be a list of Linux user names; this item is a list`",
                "`time: {max_skew_ms: 0}` | `p:1:21: time.max_skew_ms must be an integer from 1 to 3600000, not \"0\"`",
                "`time: {max_skew_ms: 0x10}` | `p:1:21: time.max_skew_ms must be an integer from 1 to 3600000, not \"0x10\"`",
                "`time: {max_skew_ms: }` | `p:1:20: time.max_skew_ms must be an integer from 1 to 3600000, not an empty value`",
                "`time: {servers: ['a b']}` | `p:1:18: time.servers: \"a b\" is not a host name or address`",
                "`pveproxy: {port: 65536}` | `p:1:18: pveproxy.port must be an integer from 1 to 65535, not \"65536\"`",
                "`pveproxy: {addresses: [pve1]}` | `p:1:24: pveproxy.addresses: \"pve1\" is not an IP address`",
                "`firewall: {enabled: 2}` | `p:1:21: firewall.enabled must be true | false, not \"2\"`",
                "`firewall: {admin_networks: [10.0.0.1/24]}` | `p:1:29: firewall.admin_networks: 10.0.0.1/24 has host bits set: use 10.0.0.0/24 for that entire network, or correct the prefix length`",
                "`firewall: {admin_networks: [10.0.0.0/33]}` | `p:1:29: firewall.admin_networks: \"10.0.0.0/33\" is not a network such as 10.0.0.0/24`",
                "`certificates: {fail_days: 31}` | `p:1:27: certificates.fail_days (31) must not exceed certificates.warn_days (30)`",
                "`host: {admin_user: root}` | `p:1:20: host.admin_user must be a Linux user name other than root, such as ops, or an empty string, not \"root\"`",
                "`host: {admin_user: ops}` | `p:1:20: host.admin_user needs at least one key in host.admin_keys: add the line from your .pub file`",
                "`host: {admin_keys: [cert-authority ssh-ed25519 AAAA]}` | `p:1:21: host.admin_keys: this item is not an SSH public key, such as the line in ~/.ssh/id_ed25519.pub; for command=, environment= or a certificate, create the account yourself, then list it in host.root_users, and the fingerprint of the key or its CA in sshd.authorized_keys`",
                "`host: {admin_keys: [ssh-ed25519 AAAA]}` | `p:1:21: host.admin_keys: this item is not an SSH public key, such as the line in ~/.ssh/id_ed25519.pub`",
                "`cluster: {min_links: 9}` | `p:1:22: cluster.min_links must be an integer from 1 to 8, not \"9\"`",
                "`backup: {to: '/mnt/my nas'}` | `p:1:14: backup.to must be a directory such as /mnt/pve/nas/holdfast or root@backup.example.com:/srv/pve, or an empty string, not \"/mnt/my nas\"`",
                "`backup: {recipients: [age1pq1qqqqqqqqqqqqqqqqqqqqqqqq]}` | `p:1:23: backup.recipients: this is a post-quantum key, which needs age 1.3, and Proxmox VE 8 and 9 have an older version; create a classic key: "
                        + Recipient.CREATE_AGE_KEY + "`",
                "`backup: {recipients: [AGE-SECRET-KEY-1QQ]}` | `p:1:23: backup.recipients: this is a private key, which decrypts all backups and must not be in a policy; get the public key with age-keygen -y`",
                "`waivers: [{check: a.b}]` | `p:1:11: waivers: this waiver is missing nodes, reason, owner, expires; all of check, nodes, reason, owner, expires are required`",
                "`waivers: [{check: a.b, nodes: [x], reason: r, owner: o, expires: 2027-02-30}]` | `p:1:66: waivers.expires: invalid date 2027-02-30`",
                "`waivers: [{check: a.b, nodes: [x], reason: r, owner: o, expires: soon}]` | `p:1:66: waivers.expires must be a date such as 2026-12-31, not \"soon\"`",
                "`waivers: [{check: a.b, nodes: [], reason: r, owner: o, expires: 2027-01-01}]` | `p:1:31: waivers.nodes is empty: list the nodes, or use [\"*\"] for all nodes`",
                "`waivers: {}` | `p:1:10: waivers must be a list of maps, each with check, nodes, reason, owner, expires, and optionally subjects, not a map`",
                "`[sshd]` | `p:1:1: a policy must be a map with keys such as 'sshd', not a list`",
            })
    void errorStatesExpectedValue(String yaml, String message) {
        Problems problems = new Problems();
        Policies unused = Policies.of(yaml(yaml), problems);

        assertThat(unused.base()).isNotNull();
        assertThat(problems.list().stream().map(Problem::toString).collect(Collectors.joining("\n")))
                .isEqualTo(message);
    }

    @Test
    void errorForSectionListsItsKeys() {
        Problems problems = new Problems();
        Policies unused = Policies.of(yaml("sshd: no"), problems);

        assertThat(unused.base()).isNotNull();
        assertThat(problems.list())
                .singleElement()
                .asString()
                .startsWith("p:1:7: sshd must be a map with root_login, root_login_from_peers, ")
                .endsWith(", not a boolean");
    }

    @Test
    void allErrorsAreReportedTogether() {
        Problems problems = new Problems();
        Policies.builtIn().check(yaml("sshd: {a: 1, b: 2}\ntime: {max_skew_ms: x}\n"), problems);

        assertThat(problems.list())
                .hasSize(3)
                .allMatch(problem -> problem.message().contains("holdfast."));
    }

    @Test
    void digestChangesOnlyWithPolicy() {
        Policy baseline = Policies.builtIn().base();
        Policy other = read("time: {max_skew_ms: 501}");

        assertThat(Policies.digest(Map.of("a", baseline, "b", other)))
                .matches("[0-9a-f]{64}")
                .isEqualTo(Policies.digest(Map.of("b", read("time: {max_skew_ms: 501}"), "a", baseline)))
                .isNotEqualTo(Policies.digest(Map.of("a", other, "b", baseline)))
                .isNotEqualTo(Policies.digest(Map.of("a", baseline)));
    }

    @Test
    void perRunConsentIsNotPartOfReportedPolicy() {
        Policy policy = read("access: { administrators: [alice@pve] }");
        assertThat(policy.revokesInUse()).isFalse();
        assertThat(policy.revokingInUse().revokesInUse()).isTrue();
        assertThat(Policies.canonical(policy.revokingInUse())).isEqualTo(Policies.canonical(policy));
    }

    @Test
    void schemaAcceptsValidPolicyAndRejectsUnknownKeys() throws Exception {
        String text = Files.readString(Path.of("../inventories/schema/policy.schema.json"));
        Schema schema = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                .getSchema(text);
        JsonMapper mapper = new JsonMapper();

        assertThat(schema.validate(mapper.readTree("{\"sshd\": {\"root_login\": false, \"break_glass\": [\"ops\"]}}")))
                .isEmpty();
        assertThat(schema.validate(mapper.readTree("{\"sshd\": {\"rootlogin\": false}}")))
                .isNotEmpty();
        assertThat(schema.validate(mapper.readTree("{\"cluster\": {\"min_links\": 9}}")))
                .isNotEmpty();
        assertThat(schema.validate(mapper.readTree("{\"waivers\": [{\"check\": \"a.b\"}]}")))
                .isNotEmpty();
    }

    private static Policy read(String text) {
        Problems problems = new Problems();
        Policy policy = Policies.of(yaml(text), problems).base();
        assertThat(problems.list()).isEmpty();
        return policy;
    }

    private static Value yaml(String text) {
        Problems problems = new Problems();
        Value value = Yaml.read("p", text, problems).orElseThrow();
        assertThat(problems.list()).isEmpty();
        return value;
    }

    @Test
    void caFileIsRelativeToPolicyAndValidated(@TempDir Path dir) throws IOException {
        Files.writeString(
                dir.resolve("roots.pem"),
                "\ufeff" + Pem.authority(Instant.now().plusSeconds(90)).replace("\n", "\r\n"));
        Files.writeString(dir.resolve("key.pem"), "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n");
        Path policy = dir.resolve("policy.yml");
        Map<String, String> wrong = Map.of(
                "none.pem", "file not found: none.pem",
                "key.pem", "contains an invalid certificate",
                "", "",
                "roots.pem", "");
        for (Map.Entry<String, String> one : wrong.entrySet()) {
            Files.writeString(policy, "certificates: { ca_file: '%s' }\n".formatted(one.getKey()));
            Problems problems = new Problems();
            Policy read = Policies.read(List.of(policy), problems).base();
            if (one.getValue().isEmpty()) {
                assertThat(problems.list()).isEmpty();
                assertThat(read.get(PolicyKeys.CERTIFICATES_CA_FILE).authorities())
                        .hasSize(one.getKey().isEmpty() ? 0 : 1);
            } else {
                assertThat(problems.list().toString()).contains("policy.yml:1", "certificates.ca_file", one.getValue());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, ''", "2, upgrade holdfast", "first, version number"})
    void fileOfANewerFormatIsRefusedWithoutOtherErrors(String format, String error) {
        Problems problems = new Problems();
        String key = error.isEmpty() ? "max_auth_tries" : "later_key";
        Value file = Yaml.read("policy.yml", "{format: %s, sshd: {%s: 2}}".formatted(format, key), problems)
                .orElseThrow();

        Policies policies = Policies.of(List.of(file), problems);

        if (error.isEmpty()) {
            assertThat(policies.base().get(PolicyKeys.SSHD_MAX_AUTH_TRIES)).isEqualTo(2);
            assertThat(problems.list()).isEmpty();
        } else {
            assertThat(problems.list()).singleElement().asString().contains(error);
        }
    }
}
