package holdfast.output.report;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReferenceTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Example Benchmark 5.1.20                                     | OTHER    | Other sources                            | Example Benchmark 5.1.20
            HomeSecExplorer Proxmox Hardening Guide 3.1                  | GUIDE    | HomeSecExplorer Proxmox Hardening Guide  | 3.1
            HomeSecExplorer Proxmox Hardening Guide 3                    | GUIDE    | HomeSecExplorer Proxmox Hardening Guide  | 3
            Proxmox VE Administration Guide, User Management, API Tokens | GUIDE    | Proxmox VE Administration Guide          | User Management, API Tokens
            Proxmox VE Administration Guide                              | GUIDE    | Proxmox VE Administration Guide          | ''
            sshd_config(5) PermitRootLogin                               | MANUAL   | Manual pages                             | sshd_config(5) PermitRootLogin
            corosync.conf(5), cmap_keys(7)                               | MANUAL   | Manual pages                             | corosync.conf(5), cmap_keys(7)
            pve-access-control src/PVE/TokenConfig.pm                    | SOURCE   | Proxmox VE source code                   | pve-access-control src/PVE/TokenConfig.pm
            pve-ha-manager: time stamps more than 2 s ahead              | SOURCE   | Proxmox VE source code                   | pve-ha-manager: time stamps more than 2 s ahead
            policy access.token_max_days                                 | POLICY   | Policy settings                          | access.token_max_days
            Ceph mon_clock_drift_allowed, 0.05 s                         | OTHER    | Other sources                            | Ceph mon_clock_drift_allowed, 0.05 s
            Debian 12                                                    | OTHER    | Other sources                            | Debian 12
            """)
    void referenceIsSplitIntoKindNameAndSection(String reference, Reference.Kind kind, String name, String section) {
        assertThat(Reference.of(reference)).isEqualTo(new Reference(kind, name, section));
    }

    @Test
    void sectionsAreSortedNaturally() {
        assertThat(Stream.of("5.10", "5.2", "Firewall", "5.1.20", "5.1.3", "5.1", "12", "Access")
                        .sorted(Reference::compareSections))
                .containsExactly("5.1", "5.1.3", "5.1.20", "5.2", "5.10", "12", "Access", "Firewall");
    }

    @Test
    void anyReferenceHasNameAndLosesNoText() {
        Property.tries(1000).forAll(Gen.text(), reference -> {
            Reference source = Reference.of(reference);
            assertThat(source.name()).isNotEmpty();
            assertThat(reference).contains(source.section());
        });
    }

    @Test
    void sectionOrderIsConsistent() {
        Property.tries(1000).forAll(Gen.text(), Gen.text(), (one, other) -> {
            assertThat(Integer.signum(Reference.compareSections(one, other)))
                    .isEqualTo(-Integer.signum(Reference.compareSections(other, one)));
            assertThat(Reference.compareSections(one, one)).isZero();
        });
    }
}
