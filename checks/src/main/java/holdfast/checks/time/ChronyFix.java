package holdfast.checks.time;

import holdfast.change.Change;
import holdfast.change.Remedy;
import holdfast.change.ServiceUnit;
import holdfast.policy.Policy;
import holdfast.probe.Reading;
import holdfast.text.HostName;
import holdfast.text.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The fix that makes chrony the only time daemon, and adds the policy's servers if chrony is not synchronized to
 * another source.
 */
public final class ChronyFix {

    /** chronyd reads this file as its own user, after dropping root privileges. */
    public static final String FILE = TimeState.SOURCES + "/holdfast.sources";

    private static final String CHRONY = "chrony.service";

    /** With iburst, chrony initially polls every two seconds. A slow or distant server needs more than one burst. */
    private static final Duration SETTLE = Duration.ofMinutes(3);

    private static final Duration SERVICE = Duration.ofSeconds(40);

    /** Two packages at most, from a mirror that may be slow. */
    private static final Duration INSTALL = Duration.ofMinutes(3);

    /** The other time daemons. At most one of them is installed, because their packages conflict. */
    private static final List<String> OTHERS = List.of("systemd-timesyncd", "ntpsec", "ntp", "openntpd");

    private static final String APT = "apt-get -qq -o DPkg::Lock::Timeout=60 -o Dpkg::Options::=--force-confold";

    /**
     * Debian's configuration lets chrony step the clock in its first three updates. HA and Ceph treat a step as a
     * fault, so on a member chrony may only slew (chronyc(1) makestep, no updates).
     */
    private static final String SLEW = "{ [ ! -e /etc/corosync/corosync.conf ] || chronyc makestep 1 0 >/dev/null; }";

    /**
     * Simulates the installation first, and stops if apt would remove any other package. A failed update does not stop
     * the fix: one repository without a subscription causes that, and Debian's repositories are still read.
     */
    private static final String INSTALL_COMMAND = """
            export LC_ALL=C DEBIAN_FRONTEND=noninteractive
            apt-cache policy chrony | grep -q 'Candidate: [^(]' || @APT@ update
            plan=$(@APT@ -s --no-install-recommends --no-upgrade install chrony) || exit 1
            printf '%s\\n' "$plan" | awk '$1 == "Remv" && $2 !~ /^(systemd-timesyncd|ntp|ntpsec|openntpd)$/ { print "apt would remove " $2; bad = 1 } END { exit bad }' || exit 1
            @APT@ -y --no-install-recommends --no-upgrade install chrony || exit 1
            systemctl unmask -q chrony.service && systemctl enable -q chrony.service && systemctl start chrony.service && @SLEW@""".replace("@APT@", APT).replace("@SLEW@", SLEW);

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

    private final TimeState facts;
    private final List<String> servers;
    private final List<Change> changes = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    private ChronyFix(TimeState facts, List<String> servers) {
        this.facts = facts;
        this.servers = servers;
    }

    static Remedy of(TimeState facts, Policy policy) {
        for (String server : policy.time().servers()) {
            if (!Names.isHost(server)) {
                return Remedy.refused(
                        "time.servers contains '%s', which is not a valid host name or address".formatted(server),
                        "correct time.servers in the policy");
            }
        }
        return new ChronyFix(facts, policy.time().servers()).remedy();
    }

