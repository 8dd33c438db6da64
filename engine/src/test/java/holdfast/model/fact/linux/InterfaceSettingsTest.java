package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.FactBench;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The kernel parameters that each interface has, and the interfaces that need router advertisements. */
final class InterfaceSettingsTest {

    private static final String RA = "{sysctl: net.ipv6.conf.all.accept_ra, interfaces: true, equals: 0}";

    @TempDir
    private Path root;

    private ScriptNode node() {
        return new ScriptNode(root).moving("proc|usr|lib|sys");
    }

    private Verdict run(String item) {
        return new FactBench(new SysctlFact(), new RoutingFact()).run(item, node()::run);
    }

    private Verdict advertisements() {
        node().file("/proc/sys/net/ipv6/conf/all/accept_ra", "0\n")
                .file("/proc/sys/net/ipv6/conf/eno1/accept_ra", "0\n")
                .file("/proc/sys/net/ipv6/conf/vmbr0.5/accept_ra", "2\n")
                .file("/etc/sysctl.d/10-cis.conf", "net.ipv6.conf.all.accept_ra = 0\n");
        return new FactBench(new SysctlFact()).run(RA, node()::run);
    }

    @ParameterizedTest
    @CsvSource({
        "vmbr0, send_redirects, 1, false",
        "vmbr0, accept_redirects, 0, false",
        "vmbr0, accept_redirects, 1, true",
        "lo, send_redirects, 0, true",
        "tap100i0, send_redirects, 0, true",
        "fwpr100p0, secure_redirects, 0, true"
    })
    void interfaceOfTheNodeOverridesAll(String name, String key, String forwarding, boolean passes) {
        node().file("/proc/sys/net/ipv4/conf/all/" + key, "0\n")
                .file("/proc/sys/net/ipv4/conf/%s/%s".formatted(name, key), "1\n")
                .file("/proc/sys/net/ipv4/conf/%s/forwarding".formatted(name), forwarding + "\n");
        assertThat(run("{sysctl: net.ipv4.conf.all.%s, interfaces: true, persistent: false, equals: 0}".formatted(key)))
                .isInstanceOf(passes ? Verdict.Pass.class : Verdict.Fail.class);
    }

    @Test
    void fixWritesNoInterfaceNameAndUndoRestoresEachValue() throws EditException {
        Verdict verdict = advertisements();
        assertThat(FactBench.edited(verdict, Optional.of(""))).isEqualTo("net.ipv6.conf.*.accept_ra = 0\n");
        assertThat(FactBench.changes(verdict, Change.Run.class)).singleElement().satisfies(run -> {
            assertThat(run.command()).contains("vmbr0.5/accept_ra=0").doesNotContain("eno1");
            assertThat(run.undo()).contains("vmbr0.5/accept_ra=2");
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /etc/network/more/a.cfg   | iface vmbr1 inet6 auto                                       | configured
            /etc/network/more/a.cfg   | iface vmbr1 inet6 static;  accept-ra 2                       | configured
            /etc/network/more/a.cfg   | iface vmbr1;  up sysctl -w net.ipv6.conf.$IFACE.accept_ra=2  | configured
            /etc/sysctl.d/20-a.conf   | net.ipv6.conf.vmbr0/5.accept_ra = 2                          | configured
            /etc/network/more/a.cfg   | iface vmbr1 inet6 dhcp;  accept_ra 0                         | unused
            /etc/network/more/a.cfg   | #iface vmbr1 inet6 auto                                      | unused
            /etc/network/more/a.old   | iface vmbr1 inet6 auto                                       | unused
            /proc/net/if_inet6        | 20010db8000000000000000000000001 03 40 00 80    vmbr0        | unused
            /proc/net/if_inet6        | 20010db8000000000000000000000001 03 40 00 00    vmbr0        | unexpected
            /proc/net/ipv6_route      | 00 00 00 00 fe80 00000400 00000001 00000000 00450003 vmbr0   | unexpected
            """)
    void fixLeavesInterfacesThatUseAdvertisements(String file, String lines, String expected) {
        node().file("/proc/sys/net/ipv4/ip_forward", "0\n")
                .file("/etc/network/interfaces", "source more/*.cfg\n")
                .file(file, lines.replace(';', '\n') + "\n");
        assertThat(run("{routing: ipv6, advertisements: %s}".formatted(expected)))
                .isInstanceOf(Verdict.Pass.class);
        assertThat(((Verdict.Fail) advertisements()).remedy())
                .get()
                .isInstanceOf(expected.equals("unused") ? Remedy.Steps.class : Remedy.Refused.class);
    }

    @ParameterizedTest
    @CsvSource({"vmbr1, configured", "vmbr0, unexpected"})
    void configuredInterfaceExcusesOnlyItself(String name, String expected) {
        node().file("/proc/sys/net/ipv4/ip_forward", "0\n")
                .file("/etc/network/interfaces", "iface vmbr1 inet6 auto\n")
                .file("/proc/net/ipv6_route", "00 00 00 00 fe80 00000400 00000001 00000000 00450003 " + name + "\n");
        assertThat(run("{routing: ipv6, advertisements: %s}".formatted(expected)))
                .isInstanceOf(Verdict.Pass.class);
    }
}
