package holdfast.checks.updates;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.checks.updates.Apt.Update;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Advice;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Checks how long updates from Debian's security repository and from Proxmox have been pending. */
@CheckInfo(
        id = "updates.security",
        title = "Security and Proxmox updates are installed in time",
        problem = "Security or Proxmox updates are overdue",
        severity = Severity.HIGH,
        since = 2,
        references = {"Proxmox VE Administration Guide, System Software Updates", "apt-cache(8) policy"},
        headlines = {
            @Headline(subject = "withheld", text = "apt's pins withhold updates"),
            @Headline(subject = "\\S+", text = "Updates are overdue")
        })
public final class Security implements Check.OfNode<Security.Facts> {

    private static final Advice UPGRADE = Advice.holdfast(
            "an upgrade restarts cluster services, so upgrade one node at a time, while its guests keep running",
            "maintain --upgrade --in-place");

    static final String RELEASE_HOLD =
            "if a package is kept back and 'apt-mark showhold' lists it, release it and upgrade again: apt-mark unhold PACKAGE";

    record Facts(Apt apt, Instant now) {
        /** The update is at least this old. */
        Duration age(Update update) {
            Instant seen = update.firstSeen().orElse(now);
            Instant since = update.published()
                    .filter(published -> apt.isUndated(update) && published.isBefore(seen))
                    .orElse(seen);
            return Duration.between(since, now);
        }
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(Apt.PROBE, new Probe.Now(), Facts::new);
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Apt apt = facts.apt();
        int days = policy.get(PolicyKeys.UPDATES_MAX_DAYS);
        List<Update> overdue = apt.pending().stream()
                .filter(update -> days == 0 || facts.age(update).compareTo(Duration.ofDays(days)) > 0)
                .sorted(Comparator.comparing(facts::age).reversed())
                .toList();
        if (!apt.withheld().isEmpty()) {
            return withheld(apt.withheld(), overdue);
        }
        if (!overdue.isEmpty()) {
            return failure(facts, overdue, days);
        }
        Optional<String> stale = stale(apt, "Proxmox VE", Repository::isPve)
                .or(() -> stale(apt, "Debian security", Repository::isMainSecurity))
                .or(() -> stale(apt, "Ceph", Repository::isCeph)
                        .filter(any -> apt.repositories().stream().anyMatch(Repository::isCeph)));
        if (stale.isPresent()) {
            return unknown("apt has no current list of %s updates; see updates.possible", stale.get())
                    .evidence(apt.pending().stream().map(Security::text).toList());
        }
        if (Stream.<Predicate<Repository>>of(Repository::isMainSecurity, Repository::isPve)
                .anyMatch(kind -> apt.repositories().stream().filter(kind).allMatch(apt::isPinnedOut))) {
            return unknown("apt's priorities hide security or Proxmox updates; see updates.possible");
        }
        if (apt.unconfigured() > 0) {
            return unknown(
                    "the installation of %s is running or was interrupted; to complete it: dpkg --configure -a",
                    Plural.count(apt.unconfigured(), "package"));
        }
        if (apt.pending().isEmpty()) {
            return observed(pass("no update from a security or Proxmox repository is pending"), "none");
        }
        String pending = Plural.count(apt.pendingCount(), "update is", "updates are") + " pending";
        String names = Plural.list(apt.pending().stream().map(Update::name).toList(), 10);
        // An upgrade installs all pending updates, so a later one cannot be older than that upgrade.
        boolean mayBeOverdue = apt.sinceUpgrade()
                .filter(time -> time.compareTo(Duration.ofDays(days)) <= 0)
                .isEmpty();
        if (!apt.undated().isEmpty() && mayBeOverdue && !policy.hasHistory()) {
            return unknown(
                    "%s and may be overdue, because apt's log shows no upgrade in the last %s: %s; to install them: holdfast maintain --upgrade --in-place",
                    pending, Plural.count(days, "day"), names);
        }
        if (!apt.undated().isEmpty()) {
            return Verdict.skip(
                    SkipReason.COLLECTING,
                    "%s: %s, and the history does not show since when: %s",
                    SkipReason.COLLECTING.label(),
                    pending,
                    names);
        }
        return observed(pass("%s, none for more than %s: %s", pending, Plural.count(days, "day"), names), names);
    }

    private static Verdict observed(Verdict.Pass passed, String pending) {
        return passed.evidence("pending security and Proxmox updates: " + pending, "apt list --upgradable");
    }

    /** No upgrade installs these updates, so there is no grace period. */
    private static Verdict withheld(List<String> packages, List<Update> overdue) {
        Verdict.Fail failure = fail(
                        "apt's pins withhold the updates of %s: %s%s",
                        Plural.count(packages.size(), "package"),
                        Plural.list(packages, 5),
                        overdue.isEmpty()
                                ? ""
                                : "; " + Plural.count(overdue.size(), "update is", "updates are") + " overdue")
                .comparedOn("withheld", packages)
                .expected("no pin excludes a security or Proxmox update")
                .actual(Plural.count(packages.size(), "pinned package"))
                .evidence(Stream.concat(
                                packages.stream().map(name -> name + " has a newer version that a pin excludes"),
                                overdue.stream().map(Security::text))
                        .toList())
                .advice(
                        "show the versions and their priorities: apt-cache policy " + Shell.quote(packages.getFirst()),
                        "remove or correct the pin; to find it: grep -rE '^(Package|Pin)' /etc/apt/preferences*",
                        UPGRADE,
                        RELEASE_HOLD);
        return overdue.isEmpty()
                ? failure
                : failure.comparedOn(
                        "overdue", overdue.stream().map(Update::name).toList());
    }

    private static Optional<String> stale(Apt apt, String name, Predicate<Repository> kind) {
        return apt.repositories().stream()
                        .filter(kind)
                        .anyMatch(one -> one.isFresh() && !one.isUntrusted() && (one.isIndexed() || one.isCeph()))
                ? Optional.empty()
                : Optional.of(name);
    }

    private static Verdict failure(Facts facts, List<Update> overdue, int days) {
        List<String> names = overdue.stream().map(Update::name).toList();
        String limit = days == 0 ? "" : " for more than " + Plural.count(days, "day");
        return fail(
                        "%s been pending%s: %s",
                        Plural.count(names.size(), "update has", "updates have"), limit, Plural.list(names, 5))
                .comparedOn("overdue", names)
                .expected("no update is pending" + limit)
                .actual(Plural.count(facts.apt().pendingCount(), "pending update"))
                .evidence(overdue.stream()
                        .map(update -> facts.age(update).toDays() == 0
                                ? text(update)
                                : "%s, available for at least %s"
                                        .formatted(
                                                text(update),
                                                Plural.count(facts.age(update).toDays(), "day")))
                        .toList())
                .advice(UPGRADE, RELEASE_HOLD);
    }

    private static String text(Update update) {
        return "%s %s can be upgraded to %s".formatted(update.name(), update.installed(), update.candidate());
    }
}
