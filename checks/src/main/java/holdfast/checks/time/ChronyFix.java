package holdfast.checks.time;

import holdfast.base.text.HostName;
import holdfast.base.text.Names;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.AptLock;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Change.Precondition.Identity;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.ServiceLoads;
import holdfast.remote.remedy.ServiceUnit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The fix that makes chrony the only time daemon, and gives it the policy's servers.
 */
public final class ChronyFix {

    /** chronyd reads this file as its own user, after dropping root privileges. */
    public static final String FILE = TimeState.SOURCES + "/holdfast.sources";

    private static final String CHRONY = "chrony.service";

    /** With iburst, chrony initially polls every two seconds. A slow or distant server needs more than one burst. */
    private static final Duration SETTLE = Duration.ofMinutes(3);

    private static final Duration SERVICE_TIMEOUT = Duration.ofSeconds(40);

    /** Two packages at most, from a mirror that may be slow. */
    private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(5);

    /** The other time daemons. At most one of them is installed, because their packages conflict. */
    private static final List<String> OTHER_DAEMONS = List.of("systemd-timesyncd", "ntpsec", "ntp", "openntpd");

    /** The modification time of this file is the time of the installation. */
    private static final String INSTALL_MARKER = "/var/lib/holdfast/.chrony-installed";

    private static final String APT = "apt-get -qq -o DPkg::Lock::Timeout=60 -o Dpkg::Options::=--force-confold";

    /**
     * Debian's configuration lets chrony step the clock in its first three updates. HA and Ceph treat a step as a
     * fault, so on a member chrony may only slew (chronyc(1) makestep, no updates).
     */
    private static final String SLEW = "{ [ ! -e /etc/corosync/corosync.conf ] || chronyc makestep 1 0 >/dev/null; }";

    private static final Change.Reload RELOAD = new Change.Reload(
                    SLEW + " && chronyc reload sources", "reload the chrony sources", ServiceLoads.NONE)
            .manual("chronyc reload sources")
            .keepingVote();

    /** The template has no options, so a rewrite would drop those that were added to its lines. */
    static final Change.Precondition KEEPS_AUTHENTICATION = Change.Precondition.unused(
            "[ ! -e '%1$s' ] || awk '{ sub(/#.*/, \"\") } $1 == \"server\" && /[ \\t](nts|key)([ \\t]|$)/ { print $2 }' '%1$s'"
                    .formatted(FILE),
            "the fix rewrites %s, which could end the authentication of these time servers".formatted(FILE),
            "move their lines to a file of your own in %s, whose name ends with .sources".formatted(TimeState.SOURCES));

    private static final Pattern SERVER = Pattern.compile("(?m)^server (?<name>\\S+)");

    /** A running chrony has used up the updates in which it may step the clock, so they are granted again. */
    private static final String STEP_AGAIN =
            "{ [ -e /etc/corosync/corosync.conf ] || chronyd -p | grep -i '^makestep ' | tail -n 1 | xargs -r chronyc >/dev/null; }";

    /**
     * Simulates the installation first, and stops if apt would remove any other package. A failed update does not stop
     * the fix: one repository without a subscription causes that, and Debian's repositories are still read.
     */
    private static final String INSTALL_COMMAND = AptLock.WAIT
            + """
            export LC_ALL=C DEBIAN_FRONTEND=noninteractive
            apt-cache policy chrony | grep -q 'Candidate: [^(]' || @APT@ update
            plan=$(@APT@ -s --no-install-recommends --no-upgrade install chrony) || exit 1
            printf '%s\\n' "$plan" | awk '$1 == "Remv" && $2 !~ /^(systemd-timesyncd|ntp|ntpsec|openntpd)$/ { print "apt would remove " $2; bad = 1 } END { exit bad }' || exit 1
            @APT@ -y --no-install-recommends --no-upgrade install chrony -o APT::Get::Purge=false || exit 1
            mkdir -p /var/lib/holdfast && touch @MARK@ || exit 1
            systemctl unmask -q chrony.service && systemctl enable -q chrony.service && systemctl start chrony.service && @SLEW@""".replace("@APT@", APT).replace("@MARK@", INSTALL_MARKER).replace("@SLEW@", SLEW);

    private static final String QUERIES = "sntp() (\n%s)\n%s"
            .formatted(
                    Perl.command(PerlScript.beside(ChronyFix.class, "sntp.pl")),
                    ScriptFile.beside(ChronyFix.class, "clock.sh"));

