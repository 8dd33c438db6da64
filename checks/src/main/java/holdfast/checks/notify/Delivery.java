package holdfast.checks.notify;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Checks that Proxmox VE's own notifications, such as that of a failed backup, can be delivered. */
@CheckInfo(
        id = "notify.delivery",
        title = "Fencing, replication and backup errors are routed to a notification target",
        problem = "Proxmox VE cannot deliver its notifications",
        severity = Severity.MEDIUM,
        since = 2,
        tags = {"logging"},
        references = {"Proxmox VE Administration Guide, Notifications", "HomeSecExplorer Proxmox Hardening Guide 4.5"})
public final class Delivery implements Check.OfNode<Delivery.Facts> {

    /**
     * The configuration and the mail queue.
     *
     * @param worker the state of {@code pve-notify-worker.service}, or {@code absent} in a release without it
     * @param waiting the number of notifications that have waited for the worker for an hour; empty without its queue
     * @param mailer {@code present}, {@code stopped} or {@code missing}
     * @param stuck the number of messages that are older than an hour
     * @param complete false if the queue is too long to be read completely
     * @param rejected the file, and possibly the line, that Proxmox VE's parser rejects
     * @param undelivered the targets whose latest delivery failed
     */
    record Facts(
            List<Entry> entries,
            List<Route> routes,
            String worker,
            OptionalInt waiting,
            String mailer,
            int stuck,
            boolean complete,
            Optional<String> rejected,
            List<Undelivered> undelivered) {}

    /**
     * A target whose latest delivery failed.
     *
     * @param status the status code of a bounce, or {@code error} if Proxmox VE could not reach the target
     */
    record Undelivered(String target, String status) {

        boolean hasBounced() {
            return !status.equals("error");
        }

        String describe() {
            String name = target.equals(MAILTO) ? "a backup job" : "the target " + target;
            return hasBounced()
                    ? "the latest mail to a recipient of %s bounced with status %s".formatted(name, status)
                    : "the latest notification of %s could not be sent".formatted(name);
        }

        List<String> advice() {
            String test = target.equals(MAILTO)
                    ? "echo 'Subject: test' | sendmail ADDRESS"
                    : "pvesh create " + Shell.word("/cluster/notifications/targets/%s/test".formatted(target));
            if (!hasBounced() && target.equals(MAILTO)) {
                return List.of(
                        "show the reason: journalctl -u " + WORKER,
                        "correct the job's address or the node's mail server, and run the backup job");
            }
            if (!hasBounced()) {
                return List.of(
                        "show the reason: " + test,
                        "correct the target under Datacenter > Notifications, or repair its server and test the target again");
            }
            return List.of(
                    "show the reason: journalctl --facility mail --grep 'status=(bounced|deferred)' -n 5",
                    "correct the recipient, the sender address or the relay in /etc/postfix/main.cf",
                    "send a test mail from this node, whose delivery clears the failure: " + test);
        }
    }

    /** A target or matcher, with its settings reduced to keywords. */
    record Entry(String name, String type, List<String> settings) {

        boolean has(String setting) {
            return settings.contains(setting);
        }
    }

    /**
     * The targets of one kind of error. It has several routes if the matchers depend on the time.
     *
     * @param job the job's id, or {@code -}
     */
    record Route(String type, String job, List<String> targets) {

        String errors() {
            String kind = type.equals("vzdump") ? "backup" : type;
            return job.equals("-") ? kind + " errors" : "errors of the %s job %s".formatted(kind, job);
        }

        boolean bypassesMatchers() {
            return targets.contains(MAILTO) || targets.contains(NO_MAILTO) || isSilenced();
        }

        boolean isSilenced() {
            return targets.contains(NONE);
        }
    }

    /** The targets of a backup job that sends its own mail, with and without an address. */
    private static final String MAILTO = "(mailto)";

    private static final String NO_MAILTO = "(no-mailto)";

    /** The target of a backup job whose {@code notification-mode} is {@code none}. */
    private static final String NONE = "(none)";

    private static final String WORKER = "pve-notify-worker.service";
    private static final String QUEUE = "/var/lib/pve-manager/notifications/queue";

    private static final List<String> TYPES = List.of("fencing", "replication", "vzdump");

    private static final String NAME = "notify.targets";

