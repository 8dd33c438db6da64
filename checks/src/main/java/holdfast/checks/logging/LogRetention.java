package holdfast.checks.logging;

import static holdfast.audit.check.Verdict.pass;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.template.Snippet;
import holdfast.base.text.Plural;
import holdfast.model.access.LogPath;
import holdfast.model.access.LogPath.Gap;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.retention.HigherRetention;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that the journal and the API access log are kept on the node for long enough. */
@CheckInfo(
        id = "logging.retention",
        title = "Logs are kept for the required number of days",
        problem = "Logs are deleted too early",
        severity = Severity.MEDIUM,
        since = 2,
        tags = {"logging"},
        references = {"journald.conf(5)", "logrotate(8)"},
        headlines = {
            @Headline(subject = "journald-setting|login-not-recorded", text = "Logins are not logged"),
            @Headline(subject = "access-log-unwritable|access-log-discarded", text = "API requests are not logged"),
            @Headline(subject = "journal-volatile|\\w+-memory", text = "Logs are not stored on disk"),
            @Headline(
                    subject = "journal-age|journal-size|access-log-days|access-log-size",
                    text = "Logs are deleted too early")
        })
public final class LogRetention implements Check.WithFiles<LogRetention.Facts> {

    /**
     * The journal and the access log.
     *
     * @param rotation empty if the access log is never rotated
     * @param tasks the start of the oldest task in the index
     */
    record Facts(
            LogPath path,
            JournaldLimits journal,
            Optional<AccessLogRotation> rotation,
            Optional<FaultMessage> accessLog,
            Optional<Long> tasks) {}

    private record Logs(KeywordRows rows, long now) {}

    private static final PerlScript SCRIPT = PerlScript.beside(LogRetention.class, "retention.pl");

    private static final PerlScript EXPIRING = PerlScript.beside(LogRetention.class, "expiring.pl");
    private static final String LINES = "stored (disk|memory)|short( \\d+){6}|rotated \\d+ \\d+|tasks \\d+";

    private static final Probe<Optional<AccessLogRotation>> ROTATION = ExpectedLines.of(
            Probe.recalling(
                    Probe.command(
                                    "logging.logrotate",
                                    Perl.command(PerlScript.beside(LogRetention.class, "logrotate.pl")),
                                    Duration.ofSeconds(15),
                                    output -> AccessLogRotation.of(KeywordRows.parse(
                                            text(Sections.parse(output.stdout()).finished(), "state"))))
                            .withSources("Log rotation: `logrotate -d` and `/etc/logrotate.d`"),
                    CacheMode.DAILY),
            "logging.logrotate",
            Map.of("state", "never|rotate -?\\d+ \\d+ \\d+ (size|time)"));

    @Override
    public List<Snippet> templates() {
        return List.of(new Snippet("logging/journald.conf", JournaldLimits.DROP_IN, id(), JournaldLimits.DropIn.class));
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        int days = policy.get(PolicyKeys.LOGGING_DAYS);
        Probe<Logs> logs = Probe.command(
                        "logging.logs",
                        Perl.command(SCRIPT, Integer.toString(days)),
                        Duration.ofSeconds(10),
                        output -> {
                            Sections sections = Sections.withClocks(output).finished();
                            return new Logs(
                                    KeywordRows.parse(text(sections, "state")), Long.parseLong(text(sections, "now")));
                        })
                .withSources("The stored logs: `/var/log/journal`, `/var/log/pveproxy` and `/var/log/pve/tasks`");
        return Probe.both(
                ExpectedLines.of(logs, "logging.logs", Map.of("state", LINES)),
                Probe.both(LogPath.PROBE, ROTATION, Map::entry),
                (read, other) -> new Facts(
                        other.getKey(),
                        new JournaldLimits(other.getKey(), read.rows(), read.now(), days),
                        other.getValue(),
                        other.getValue().flatMap(rule -> rule.fault(read.rows(), read.now(), days)),
                        read.rows().number("tasks")));
    }

    /** The cached output is read again whenever logrotate's files change. */
    @Override
    public boolean failsOnCachedOutput() {
        return false;
    }

    private static String text(Sections sections, String name) {
        return switch (sections.text(name)) {
            case Reading.Known<String>(var text) -> text;
            case Reading.Unknown<String>(var why) -> throw new IllegalArgumentException(why);
        };
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        LogPath path = facts.path();
        // With Storage=none, the journal is reported as not stored on disk, which has a fix.
        List<Gap> gaps = new ArrayList<>(
                path.journalGap().filter(gap -> !path.setting("Storage").equals(Optional.of("none"))).stream()
                        .toList());
        path.accessLogGap().ifPresent(gaps::add);
        gaps.addAll(path.memoryGaps());
        return evaluate(facts, gaps, policy.get(PolicyKeys.LOGGING_DAYS));
    }

