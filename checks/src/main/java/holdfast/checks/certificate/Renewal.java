package holdfast.checks.certificate;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.AcmeOrders;
import holdfast.model.proxmox.AutomaticRenewal;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.model.proxmox.RenewalRules;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.ServiceUnit;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that an ACME certificate is renewed automatically: the timer runs, and the last order succeeded. */
@CheckInfo(
        id = "certificate.renewal",
        title = "ACME certificate renewal is set up and not overdue",
        problem = "The ACME certificate will not be renewed",
        severity = Severity.MEDIUM,
        tags = {"tls"},
        references = {
            "Proxmox VE Administration Guide, Automatic renewal of ACME certificates",
            "pve-manager bin/pveupdate, services/pve-daily-update.timer"
        })
public final class Renewal implements Check.OfNode<Renewal.Facts> {

    record Facts(Optional<AcmeOrders> orders, Certificates certificates, Reading<RenewalRules> rules, Instant now) {}

    private static final Duration START = Duration.ofSeconds(30);

    /** A task without a result may have been killed, so it counts as running only for this long. */
    private static final Duration ORDER = Duration.ofHours(1);

    private static final String FIND_ERROR = "find the error: journalctl -u pve-daily-update.service";

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Probe.both(AcmeOrders.PROBE, Certificates.PROBE, Map::entry),
                Probe.both(Probe.attempt(RenewalRules.PROBE), new Probe.Now(), Map::entry),
                (read, timing) -> new Facts(read.getKey(), read.getValue(), timing.getKey(), timing.getValue()));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        if (facts.orders().isEmpty()) {
            return nothingToExamine("this node does not use ACME certificates");
        }
        AcmeOrders orders = facts.orders().get();
        Verdict certificate = certificate(facts, orders);
        return facts.rules() instanceof Reading.Known<RenewalRules>(var rules) && !runs(rules.timer())
                ? FaultId.withFurther(stoppedTimer(facts, orders, rules.timer()), certificate)
                : certificate;
    }

    private static Verdict stoppedTimer(Facts facts, AcmeOrders orders, ServiceUnit timer) {
        if (timer.load().equals("not-found")) {
            return fail("pve-daily-update.timer, which renews certificates, does not exist")
                    .comparedOn("timer-missing")
                    .comparedOn("issuer", issuer(facts))
                    .expected("a timer that runs pveupdate once a day")
                    .actual("no timer")
                    .evidence(evidence(facts, orders))
                    .remedy(Remedy.refused(
                            "the timer is part of the pve-manager package, whose installation is damaged",
                            "apt install --reinstall pve-manager"));
        }
        return fail(
                        "pve-daily-update.timer is %s and %s, so nothing renews the certificate%s",
                        timer.active(),
                        timer.unitFile(),
                        current(facts)
                                .map(one -> ", which has %s left".formatted(Plural.count(days(one, facts), "day")))
                                .orElse(""))
                .comparedOn("timer-state", timer.active(), timer.unitFile())
                .comparedOn("issuer", issuer(facts))
                .expected("active and enabled")
                .actual(timer.active() + " and " + timer.unitFile())
                .evidence(evidence(facts, orders))
                .remedy(Remedy.steps(timer.start(START)));
    }

    private static Verdict certificate(Facts facts, AcmeOrders orders) {
        if (facts.certificates().custom().isEmpty()) {
            return fail("ACME is configured, but the node has never received a certificate")
                    .comparedOn("never-ordered")
                    .severity(Severity.LOW)
                    .expected("a certificate in pveproxy-ssl.pem that pveupdate can renew")
                    .actual("no certificate: Proxmox VE does not order the first one automatically")
                    .evidence(evidence(facts, orders))
                    .remedy(Remedy.refused(
                            "the first order discloses the node's names to an external service, and requires access to port 80 or your DNS",
                            Advice.onNode("", "pvenode acme cert order").loading(Service.PVEPROXY.reload())));
        }
        return switch (facts.certificates().custom().get()) {
            case Reading.Unknown<Certificate>(var why) -> unknown("the ACME certificate could not be read: %s", why);
            case Reading.Known<Certificate>(var certificate)
            when orders.last()
                    .filter(AcmeOrders.Order::failed)
                    // A certificate that was issued later supersedes the failed order.
                    .filter(order -> order.started().isAfter(certificate.notBefore()))
                    .isPresent() ->
                failed(facts, certificate, orders, orders.last().get());
            case Reading.Known<Certificate>(var certificate)
            when !orders.missing().isEmpty() ->
                notStarted(
                        FaultId.of("acme-config-missing", orders.missing()),
                        "the ACME %s does not exist, so no renewal can start"
                                .formatted(Clean.line(orders.missing().getFirst(), 100)),
                        facts,
                        orders);
            case Reading.Known<Certificate>(var certificate) ->
                switch (facts.rules().then(rules -> rules.ofAcme(certificate))) {
                    case Reading.Known<AutomaticRenewal>(var renewal) -> timing(facts, orders, renewal);
                    case Reading.Unknown<AutomaticRenewal>(var why) ->
                        unknown("could not determine when Proxmox VE renews the ACME certificate: %s", why);
                };
        };
    }

    private static Verdict timing(Facts facts, AcmeOrders orders, AutomaticRenewal renewal) {
        Certificate certificate = renewal.certificate();
        String left = Plural.count(days(certificate, facts), "day");
        boolean isOrdering = orders.last()
                .filter(order ->
                        order.ended().isEmpty() && order.started().plus(ORDER).isAfter(facts.now()))
                .isPresent();
        boolean isLate = renewal.isOverdue(facts.now())
                || (renewal.canExpireBeforeNextRun(facts.now()) && !renewal.canMissWindow());
        Verdict progress = isLate && !isOrdering
                ? notStarted(
                        FaultId.of("renewal-overdue"),
                        "the certificate has %s left and has not been renewed".formatted(left),
                        facts,
                        orders)
                : pass("pve-daily-update.timer checks regularly whether the certificate needs renewal; %s left", left)
                        .evidence(
                                "pve-daily-update.timer is active and enabled",
                                "systemctl status pve-daily-update.timer")
                        .evidence("ACME certificate issued by " + certificate.issuer(), "pvenode cert info");
        return renewal.canMissWindow() ? FaultId.withFurther(rareTimer(facts, orders, renewal), progress) : progress;
    }

    private static Verdict rareTimer(Facts facts, AcmeOrders orders, AutomaticRenewal renewal) {
        String window = RenewalTimerAdvice.describe(renewal.window());
        String wait =
                RenewalTimerAdvice.describe(renewal.schedule().orElseThrow().longestWait());
        return fail(
                        "the certificate can expire before the next run of pve-daily-update.timer: it must be renewed within %s, but two runs can be %s apart",
                        window, wait)
                .comparedOn("timer-too-rare")
                .comparedOn("issuer", issuer(facts))
                .expected("less than %s between two runs".formatted(window))
                .actual("up to " + wait)
                .evidence(evidence(facts, orders))
                .remedy(RenewalTimerAdvice.of(renewal));
    }

    /** The fix only starts the timer. It orders no certificate, so a missing one must not roll it back. */
    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        return facts.orders().isPresent() && facts.rules().matches(rules -> runs(rules.timer()))
                ? pass("pve-daily-update.timer is active and enabled")
                        .evidence(
                                "pve-daily-update.timer is active and enabled",
                                "systemctl status pve-daily-update.timer")
                : evaluate(facts, policy);
    }

    private static Optional<AutomaticRenewal> renewal(Facts facts) {
        return current(facts)
                .flatMap(certificate ->
                        facts.rules().then(rules -> rules.ofAcme(certificate)).toOptional());
    }

    private static boolean isNotDue(Facts facts) {
        return renewal(facts).filter(renewal -> !renewal.isDue(facts.now())).isPresent();
    }

    private static Advice renew(String options) {
        return Advice.onNode("after fixing the error, renew the certificate", "pvenode acme cert renew" + options)
                .loading(Service.PVEPROXY.reload());
    }

    private static Verdict notStarted(FaultId id, String problem, Facts facts, AcmeOrders orders) {
        return fail("%s", problem)
                .comparedOn(id.key(), id.value())
                .comparedOn("issuer", issuer(facts))
                .expected(renewal(facts)
                        .map(renewal ->
                                "renewal %s before expiry".formatted(RenewalTimerAdvice.describe(renewal.window())))
                        .orElse("renewal before expiry"))
                .actual("no renewal")
                .evidence(evidence(facts, orders))
                .remedy(new Remedy.Refused(
                        "the ACME account and plugins require credentials that holdfast does not have",
                        isNotDue(facts) ? List.of(FIND_ERROR) : List.of(FIND_ERROR, renew("")),
                        Optional.empty()));
    }

    private static boolean runs(ServiceUnit timer) {
        return timer.isActive() && timer.unitFile().startsWith("enabled");
    }

    private static Verdict failed(Facts facts, Certificate certificate, AcmeOrders orders, AcmeOrders.Order order) {
        Verdict.Fail fail = fail(
                        "the certificate has %s left, and the last ACME order failed: %s",
                        Plural.count(days(certificate, facts), "day"), order.ended())
                .comparedOn("order-failed")
                .comparedOn("issuer", certificate.issuer())
                .expected("a successful order")
                .actual("an error")
                .evidence(evidence(facts, orders))
                .remedy(Remedy.refused(
                        "find out why the ACME order failed before ordering again",
                        "read the task log: pvenode task log " + Shell.quote(order.id()),
                        renew(isNotDue(facts) ? " --force 1" : "")));
        // Before renewal is due, the failed order must have been a manual one.
        return isNotDue(facts) ? fail.severity(Severity.LOW) : fail;
    }

    /** Returns the ACME certificate, if it is readable. */
    private static Optional<Certificate> current(Facts facts) {
        return facts.certificates().custom().isPresent()
                        && facts.certificates().custom().get() instanceof Reading.Known<Certificate>(var certificate)
                ? Optional.of(certificate)
                : Optional.empty();
    }

    private static long days(Certificate certificate, Facts facts) {
        return certificate.daysLeft(facts.now());
    }

    private static List<String> evidence(Facts facts, AcmeOrders orders) {
        List<String> lines = new ArrayList<>();
        facts.rules()
                .ifKnown(rules -> lines.add("pve-daily-update.timer: %s, %s"
                        .formatted(rules.timer().active(), rules.timer().unitFile())));
        orders.last()
                .ifPresent(order -> lines.add("last order: %s, %s"
                        .formatted(order.started(), order.ended().isEmpty() ? "still running" : order.ended())));
        current(facts)
                .ifPresent(certificate -> lines.add("pveproxy-ssl.pem: issued by %s, valid until %s"
                        .formatted(certificate.issuer(), certificate.notAfter().toString())));
        return lines;
    }

    private static String issuer(Facts facts) {
        return current(facts).map(Certificate::issuer).orElse("");
    }
}
