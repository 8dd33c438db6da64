package holdfast.checks.updates;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.template.Snippet;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that the release is supported, and that apt can fetch its updates. */
@CheckInfo(
        id = "updates.possible",
        title = "The release is supported and its repositories work",
        problem = "The node cannot get all updates",
        severity = Severity.HIGH,
        since = 2,
        references = {
            "Proxmox VE Administration Guide, Package Repositories",
            "Proxmox VE Administration Guide, FAQ",
            "pve-manager bin/pveupdate"
        },
        headlines = {
            @Headline(subject = "end-of-life", text = "This Proxmox VE release has reached its end of life"),
            @Headline(subject = "sources-rejected", text = "apt rejects its sources"),
            @Headline(subject = "broken-hook", text = "A hook makes apt fail"),
            @Headline(subject = "no-proxmox-repository", text = "No Proxmox VE repository is enabled"),
            @Headline(subject = "no-security-repository", text = "Debian's security updates are not enabled"),
            @Headline(subject = "no-security-component", text = "Some Debian packages get no security updates"),
            @Headline(subject = "other-release|other-debian", text = "The repositories mix releases"),
            @Headline(subject = "several-ceph-releases", text = "Several Ceph releases are enabled"),
            @Headline(subject = "older-ceph-release", text = "The installed Ceph is newer than its repository"),
            @Headline(subject = "repository-failed", text = "apt has no current list from a repository"),
            @Headline(subject = "other-channel", text = "A repository has another channel than the policy"),
            @Headline(subject = "pinned-out", text = "apt's priorities withhold updates"),
            @Headline(subject = "task-failed", text = "The daily update of the package lists failed"),
            @Headline(subject = "lists-stale", text = "The package lists are out of date"),
            @Headline(subject = "former-file", text = "The repositories are not in Proxmox's own files")
        })
public final class Possible implements Check.OfNode<Possible.State> {

    /** The facts are unknown if apt rejects its sources. */
    record State(Optional<RejectedSources> rejected, Reading<Facts> facts) {}

    record Facts(Apt apt, NodeFacts node, LocalDate today) {
        String version() {
            return node.pveVersion().orElse("");
        }
    }

    private record Fault(FaultId id, String message, Severity severity, String advice) {}

    private static final String UPDATE = "show apt's errors and update its lists: apt-get update";

    @Override
    public List<Snippet> templates() {
        return List.of(
                new Snippet("updates/proxmox.list", RepositoryFix.LIST, id(), RepositoryFix.Sources.class),
                new Snippet("updates/proxmox.sources", RepositoryFix.SOURCES, id(), RepositoryFix.Sources.class));
    }

    @Override
    public Probe<State> probe(Policy policy) {
        Probe<Facts> facts = Probe.both(
                Apt.PROBE,
                Probe.both(NodeFacts.PROBE, new Probe.Now(), Dated::new),
                (apt, dated) -> new Facts(apt, dated.node(), LocalDate.ofInstant(dated.now(), ZoneOffset.UTC)));
        return Probe.both(RejectedSources.PROBE, Probe.attempt(facts), State::new);
    }

    private record Dated(NodeFacts node, Instant now) {}

    @Override
    public Verdict evaluate(State state, Policy policy) {
        if (state.rejected().isPresent()) {
            return state.rejected().get().failure();
        }
        return switch (state.facts()) {
            case Reading.Known<Facts>(var facts) -> examine(facts, policy);
            case Reading.Unknown<Facts>(var why) -> new Verdict.Unknown(why);
        };
    }