    /** The fix changes only the limits, and the login of its connection can precede it. */
    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        return evaluate(facts, List.of(), policy.get(PolicyKeys.LOGGING_DAYS));
    }

    private static Verdict evaluate(Facts facts, List<Gap> gaps, int days) {
        List<FaultMessage> faults = new ArrayList<>();
        gaps.forEach(gap -> faults.add(new FaultMessage(FaultId.of(gap.key(), gap.subject()), gap.text())));
        faults.addAll(facts.journal().faults());
        facts.accessLog().ifPresent(faults::add);
        String tasks = facts.tasks()
                .map(first ->
                        "the task index starts on " + LocalDate.ofInstant(Instant.ofEpochSecond(first), ZoneOffset.UTC))
                .orElse("the task index is empty");
        if (faults.isEmpty()) {
            return pass(
                            "the journal and the API access log are kept for at least %s; %s",
                            Plural.count(days, "day"), tasks)
                    .evidence(facts.path().observed(), facts.path().source())
                    .evidence("the active journal is on disk", "journalctl --header; findmnt -T /var/log/journal")
                    .evidence(facts.journal().ageLimit(), "systemd-analyze cat-config systemd/journald.conf")
                    .evidence(
                            facts.rotation().map(AccessLogRotation::observed).orElse("the access log is never rotated"),
                            "logrotate -d /etc/logrotate.conf");
        }
        Verdict.Fail failed = Faults.of(faults.stream())
                .expected("logs on disk for at least " + Plural.count(days, "day"))
                .alsoEvidence(List.of(tasks));
        if (gaps.isEmpty()) {
            return failed.remedy(remedy(facts, days));
        }
        boolean isCopied = faults.size() == gaps.size() && gaps.stream().allMatch(Gap::isCopiedToDisk);
        List<Advice> advice =
                new ArrayList<>(gaps.stream().map(Gap::advice).distinct().toList());
        if (faults.size() > gaps.size()) {
            advice.add(Advice.holdfast("then fix the retention", "fix --checks logging.retention"));
        }
        return (isCopied ? failed.severity(Severity.LOW) : failed).advice(advice);
    }

    private static Remedy remedy(Facts facts, int days) {
        List<Change> changes = new ArrayList<>();
        if (!facts.journal().faults().isEmpty()) {
            Optional<String> obstacle = facts.journal().obstacle();
            if (obstacle.isPresent()) {
                return Remedy.refused(
                        obstacle.get(),
                        "free up space, reduce the logging of the busiest service, or lower logging.days");
            }
            changes.addAll(facts.journal().changes());
        }
        if (facts.accessLog().isPresent()) {
            List<Change> edit = facts.rotation().orElseThrow().changes(days);
            if (edit.isEmpty()) {
                return Remedy.refused(
                        "the access log is limited by size or age, not only by the number of days",
                        "remove size, maxsize, hourly and maxage from %s and /etc/logrotate.conf"
                                .formatted(AccessLogRotation.FILE));
            }
            changes.addAll(edit);
        }
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new))
                .caveat("an undo or a rollback keeps the higher limits, because the former ones would delete logs");
        return facts.accessLog().isPresent()
                ? steps.noting("dpkg prompts for %s when an upgrade changes that file", AccessLogRotation.FILE)
                : steps;
    }

    @Override
    public List<OwnFile> ownFiles() {
        return List.of(OwnFile.of(JournaldLimits.DROP_IN, "MaxRetentionSec=.*"), OwnFile.of(AccessLogRotation.FILE));
    }

    @Override
    public String contextQuery() {
        return HigherRetention.OTHER_JOURNAL_LIMITS;
    }

    @Override
    public Optional<Remedy> reconcile(Facts facts, Policy policy, PresentFiles present) {
        int days = policy.get(PolicyKeys.LOGGING_DAYS);
        List<Change> changes = new ArrayList<>();
        List<Change> losses = new ArrayList<>();
        // The check's own fix writes the drop-in while the journal has a fault.
        present.text(JournaldLimits.DROP_IN)
                .filter(_ -> facts.journal().faults().isEmpty())
                .ifPresent(text -> {
                    JournaldLimits.DropIn model = facts.journal().reconciled(text, present.context());
                    changes.addAll(JournaldLimits.changes(model));
                    if (facts.journal().isShortenedBy(model)) {
                        losses.add(loss("the journal's entries", model.days(), "journal", "" + model.days()));
                    }
                });
        // The file belongs to Proxmox VE, so only a record shows that its count is not the owner's choice.
        if (present.file(AccessLogRotation.FILE)
                .filter(file -> file.origin() != PresentFiles.Origin.UNRECORDED)
                .isPresent()) {
            facts.rotation().filter(rule -> rule.keepsTooMany(days)).ifPresent(rule -> {
                int kept = AccessLogRotation.atLeastDefault(days);
                changes.addAll(rule.keeping(kept));
                losses.add(loss("the API access log", kept, "access-log", "" + Math.ceilDiv(kept, rule.every())));
            });
        }
        if (changes.isEmpty()) {
            return Optional.empty();
        }
        changes.addAll(losses);
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new));
        if (losses.isEmpty()) {
            return Optional.of(steps);
        }
        return Optional.of(
                present.userKeys().contains("logging.days")
                        ? steps
                        : Remedy.refused(
                                        "a shorter retention deletes logs, and its %s come only from the profile"
                                                .formatted(Plural.count(days, "day")),
                                        PolicyEntry.set(PolicyKeys.LOGGING_DAYS, PolicyEntry.Placeholder.DAYS)
                                                .step("set the number of days that you want to keep in the policy"))
                                .then(steps));
    }

    /**
     * Returns the line of the plan that counts what a shorter retention deletes. A saved plan does not compare the count.
     *
     * @param arguments those of {@code expiring.pl}
     */
    private static Change loss(String log, int days, String... arguments) {
        String ended = "%s after %s; no undo restores deleted logs".formatted(log, Plural.count(days, "day"));
        return Change.Precondition.ends(ended + "; to be deleted", Perl.command(EXPIRING, arguments))
                .identifiedBy(Change.Precondition.Identity.of(List.of(ended)));
    }
}
