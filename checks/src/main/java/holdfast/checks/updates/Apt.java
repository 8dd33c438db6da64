package holdfast.checks.updates;

import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What apt knows on a node.
 *
 * @param lastUpdate the time since the last {@code apt update} started
 * @param hasTaskFailed whether that was Proxmox VE's task, and apt reported an error
 * @param unconfigured the number of packages whose installation is incomplete
 * @param pendingCount the number of updates from security and Proxmox repositories
 * @param pending the first of them
 * @param withheld the packages whose pins exclude such an update
 * @param historyStart the first scan of the node in the history
 * @param sinceUpgrade the time since the last upgrade of all packages; read only if updates are pending
 * @param lacksKeyring whether the keyring that the fix refers to is missing
 * @param lacksCredentials whether apt cannot log in to the enterprise repository
 * @param installedCeph the major version of Ceph's services, if they are installed
 * @param brokenHooks the hooks that make apt fail
 */
record Apt(
        List<Repository> repositories,
        Duration lastUpdate,
        boolean hasTaskFailed,
        int unconfigured,
        int pendingCount,
        List<Update> pending,
        List<String> withheld,
        Optional<Instant> historyStart,
        Optional<Duration> sinceUpgrade,
        boolean lacksKeyring,
        boolean lacksCredentials,
        Optional<Integer> installedCeph,
        List<BrokenHook> brokenHooks) {

    /**
     * A pending update.
     *
     * @param firstSeen the first scan that found an update for the installed version
     * @param published a time at which the node's files show that such an update already existed
     */
    record Update(
            String name,
            String installed,
            String candidate,
            Optional<Instant> firstSeen,
            Optional<Instant> published) {}

    private static final Pattern UPDATE = Pattern.compile("(?<name>\\S+) (?<installed>\\S+)\t(?<candidate>\\S+)");

    private static final CacheMode DAILY =
            new CacheMode.Daily(output -> true, CacheMode.Daily.Dating.FIRST_SCAN_WITH_IT);

    static final Probe<Apt> PROBE = probe(Apt::read);

    private static Reading<Apt> read(Output output) {
        if (output.ok()) {
            return Reading.known(parse(output.stdout()));
        }
        return Sections.parse(output.stdout()).section("rejected").isPresent()
                ? Reading.unknown("apt rejects its sources: see updates.possible")
                : Reading.unknown("updates.apt: %s", output.errorMessage());
    }

    /** Returns a probe that shares its command with {@link #PROBE}. */
    static <T> Probe<T> probe(Function<Output, Reading<T>> parser) {
        return Probe.recalling(
                Probe.any(
                                "updates.apt",
                                Perl.command(PerlScript.beside(Apt.class, "apt.pl")),
                                Duration.ofSeconds(60),
                                parser)
                        .withSources(
                                "Repositories and updates: `/etc/apt`, `/var/lib/apt/lists`, `/var/lib/dpkg/status`,"
                                        + " `/var/cache/apt/archives`, `apt-cache policy` and `/var/log/pve/tasks/index`"),
                DAILY);
    }

    static Apt parse(String output) {
        Sections sections = Sections.parse(output).finished();
        List<Instant> times = CacheMode.Daily.firstSeen(sections);
        Map<String, Instant> published = published(sections);
        List<Update> pending = new ArrayList<>();
        for (String line : sections.required(CacheMode.Daily.DATED).lines().toList()) {
            Matcher row = UPDATE.matcher(line);
            if (!row.matches()) {
                throw new IllegalArgumentException("unrecognized update: " + line);
            }
            int position = pending.size() + 1;
            pending.add(new Update(
                    row.group("name"),
                    row.group("installed"),
                    row.group("candidate"),
                    position < times.size() ? Optional.of(times.get(position)) : Optional.empty(),
                    Optional.ofNullable(published.get(row.group("name")))));
        }
        int count = (int) sections.number("pending");
        String task = sections.required("task");
        if (count < pending.size() || (count > 0 && pending.isEmpty()) || !task.matches("ok|failed")) {
            throw new IllegalArgumentException("the output is inconsistent");
        }
        return new Apt(
                sections.required("sources").lines().map(Repository::parse).toList(),
                Duration.ofSeconds(sections.number("started")),
                task.equals("failed"),
                (int) sections.number("unconfigured"),
                count,
                pending,
                sections.section("withheld").stream()
                        .flatMap(section -> section.text().lines())
                        .toList(),
                times.stream().findFirst(),
                sections.section("upgraded").stream()
                        .findAny()
                        .map(_ -> Duration.ofSeconds(sections.number("upgraded"))),
                sections.section("no-keyring").stream().findAny().isPresent(),
                sections.section("no-credentials").stream().findAny().isPresent(),
                sections.section("ceph").stream().findAny().map(section -> (int) sections.number("ceph")),
                BrokenHook.of(sections));
    }

    private record Publication(
            @FieldSyntax("\\S+") String name,
            @FieldSyntax("\\d{1,12}") Instant time) {}

    private static Map<String, Instant> published(Sections sections) {
        Map<String, Instant> times = new HashMap<>();
        if (sections.section("published").isPresent()) {
            sections.rows("published", Publication.class).forEach(row -> times.put(row.name(), row.time()));
        }
        return times;
    }

    /** Whether apt has no list at all, as on a new installation. */
    boolean wasNeverUpdated() {
        return repositories.stream().allMatch(one -> one.age().isEmpty());
    }

    /** The updates that the first scan found, and which can therefore have any age. */
    List<Update> undated() {
        return pending.stream().filter(this::isUndated).toList();
    }

    boolean isUndated(Update update) {
        return update.firstSeen().equals(historyStart);
    }

    /** Returns Debian's own repository for the same release, if apt prefers its versions to the updates in this one. */
    Optional<Repository> outranking(Repository repository) {
        return repositories.stream()
                .filter(one -> one.isBase() && one.component().equals("main") && one.isIndexed())
                .filter(one -> repository.release().isEmpty() || one.release().equals(repository.release()))
                .filter(one -> one.priority() > repository.priority())
                .findFirst();
    }

    /** Whether priorities keep apt from installing its updates. An installed version has the priority 100. */
    boolean isPinnedOut(Repository repository) {
        return repository.priority() < 100
                || (repository.isIndexed() && outranking(repository).isPresent());
    }

    /** Whether the last update did not fetch it, or the next one will not. apt exits with 0 if a server is unreachable. */
    boolean hasFailed(Repository repository) {
        return repository
                        .age()
                        .filter(age -> repository.lacksInRelease() || age.compareTo(lastUpdate) <= 0)
                        .isEmpty()
                || repository.isUntrusted()
                // Other components can be empty, and then have no list.
                || (repository.isPve() && !repository.isIndexed());
    }
}