    private static Verdict examine(Facts facts, Policy policy) {
        Optional<Release> release = Release.of(facts.version());
        Optional<LocalDate> extended = policy.get(PolicyKeys.UPDATES_SUPPORTED_UNTIL)
                .filter(day -> !facts.today().isAfter(day));
        boolean isSupported = release.filter(
                        one -> !facts.today().isAfter(one.lastMonth().atEndOfMonth()))
                .isPresent();
        List<Fault> faults = new ArrayList<>();
        release.filter(one -> one.isEndAnnounced() && !isSupported && extended.isEmpty())
                .ifPresent(one -> faults.add(new Fault(
                        FaultId.of("end-of-life", one.major()),
                        "Proxmox VE %s reached its end of life in %s".formatted(one.major(), one.lastMonth()),
                        Severity.HIGH,
                        "upgrade to the next major release, following its upgrade guide")));
        Apt apt = facts.apt();
        List<Fault> mixed = release.map(one -> mixed(facts, one)).orElse(List.of());
        faults.addAll(mixed);
        Predicate<Repository> all = repository -> true;
        faults.addAll(repositories(apt, policy, all));
        cephReleases(apt).ifPresent(faults::add);
        faults.addAll(formerFiles(apt, release, all));
        faults.addAll(securityComponents(apt));
        faults.addAll(pins(apt));
        for (BrokenHook hook : apt.brokenHooks()) {
            faults.add(new Fault(
                    FaultId.of("broken-hook", hook.option(), hook.file(), hook.program()),
                    hook.describe(),
                    hook.stopsApt() ? Severity.HIGH : Severity.MEDIUM,
                    hook.advice()));
        }
        if (!faults.isEmpty()) {
            Optional<RepositoryFix> fix = release.flatMap(
                    one -> policy.get(PolicyKeys.UPDATES_CHANNEL).map(channel -> new RepositoryFix(apt, one, channel)));
            Optional<Remedy> remedy = fix.flatMap(one -> one.remedy(!mixed.isEmpty()));
            List<FaultId> fixable =
                    remedy.filter(Remedy.Steps.class::isInstance).isPresent()
                            ? fixable(facts, policy, fix.orElseThrow())
                            : List.of();
            Verdict.Fail failure = failure(faults, fixable);
            return remedy.map(one -> failure.remedy(one.advising(advice(faults, fixable, one))))
                    .orElse(failure);
        }
        if (!isSupported && extended.isEmpty()) {
            return unknown(
                    "this version of holdfast does not know how long Proxmox VE %s is supported; update holdfast, or set updates.supported_until",
                    facts.version());
        }
        for (Repository one : facts.apt().repositories()) {
            if (!one.isFresh() && (one.isPve() || one.isCeph() || one.isSecurity())) {
                return unknown(
                        "%s has no InRelease file, so apt does not record whether it still responds", one.name());
            }
        }
        if (facts.node().debianRelease().isEmpty()) {
            return unknown("the Debian release could not be determined");
        }
        Verdict.Pass passed = pass(
                        "Proxmox VE %s is supported, and the last update fetched all repositories", facts.version())
                .evidence("pve-manager " + facts.version(), "pveversion");
        for (Repository one : facts.apt().repositories()) {
            if (one.isPve() || one.isCeph() || one.isMainSecurity()) {
                passed = passed.evidence("%s, priority %d".formatted(one.name(), one.priority()), "apt-cache policy");
            }
        }
        return passed.exempting(
                PolicyKeys.UPDATES_SUPPORTED_UNTIL,
                isSupported ? List.of() : extended.stream().toList());
    }

    /** A waiver of the end of life must not block the fix of the repositories. */
    @Override
    public boolean fixMayChange(String subject) {
        return !subject.matches("(?:end-of-life|no-security-\\w+|pinned-out|broken-hook)(?: .*)?");
    }

    /** The fix is responsible only for the repositories of Proxmox VE and Ceph. */
    @Override
    public Verdict evaluateFixed(State state, Policy policy) {
        if (!(state.facts() instanceof Reading.Known<Facts>(var facts))) {
            return evaluate(state, policy);
        }
        List<Fault> faults = ofProxmox(facts, policy);
        return faults.isEmpty()
                ? pass("apt fetched the Proxmox repositories").evidence("current lists", "/var/lib/apt/lists")
                : failure(faults, List.of());
    }

    private static List<Fault> ofProxmox(Facts facts, Policy policy) {
        Apt apt = facts.apt();
        return Stream.concat(
                        repositories(apt, policy, one -> one.isPve() || one.isOfficial()).stream(),
                        formerFiles(apt, Release.of(facts.version()), one -> RepositoryFix.isMoved(apt, one)).stream())
                .toList();
    }

