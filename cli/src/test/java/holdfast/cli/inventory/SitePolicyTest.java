package holdfast.cli.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Policy values and reports for the groups of an inventory. */
final class SitePolicyTest {

    @TempDir
    private Path directory;

    private String inventory(String holdfast) throws IOException {
        return Files.writeString(directory.resolve("hosts.yml"), """
                berlin:
                  hosts:
                    pve1: {ansible_host: 127.0.0.1, ansible_port: 1, db_password: hunter2, db: {password: hunter2}}
                  vars:
                    vpn: [10.1.0.0/24, 10.2.0.0/24]
                    site: 10.3.0.0
                    days: 45
                    holdfast: %s
                """.formatted(holdfast))
                .toString();
    }

    private Invocation show(String holdfast) throws IOException {
        Path policy = Files.writeString(directory.resolve("policy.yml"), "firewall: {admin_networks: [10.9.0.0/24]}");
        return Invocation.of(
                "inventory", "list", "--show-policy", "-i", inventory(holdfast), "--policy", policy.toString());
    }

    @Test
    void templatesKeepTheirTypeAndExtendLists() throws IOException {
        Invocation run = show(
                "{firewall: {admin_networks: ['{{ vpn }}', '{{ site }}/24']}, certificates: {warn_days: '{{ days }}'}}");

        assertThat(run.out())
                .as(run.err())
                .containsPattern(
                        "admin_networks: .*10.1.0.0/24.*10.2.0.0/24.*10.3.0.0/24.*hosts.yml:8.*replaces the list in .*policy.yml:1")
                .contains("certificates.warn_days: 45")
                .doesNotContain("10.9.0.0");
    }

    @Test
    void undefinedVariableStopsTheRun() throws IOException {
        Invocation run = show("{firewall: {admin_networks: ['{{ missing }}']}}");

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("hosts.yml:8", "undefined variable missing");
    }

    @Test
    void freeTextMayLookLikeATemplate() throws IOException {
        Invocation run = show(
                "{waivers: [{check: sshd.crypto, nodes: [pve1], reason: 'see {#12}', owner: ops, expires: 2099-01-01}]}");

        assertThat(run.out()).as(run.err()).contains("see {#12}");
    }

    @Test
    void encryptedValuesAreNeverShown() throws IOException {
        // Sets hidden to 10.7.0.0/24, and certificates.warn_days to 47.
        Files.writeString(Files.createDirectory(directory.resolve("group_vars")).resolve("all.yml"), """
                $ANSIBLE_VAULT;1.1;AES256
                65653033643163633132616139363937643765363366353732353463373830313962336635316130
                6262626634343637383934626230656462626464393737300a613132373932383733633831346232
                32316632396638323337373764666430343835323639363831313736373866656665313565303733
                3866623331363866360a613062323966303265623461666665346530663731303931643363333766
                65356130366434353438643334626661323363383066356438653463646166626665326563386534
                63393564363339396463383537303531623132373038643833373636313365663038316636303863
                663539303633626661653830373736666535
                """);
        String password =
                Files.writeString(directory.resolve("password"), "test").toString();
        String[] words = {"inventory", "list", "--show-policy", "-i", inventory("{}"), "--vault-password-file", password
        };
        assertThat(Invocation.of(words).out()).contains("certificates.warn_days: (encrypted)");

        inventory("{firewall: {admin_networks: ['{{ hidden }}']}}");
        assertThat(Invocation.of(words).err()).contains("encrypted content").doesNotContain("10.7.0.0");
    }

    @Test
    void storedRunKeepsTheGroups() throws IOException {
        String store = directory.resolve("history.db").toString();
        Invocation.of("scan", "-i", inventory("{}"), "--store", store);

        assertThat(Invocation.of("report", "show", "last", "--store", store, "--format", "json")
                        .out())
                .containsPattern("\"groups\"\\W+berlin\"\\s*]");
        assertThat(Invocation.of("report", "show", "last", "--store", store, "--format", "html")
                        .out())
                .containsIgnoringNewLines("berlin</th><td>pve1</td><td class=\"n\">1</td>");
    }

    @Test
    void plainTextSecretsAreNeverShown() throws IOException {
        for (String variable : List.of("db_password", "db.password")) {
            Invocation run = show("{time: {servers: ['{{ %s }}']}}".formatted(variable));
            assertThat(run.out() + run.err()).contains("named like a secret").doesNotContain("hunter2");
        }
    }

    @Test
    void overrideExtendsTheCommonList() throws IOException {
        Path policy = Files.writeString(
                directory.resolve("policy.yml"),
                "host: {root_users: [anna]}\noverrides: {berlin: {host: {root_users: [bob]}}}");
        assertThat(Invocation.of(
                                "inventory",
                                "list",
                                "--show-policy",
                                "-i",
                                inventory("{}"),
                                "--policy",
                                policy.toString())
                        .out())
                .contains("[\"anna\", \"bob\"]", "extends the list in");
    }
}
