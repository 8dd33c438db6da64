package holdfast.checks.certificate;

import static holdfast.checks.certificate.CertificateNode.in;
import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.FakeSource.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.RenewalRules;
import holdfast.remote.remedy.Change;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.KeyOutput;
import holdfast.testkit.Pem;
import holdfast.testkit.RenewalOutput;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates of any lifetime, in {@link Expiry} and {@link Renewal}. The test time is midnight. */
final class CertificateLifeTest {

    /** This profile has the highest limits. */
    private static final Policy ENHANCED = Policies.builtIn("enhanced").base();

    private static <T> void assertPasses(Check.OfNode<T> check, FakeSource source) {
        assertThat(check.evaluate(check.probe(ENHANCED).read(source).orThrow(), ENHANCED))
                .as("result at %s", source.now())
                .isInstanceOf(Verdict.Pass.class);
    }

    private static CertificateNode uploaded(Duration lifetime, Duration left) {
        return new CertificateNode().custom(Pem.lasting(lifetime, NOW.plus(left)));
    }

    private static CertificateNode acme(Duration lifetime, Duration left, RenewalOutput rules) {
        return uploaded(lifetime, left).ordersFromAcme().rules(rules);
    }

    private static RenewalOutput lead(long hours) {
        return new RenewalOutput().acmeLead(Duration.ofHours(hours));
    }

    private static Duration days(long count) {
        return Duration.ofDays(count);
    }

    private static CheckBench expiry(CertificateNode node) {
        return bench(new Expiry(), node.source());
    }

    private static CheckBench renewal(CertificateNode node) {
        return bench(new Renewal(), node.source());
    }

    /**
     * This is the worst case. The certificate is ordered at 1:00, dated back by an hour, and each later run of the timer
     * and each scan is at 6:00. The leads are those of 8.4 and of 9.3.
     */
    @ParameterizedTest
    @CsvSource({"90,720", "64,720", "45,720", "6,720", "2,720", "64,512", "45,360", "6,72", "7,84"})
    void acmeCertificatePassesOnEveryDayAndFailsTwoDaysAfterRenewalStops(int lifetimeDays, int leadHours) {
        Duration lifetime = days(lifetimeDays);
        CertificateNode node = acme(lifetime, lifetime, lead(leadHours));
        Instant due = NOW.plus(lifetime).minus(Duration.ofHours(leadHours));
        Instant run = NOW.plus(Duration.ofHours(6));
        // The run that precedes the due time can have been at 1:00.
        do {
            run = run.plus(days(1));
            FakeSource source = at(node, leadHours, run);
            assertPasses(new Expiry(), source);
            assertPasses(new Renewal(), source);
        } while (!run.minus(Duration.ofHours(5)).isAfter(due));

        FakeSource stopped = at(node, leadHours, run.plus(Duration.ofHours(30)));
        bench(new Expiry(), stopped).fails("pveproxy-ssl.pem expire");
        bench(new Renewal(), stopped).fails("has not been renewed");
    }

    private static FakeSource at(CertificateNode node, int leadHours, Instant now) {
        return node.rules(lead(leadHours).nextStart(now.minus(Duration.ofHours(5))))
                .source()
                .now(now);
    }

    /** Its client renews within twelve hours after a third of the lifetime is left. */
    @ParameterizedTest
    @ValueSource(ints = {90, 64, 45, 6})
    void uploadedCertificatePassesOnEveryDayAndIsReportedInTime(int lifetimeDays) {
        Duration lifetime = days(lifetimeDays);
        FakeSource source = uploaded(lifetime, lifetime).source();
        Instant end = NOW.plus(lifetime);
        Instant renewed = end.minus(lifetime.dividedBy(3)).plus(Duration.ofHours(12));
        for (Instant now = renewed; now.isAfter(NOW); now = now.minus(days(1))) {
            assertPasses(new Expiry(), source.now(now));
        }
        bench(new Expiry(), source.now(end.minus(lifetime.dividedBy(5)))).failsAs(Severity.LOW, "expires in");
        bench(new Expiry(), source.now(end.minus(lifetime.dividedBy(13)))).failsAs(Severity.HIGH, "expires in");
    }

    @Test
    void limitsThatThePolicySetsAreNotScaled() {
        CertificateNode node = uploaded(days(64), days(24));
        expiry(node).passes();
        expiry(node).under("certificates: { warn_days: 30 }").failsAs(Severity.LOW, "expires in 24 days");
        expiry(uploaded(days(6), days(5)))
                .under("certificates: { fail_days: 7 }")
                .failsAs(Severity.HIGH, "expires in 5 days");
        expiry(uploaded(days(90), days(5)))
                .under("certificates: { warn_days: 3 }")
                .passes();
    }

    @Test
    void renewalIsOverdueAfterOneRunOfTheNodesTimer() {
        renewal(acme(days(64), Duration.ofHours(512 - 29), lead(512))).passes();
        renewal(acme(days(64), Duration.ofHours(512 - 30), lead(512))).fails("has not been renewed");
        RenewalOutput weekly = lead(512).schedule("Mon *-*-* 01:00:00 Europe/Vienna", "1h 30min");
        renewal(acme(days(64), Duration.ofHours(512 - 170), weekly)).passes();
        renewal(acme(days(64), Duration.ofHours(512 - 171), weekly)).fails("has not been renewed");
    }