    /** The first update fetches the other repositories too. */
    private static List<FaultId> fixable(Facts facts, Policy policy, RepositoryFix fix) {
        Apt apt = facts.apt();
        return Stream.of(
                        ofProxmox(facts, policy).stream(),
                        repositories(apt, policy, one -> apt.wasNeverUpdated() && !one.isEnterprise()).stream(),
                        cephReleases(apt).filter(fault -> fix.correctsCeph()).stream())
                .flatMap(faults -> faults)
                .map(Fault::id)
                .toList();
    }

    private static Optional<Fault> cephReleases(Apt apt) {
        List<String> paths = CephRelease.of(apt.repositories().stream());
        if (paths.isEmpty() || (paths.size() == 1 && !CephRelease.isOutdated(paths.getFirst(), apt))) {
            return Optional.empty();
        }
        String entries = apt.repositories().stream()
                .filter(Repository::isCeph)
                .map(one -> one.path() + " in " + one.file())
                .distinct()
                .collect(Collectors.joining(", "));
        boolean areSeveral = paths.size() > 1;
        return Optional.of(new Fault(
                FaultId.of(areSeveral ? "several-ceph-releases" : "older-ceph-release", paths),
                areSeveral
                        ? "several Ceph releases are enabled, and apt installs the newest: " + entries
                        : "the installed Ceph %d gets no updates from %s"
                                .formatted(apt.installedCeph().orElseThrow(), entries),
                Severity.HIGH,
                CephRelease.advice(apt)));
    }

    private static List<Fault> formerFiles(Apt apt, Optional<Release> release, Predicate<Repository> counts) {
        return apt.repositories().stream()
                .filter(one -> one.isInFormerFile() && (one.isPve() || one.isCeph()) && counts.test(one))
                .map(one -> {
                    boolean isOutdated = release.filter(present -> isLeftBehind(apt, one, present))
                            .isPresent();
                    return new Fault(
                            isOutdated
                                    ? FaultId.of(
                                            "other-release",
                                            one.name(),
                                            one.release().orElseThrow())
                                    : FaultId.of("former-file", one.file()),
                            "%s, from an earlier holdfast, %s"
                                    .formatted(
                                            one.file(),
                                            isOutdated
                                                    ? "is still for "
                                                            + one.release().orElseThrow()
                                                    : "is not updated by pveceph or by Proxmox's upgrade guide"),
                            isOutdated ? Severity.HIGH : Severity.LOW,
                            RepositoryFix.isMoved(apt, one)
                                    ? "remove %s, and add its repositories under the node's Updates > Repositories; holdfast does that if the policy sets updates.channel"
                                            .formatted(one.file())
                                    : "move the entries of %s to Proxmox's own files, such as ceph.sources"
                                            .formatted(one.file()));
                })
                .distinct()
                .toList();
    }

    /** Whether a major upgrade has missed holdfast's former file. A later suite in it is the start of an upgrade. */
    private static boolean isLeftBehind(Apt apt, Repository repository, Release release) {
        return RepositoryFix.isMoved(apt, repository)
                && repository.release().filter(release::follows).isPresent();
    }

    /** A fix's own steps replace the advice for the faults that it addresses, but do not enable the timer. */
    private static List<CharSequence> advice(List<Fault> faults, List<FaultId> fixable, Remedy remedy) {
        return Stream.concat(
                        faults.stream()
                                .filter(fault -> !fixable.contains(fault.id())
                                        || fault.id().key().equals("lists-stale"))
                                .map(Fault::advice),
                        remedy.advice().stream())
                .distinct()
                .toList();
    }

    private static Verdict.Fail failure(List<Fault> faults, List<FaultId> fixable) {
        List<Fault> sorted = faults.stream()
                .sorted(Comparator.comparing(Fault::severity).reversed())
                .toList();
        return Faults.of(sorted.stream().map(fault -> new FaultMessage(fault.id(), fault.message())), fixable::contains)
                .severity(sorted.getFirst().severity())
                .expected(
                        "a supported release, with Proxmox and security repositories that were updated in the last 3 days")
                .advice(sorted.stream().map(Fault::advice).distinct().toArray(CharSequence[]::new));
    }

