package holdfast.checks.notify;

import static holdfast.check.Verdict.fail;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;

import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.policy.Policy;
import holdfast.probe.ExpectedLines;
import holdfast.probe.Perl;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.probe.ScriptFile;
import holdfast.probe.Sections;
import holdfast.text.Plural;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that Proxmox VE's own notifications, such as that of a failed backup, can be delivered. */
@CheckInfo(
        id = "notify.delivery",
        title = "Proxmox VE can deliver its notifications",
        problem = "Proxmox VE cannot deliver its notifications",
        severity = Severity.MEDIUM,
        since = 2,
        tags = {"logging"},
        references = {"Proxmox VE Administration Guide, Notifications", "HomeSecExplorer Proxmox Hardening Guide 4.5"})
public final class Delivery implements Check.OfNode<Delivery.Facts> {

    /**
     * The configuration and the mail queue.
     *
     * @param mailer {@code present}, {@code stopped} or {@code missing}
     * @param stuck the number of messages that are older than an hour
     * @param complete false if the queue is too long to be read completely
     */
    record Facts(List<Entry> entries, String mailer, int stuck, boolean complete) {}

    /** A target or matcher, with its settings reduced to keywords. */
    record Entry(String name, String type, List<String> settings) {

        boolean has(String setting) {
            return settings.contains(setting);
        }

        /** Whether this matcher can match an error. Rules on fields and times are assumed to match sometimes. */
        boolean routesErrors() {
            if (!type.equals("matcher") || has("disable")) {
                return false;
            }
            boolean rules = has("errors") || has("no-errors") || has("condition");
            boolean any = has("any") && rules;
            boolean canMatch = any ? has("errors") || has("condition") : !has("no-errors");
            boolean canMiss = any ? !has("errors") : has("no-errors") || has("condition");
            return has("invert-match") ? canMiss : canMatch;
        }
    }

    private static final String NAME = "notify.targets";

    private static final Probe<Facts> PROBE = ExpectedLines.of(
            Probe.any(
                    NAME,
                    Perl.command(ScriptFile.beside(Delivery.class, "delivery.pl")),
                    Duration.ofSeconds(10),
                    output -> output.ok()
                            ? parse(output.stdout())
                            : Reading.unknown("%s: %s", NAME, output.errorMessage())),
            NAME,
            Map.of(
                    "entries",
                    "\\S+ (matcher|sendmail|smtp|gotify|webhook|filter|group)"
                            + "( (recipient|disable|invert-match|any|errors|no-errors|condition|target=\\S+))*+",
                    "mailer",
                    "present|stopped|missing",
                    "queue",
                    "\\d+ (complete|partial)"));

    static Reading<Facts> parse(String text) {
        Sections sections = Sections.parse(text).finished();
        return sections.text("entries")
                .then(entries -> sections.text("mailer")
                        .then(mailer -> sections.text("queue")
                                .then(queue -> Reading.known(new Facts(
                                        entries.lines().map(Delivery::entry).toList(),
                                        mailer,
                                        Integer.parseInt(queue.substring(0, queue.indexOf(' '))),
                                        queue.endsWith(" complete"))))));
    }

    private static Entry entry(String line) {
        List<String> words = List.of(line.split(" "));
        return new Entry(words.get(0), words.get(1), words.subList(2, words.size()));
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        if (facts.mailer().isEmpty()) {
            return unknown("the state of the mail server could not be determined");
        }
        List<String> routed = facts.entries().stream()
                .filter(Entry::routesErrors)
                .flatMap(matcher -> matcher.settings().stream())
                .filter(setting -> setting.startsWith("target="))
                .map(setting -> setting.substring("target=".length()))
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
        return facts.complete()
                ? pass("errors are sent to %s, and no mail is stuck in Postfix", Plural.list(working, 5))
                : unknown("the mail queue has more than 1,000 messages and was not read completely");
    }

    /** Returns why a target cannot deliver. */
    private static Optional<String> defect(Facts facts, String name) {
        Optional<Entry> found = facts.entries().stream()
                .filter(entry -> entry.name().equals(name) && !entry.type().equals("matcher"))
                .findFirst();
        if (found.isEmpty()) {
            return Optional.of("does not exist");
        }
        Entry target = found.get();
        if (target.has("disable")) {
            return Optional.of("is disabled");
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