    @Test
    void oneDayCertificateNeedsAMoreFrequentTimer() {
        renewal(acme(days(1), Duration.ofHours(20), lead(72)))
                .fails("it must be renewed within 24 hours, but two runs can be 29 hours apart")
                .advising("OnCalendar=0/8:00")
                .advising("a longer lifetime");
        RenewalOutput frequent = lead(72).schedule("*-*-* 00/8:00:00", "10min");
        renewal(acme(days(1), Duration.ofHours(20), frequent)).passes();
        expiry(acme(days(1), Duration.ofHours(20), frequent)).passes();
    }

    @Test
    void certificateThatCanExpireDuringTheRandomDelayFails() {
        expiry(acme(days(1), Duration.ofHours(4), lead(72)))
                .failsAs(Severity.HIGH, "expires in 4 hours, on 2026-11-22, which can be before the next run")
                .fixedBy(steps -> assertThat(steps.isComplete()).isTrue());
        expiry(acme(days(1), Duration.ofHours(7), lead(72))).passes();
    }

    @Test
    void certificateIsNotReplacedBeforeItIsDue() {
        RenewalOutput monthly = lead(360).schedule("*-*-01 01:00:00", "5h").nextStart(in(25));
        for (CertificateNode node : List.of(
                acme(days(45), days(20), monthly),
                new CertificateNode().node(Pem.node(in(20))).rules(monthly))) {
            expiry(node).fails("before the next run").refusesToFix("the timer runs too rarely");
        }
    }

    @Test
    void certificateIsNotReplacedIfItsSuccessorWouldFailToo() {
        expiry(acme(Duration.ofHours(4), Duration.ofHours(3), lead(72))).refusesToFix("the timer runs too rarely");
        expiry(acme(Duration.ofHours(4), Duration.ofHours(-1), lead(72)))
                .fixedBy(steps -> assertThat(steps.isComplete()).isFalse());
    }

    @Test
    void acmeRenewalIsNotForcedAndRestoresNoFile() {
        expiry(acme(days(64), days(10), lead(512)))
                .fails("pveupdate should have renewed it 21 days before expiry")
                .notAdvising("--force")
                .fixedBy(steps -> assertThat(steps.changes().stream().flatMap(Change::paths))
                        .isEmpty());
    }

    @Test
    void stoppedTimerGivesNoGraceButFailsNoCertificateBeforeItIsDue() {
        RenewalOutput stopped = lead(720).timer("loaded", "inactive", "disabled");
        expiry(new CertificateNode().node(Pem.node(in(14))).rules(stopped)).passes();
        expiry(new CertificateNode().node(Pem.node(in(13))).rules(stopped)).fails("is not active");
        expiry(acme(days(6), days(5), stopped)).passes();
    }

    @Test
    void unrecognizedRuleIsUnknownWhereItDecides() {
        RenewalOutput rules = new RenewalOutput().unrecognized();
        expiry(new CertificateNode().rules(rules)).passes();
        expiry(new CertificateNode().node(Pem.node(in(20))).rules(rules)).isUnknown("renews pve-ssl.pem");
        expiry(acme(days(90), days(80), rules)).isUnknown("renews pveproxy-ssl.pem");
        renewal(acme(days(90), days(80), rules)).isUnknown("not recognized");
        expiry(acme(days(90), days(3), rules)).refusesToFix("could not determine whether");
    }

    @Test
    void missingProgramIsUnknown() {
        FakeSource source = new CertificateNode()
                .source()
                .fails(RenewalRules.PROBE_NAME, 1, "/usr/bin/pveupdate: No such file or directory");
        bench(new Expiry(), source).isUnknown("/usr/bin/pveupdate");
    }

    @Test
    void clusterCaPassesUntilTheNodeHasMissedItsRenewal() {
        CertificateNode node = new CertificateNode().authority(Pem.authority(in(16)));
        expiry(node.rules(new RenewalOutput().renewingAuthority(NOW.minus(days(1)))))
                .passes("give the renewed /etc/pve/pve-root-ca.pem to its clients before 2026-12-08");
        expiry(node.rules(new RenewalOutput().renewingAuthority(NOW.minus(days(2)))))
                .fails("pve-root-ca.pem expires in 16 days")
                .advising("renew the CA with its existing key: pvecm updatecerts");
        expiry(node.rules(new RenewalOutput()))
                .refusesToFix("cannot renew the cluster CA")
                .advising("mv --backup=numbered");
    }

    @Test
    void damagedClusterCaIsRotatedIfTheNodeCan() {
        FakeSource source = new CertificateNode()
                .rules(new RenewalOutput().renewingAuthority(NOW))
                .source()
                .outputs(KeyOutput.PROBE, KeyOutput.of("matches", "unused", "differs"));
        bench(new Expiry(), source).advising("pvecm ca rotate").notAdvising("mv ");
    }

    @Test
    void nodeCertificateIsRenewedTogetherWithAnExpiringCa() {
        expiry(new CertificateNode()
                        .node(Pem.node(in(5)))
                        .authority(Pem.authority(in(8)))
                        .rules(new RenewalOutput().renewingAuthority(NOW)))
                .fixedBy(steps -> assertThat(steps.notes()).anyMatch(note -> note.contains("renews the cluster CA")));
    }
}