    private static List<Fault> mixed(Facts facts, Release release) {
        List<Fault> faults = new ArrayList<>();
        String advice =
                "complete the upgrade between major releases, or change all repositories to " + release.codename();
        facts.node()
                .debianRelease()
                .filter(debian -> !debian.equals(release.debian()))
                .ifPresent(debian -> faults.add(new Fault(
                        FaultId.of("other-debian", debian),
                        "releases are mixed: Proxmox VE %s runs on Debian %s".formatted(release.major(), debian),
                        Severity.HIGH,
                        advice)));
        for (Repository one : facts.apt().repositories()) {
            one.release()
                    .filter(name -> !name.equals(release.codename()) && !isDormant(facts.apt(), one, release))
                    .filter(name -> facts.node().debianRelease().isEmpty() || !isLeftBehind(facts.apt(), one, release))
                    .ifPresent(name -> faults.add(new Fault(
                            FaultId.of("other-release", one.name(), name),
                            "releases are mixed: %s in %s is for %s, not %s"
                                    .formatted(one.name(), one.file(), name, release.codename()),
                            Severity.HIGH,
                            one.isCeph() && !CephRelease.isOffered(one.path(), release)
                                    ? "remove the entry of %s from %s, because Proxmox VE %s does not have it"
                                            .formatted(one.path(), one.file(), release.major())
                                    : advice)));
        }
        return faults;
    }

    /** Whether a repository of another release supplies no package, and ranks below those of the node's release. */
    private static boolean isDormant(Apt apt, Repository other, Release release) {
        return !other.isUsed()
                && !other.isPve()
                && (other.priority() < 100
                        || apt.repositories().stream()
                                        .filter(one -> one.release().equals(Optional.of(release.codename())))
                                        .filter(one -> one.isPve() || one.isMainSecurity() || one.isBase())
                                        .mapToInt(Repository::priority)
                                        .min()
                                        .orElse(0)
                                > other.priority());
    }

    private static List<Fault> securityComponents(Apt apt) {
        List<Repository> security =
                apt.repositories().stream().filter(Repository::isSecurity).toList();
        if (security.isEmpty()) {
            return List.of(new Fault(
                    FaultId.of("no-security-repository"),
                    "Debian's security repository is not enabled",
                    Severity.HIGH,
                    "add Debian's security repository to apt's sources"));
        }
        String file = security.getFirst().file();
        return Stream.concat(
                        Stream.of("main"),
                        apt.repositories().stream()
                                .filter(one -> one.isBase() && one.isUsed())
                                .map(Repository::component))
                .distinct()
                .filter(component -> security.stream()
                        .noneMatch(one -> one.component().equals(component)
                                || one.component().equals("-")))
                .map(component -> new Fault(
                        FaultId.of("no-security-component", component),
                        "Debian's security repository in %s lacks the component %s, from which packages are installed"
                                .formatted(file, component),
                        component.equals("main") ? Severity.HIGH : Severity.MEDIUM,
                        "add the component %s to the security repository in %s".formatted(component, file)))
                .toList();
    }

    /** One repository of a kind is enough, so that a test repository can have a low priority. */
    private static List<Fault> pins(Apt apt) {
        return Stream.<Predicate<Repository>>of(Repository::isMainSecurity, Repository::isPve, Repository::isCeph)
                .map(kind -> apt.repositories().stream().filter(kind).toList())
                .filter(all -> all.stream().allMatch(apt::isPinnedOut))
                .flatMap(List::stream)
                .map(
                        one -> new Fault(
                                FaultId.of("pinned-out", one.name()),
                                "apt does not install the updates from %s: its priority %d is below %s"
                                        .formatted(
                                                one.name(),
                                                one.priority(),
                                                apt.outranking(one)
                                                        .map(base -> "the %d of %s%s"
                                                                .formatted(
                                                                        base.priority(),
                                                                        base.suite(),
                                                                        base.priority() == 990
                                                                                ? ", as with APT::Default-Release"
                                                                                : ""))
                                                        .orElse("the 100 of installed packages")),
                                Severity.HIGH,
                                "remove or correct the default release or the pin; to find it: grep -riE 'Default-Release|^Pin' /etc/apt"))
                .toList();
    }

    /** The fix switches only Proxmox VE and Ceph, not other products such as Proxmox Backup Server. */
    private static String withoutSubscription(Repository one, String choose) {
        String product = one.component().replaceFirst("-enterprise$", "");
        return one.isOfficial() || one.isPve() || product.equals(one.component())
                ? choose
                : "without a subscription, change the entry in %s to the URI http://download.proxmox.com/debian/%s and the component %s-no-subscription"
                        .formatted(one.file(), product, product);
    }