    private static final Probe<Facts> PROBE = ExpectedLines.of(
            Probe.any(
                            NAME,
                            Perl.command(PerlScript.beside(Delivery.class, "delivery.pl")),
                            Duration.ofSeconds(10),
                            output -> output.ok()
                                    ? parse(output.stdout())
                                    : Reading.unknown("%s: %s", NAME, output.errorMessage()))
                    .withSources(
                            "Notifications: `notifications.cfg`, `user.cfg` and the jobs in `/etc/pve`, the state,"
                                    + " log and queue of `pve-notify-worker.service`, and the mail queue in `/var/spool/postfix`"),
            NAME,
            Map.of(
                    "entries",
                    "\\S+ (matcher|sendmail|smtp|gotify|webhook|filter|group)"
                            + "( (recipient|disable|invert-match|any|unevaluated|no-private|target=\\S+))*+",
                    "routes",
                    "(fencing|replication|vzdump)( \\S+)++",
                    "rejected",
                    "(priv/)?notifications[.]cfg(:\\d+)?",
                    "worker",
                    "active|inactive|failed|activating|deactivating|reloading|not-found",
                    "waiting",
                    "\\d{1,9}",
                    "mailer",
                    "present|stopped|missing",
                    "undelivered",
                    "\\S+ (error|\\d[.]\\d+[.]\\d+)",
                    "queue",
                    "\\d+ (complete|partial)"));

    static Reading<Facts> parse(String text) {
        Sections sections = Sections.parse(text).finished();
        return sections.text("entries")
                .then(entries -> sections.text("mailer")
                        .then(mailer -> sections.text("queue")
                                .map(queue -> new Facts(
                                        entries.lines().map(Delivery::entry).toList(),
                                        sections.required("routes")
                                                .lines()
                                                .map(Delivery::route)
                                                .toList(),
                                        sections.section("worker").isEmpty()
                                                ? "absent"
                                                : sections.required("worker").strip(),
                                        waiting(sections),
                                        mailer,
                                        Integer.parseInt(queue.substring(0, queue.indexOf(' '))),
                                        queue.endsWith(" complete"),
                                        sections.section("rejected")
                                                .map(present -> sections.required("rejected")
                                                        .strip()),
                                        undelivered(sections)))));
    }

    private static OptionalInt waiting(Sections sections) {
        return sections.section("waiting").isEmpty()
                ? OptionalInt.empty()
                : OptionalInt.of(Integer.parseInt(sections.required("waiting").strip()));
    }

    private static List<Undelivered> undelivered(Sections sections) {
        if (sections.section("undelivered").isEmpty()) {
            return List.of();
        }
        return RowFormat.words(Undelivered.class)
                .all(sections.required("undelivered"), "unrecognized undelivered notification: %s");
    }

    private static Entry entry(String line) {
        return RowFormat.words(Entry.class).parse(line).orElseThrow();
    }

    private static Route route(String line) {
        return RowFormat.words(Route.class).parse(line).orElseThrow();
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Verdict routing = delivery(facts);
        Verdict delivery = failedDeliveries(facts)
                .map(failed -> routing instanceof Verdict.Fail ? FaultId.withFurther(routing, failed) : failed)
                .orElse(routing);
        if (facts.worker().matches("inactive|failed")) {
            Verdict stopped = fail("pve-notify-worker.service is not running, so queued notifications are not sent")
                    .comparedOn("worker-stopped")
                    .expected("active")
                    .actual(facts.worker())
                    .advice(
                            "show the reason: journalctl -u pve-notify-worker.service",
                            "start the service: systemctl enable --now pve-notify-worker.service");
            return FaultId.withFurther(stopped, delivery);
        }
        int waiting = facts.waiting().orElse(0);
        // A rejected file is the better explanation, because the worker then keeps all notifications.
        if (waiting > 0 && facts.rejected().isEmpty()) {
            Verdict stuck = fail(
                            "%s waited for %s for more than an hour",
                            Plural.count(waiting, "notification has", "notifications have"), WORKER)
                    .comparedOn("stuck-notifications")
                    .expected("no notification older than an hour in " + QUEUE)
                    .actual(Plural.count(waiting, "notification"))
                    .advice("show the reason: journalctl -u " + WORKER);
            return FaultId.withFurther(stuck, delivery);
        }
        return delivery instanceof Verdict.Pass ? unknownWorker(facts).orElse(delivery) : delivery;
    }

