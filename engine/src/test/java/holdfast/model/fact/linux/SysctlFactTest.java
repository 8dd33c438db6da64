package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.testkit.FactBench;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SysctlFactTest {

    private static final String KEY = "net/ipv4/conf/all/rp_filter";
    private static final String STRICT = "{sysctl: net.ipv4.conf.all.rp_filter, equals: 1}";

    private static GivenRows node(String key, String value, String... lines) {
        StringBuilder files = new StringBuilder();
        for (String line : lines) {
            files.append("|line|/etc/sysctl.d/").append(line).append('\n');
        }
        return new GivenRows(
                new SysctlFact(),
                ">%1$s\n|key|%1$s|%2$s\\n|rw\n=\n>:files\n%3$s=\n>:node\n|firewall|\n=\n".formatted(key, value, files));
    }

    @Test
    void laterFileDecidesTheValueAfterBoot() {
        GivenRows node = node(KEY, "1", "10-a.conf|1|net.ipv4.conf.all.rp_filter=1", "pve.conf|7| -" + KEY + " = 2");
        assertThat(node.failure(STRICT)).contains("after the next boot is 2", "/etc/sysctl.d/pve.conf:7");
    }

    @Test
    void globAppliesOnlyToKeysThatNoLineNames() {
        String glob = "50-a.conf|1|net.ipv4.conf.*.rp_filter = 1";
        node(KEY, "1", glob).passes(STRICT);
        assertThat(node(KEY, "1", "10-a.conf|1|" + KEY + "=0", glob).failure(STRICT))
                .contains("is 0");
        assertThat(node(KEY, "1", glob, "50-a.conf|2|-" + KEY).failure(STRICT)).contains("not set");
        assertThat(node(KEY, "1", "50-a.conf|1|net.*.rp_filter=1").failure(STRICT))
                .contains("not set");
        node(KEY, "1", "50-a.conf|1|net.ipv4.conf.[a-c]ll.rp_filter=1").isUnknown(STRICT);
    }

    @Test
    void slashInDottedKeyIsDotInInterfaceName() {
        node("net/ipv4/conf/vmbr0.5/rp_filter", "1", "a.conf|1|net.ipv4.conf.vmbr0/5.rp_filter=1")
                .passes("{sysctl: net/ipv4/conf/vmbr0.5/rp_filter, equals: 1}");
    }

    @Test
    void bothNamesOfForwardingSetTheSameValue() {
        GivenRows node = node(
                "net/ipv4/ip_forward",
                "0",
                "a.conf|1|net.ipv4.ip_forward=0",
                "b.conf|1|net.ipv4.conf.all.forwarding=1");
        assertThat(node.failure("{sysctl: net.ipv4.ip_forward, equals: 0}")).contains("b.conf:1");
    }

    @Test
    void keyThatNoFileSetsFailsUnlessReadOnlyOrNotPersistent() {
        GivenRows node = node(KEY, "1");
        assertThat(node.failure("{sysctl: net.ipv4.conf.all.rp_filter, not_equals: 0}"))
                .contains("not set in any");
        node.passes("{sysctl: net.ipv4.conf.all.rp_filter, equals: 1, persistent: false}");
        node.replacing("|rw", "|ro").passes(STRICT);
        assertThat(node.replacing(">:files\n", ">:files\n|legacy|/etc/sysctl.conf|3|" + KEY + "=1\n")
                        .failure(STRICT))
                .contains("/etc/sysctl.conf is not read at boot");
        node.replacing(">:files\n=", ">:files\n!unreadable").isUnknown(STRICT);
    }

    @Test
    void fixPersistsCorrectRunningValueWithoutCommand() throws EditException {
        Verdict verdict = node(KEY, "2").evaluate("{sysctl: net.ipv4.conf.all.rp_filter, at_least: 1}");
        assertThat(FactBench.edited(verdict, Optional.of("a.b = 1\n" + KEY + "=0\n")))
                .isEqualTo("a.b = 1\nnet.ipv4.conf.all.rp_filter = 2\n");
        assertThat(FactBench.changes(verdict, Change.Run.class)).isEmpty();
    }

    @Test
    void undoOfForwardingRestoresInterfacesAfterAll() {
        Verdict verdict = node("net/ipv4/ip_forward", "0")
                .replacing(
                        "|rw\n",
                        "|rw\n|related|net/ipv4/conf/a0/forwarding|1|rw\n|related|net/ipv4/conf/all/accept_redirects|0|rw\n")
                .evaluate("{sysctl: net.ipv4.ip_forward, equals: 1}");
        assertThat(FactBench.changes(verdict, Change.Run.class).getFirst().undo())
                .containsSubsequence("ip_forward=0", "all/accept_redirects=0", "a0/forwarding=1");
    }

    @Test
    void fixIsRefusedWhereItCannotLastOrDoesHarm() {
        assertThat(node(KEY, "1", "zzz.conf|4|" + KEY + "=0").refusal(STRICT)).contains("zzz.conf:4 would override");
        assertThat(node("net/ipv4/tcp_syncookies", "1").refusal("{sysctl: net.ipv4.tcp_syncookies, equals: 0}"))
                .contains("pve-firewall");
        assertThat(node("kernel/modules_disabled", "0").refusal("{sysctl: kernel.modules_disabled, equals: 1}"))
                .contains("reboot");
        assertThat(node("net/ipv4/ip_forward", "1")
                        .replacing("|firewall|", "|ipv4|it has forwarded packets")
                        .refusal("{sysctl: net.ipv4.ip_forward, equals: 0}"))
                .contains("guests");
        assertThat(node("net/ipv4/ip_forward", "1", "a.conf|2|net.ipv4.ip_forward=1")
                        .refusal("{sysctl: net.ipv4.ip_forward, equals: 0}"))
                .contains("a.conf:2 turns forwarding on");
        assertThat(node("net/ipv6/conf/all/accept_ra", "1")
                        .replacing("|firewall|", "|advertised|")
                        .refusal("{sysctl: net.ipv6.conf.all.accept_ra, equals: 0}"))
                .contains("router advertisements");
    }

    @Test
    void subjectCannotLeaveProcSys() {
        assertThat(new FactBench(new SysctlFact()).errors("require: [{sysctl: net/../../etc/shadow, equals: 1}]"))
                .hasSize(1);
    }
}