    private static final Duration SOURCE_WAIT = Duration.ofSeconds(60);

    /**
     * A step changes the time of the boot, as computed from the uptime. It follows the selection of a reachable source;
     * "chronyc waitsync" would accept the lost one.
     */
    private static final String REPORT_STEP = """
            booted() { awk -v now="$(date +%s.%N)" '{ printf "%.2f", now - $1 }' /proc/uptime; }
            before=$(booted)
            (@COMMAND@) || exit
            for _ in $(seq @TRIES@); do chronyc -c -n sources 2>/dev/null | grep -Eq '^.,[*],([^,]*,){3}[1-7]' && break; sleep 1; done
            awk -v a="$before" -v b="$(booted)" 'BEGIN { s = b - a; if (s * s > 0.25)
                printf "@note chrony stepped the clock %s by %.1f s, which neither rollback nor undo reverses\\n", (s < 0 ? "back" : "forward"), (s < 0 ? -s : s) }'""".replace("@TRIES@", Long.toString(SOURCE_WAIT.toSeconds()));

    /**
     * The model of the sources template.
     *
     * @param servers host names or addresses, at least one
     */
    public record Sources(List<HostName> servers) {
        public Sources {
            servers = List.copyOf(servers);
        }
    }

    private final TimeState state;
    private final Reading<ClockOffset> clock;
    private final List<String> servers;
    private final Optional<Remedy.Refused> firewall;
    private final List<Change> changes = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    private ChronyFix(Synchronized.Facts facts, List<String> servers) {
        this.state = facts.state();
        this.clock = facts.clock();
        this.servers = servers;
        this.firewall = FirewallObstacle.of(facts, servers);
    }

    private static Optional<Remedy> invalidServer(Policy policy) {
        return policy.get(PolicyKeys.TIME_SERVERS).stream()
                .filter(server -> !Names.isHost(server))
                .findFirst()
                .map(server -> Remedy.refused(
                        "time.servers contains '%s', which is not a valid host name or address".formatted(server),
                        "correct time.servers in the policy"));
    }

    /** Returns the fix for a node on which chrony is not the only daemon, or is not synchronized. */
    static Remedy of(Synchronized.Facts facts, Policy policy) {
        Optional<Remedy> invalid = invalidServer(policy);
        if (invalid.isPresent()) {
            return invalid.get();
        }
        TimeState state = facts.state();
        if (state.chrony().isOffline()) {
            return TimeObstacles.OFFLINE;
        }
        List<String> servers = policy.get(PolicyKeys.TIME_SERVERS);
        if (state.isSynchronized("chrony")) {
            return new ChronyFix(facts, servers).buildRemedy();
        }

        Optional<Remedy> refusal = noRespondingServer(facts, servers).or(() -> authenticatedFormerServer(state));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        if (!servers.isEmpty()) {
            return new ChronyFix(facts, servers).buildRemedy();
        }
        boolean wouldBeCutOffToo = state.isCutOff() && !state.active().contains("chrony");
        Remedy remedy = wouldBeCutOffToo ? TimeObstacles.cutOff(state) : keepingServers(facts);
        return TimeObstacles.namingUnreadServers(remedy, state.unreadServers());
    }

    /** Refuses if neither chrony's sources nor the policy's servers respond. */
    private static Optional<Remedy> noRespondingServer(Synchronized.Facts facts, List<String> servers) {
        TimeState state = facts.state();
        boolean hasRespondingSource = state.chrony().polled().stream().anyMatch(TimeState.PolledSource::responds);
        if (hasRespondingSource || facts.trial().gotResponse()) {
            return Optional.empty();
        }
        boolean isSilent = state.active().contains("chrony") || state.isCutOff();
        return FirewallObstacle.of(facts, servers)
                .filter(_ -> isSilent)
                .<Remedy>map(refusal -> refusal)
                .or(() -> TimeObstacles.ofNameServers(state.diagnosis(), servers))
                .or(() -> TimeObstacles.ofTrial(facts, servers));
    }

    private static Optional<Remedy> authenticatedFormerServer(TimeState state) {
        return state.formerServers().orElse(List.of()).stream()
                .filter(FormerServer::isAuthenticated)
                .findFirst()
                .map(TimeObstacles::authenticatedServer);
    }