    private static Optional<Verdict> unknownWorker(Facts facts) {
        String reinstall = "install it again: apt install --reinstall pve-notify-worker";
        return switch (facts.worker()) {
            case "absent" -> Optional.empty();
            case "active", "reloading" ->
                facts.waiting().isPresent()
                        ? Optional.empty()
                        : Optional.of(
                                unknown("the notification worker's queue %s could not be read; %s", QUEUE, reinstall));
            case "not-found" ->
                Optional.of(unknown(
                        "this release sends notifications through %s, which is missing; %s", WORKER, reinstall));
            default ->
                Optional.of(unknown(
                        "the state of %s is %s: journalctl -u %s",
                        WORKER, facts.worker().isEmpty() ? "unknown" : facts.worker(), WORKER));
        };
    }

    /** Only the targets that receive errors count. */
    private static Optional<Verdict> failedDeliveries(Facts facts) {
        List<String> used =
                facts.routes().stream().flatMap(route -> working(facts, route)).toList();
        List<Undelivered> failed = facts.undelivered().stream()
                .filter(one -> used.contains(one.target()))
                .toList();
        if (failed.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Faults.of(failed.stream()
                        .map(one -> new FaultMessage(FaultId.of("undelivered", one.target()), one.describe())))
                .expected("the latest notification of each target was delivered")
                .advice(failed.stream()
                        .flatMap(one -> one.advice().stream())
                        .distinct()
                        .toList()));
    }

    private static Verdict delivery(Facts facts) {
        if (facts.rejected().isPresent()) {
            return fail(
                            "Proxmox VE rejects /etc/pve/%s, so no target gets notifications",
                            facts.rejected().get())
                    .comparedOn("rejected-file")
                    .expected("a configuration that Proxmox VE can parse")
                    .actual("rejected")
                    .advice(
                            "show the reason: pvesh get /cluster/notifications/matchers",
                            "correct the file: it allows no comment lines or keys of newer versions, and needs a blank line between sections");
        }
        if (facts.mailer().isEmpty()) {
            return unknown("the state of the mail server could not be determined");
        }
        if (!facts.routes().stream().map(Route::type).toList().containsAll(TYPES)) {
            return unknown("the routes of the notifications are incomplete");
        }
        List<Route> lost = facts.routes().stream()
                .filter(route -> working(facts, route).findAny().isEmpty())
                .toList();
        Optional<Entry> unevaluated = facts.entries().stream()
                .filter(entry -> entry.has("unevaluated") && !entry.has("disable"))
                .findFirst();
        if (unevaluated.isPresent() && !lost.isEmpty() && lost.stream().noneMatch(Route::bypassesMatchers)) {
            return unknown(
                    "%s depend on the matcher %s, which has a rule that holdfast cannot evaluate; add a matcher for all errors:"
                            + " pvesh create /cluster/notifications/matchers --name all-errors --match-severity error --target TARGET",
                    lost.getFirst().errors(), unevaluated.get().name());
        }
        List<String> routed = facts.routes().stream()
                .filter(route -> !route.bypassesMatchers())
                .flatMap(route -> route.targets().stream())
                .distinct()
                .toList();
        List<String> working =
                routed.stream().filter(name -> defect(facts, name).isEmpty()).toList();
        String queue = "%s%s been in the mail queue for more than an hour"
                .formatted(
                        facts.complete() ? "" : "at least ",
                        Plural.count(facts.stuck(), "message has", "messages have"));
        if (working.isEmpty()) {
            List<String> defects = routed.stream()
                    .map(name -> "the notification target %s %s"
                            .formatted(name, defect(facts, name).orElseThrow()))
                    .toList();
            Verdict.Fail failed = fail(
                            "%s",
                            defects.isEmpty() ? "no enabled matcher sends errors to a target" : defects.getFirst())
                    .comparedOn("no-working-target", routed.toArray())
                    .expected("an enabled matcher that sends errors to a working target")
                    .actual("none")
                    .evidence(defects)
                    .advice(
                            "in Datacenter > Notifications, enable a target and a matcher for it, and test the target",
                            "for mail-to-root, Postfix must run and root@pam needs an address: pveum user modify root@pam --email ADDRESS");
            failed = facts.stuck() > 0 ? failed.comparedOn("stuck-mail").alsoEvidence(List.of(queue)) : failed;
            List<Route> silenced = lost.stream().filter(Route::isSilenced).toList();
            return silenced.isEmpty() ? failed : FaultId.withFurther(failed, unrouted(facts, silenced));
        }
        if (!lost.isEmpty()) {
            Verdict.Fail failed = unrouted(facts, lost);
            return facts.stuck() > 0 ? failed.comparedOn("stuck-mail").alsoEvidence(List.of(queue)) : failed;
        }
        if (facts.stuck() > 0) {
            return fail("%s", queue)
                    .comparedOn("stuck-mail")
                    .expected("no mail older than an hour in the queue")
                    .actual(Plural.count(facts.stuck(), "message"))
                    .advice(
                            "show the reasons: postqueue -p",
                            "fix the relay in /etc/postfix/main.cf, then retry: postqueue -f");
        }
        if (!facts.complete()) {
            return unknown("the mail queue has more than 1,000 messages and was not read completely");
        }
        Verdict.Pass passed = pass("errors are sent to %s, and no mail is stuck in Postfix", Plural.list(working, 5));
        for (String type : TYPES) {
            List<String> targets = facts.routes().stream()
                    .filter(route -> route.type().equals(type))
                    .flatMap(route -> working(facts, route))
                    .distinct()
                    .toList();
            passed = passed.evidence(
                    "%s errors go to %s".formatted(type, Plural.list(targets, 5)),
                    targets.contains(MAILTO)
                            ? "/etc/pve/jobs.cfg, /etc/vzdump.conf"
                            : "pvesh get /cluster/notifications/matchers");
        }
        return passed;
    }

