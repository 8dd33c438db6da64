package holdfast.checks.certificate;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.checks.certificate.CertificateText.reloading;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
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

    private static final Advice FIND_ERROR = Advice.onNode("find the error", "journalctl -u pve-daily-update.service");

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
        return facts.rules() instanceof Reading.Known(var rules) && !runs(rules.timer())
                ? FaultId.withFurther(stoppedTimer(facts, orders, rules.timer()), certificate)
                : certificate;
    }

    private static Verdict stoppedTimer(Facts facts, AcmeOrders orders, ServiceUnit timer) {
        return timer.load().equals("not-found") ? missingTimer(facts, orders) : inactiveTimer(facts, orders, timer);
    }

    private static Verdict missingTimer(Facts facts, AcmeOrders orders) {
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

    /** The timer exists, and is not both active and enabled. */
    private static Verdict inactiveTimer(Facts facts, AcmeOrders orders, ServiceUnit timer) {
        String left = current(facts)
                .map(certificate -> ", which has %s left".formatted(timeLeft(certificate, facts)))
                .orElse("");
        return fail(
                        "pve-daily-update.timer is %s and %s, so nothing renews the certificate%s",
                        timer.active(), timer.unitFile(), left)
                .comparedOn("timer-state", timer.active(), timer.unitFile())
                .comparedOn("issuer", issuer(facts))
                .expected("active and enabled")
                .actual(timer.active() + " and " + timer.unitFile())
                .evidence(evidence(facts, orders))
                .remedy(Remedy.steps(timer.start(START)));
    }

    private static Verdict certificate(Facts facts, AcmeOrders orders) {
        if (facts.certificates().custom().isEmpty()) {
            return neverOrdered(facts, orders);
        }
        return switch (facts.certificates().custom().get()) {
            case Reading.Unknown(var why) -> unknown("the ACME certificate could not be read: %s", why);
            case Reading.Known(var certificate) -> nextRenewal(facts, orders, certificate);
        };
    }

    private static Verdict nextRenewal(Facts facts, AcmeOrders orders, Certificate certificate) {
        // A certificate that was issued later supersedes the failed order.
        Optional<AcmeOrders.Order> failed =
                orders.last().filter(order -> order.failed() && order.started().isAfter(certificate.notBefore()));
        if (failed.isPresent()) {
            return failedOrder(facts, certificate, orders, failed.get());
        }
        if (!orders.missing().isEmpty()) {
            List<Advice> steps = orders.missing().stream().map(Renewal::create).toList();
            return notStarted(missingConfiguration(orders.missing()), steps, facts, orders);
        }
        return switch (facts.rules().then(rules -> rules.ofAcme(certificate))) {
            case Reading.Known(var renewal) -> timing(facts, orders, renewal);
            case Reading.Unknown(var why) ->
                unknown("could not determine when Proxmox VE renews the ACME certificate: %s", why);
        };
    }

    private static Verdict neverOrdered(Facts facts, AcmeOrders orders) {
        return fail("ACME is configured, but the node has never received a certificate")
                .comparedOn("never-ordered")
                .severity(Severity.LOW)
                .expected("a certificate in pveproxy-ssl.pem that pveupdate can renew")
                .actual("no certificate: Proxmox VE does not order the first one automatically")
                .evidence(evidence(facts, orders))
                .remedy(Remedy.refused(
                        "the first order discloses the node's names to an external service, and requires access to port 80 or your DNS",
                        reloading("", "pvenode acme cert order")));
    }

    private static FaultMessage missingConfiguration(List<String> missing) {
        String text = "the ACME %s does not exist, so no renewal can start"
                .formatted(Clean.line(missing.getFirst(), TextSize.NAME));
        return new FaultMessage(FaultId.of("acme-config-missing", missing), text);
    }

    /** Returns the step that creates an entry of {@link AcmeOrders#missing}. */
    private static Advice create(String missing) {
        String name = Shell.word(Clean.line(missing.substring(missing.indexOf(' ') + 1), TextSize.NAME));
        if (missing.startsWith("account ")) {
            return Advice.onNode(
                    "register the account that /etc/pve/local/config names",
                    "pvenode acme account register %s MAIL".formatted(name));
        }
        return Advice.onNode(
                "add the plugin that /etc/pve/local/config names, with your DNS provider and a file of its credentials",
                "pvenode acme plugin add dns %s --api PROVIDER --data FILE".formatted(name));
    }

    private static FaultMessage overdue(String left) {
        return new FaultMessage(
                FaultId.of("renewal-overdue"), "the certificate has %s left and has not been renewed".formatted(left));
    }

    private static Verdict.Pass withTimerEvidence(Verdict.Pass pass) {
        return pass.evidence("pve-daily-update.timer is active and enabled", "systemctl status pve-daily-update.timer");
    }

    private static Verdict passed(Certificate certificate, String left) {
        Verdict.Pass pass =
                pass("pve-daily-update.timer checks regularly whether the certificate needs renewal; %s left", left);
        return withTimerEvidence(pass)
                .evidence("ACME certificate issued by " + certificate.issuer(), "pvenode cert info");
    }

    private static Verdict timing(Facts facts, AcmeOrders orders, AutomaticRenewal renewal) {
        Certificate certificate = renewal.certificate();
        String left = timeLeft(certificate, facts);
        boolean isOrdering = orders.last()
                .filter(order ->
                        order.ended().isEmpty() && order.started().plus(ORDER).isAfter(facts.now()))
                .isPresent();
        boolean isLate = renewal.isOverdue(facts.now())
                || (renewal.canExpireBeforeNextRun(facts.now()) && !renewal.canMissWindow());
        Verdict progress = isLate && !isOrdering
                ? notStarted(overdue(left), List.of(FIND_ERROR), facts, orders)
                : passed(certificate, left);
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
                ? withTimerEvidence(pass("pve-daily-update.timer is active and enabled"))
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
        return reloading("after fixing the error, renew the certificate", "pvenode acme cert renew" + options);
    }

    private static Verdict notStarted(FaultMessage fault, List<Advice> firstSteps, Facts facts, AcmeOrders orders) {
        List<Advice> steps = new ArrayList<>(firstSteps);
        if (!isNotDue(facts)) {
            steps.add(renew(""));
        }
        String expected = renewal(facts)
                .map(renewal -> RenewalTimerAdvice.describe(renewal.window()))
                .map("renewal %s before expiry"::formatted)
                .orElse("renewal before expiry");
        return fail("%s", fault.text())
                .comparedOn(fault.id().key(), fault.id().value())
                .comparedOn("issuer", issuer(facts))
                .expected(expected)
                .actual("no renewal")
                .evidence(evidence(facts, orders))
                .remedy(new Remedy.Refused(
                        "the ACME account and plugins require credentials that holdfast does not have",
                        steps,
                        Optional.empty()));
    }

    private static boolean runs(ServiceUnit timer) {
        return timer.isActive() && timer.unitFile().startsWith("enabled");
    }

    private static Verdict failedOrder(
            Facts facts, Certificate certificate, AcmeOrders orders, AcmeOrders.Order order) {
        List<Advice> steps = new ArrayList<>();
        steps.add(Advice.onNode("read the task log", "pvenode task log " + Shell.quote(order.id())));
        orders.missing().forEach(missing -> steps.add(create(missing)));
        steps.add(renew(isNotDue(facts) ? " --force 1" : ""));
        Verdict.Fail fail = fail(
                        "the certificate has %s left, and the last ACME order failed: %s",
                        timeLeft(certificate, facts), order.ended())
                .comparedOn("order-failed")
                .comparedOn("issuer", certificate.issuer())
                .expected("a successful order")
                .actual("an error")
                .evidence(evidence(facts, orders))
                .remedy(new Remedy.Refused(
                        "find out why the ACME order failed before ordering again", steps, Optional.empty()));
        // Before renewal is due, the failed order must have been a manual one.
        return isNotDue(facts) ? fail.severity(Severity.LOW) : fail;
    }

    /** Returns the ACME certificate, if it is readable. */
    private static Optional<Certificate> current(Facts facts) {
        return facts.certificates().custom().flatMap(Reading::toOptional);
    }

    private static String timeLeft(Certificate certificate, Facts facts) {
        return Plural.count(certificate.daysLeft(facts.now()), "day");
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