    /** Adds the policy's servers to a synchronized daemon. Only chrony loads them without a restart. */
    static Remedy adding(String daemon, Synchronized.Facts facts, Policy policy) {
        Optional<Remedy> invalid = invalidServer(policy);
        if (invalid.isPresent()) {
            return invalid.get();
        }
        List<String> servers = policy.get(PolicyKeys.TIME_SERVERS);
        if (!daemon.equals("chrony")) {
            return TimeObstacles.workingDaemon(daemon, servers);
        }
        Optional<Remedy> unusable =
                TimeObstacles.ofConfiguration(facts.state().chrony()).or(() -> TimeObstacles.ofTrial(facts, servers));
        if (unusable.isPresent()) {
            return unusable.get();
        }
        // chrony lists a name also before it has resolved.
        String patterns = servers.stream()
                .map(server -> " -e " + Shell.quote("," + server + ","))
                .collect(Collectors.joining());
        Change isLoaded = new Change.Verify(
                "chronyc -c -N sources -a | grep -qF%s || { echo 'chrony has not loaded the new time servers'; exit 1; }"
                        .formatted(patterns));
        return new ChronyFix(facts, servers).buildReload(List.of(isLoaded, KEEPS_AUTHENTICATION));
    }

    /** Replaces the servers in the present {@link #FILE} of a running chrony. An empty policy keeps them. */
    static Optional<Remedy> replacing(String text, Synchronized.Facts facts, Policy policy) {
        List<String> listed = policy.get(PolicyKeys.TIME_SERVERS);
        List<String> servers = listed.isEmpty() ? serversIn(text) : listed;
        if (servers.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new ChronyFix(facts, servers).buildReload(List.of()));
    }

    private static List<String> serversIn(String text) {
        return SERVER.matcher(text)
                .results()
                .map(line -> line.group("name"))
                .distinct()
                .toList();
    }

