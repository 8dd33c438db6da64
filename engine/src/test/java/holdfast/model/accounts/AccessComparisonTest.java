package holdfast.model.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Cidr;
import holdfast.model.accounts.AccessRule.Layer;
import holdfast.remote.probe.LoginUsed;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AccessComparisonTest {
    private static final RecentClient OWN = root("10.0.0.1");
    private static final NodeUse USE = new NodeUse(
            List.of(OWN, root("10.0.0.2")),
            List.of(),
            Optional.of(OWN),
            Optional.empty(),
            Optional.empty(),
            NodeUse.Search.COMPLETE,
            true,
            false);
    private static final SourceAddresses TOOL = from("10.0.0.2");

    private static RecentClient root(String address) {
        return new RecentClient(
                AccessPath.login("root", "SHA256:deploy"), Cidr.parse(address).orElseThrow(), Optional.empty(), false);
    }

    private static SourceAddresses from(String network) {
        return SourceAddresses.of(Cidr.parse(network).stream().toList());
    }

    private static AccessEffect sshd(SourceAddresses before, SourceAddresses after) {
        return AccessEffect.of(
                List.of(new AccessRule(Layer.ROOT_LOGIN, AccessPath.login("root", AccessPath.KEY), before, after)));
    }

    private static AccessEffect firewall(SourceAddresses before, SourceAddresses after) {
        return AccessEffect.of(
                List.of(new AccessRule(Layer.FIREWALL, new AccessPath("", AccessPath.SSH, "tcp 22"), before, after)));
    }

    @Test
    void namesOpenSessionsThatTheFirewallWouldBlock() {
        AccessEffect closed = firewall(SourceAddresses.ALL, from("10.0.0.1"));
        String output = """
                #: connections
                22\t10.0.0.1
                22\t198.51.100.7
                #= 0
                #: logins
                root\t10.0.0.1\tpassword\t1799000000
                root\t198.51.100.7\tpassword\t1799000000
                #= 0
                """;
        NodeUse use = NodeUse.parse(output, closed, new LoginUsed("ops", true));

        assertThat(new AccessComparison("pve1", closed, closed, use, SshFilter.UNKNOWN).ends(true))
                .filteredOn(loss -> loss.text().startsWith("open on pve1"))
                .singleElement()
                .satisfies(loss -> {
                    assertThat(loss.text()).contains("an SSH session from 198.51.100.7");
                    // A session that ends before the plan is applied must not invalidate a saved plan.
                    assertThat(loss.keys()).isEmpty();
                });
    }

    private static AccessComparison compared(AccessEffect effect, SshFilter filter) {
        return new AccessComparison("pve1", effect, effect, USE, filter);
    }

    @Test
    void rootPasswordOfTheSetupIsInUseOnlyIfAnsibleHasRun() {
        RecentClient setup = OWN.as("root", AccessPath.PASSWORD);
        RecentClient admin = OWN.as("anna", "SHA256:anna");
        AccessEffect closed = AccessEffect.of(
                List.of(new AccessRule(Layer.ROOT_LOGIN, setup.path(), SourceAddresses.ALL, SourceAddresses.NONE)));
        for (boolean hasAnsible : List.of(false, true)) {
            NodeUse use = new NodeUse(
                    List.of(setup, admin),
                    List.of(),
                    Optional.of(admin),
                    Optional.empty(),
                    Optional.empty(),
                    NodeUse.Search.COMPLETE,
                    true,
                    hasAnsible);
            assertThat(new AccessComparison("pve1", closed, closed, use, SshFilter.UNKNOWN).ends(true))
                    .filteredOn(loss -> loss.keys().contains(setup.id()))
                    .singleElement()
                    .satisfies(loss -> {
                        assertThat(loss.isUrgent()).isEqualTo(hasAnsible);
                        assertThat(loss.text().contains("password_logins")).isEqualTo(hasAnsible);
                    });
        }
    }

    @Test
    void ownKeyFromAnotherAddressIsAnotherClient() {
        List<PlannedLoss> ends = compared(sshd(SourceAddresses.ALL, SourceAddresses.NONE), SshFilter.UNKNOWN)
                .ends(true);
        assertThat(ends).extracting(PlannedLoss::isOwn).containsExactly(false, false, true);
        assertThat(ends.getFirst().text()).endsWith("policy add sshd.root_login_from 10.0.0.2");
        assertThat(ends.getLast().text()).doesNotContain("to keep it");
    }

    @Test
    void clientThatIsShutOutAlreadyLosesNothing() {
        AccessComparison access = compared(firewall(SourceAddresses.NONE, from("10.9.0.0/24")), SshFilter.UNKNOWN);
        assertThat(access.ends(true)).isEmpty();
        assertThat(access.keeps()).isEmpty();
        assertThat(compared(sshd(TOOL, SourceAddresses.NONE), new SshFilter(TOOL, TOOL, SourceAddresses.NONE))
                        .ends(true))
                .noneMatch(PlannedLoss::isUrgent);
    }

    @Test
    void loginThatTheFirewallAdmitsBeforeAndAfterIsNotCalledBlocked() {
        AccessEffect login = sshd(SourceAddresses.NONE, TOOL);
        SshFilter filter = new SshFilter(TOOL, TOOL, SourceAddresses.NONE);
        AccessEffect admitted = AccessEffect.of(Stream.of(login, firewall(TOOL, TOOL))
                .flatMap(effect -> effect.rules().stream())
                .toList());

        assertThat(compared(login, filter).notes(false)).anyMatch(note -> note.contains("does not work yet"));
        assertThat(compared(login, filter).within(admitted).notes(false)).isEmpty();
    }

    @Test
    void uncertainRuleHidesNoLoss() {
        AccessEffect perInterface = AccessEffect.of(List.of(new AccessRule(
                Layer.FIREWALL,
                new AccessPath("", AccessPath.SSH, "tcp 22"),
                SourceAddresses.NONE,
                SourceAddresses.NONE,
                TOOL)));
        assertThat(sshd(TOOL, SourceAddresses.NONE).with(perInterface).ends(root("10.0.0.2")))
                .isTrue();

        AccessEffect ofGroup = AccessEffect.of(List.of(new AccessRule(
                Layer.PASSWORDS,
                AccessPath.login(AccessPath.OTHERS, AccessPath.PASSWORD),
                SourceAddresses.NONE,
                SourceAddresses.NONE,
                SourceAddresses.ALL)));
        assertThat(ofGroup.ends(OWN.as("sftp9", AccessPath.PASSWORD))).isTrue();
    }

    @Test
    void unreadClientsAreALossAndAScannerGetsNoEntry() {
        RecentClient scanner = new RecentClient(
                new AccessPath("", AccessPath.SSH, ""),
                Cidr.parse("203.0.113.9").orElseThrow(),
                Optional.empty(),
                false);
        AccessEffect closed = firewall(SourceAddresses.ALL, SourceAddresses.NONE);
        NodeUse use = new NodeUse(
                List.of(scanner),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                NodeUse.Search.COMPLETE,
                false,
                false);

        assertThat(new AccessComparison("pve1", closed, closed, use, SshFilter.UNKNOWN).ends(true))
                .anyMatch(loss -> loss.keys().contains("unknown clients of pve1"))
                .anyMatch(loss -> loss.text().contains("203.0.113.9"))
                .noneMatch(loss -> loss.text().contains("to keep it"));
    }

    @Test
    void otherUsersAreNotNamedWithoutAFirstUser() {
        AccessEffect passwords = AccessEffect.of(List.of(new AccessRule(
                Layer.PASSWORDS,
                AccessPath.login(AccessPath.OTHERS, AccessPath.PASSWORD),
                SourceAddresses.ALL,
                SourceAddresses.NONE)));
        PlannedLoss loss = compared(passwords, SshFilter.UNKNOWN).ends(true).getFirst();

        assertThat(loss.text()).isEqualTo("SSH login as non-root users with a password from any address");
        // Saved plans contain this key.
        assertThat(loss.keys()).containsExactly("SSH login as other users with a password from any address");
    }

    @Test
    void banHidesNoLoss() {
        assertThat(compared(sshd(TOOL, SourceAddresses.NONE), new SshFilter(TOOL, SourceAddresses.NONE, TOOL))
                        .ends(true))
                .anyMatch(PlannedLoss::isUrgent);
    }

    @Test
    void clientIsKeptOnlyIfAllTargetsKeepIt() {
        AccessComparison access = compared(sshd(SourceAddresses.ALL, TOOL), SshFilter.UNKNOWN);
        assertThat(access.keeps()).singleElement().asString().contains("10.0.0.2");
        assertThat(access.within(access.change().with(firewall(SourceAddresses.ALL, SourceAddresses.NONE)))
                        .keeps())
                .isEmpty();
    }

    @Test
    void grantBehindTheFirewallNamesTheFixUnlessTheRunHasIt() {
        AccessComparison access =
                compared(sshd(SourceAddresses.NONE, TOOL), new SshFilter(TOOL, TOOL, SourceAddresses.NONE));
        assertThat(access.notes(true)).singleElement().asString().endsWith("--checks firewall.admin-networks");
        assertThat(access.within(access.change().with(firewall(SourceAddresses.NONE, TOOL)))
                        .notes(true))
                .isEmpty();
    }

    @Test
    void networkWithoutOneHostHasAShortName() {
        assertThat(from("10.0.0.0/16").minus(TOOL).describe(SourceAddresses.NONE))
                .isEqualTo("10.0.0.0/16 except 10.0.0.2");
    }
}
