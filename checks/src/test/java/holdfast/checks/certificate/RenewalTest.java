package holdfast.checks.certificate;

import static holdfast.checks.certificate.CertificateNode.in;
import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.remote.remedy.Change;
import holdfast.testkit.CheckBench;
import holdfast.testkit.Pem;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RenewalTest {

    /** Returns a node with a 90-day certificate that was ordered 50 days ago. */
    private static CertificateNode node() {
        return new CertificateNode()
                .custom(Pem.lasting(Duration.ofDays(90), in(40)))
                .ordersFromAcme()
                .ordered(50, "OK");
    }

    private static CheckBench on(CertificateNode node) {
        return bench(new Renewal(), node.source());
    }

    @Test
    void activeTimerAndSuccessfulOrderPass() {
        on(node())
                .passes("checks regularly whether the certificate needs renewal; 40 days left")
                .neverPassesUnread()
                .detectsMutations();
        on(node().ordered(50, "WARNINGS: 1")).passes();
        on(node().ordered(0, "")).passes();
    }

    @Test
    void nodeWithoutAcmeIsSkipped() {
        on(new CertificateNode()).skips("does not use ACME certificates");
    }

    @Test
    void inactiveTimerIsStarted() {
        on(node().renewedBy("loaded", "inactive", "disabled"))
                .failsAs(
                        Severity.MEDIUM,
                        "pve-daily-update.timer is inactive and disabled, so nothing renews the certificate, which has 40 days left")
                .advising("systemctl enable --now pve-daily-update.timer")
                .fixedBy(
                        steps -> assertThat(steps.changes())
                                .singleElement()
                                .isInstanceOfSatisfying(
                                        Change.Run.class,
                                        run -> assertThat(run.command())
                                                .isEqualTo(
                                                        "systemctl enable -q pve-daily-update.timer && systemctl start pve-daily-update.timer")));
        on(node().renewedBy("loaded", "active", "disabled")).fails("is active and disabled");
        on(node().renewedBy("loaded", "inactive", "enabled")).fails("is inactive and enabled");
        on(node().renewedBy("masked", "inactive", "masked"))
                .fails("is inactive and masked")
                .advising("systemctl unmask pve-daily-update.timer");
        on(node().renewedBy("not-found", "inactive", "")).refusesToFix("pve-manager");
    }

    @Test
    void failedOrderIsReportedWithReason() {
        on(node().ordered(1, "validating challenge 'https://acme.example/1' failed - status: invalid"))
                .fails(
                        "the certificate has 40 days left, and the last ACME order failed: validating challenge 'https://acme.example/1' failed")
                .advising("pvenode task log 'UPID:pve1:00000A1B:0000C3D4:6A000000:acmerenew::root@pam:'")
                .refusesToFix("find out why the ACME order failed");
    }

    @Test
    void failureOlderThanCertificateIsIgnored() {
        on(node().ordered(51, "order status: invalid")).passes();
    }

    @Test
    void repeatedFailureKeepsFingerprint() {
        on(node().ordered(2, "order 17 failed"))
                .fails("order 17 failed")
                .isTheSameAfter(node().ordered(1, "order 18 failed").source());
    }

    @Test
    void firstOrderIsNotPlacedAutomatically() {
        on(new CertificateNode().ordersFromAcme())
                .failsAs(Severity.LOW, "never received a certificate")
                .refusesToFix("the first order");
    }

    @Test
    void unavailableSystemdIsUnknown() {
        on(node().withoutSystemd()).isUnknown("not been booted with systemd");
    }

    @Test
    void missingPluginFailsImmediately() {
        on(node().lacking("plugin gone"))
                .fails("the ACME plugin gone does not exist")
                .advising("pvenode acme plugin add dns gone --api");
    }

    @Test
    void missingAccountIsRegisteredUnderItsConfiguredName() {
        on(node().lacking("account production"))
                .fails("the ACME account production does not exist")
                .advising("pvenode acme account register production MAIL")
                .notAdvising("journalctl");
        on(node().lacking("account production").ordered(2, "order 17 failed"))
                .fails("order 17 failed")
                .advising("pvenode acme account register production MAIL");
    }

    @Test
    void overdueRenewalFailsWithoutFailedTask() {
        on(node().custom(Pem.lasting(Duration.ofDays(90), in(29)))).passes();
        on(node().custom(Pem.lasting(Duration.ofDays(90), in(27)))).fails("27 days left and has not been renewed");
        on(node().custom(Pem.lasting(Duration.ofDays(6), in(5)))).passes();
    }

    @Test
    void stoppedTimerDoesNotHideFailedOrder() {
        on(node().renewedBy("loaded", "inactive", "disabled").ordered(2, "order 17 failed"))
                .fails("nothing renews")
                .showing("further fault");
    }
}