    /** Loads the servers into a running chrony, if they agree with the clock. */
    private Remedy buildReload(List<Change> safeguards) {
        addValidatedSources();
        changes.add(RELOAD);
        changes.addAll(safeguards);
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new)).settlingWithin(SETTLE);
        return steps.given(Change.Precondition.keeps(
                clockScript("replacement_obstacle"),
                "the new time servers may not keep the clock synchronized",
                new TimeObstacles(steps, /* isRunning= */ true, /* ignoresServers= */ false, List.of(), firewall)));
    }

    /** Without servers in the policy, chrony takes over those of the daemons that it replaces. */
    private static Remedy keepingServers(Synchronized.Facts facts) {
        if (facts.state().formerServers() instanceof Reading.Unknown(var why)) {
            return Remedy.refused(
                    "the node's current time servers could not be read: " + why, TimeObstacles.LIST_SERVERS);
        }
        List<FormerServer> former = facts.state().formerServers().orThrow();
        for (FormerServer server : former) {
            if (!Names.isHost(server.name())) {
                return TimeObstacles.invalidFormerServer(server);
            }
        }
        List<String> names = former.stream().map(FormerServer::name).distinct().toList();
        return new ChronyFix(facts, names).buildRemedy();
    }

    /** Collects the changes and notes, so each instance calls it only once. */
    private Remedy buildRemedy() {
        if (state.chrony().installed()) {
            Optional<Remedy> refusal = obstacleOfInstalledChrony();
            if (refusal.isPresent()) {
                return refusal.get();
            }
            addSwitchToChrony();
        } else {
            addInstallation();
        }
        noteFormerServers();
        if (state.active().stream().anyMatch(daemon -> daemon.contains("ntp"))) {
            changes.add(
                    Change.Precondition.unused(
                            clockScript("other_clients"),
                            "chrony would replace the daemon that serves time to other hosts, and serves none by default",
                            "point them to another server, or install chrony manually and add 'allow NETWORK' to /etc/chrony/chrony.conf"));
        }
        if (!isSynchronized()) {
            changes.add(Change.Precondition.ends(
                            "the steady clock of the node and its running containers (neither rollback nor undo reverses a step)",
                            clockScript("step"))
                    .identifiedBy(Identity.of(List.of("the steady clock"))));
        }
        if (writesSources()) {
            changes.add(KEEPS_AUTHENTICATION);
        }
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new)).settlingWithin(SETTLE);
        for (String note : notes) {
            steps = steps.noting("%s", note);
        }
        return isSynchronized() ? steps : unlessObstructed(steps);
    }

    private void noteFormerServers() {
        List<String> kept = new ArrayList<>();
        List<String> dropped = new ArrayList<>();
        for (FormerServer server : state.formerServers().orElse(List.of())) {
            boolean isKept = writesSources() && servers.contains(server.name());
            if (isKept) {
                kept.add(server.describe());
            } else {
                dropped.add(server.describe());
            }
        }
        if (!dropped.isEmpty()) {
            notes.add("chrony does not take over these time servers: " + Plural.list(dropped, 8));
        }
        if (!kept.isEmpty()) {
            notes.add("chrony takes over these time servers: " + Plural.list(kept, 8));
        }
    }

    private Remedy.Steps unlessObstructed(Remedy.Steps steps) {
        boolean ignoresServers = !servers.isEmpty() && !writesSources();
        return steps.given(Change.Precondition.keeps(
                clockScript("obstacle"),
                "the clock would not be synchronized within three minutes",
                new TimeObstacles(steps, isRunning(), ignoresServers, manualSlewSteps(), firewall)));
    }

    private List<CharSequence> manualSlewSteps() {
        List<CharSequence> steps = new ArrayList<>();
        if (!state.chrony().installed()) {
            steps.add(
                    "a new chrony can step the clock, so install it while the node runs no guests, HA or Ceph services: apt install chrony");
        }
        if (writesSources()) {
            steps.add(
                    "add the servers: printf 'server %%s iburst\\n' %s >%s".formatted(String.join(" ", servers), FILE));
        }
        if (state.chrony().installed() && !isRunning()) {
            String start = unit().start(SERVICE_TIMEOUT).manual() + TimeObstacles.WITHOUT_STEP;
            steps.add("start chrony without stepping the clock: " + start);
        } else {
            steps.add(TimeObstacles.RESTART);
        }
        steps.add("wait until chrony has slewed the clock: chronyc tracking");
        return steps;
    }

    /** Calls a function of {@code clock.sh}. */
    private String clockScript(String function) {
        String newServers = writesSources() ? String.join(" ", servers) : "";
        String estimate =
                clock.map(offset -> Long.toString(correctionSeconds(offset))).orElse("");
        return "servers=%s own_file=%s estimate=%s\n%s%s"
                .formatted(Shell.quote(newServers), FILE, Shell.quote(estimate), QUERIES, function);
    }

    /** An offset within the uncertainty of the reading needs no correction. */
    private static long correctionSeconds(ClockOffset offset) {
        return Math.abs(offset.millis()) > offset.uncertaintyMillis() ? Math.round(-offset.millis() / 1000) : 0;
    }

    /** Makes the command that activates chrony's sources wait for them, and report a step of the clock. */
    private static Change.Run reportingStep(Change.Run run) {
        return new Change.Run(
                        REPORT_STEP.replace("@COMMAND@", run.command()),
                        run.purpose(),
                        run.undo(),
                        run.touches(),
                        run.limit().plus(SOURCE_WAIT),
                        run.manual())
                .declaring(run.effects());
    }

    /** Refuses if chronyd rejects its configuration, or if it runs unsynchronized and cannot be given other servers. */
    private Optional<Remedy> obstacleOfInstalledChrony() {
        TimeState.Chrony chrony = state.chrony();
        if (isSynchronized()) {
            return Optional.empty();
        }
        if (!chrony.readsSources().isKnown()) {
            return TimeObstacles.ofConfiguration(chrony);
        }
        if (!isRunning()) {
            return Optional.empty();
        }
        return servers.isEmpty()
                ? Optional.of(TimeObstacles.withoutServers(chrony, state.diagnosis()))
                : TimeObstacles.ofConfiguration(chrony);
    }

    /** For an installed chrony: adds servers if it has no source, stops the other daemons, and starts chrony. */
    private void addSwitchToChrony() {
        if (!isSynchronized() && !servers.isEmpty()) {
            addServers();
        }
        for (String daemon : state.active()) {
            ServiceUnit other = state.units().get(daemon);
            if (other != null && !daemon.equals("chrony")) {
                changes.add(other.stop(SERVICE_TIMEOUT));
            }
        }
        if (!isRunning()) {
            changes.add(reportingStep(startWithoutStep()));
        }
    }

    private void addServers() {
        if (!state.chrony().readsSources().orThrow()) {
            notes.add(
                    "the chrony configuration does not include %s, so chrony starts with its existing sources and without time.servers"
                            .formatted(TimeState.SOURCES));
            return;
        }
        addValidatedSources();
        if (isRunning()) {
            addReload();
        }
    }

    /** chronyd responds with "200 OK" even for a file that it cannot use, so the file is validated separately first. */
    private void addValidatedSources() {
        changes.add(sourcesFile());
        changes.add(
                new Change.Validate("chronyd -p -f %s >/dev/null".formatted(FILE), "the new time sources").manual(""));
        changes.add(new Change.Validate("chronyd -p >/dev/null", "the complete chrony configuration"));
    }

    private Change sourcesFile() {
        List<HostName> names = servers.stream().map(HostName::new).toList();
        return new Change.WriteFile(FILE, "time/holdfast.sources", new Sources(names));
    }

    private void addReload() {
        String command = STEP_AGAIN + " && " + RELOAD.command();
        changes.add(reportingStep(
                new Change.Run(command, "wait for the new time sources", "", List.of(), SERVICE_TIMEOUT, "")));
        changes.add(RELOAD);
    }

    private Change.Run startWithoutStep() {
        Change.Run start = unit().start(SERVICE_TIMEOUT);
        return new Change.Run(
                        start.command() + " && " + SLEW, start.purpose(), start.undo(), start.touches(), start.limit())
                .declaring(start.effects())
                .manual(start.manual());
    }

    /** Debian's package enables and starts the service, and apt removes the conflicting daemon. */
    private void addInstallation() {
        List<String> replaced = OTHER_DAEMONS.stream()
                .filter(name -> state.chrony().packages().get(name) == TimeState.PackageStatus.INSTALLED)
                .toList();
        if (!servers.isEmpty()) {
            // The directory does not exist yet, and the package adopts it.
            changes.add(sourcesFile());
            notes.add("chrony's default configuration also uses Debian's NTP pool, if it can be reached");
        } else {
            notes.add(
                    "the policy sets no time.servers, so chrony uses Debian's NTP pool, which requires outbound internet access on UDP port 123");
        }
        changes.add(AptLock.USABLE);
        changes.add(reportingStep(installation(replaced)));
        notes.add(
                "packages are installed from the node's repositories, and nothing is removed except other time daemons");
        if (!replaced.isEmpty()) {
            notes.add("undo reinstalls %s from the same repositories".formatted(String.join(", ", replaced)));
        }
    }

    private Change.Run installation(List<String> replaced) {
        String purpose =
                replaced.isEmpty() ? "install chrony" : "install chrony, replacing " + String.join(", ", replaced);
        List<Effect> effects = new ArrayList<>(List.of(Effect.Kind.PACKAGE.of("chrony"), Effect.unit(CHRONY)));
        for (String name : replaced) {
            effects.add(Effect.Kind.PACKAGE.of(name).reversed());
            effects.add(Effect.unit(name));
        }
        return new Change.Run(INSTALL_COMMAND, purpose, undoCommand(replaced), List.of(), INSTALL_TIMEOUT)
                .declaring(List.copyOf(effects))
                .manual("apt install chrony");
    }

    private String undoCommand(List<String> replaced) {
        // Preserve what existed before the installation: the configuration of a previously removed chrony.
        boolean hadConfiguration = state.chrony().packages().get("chrony") == TimeState.PackageStatus.CONFIG_FILES;
        StringBuilder undo = new StringBuilder(AptLock.WAIT + AptLock.RECOVERY + AptLock.KEEPING_DATA)
                .append(
                        "export LC_ALL=C DEBIAN_FRONTEND=noninteractive; recover_dpkg chrony %s && keeping_data %s chrony "
                                .formatted(String.join(" ", replaced), INSTALL_MARKER));
        if (replaced.isEmpty()) {
            return undo.append(APT)
                    .append(hadConfiguration ? " -y remove chrony" : " -y purge chrony")
                    .toString();
        }
        undo.append(APT)
                .append(hadConfiguration ? " -y" : " -y --purge")
                .append(" --no-install-recommends install ")
                .append(String.join(" ", replaced));
        for (String name : replaced) {
            ServiceUnit unit = state.units().get(name);
            if (unit != null) {
                undo.append(" && ").append(unit.restore());
            }
        }
        return undo.toString();
    }

    private ServiceUnit unit() {
        return state.units().getOrDefault("chrony", new ServiceUnit(CHRONY, "", "", "", false));
    }

    /** Whether the changes that were added so far write {@link #FILE}. */
    private boolean writesSources() {
        return changes.stream().anyMatch(Change.WriteFile.class::isInstance);
    }

    private boolean isRunning() {
        return state.active().contains("chrony");
    }

    private boolean isSynchronized() {
        return state.isSynchronized("chrony");
    }
}
