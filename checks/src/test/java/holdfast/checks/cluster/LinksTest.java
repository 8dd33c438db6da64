package holdfast.checks.cluster;

import static holdfast.checks.cluster.MemberFixture.hung;
import static holdfast.checks.cluster.MemberFixture.in;
import static holdfast.checks.cluster.MemberFixture.stopped;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LinksTest {

    // ------------------------------------------------------------------ pass

    @ParameterizedTest
    @ValueSource(strings = {"quorate", "debian13/quorate"})
    void oneLinkPassesByDefault(String state) {
        bench(
                        new Links(),
                        in(state).source(),
                        in(state).as(2).source(),
                        in(state).as(3).source())
                .passes("every member that was checked reaches all others over at least 1 link");
    }

    @Test
    void twoLinksPass() {
        bench(new Links(), in("two-links").source(), in("two-links").as(2).source())
                .under("cluster: { min_links: 2 }")
                .passes("over at least 2 links")
                .neverPassesUnread();
    }

    @Test
    void linkToOfflineMemberIsIgnored() {
        bench(
                        new Links(),
                        in("one-member-down").source(),
                        in("one-member-down").as(2).source())
                .passes();
    }

    @Test
    void hungPmxcfsDoesNotAffectResult() {
        bench(new Links(), hung(in("two-links").source())).passes();
    }

    // ------------------------------------------------------------------ fail

    @ParameterizedTest
    @ValueSource(strings = {"", "debian13/"})
    void downLinkBetweenOnlineMembersIsReportedOnce(String release) {
        bench(
                        new Links(),
                        in(release + "two-links-one-down").source(),
                        in(release + "two-links-one-down").as(2).source(),
                        in(release + "two-links-one-down-on-3").source())
                .failsAs(
                        Severity.HIGH,
                        "corosync links are down between online members: link 1 between pve1 and pve3, link 1 between pve2 and pve3")
                .showing("pve1: link 1, 198.51.100.11: pve2 connected, pve3 disconnected")
                .advising("on pve3, test link 1 at 198.51.100.13")
                .advising("on pve3: ifup INTERFACE")
                .notAdvising("on pve1")
                .refusesToFix("cannot repair the network from a node");
    }

    @Test
    void unreachableMemberDoesNotHideDownLink() {
        bench(new Links(), in("two-links-one-down").source(), stopped()).fails("link 1 between pve1 and pve3");
    }

    /** The member sees only itself, so none of its links leads to a member that it considers online. */
    @Test
    void isolatedMemberFails() {
        MemberFixture cutOff = in("not-quorate");
        bench(new Links(), cutOff.source())
                .failsAs(Severity.HIGH, "pve1 reaches no other member over any corosync link")
                .advising("on pve1, test link 0")
                .advising("scan --checks cluster.config")
                .refusesToFix("cannot repair the network from a node");
        bench(new Links(), cutOff.source(), in("one-member-down").as(2).source())
                .fails("pve1 reaches no other member");
    }

    @Test
    void tooFewLinksFail() {
        bench(new Links(), in("quorate").source(), in("quorate").as(2).source())
                .under("cluster: { min_links: 2 }")
                .failsAs(Severity.HIGH, "the policy requires 2 links per member: pve1 has 1 link, pve2 has 1 link")
                .advising("add ring1_addr to every node")
                .refusesToFix("a wrong corosync.conf stops all members at once");
        bench(new Links(), in("two-links").source())
                .under("cluster: { min_links: 3 }")
                .fails("the policy requires 3 links per member: pve1 has 2 links");
    }

    // ------------------------------------------------------------------ unknown

    @Test
    void unreadableLinksAreUnknown() {
        bench(
                        new Links(),
                        in("quorate").source(),
                        in("quorate")
                                .as(2)
                                .links(text -> "Could not initialize corosync configuration API\n")
                                .source())
                .isUnknown(
                        "the links of pve2 could not be read (corosync-cfgtool output does not start with the local node ID)");
    }

    @Test
    void stoppedCorosyncIsUnknown() {
        bench(new Links(), in("one-member-down").source(), stopped()).isUnknown("pve2 could not be queried");
        bench(new Links(), stopped()).isUnknown("no member reported its quorum state");
    }

    @Test
    void onlineMemberMissingFromLinkListIsUnknown() {
        bench(
                        new Links(),
                        in("quorate")
                                .links(text -> text.replaceFirst("\t\tnodeid: +3:.*\n", ""))
                                .source())
                .isUnknown("pve1 does not report the state of all its links to pve3");
    }

    @Test
    void otherTransportIsUnknown() {
        bench(
                        new Links(),
                        in("quorate")
                                .links(
                                        text ->
                                                "Local node ID 1, transport udpu\nLINK ID 0 udpu\n\taddr\t= 192.0.2.11\n\tstatus\t= OK\n")
                                .source())
                .isUnknown("corosync-cfgtool lists no links");
    }

    @Test
    void downLinkDoesNotHideMissingLink() {
        bench(new Links(), in("two-links-one-down").source())
                .under("cluster: { min_links: 3 }")
                .fails("link 1 between pve1 and pve3")
                .fails("requires 3 links");
    }
}