    private static Stream<String> working(Facts facts, Route route) {
        return route.targets().stream().filter(name -> defect(facts, name).isEmpty());
    }

    private static Verdict.Fail unrouted(Facts facts, List<Route> lost) {
        List<String> texts =
                lost.stream().map(route -> describe(facts, route)).distinct().toList();
        return FaultId.addTo(
                        fail("%s", String.join("; ", texts.subList(0, Math.min(3, texts.size())))),
                        lost.stream()
                                .map(route -> FaultId.of("no-route", route.type(), route.job()))
                                .distinct())
                .expected("a working target for fencing, replication and backup errors")
                .actual(texts.getFirst())
                .evidence(texts)
                .advice(lost.stream().map(Delivery::repair).distinct().toList());
    }

    /** A job's own mode overrides that of /etc/vzdump.conf. */
    private static Advice repair(Route route) {
        if (!route.bypassesMatchers()) {
            return Advice.of(
                    "in Datacenter > Notifications, add a matcher for the severity error, with an enabled target and no other rule");
        }
        return route.job().equals("-")
                ? Advice.of(
                        "set notification-mode to notification-system in /etc/vzdump.conf, and remove that option from the jobs in /etc/pve/vzdump.cron")
                : Advice.onNode(
                        "let the job use the matchers",
                        "pvesh set %s --notification-mode notification-system"
                                .formatted(Shell.word("/cluster/backup/" + route.job())));
    }

    private static String describe(Facts facts, Route route) {
        if (route.isSilenced()) {
            return route.errors() + " are not sent, because notification-mode is none";
        }
        if (route.bypassesMatchers()) {
            return "%s bypass the matchers, and the legacy mail %s"
                    .formatted(
                            route.errors(),
                            defect(facts, route.targets().getFirst()).orElseThrow());
        }
        boolean atTimes = facts.routes().stream()
                .anyMatch(other -> other.errors().equals(route.errors())
                        && working(facts, other).findAny().isPresent());
        return "%s reach no working target%s".formatted(route.errors(), atTimes ? " at some times of the week" : "");
    }

    /** Returns why a target cannot deliver. */
    private static Optional<String> defect(Facts facts, String name) {
        Optional<Entry> found = Stream.concat(
                        facts.entries().stream(),
                        Stream.of(
                                new Entry(MAILTO, "sendmail", List.of("recipient")),
                                new Entry(NO_MAILTO, "sendmail", List.of())))
                .filter(entry -> entry.name().equals(name) && !entry.type().equals("matcher"))
                .findFirst();
        if (found.isEmpty()) {
            return Optional.of("does not exist");
        }
        Entry target = found.get();
        if (target.has("disable")) {
            return Optional.of("is disabled");
        }
        if (target.has("no-private")) {
            return Optional.of("has no section in /etc/pve/priv/notifications.cfg");
        }
        if (target.type().matches("sendmail|smtp") && !target.has("recipient")) {
            return Optional.of("has no recipient with an email address");
        }
        if (target.type().equals("sendmail") && !facts.mailer().equals("present")) {
            return Optional.of(
                    facts.mailer().equals("stopped")
                            ? "needs Postfix, which is not running"
                            : "needs sendmail, which is not installed");
        }
        return Optional.empty();
    }
}