    private Remedy remedy() {
        if (facts.chrony().installed()) {
            Optional<Remedy> refused = useOnlyChrony();
            if (refused.isPresent()) {
                return refused.get();
            }
        } else {
            install();
        }
        notes.add(
                "on a cluster member, chrony slews the clock by at most 5 seconds per minute: if the offset exceeds 15 seconds, the fix times out and is rolled back");
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new)).settlingWithin(SETTLE);
        for (String note : notes) {
            steps = steps.noting("%s", note);
        }
        return steps;
    }

    /** For an installed chrony: stops the other daemons, starts chrony, and adds servers if it has no source. */
    private Optional<Remedy> useOnlyChrony() {
        ServiceUnit chrony = facts.units().getOrDefault("chrony", new ServiceUnit(CHRONY, "", "", "", false));
        boolean runs = facts.active().contains("chrony");
        if (runs && !isSynchronized() && servers.isEmpty()) {
            return Optional.of(Remedy.refused(
                    "chrony is running but cannot reach or trust its sources, and the policy lists no others",
                    "list NTP servers in the policy, for example: time: { servers: [ntp.example.com] }",
                    "or allow UDP port 123 to the current sources: chronyc -n sources"));
        }
        if (!isSynchronized() && !servers.isEmpty()) {
            switch (facts.chrony().readsSources()) {
                case Reading.Unknown<Boolean>(var why) -> {
                    return Optional.of(Remedy.refused(
                            "chronyd rejects its configuration: " + why,
                            "fix the line that this command reports: chronyd -p"));
                }
                case Reading.Known<Boolean>(var reads)
                when !reads && runs -> {
                    return Optional.of(Remedy.refused(
                            "the chrony configuration does not include %s, so a file there would have no effect"
                                    .formatted(TimeState.SOURCES),
                            "add the line 'sourcedir %s' to /etc/chrony/chrony.conf".formatted(TimeState.SOURCES),
                            "systemctl restart chrony"));
                }
                case Reading.Known<Boolean>(var reads)
                when !reads ->
                    notes.add(
                            "the chrony configuration does not include %s, so chrony starts with its existing sources and without time.servers"
                                    .formatted(TimeState.SOURCES));
                case Reading.Known<Boolean>(var reads) -> sources(runs);
            }
        }
        for (String daemon : facts.active()) {
            ServiceUnit other = facts.units().get(daemon);
            if (other != null && !daemon.equals("chrony")) {
                changes.add(other.stop(SERVICE));
            }
        }
        if (!runs) {
            Change.Run start = chrony.start(SERVICE);
            changes.add(new Change.Run(
                            start.command() + " && " + SLEW,
                            start.purpose(),
                            start.undo(),
                            start.touches(),
                            start.limit())
                    .manual(start.manual()));
        }
        return Optional.empty();
    }

    /** chronyd responds with "200 OK" even for a file that it cannot use, so the file is validated separately first. */
    private void sources(boolean runs) {
        changes.add(new Change.WriteFile(
                FILE,
                "time/holdfast.sources",
                new Sources(servers.stream().map(HostName::new).toList())));
        changes.add(
                new Change.Validate("chronyd -p -f %s >/dev/null".formatted(FILE), "the new time sources").manual(""));
        changes.add(new Change.Validate("chronyd -p >/dev/null", "the complete chrony configuration"));
        if (runs) {
            changes.add(new Change.Reload(SLEW + " && chronyc reload sources", "reload the chrony sources")
                    .manual("chronyc reload sources"));
        }
    }

    /** Debian's package enables and starts the service, and apt removes the conflicting daemon. */
    private void install() {
        List<String> replaced = OTHERS.stream()
                .filter(name -> "installed".equals(facts.chrony().packages().get(name)))
                .toList();
        if (!servers.isEmpty()) {
            // The directory does not exist yet, and the package adopts it.
            changes.add(new Change.WriteFile(
                    FILE,
                    "time/holdfast.sources",
                    new Sources(servers.stream().map(HostName::new).toList())));
        } else {
            notes.add(
                    "the policy sets no time.servers, so chrony uses Debian's NTP pool, which requires outbound internet access on UDP port 123");
        }
        changes.add(new Change.Run(
                        INSTALL_COMMAND,
                        replaced.isEmpty()
                                ? "install chrony"
                                : "install chrony, replacing " + String.join(", ", replaced),
                        uninstall(replaced),
                        List.of(),
                        INSTALL)
                .manual("apt install chrony"));
        notes.add(
                "packages are installed from the node's repositories, and nothing is removed except other time daemons");
        if (!replaced.isEmpty()) {
            notes.add("undo reinstalls %s from the same repositories".formatted(String.join(", ", replaced)));
        }
    }

    private String uninstall(List<String> replaced) {
        // Preserve what existed before the installation: the configuration of a previously removed chrony.
        boolean left = "config-files".equals(facts.chrony().packages().get("chrony"));
        // Complete an interrupted installation first, because apt does nothing until then.
        StringBuilder undo = new StringBuilder(
                "export LC_ALL=C DEBIAN_FRONTEND=noninteractive; dpkg --force-confold --configure -a && ");
        if (replaced.isEmpty()) {
            return undo.append(APT)
                    .append(left ? " -y remove chrony" : " -y purge chrony")
                    .toString();
        }
        undo.append(APT)
                .append(left ? " -y" : " -y --purge")
                .append(" --no-install-recommends install ")
                .append(String.join(" ", replaced));
        for (String name : replaced) {
            ServiceUnit unit = facts.units().get(name);
            if (unit != null) {
                undo.append(" && ").append(unit.restore());
            }
        }
        return undo.toString();
    }

    private boolean isSynchronized() {
        return facts.statuses().get("chrony") instanceof Reading.Known<TimeState.DaemonStatus>(var status)
                && status.isSynchronized();
    }
}
