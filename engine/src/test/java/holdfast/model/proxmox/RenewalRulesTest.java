package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Reading;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the probe on the decisive lines of Proxmox VE's programs. */
final class RenewalRulesTest {

    private static final String NODE_RULE = """
            } elsif (!PVE::Certificate::check_expiry($certpath, time() + 2 * 365 * 24 * 60 * 60)) {
            } elsif (PVE::Certificate::check_expiry($certpath, time() + 14 * 24 * 60 * 60)) {
            """;

    private static final String TIMER = """
            TimersCalendar={ OnCalendar=*-*-* 01:00:00 ; next_elapse=Sat 2027-01-09 01:00:00 UTC }
            AccuracyUSec=1min
            RandomizedDelayUSec=5h
            ActiveState=active""";

    @TempDir
    private Path root;

    private ScriptNode node(String update) {
        return new ScriptNode(root)
                .moving("usr")
                .program("systemctl", "echo '%s'".formatted(TIMER))
                .file("/usr/bin/pveupdate", update + NODE_RULE)
                .file("/usr/share/perl5/PVE/Cluster/Setup.pm", "")
                .file("/usr/share/perl5/PVE/CLI/pvecm.pm", "")
                .file("/etc/pve/local/config", "acmedomain0: pve1.example.com\n")
                .file("/etc/pve/local/pveproxy-ssl.pem", "");
    }

    private static Reading<RenewalRules> read(ScriptNode node) {
        return RenewalRules.PROBE.read(node.read(RenewalRules.PROBE));
    }

    @Test
    void fixedLeadsAreReadFromPveupdate() {
        RenewalRules rules = read(node("if (PVE::Certificate::check_expiry($cert, time() + 30 * 24 * 60 * 60)) {\n"))
                .orThrow();

        assertThat(rules.acmeLead()).isEqualTo(Reading.known(Duration.ofDays(30)));
        assertThat(rules.nodeLead()).isEqualTo(Reading.known(Duration.ofDays(14)));
        assertThat(rules.authorityLead()).isEmpty();
        assertThat(rules.renewsAuthority()).isFalse();
        assertThat(rules.rotatesAuthority()).isFalse();
        assertThat(rules.schedule().orThrow())
                .contains(new UpdateSchedule(
                        Duration.ofDays(1),
                        Duration.ofHours(5).plusMinutes(31),
                        Optional.of(Instant.parse("2027-01-09T01:00:00Z"))));
    }

    @Test
    void computedLeadComesFromTheNodesModule() throws IOException {
        String module = "/usr/share/perl5/PVE/Certificate.pm";
        ScriptNode node = node("""
                        my $lead_time = PVE::Certificate::get_cert_renew_lead_time($cert);
                        eval { PVE::Cluster::Setup::renew_pveca_cert() };
                        """)
                .variable("PERL5LIB", root + "/usr/share/perl5")
                .file(module, "package PVE::Certificate; sub get_cert_renew_lead_time { -e shift && 777 } 1;")
                .file("/usr/share/perl5/PVE/CLI/pvecm.pm", "ca => {\n    rotate => [],\n")
                .file("/usr/share/perl5/PVE/Cluster/Setup.pm", """
                        my $pvessl_cert_max_days = 2 * 365;
                        my $pvessl_cert_days_before_ca = 2;
                        sub renew_pveca_cert {
                        """);
        RenewalRules rules = read(node).orThrow();

        assertThat(rules.acmeLead()).isEqualTo(Reading.known(Duration.ofSeconds(777)));
        assertThat(rules.authorityLead()).contains(Reading.known(Duration.ofDays(732)));
        assertThat(rules.renewsAuthority()).isTrue();
        assertThat(rules.rotatesAuthority()).isTrue();

        Files.delete(Path.of(root + module));
        assertThat(read(node).orThrow().acmeLead().isKnown()).isFalse();
    }

    @Test
    void unrecognizedRuleAndMissingProgramAreUnknown() throws IOException {
        ScriptNode node = node("if (PVE::Certificate::check_expiry($cert, time() + 30 * $day)) {\n");
        assertThat(read(node).orThrow().acmeLead().isKnown()).isFalse();

        Files.delete(root.resolve("usr/bin/pveupdate"));
        assertThat(read(node))
                .isInstanceOfSatisfying(
                        Reading.Unknown.class,
                        unknown -> assertThat(unknown.toString()).contains("pveupdate"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TimersCalendar={ OnCalendar=*-*-* 00/6:00:00 ; next_elapse=n/a }                  | 6
            TimersCalendar={ OnCalendar=Mon..Fri *-*-* 01:00:00 UTC ; next_elapse=n/a }       | 72
            TimersCalendar={ OnCalendar=*-*-01 00:00:00 ; next_elapse=n/a }                   | 744
            TimersMonotonic={ OnUnitActiveUSec=1d 2h ; next_elapse=0 }                        | 26
            TimersMonotonic={ OnBootUSec=5min ; next_elapse=0 }                               | -1
            """)
    void intervalIsTheLongestBetweenTwoStarts(String timer, long hours) {
        Reading<UpdateSchedule> schedule = UpdateSchedule.parse(timer + "\nAccuracyUSec=1us\nRandomizedDelayUSec=0");

        assertThat(schedule.map(known -> known.interval().toHours()).orElse(-1L))
                .isEqualTo(hours);
    }
}
