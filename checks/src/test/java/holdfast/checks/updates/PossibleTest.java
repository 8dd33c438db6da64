package holdfast.checks.updates;

import static holdfast.checks.updates.AptNode.pve;
import static holdfast.checks.updates.AptNode.recorded;
import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.Queries;
import holdfast.model.policy.Policies;
import holdfast.remote.remedy.Change;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class PossibleTest {

    private static final String HEALTHY = recorded("pve9-pending").replace("holdfast-proxmox", "proxmox");
    private static final String PUBLIC = "updates: { channel: no-subscription }";

    private static CheckBench check(FakeSource source) {
        return bench(new Possible(), source);
    }

    private static FakeSource changed(String regex, String replacement) {
        return pve(9, HEALTHY.replaceAll(regex, replacement));
    }

    @Test
    void supportedReleaseWithCurrentListsPasses() {
        check(pve(9, HEALTHY))
                .passes("9.2.1 is supported")
                .detectsMutations()
                .under(PUBLIC)
                .passes();
    }

    @Test
    void endOfLifeFailsAfterItsLastMonthButDoesNotFailTheFix() {
        String apt = HEALTHY.replace("trixie", "bookworm");
        check(pve(8, apt).now(Instant.parse("2026-08-31T23:00:00Z"))).passes();
        FakeSource later = pve(8, apt).now(Instant.parse("2026-09-01T00:00:00Z"));
        check(later).under(PUBLIC).fails("end of life in 2026-08").offersNoFix();
        check(later).under("updates: { supported_until: 2026-09-01 }").passes("exempted by policy");
        check(later).under("updates: { supported_until: 2026-08-31 }").fails("end of life");
        assertThat(Evaluator.fixed(new Possible(), later, Policies.builtIn().base()))
                .isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void releaseWithoutKnownDateIsUnknown() {
        check(pve(10, HEALTHY)).isUnknown("does not know how long Proxmox VE 10.2.1 is supported");
        check(pve(9, HEALTHY).now(Instant.parse("2028-09-01T00:00:00Z"))).isUnknown("does not know how long");
    }

    @Test
    void missingKeyringIsKnownBeforeThePlan() {
        String apt = recorded("pve9-installed").replace("#: sources\n", "#: no-keyring\n#= 0\n#: sources\n");
        check(pve(9, apt)).under(PUBLIC).fails("subscription").advising("install the package proxmox-archive-keyring");
    }

    @Test
    void newInstallationIsFixedOnlyWithChannel() {
        CheckBench installed = check(pve(9, recorded("pve9-installed")));
        installed
                .failsAs(Severity.HIGH, "requires a subscription")
                .advising("updates.channel")
                .offersNoFix();
        installed
                .under("updates: { channel: enterprise }")
                .fails("subscription")
                .offersNoFix();
        installed.under(PUBLIC).fails("subscription").advising("add the no-subscription repository of ceph-squid");
    }

    @Test
    void installationWithoutListsHasTwoFixableFaults() {
        String apt = recorded("pve9-installed")
                .replaceAll("Debian \\S+ (\\w+) 1 indexed", "- - $1 never empty")
                .replace("#: sources\n", "#: no-credentials\n#= 0\n#: sources\n");
        check(pve(9, apt))
                .under(PUBLIC)
                .fails(
                        "apt has never fetched its package lists; the enterprise repository is enabled without a subscription")
                .notShowing("manual fix");
        check(pve(9, apt)).under("updates: { channel: enterprise }").advising("pvesubscription set");
        assertThat(EnabledChannels.of(Apt.parse(apt))).containsExactly("no-subscription");
        assertThat(EnabledChannels.of(Apt.parse(recorded("pve9-installed")))).containsExactly("enterprise");
    }

    @Test
    void backupServerGetsItsOwnAdvice() {
        String pbs =
                "/etc/apt/sources.list.d/pbs.list enterprise.proxmox.com - trixie pbs-enterprise - - other never empty\n";
        check(changed("#: sources\n", "$0" + pbs))
                .under(PUBLIC)
                .advising("http://download.proxmox.com/debian/pbs and the component pbs-no-subscription");
    }

    @Test
    void otherChannelFailsAndEnterpriseNeedsCredentials() {
        check(pve(9, HEALTHY))
                .under("updates: { channel: enterprise }")
                .failsAs(Severity.MEDIUM, "is not the policy's channel")
                .fixedBy(steps -> assertThat(steps.changes()).hasAtLeastOneElementOfType(Change.Precondition.class));
    }

    @Test
    void unreachableServersFailAlthoughTheTaskSucceeded() {
        check(pve(9, recorded("pve9-unreachable"))).failsAs(Severity.MEDIUM, "the last update did not fetch");
    }

    @Test
    void oldListsFailAndAreUpdatedByTheFix() {
        String old =
                HEALTHY.replaceAll("\\d+ indexed", "400000 indexed").replaceAll("started\n\\d+", "started\n400009");
        check(pve(9, old))
                .fails("last updated 4 days ago")
                .isTheSameAfter(pve(9, old.replace("40000", "90000")))
                .under(PUBLIC)
                .fixedBy(steps ->
                        assertThat(Queries.actions(steps)).singleElement().isInstanceOf(Change.Run.class));
    }

    @Test
    void unchangedRepositoryWithoutInReleaseIsNotReportedAsFailed() {
        check(changed("(deb.debian.org.*) \\d+ ", "$1 400000-unchanged ")).passes();
        check(changed("security \\d+", "security 400000-unchanged")).isUnknown("no InRelease");
    }

    @Test
    void missingRepositoriesFail() {
        check(changed(".*pve-no-subscription.*\n", "")).fails("no Proxmox VE repository");
        check(changed(".* security .*\n", "")).fails("security repository is not enabled");
        check(changed("(pve-no-subscription.*) indexed", "$1 empty")).fails("pve-no-subscription");
    }

    @Test
    void mixedReleasesFailAndRefuseTheFix() {
        check(changed("trixie-security", "bookworm-security"))
                .fails("is for bookworm, not trixie")
                .under("updates: { channel: enterprise }")
                .refusesToFix("releases are mixed");
        check(changed("deb.debian.org - trixie main Debian trixie", "example.com - buster main Vendor buster"))
                .passes();
    }

    @Test
    void waiverOfTheEndOfLifeDoesNotBlockTheFix() {
        assertThat(new Possible().fixMayChange("end-of-life 8")).isFalse();
        assertThat(new Possible().fixMayChange("other-channel download.proxmox.com trixie pve-test"))
                .isTrue();
    }

    @Test
    void endOfLifeDoesNotHideTheFixableFault() {
        check(pve(8, recorded("pve9-installed").replace("trixie", "bookworm")))
                .under(PUBLIC)
                .fails("end of life in 2026-08 [manual fix]; ")
                .fails("requires a subscription [fixable by holdfast]");
    }
}
