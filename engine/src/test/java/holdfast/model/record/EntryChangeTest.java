package holdfast.model.record;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problems;
import holdfast.model.policy.GuardedEntry;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyFiles;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EntryChangeTest {

    private static final String RECIPIENT = "A1B2".repeat(10);

    private static final String FIREWALL = """
            [IPSET management]
            2001:db8::/64 # holdfast: admin network
            192.0.2.0/24 # holdfast: admin network
            192.0.2.11 # holdfast: member pve1
            198.51.100.0/24 # the office
            [RULES]
            IN ACCEPT -source 198.51.100.9 -p tcp -dport 6000:6010 # holdfast: policy
            IN ACCEPT -p esp -source 198.51.100.9 -log nolog # holdfast: policy
            IN ACCEPT -source 198.51.100.7 -p tcp -dport 22 # holdfast: policy
            |IN ACCEPT -source 198.51.100.9 -p tcp -dport 80 # holdfast: policy
            """;

    private static final String ROOT_LOGIN = """
            PermitRootLogin no
            Match Address 192.0.2.11
                PermitRootLogin prohibit-password
            Match User root Address 198.51.100.7/32
                PermitRootLogin prohibit-password
            """;

    private static final String PASSWORDS = """
            PasswordAuthentication no
            Match User veeam Address 198.51.100.7/32
                PasswordAuthentication yes
            """;

    private static final Policy POLICY = policy("""
            firewall:
              admin_networks: ['2001:0db8:0::/64', 192.0.2.0/24]
              private_services:
                - { protocol: tcp, ports: ['6000:6010'], from: [198.51.100.9] }
                - { protocol: esp, from: [198.51.100.9] }
            sshd: { root_login: no, root_login_from: [198.51.100.7], password_logins: [{ user: veeam, from: [198.51.100.7] }] }
            backup: { to: /mnt/nas, recipients: [%s] }
            host: { fail2ban: true }
            logging: { collector: 'logs.example.com:6514' }
            """.formatted(RECIPIENT));

    private static Policy policy(String text) {
        Problems problems = new Problems();
        Policy policy = new PolicyFiles(List.of("policy.yml"), List.of(text))
                .read(problems)
                .base();
        problems.throwIfAny();
        return policy;
    }

    private static List<GuardedEntry> written() {
        return Stream.of(
                        created("/etc/pve/firewall/cluster.fw", FIREWALL),
                        created("/etc/ssh/sshd_config.d/00-holdfast-root-login.conf", ROOT_LOGIN),
                        created("/etc/ssh/sshd_config.d/00-holdfast-password-authentication.conf", PASSWORDS),
                        created("/etc/holdfast/backup.sh", "to='/mnt/nas'\nrecipients='%s'\n".formatted(RECIPIENT)),
                        created("/etc/fail2ban/jail.d/zz-holdfast.local", ""),
                        created("/etc/rsyslog.d/00-holdfast-forward.conf", ""))
                .flatMap(List::stream)
                .map(EntryChange::entry)
                .toList();
    }

    private static List<EntryChange> created(String path, String text) {
        return EntryChange.ofFile(path, Optional.empty(), Optional.of(text));
    }

    @Test
    void filesHaveExactlyTheEntriesOfTheirPolicy() {
        assertThat(written().stream().map(GuardedEntry::id))
                .containsExactlyInAnyOrderElementsOf(GuardedEntry.idsOf(POLICY));
        assertThat(written()).allMatch(entry -> GuardedEntry.isName(entry.name()));
    }

    @Test
    void omittedItemIsKeptAgainWithoutAnyOtherChange() {
        for (GuardedEntry entry : written()) {
            Optional<Policy> restored = entry.omittedFrom(POLICY).flatMap(entry::keptIn);
            if (restored.isPresent() && !entry.id().contains("tcp/22")) {
                assertThat(GuardedEntry.idsOf(entry.omittedFrom(POLICY).orElseThrow()))
                        .doesNotContain(entry.id());
                assertThat(GuardedEntry.idsOf(restored.get())).isEqualTo(GuardedEntry.idsOf(POLICY));
            }
        }
    }

    @Test
    void lastRecipientIsNeverOmitted() {
        assertThat(written())
                .filteredOn(entry -> entry.id().endsWith(RECIPIENT))
                .singleElement()
                .matches(entry -> entry.omittedFrom(POLICY).isEmpty());
    }

    @Test
    void onlyTheChangedEntryIsReported() {
        String after =
                FIREWALL.replace("192.0.2.0/24 # holdfast: admin network\n", "").replace("6010 #", "6010 -log nolog #");

        assertThat(EntryChange.ofFile("cluster.fw", Optional.of(FIREWALL), Optional.of(after)))
                .singleElement()
                .matches(EntryChange::hasEnded)
                .extracting(change -> change.entry().id())
                .isEqualTo("firewall.admin_networks=192.0.2.0/24");
    }
}