    private static List<Fault> repositories(Apt apt, Policy policy, Predicate<Repository> counts) {
        List<Fault> faults = new ArrayList<>();
        Optional<String> channel = policy.get(PolicyKeys.UPDATES_CHANNEL);
        String choose = channel.map("enable only the %s repositories of Proxmox VE and Ceph"::formatted)
                .orElse("enable the enterprise repositories with a subscription, otherwise only the no-subscription"
                        + " ones; holdfast does that if the policy sets updates.channel");
        if (apt.repositories().stream().noneMatch(Repository::isPve)) {
            faults.add(new Fault(
                    FaultId.of("no-proxmox-repository"), "no Proxmox VE repository is enabled", Severity.HIGH, choose));
        }
        List<Duration> stale = new ArrayList<>();
        List<Repository> counted = apt.repositories().stream().filter(counts).toList();
        for (Repository one : counted) {
            if (apt.hasFailed(one)) {
                faults.add(new Fault(
                        FaultId.of("repository-failed", one.name()),
                        whyFailed(apt, one),
                        isIndispensable(apt, one) ? Severity.HIGH : Severity.MEDIUM,
                        one.isUntrusted()
                                ? "install the repository's current keyring, then show apt's errors: apt-get update"
                                : !one.isEnterprise()
                                        ? UPDATE
                                        : !(one.isOfficial() && channel.equals(Optional.of("enterprise")))
                                                ? withoutSubscription(one, choose)
                                                : apt.lacksCredentials() ? RepositoryFix.SUBSCRIBE : UPDATE));
            } else if (channel.filter(wanted -> RepositoryFix.isOther(one, wanted))
                    .isPresent()) {
                faults.add(new Fault(
                        FaultId.of("other-channel", one.name()),
                        "%s in %s is not the policy's channel".formatted(one.name(), one.file()),
                        Severity.MEDIUM,
                        choose));
            } else if (!one.isFresh() && !one.lacksInRelease()) {
                one.age().ifPresent(stale::add);
            }
        }
        stale.stream()
                .max(Comparator.naturalOrder())
                .ifPresent(
                        age -> faults.add(
                                new Fault(
                                        FaultId.of("lists-stale"),
                                        age.isNegative()
                                                ? "apt's lists are dated in the future"
                                                : "apt's lists were last updated %s ago"
                                                        .formatted(Plural.count(age.toDays(), "day")),
                                        Severity.HIGH,
                                        "update the lists now and daily: apt-get update; systemctl enable --now pve-daily-update.timer")));
        if (apt.hasTaskFailed() && counted.stream().noneMatch(apt::hasFailed)) {
            faults.add(new Fault(
                    FaultId.of("task-failed"),
                    "apt-get update failed in Proxmox VE's last update task",
                    Severity.MEDIUM,
                    UPDATE));
        }
        return faults;
    }

    /** The repositories that have the same cause share one sentence. */
    private static String whyFailed(Apt apt, Repository one) {
        if (one.isUntrusted()) {
            return "apt has no valid key for %s in %s".formatted(one.name(), one.file());
        }
        if (one.isEnterprise() && one.isOfficial() && apt.lacksCredentials()) {
            return "the enterprise repository is enabled without a subscription";
        }
        if (apt.wasNeverUpdated() && !one.isEnterprise()) {
            return "apt has never fetched its package lists";
        }
        return "%s %s in %s%s"
                .formatted(
                        one.age().isEmpty() ? "apt has never fetched" : "the last update did not fetch",
                        one.name(),
                        one.file(),
                        one.isEnterprise() ? ", which requires a subscription" : "");
    }

    /** Whether the node is left without a current list of Proxmox VE or security updates. */
    private static boolean isIndispensable(Apt apt, Repository failed) {
        return (failed.isPve() || failed.isSecurity())
                && apt.repositories().stream()
                        .filter(failed.isPve() ? Repository::isPve : Repository::isSecurity)
                        .noneMatch(one -> one.isFresh() && one.isIndexed() && !one.isUntrusted());
    }
}
