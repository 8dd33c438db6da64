package holdfast.checks.updates;

import holdfast.audit.check.Check;
import holdfast.audit.check.ExtendedCheck;
import holdfast.audit.check.Verdict;
import holdfast.base.template.Snippet;
import holdfast.base.text.Plural;
import holdfast.base.text.Printable;
import holdfast.model.fact.linux.PackageFact;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.AptLock;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.ServiceUnit;
import holdfast.remote.remedy.UndoScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Adds the fix to hse.unattended-upgrades. The plan queries the node, which prints these lines:
 *
 * <ul>
 *   <li>{@code settings FILE} for each file with the owner's settings
 *   <li>{@code timer NAME ACTIVE ENABLED} for apt's two timers
 *   <li>{@code installed} if the package is, and {@code security} if apt has Debian's security repository
 *   <li>{@code excluded NAME} for each package that an unattended run must not upgrade
 * </ul>
 */
public final class UnattendedUpgrades extends ExtendedCheck {

    public static final String ID = "hse.unattended-upgrades";

    /** apt reads it last. */
    public static final String FILE = "/etc/apt/apt.conf.d/zz-holdfast-unattended-upgrades";

    private static final String PACKAGE = "unattended-upgrades";
    private static final List<String> TIMERS = List.of("apt-daily.timer", "apt-daily-upgrade.timer");
    public static final Snippet TEMPLATE = new Snippet("updates/unattended-upgrades.conf", FILE, ID, Settings.class);

    private static final String FUNCTIONS = ScriptFile.beside(UnattendedUpgrades.class, "unattended-upgrades.sh");
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** The starts of names, which also cover packages and library versions that the node does not know yet. */
    private static final List<String> PREFIXES = List.of(
            "proxmox-",
            "libproxmox-",
            "pve-",
            "libpve-",
            "qemu-server",
            "linux-",
            "intel-microcode",
            "amd64-microcode",
            "corosync",
            "libcorosync",
            "libcfg",
            "libcmap",
            "libcpg",
            "libquorum",
            "libvotequorum",
            "libknet",
            "libnozzle",
            "libqb",
            "ceph",
            "libceph",
            "librados",
            "librbd",
            "librgw",
            "zfs",
            "libzfs",
            "libzpool",
            "libnvpair",
            "libuutil",
            "openvswitch",
            "frr");

    private static final String HAS_PACKAGE_STATE = "dpkg -s %s >/dev/null 2>&1".formatted(PACKAGE);

    /** The removal of the package leaves its service running. */
    private static final String STOP_HELPER =
            "! systemctl is-active -q unattended-upgrades.service || systemctl stop unattended-upgrades.service";

    /** Only holdfast's file then enables the runs. A rollback removes it first, so the defaults never apply. */
    private static final Change NO_DEFAULT_RUNS = new Change.Run(
                    AptLock.WAIT + HAS_PACKAGE_STATE
                            + " || echo 'unattended-upgrades unattended-upgrades/enable_auto_updates boolean false' | debconf-set-selections",
                    "keep the package from enabling its default settings",
                    new UndoScript(
                                    "reset the settings of the package, and stop its service",
                                    HAS_PACKAGE_STATE
                                            + " || { echo PURGE | debconf-communicate unattended-upgrades >/dev/null; "
                                            + STOP_HELPER + "; }")
                            .text(),
                    List.of(),
                    Duration.ofMinutes(3))
            .manual("");

    private static final Change DRY_RUN = new Change.Run(
                    AptLock.WAIT + FUNCTIONS + "dry_run",
                    "verify the selection with a dry run, which downloads the pending security updates",
                    "",
                    List.of(),
                    Duration.ofMinutes(5))
            // The program creates this file empty if it is missing.
            .declaring(Effect.Kind.FILE.of(RepositoryFix.LIST))
            .manual("unattended-upgrade --dry-run --verbose");

    /** A package name or its start, as a regular expression. */
    public record NamePattern(String text) implements Printable {
        public NamePattern {
            if (!text.matches("[a-z0-9.-]+")) {
                throw new IllegalArgumentException("not a valid pattern for package names");
            }
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /**
     * The model of the template.
     *
     * @param prefixes the starts of the names of packages that must not be upgraded
     * @param packages the names of further such packages
     */
    public record Settings(List<NamePattern> prefixes, List<NamePattern> packages) {
        public Settings {
            prefixes = List.copyOf(prefixes);
            packages = List.copyOf(packages);
        }
    }

    public UnattendedUpgrades(Check.OfNode<?> conditions) {
        super(conditions);
    }

    @Override
    protected List<Probe<?>> furtherProbes(Policy policy) {
        return List.of();
    }

    @Override
    protected Verdict extend(Verdict verdict, Source source, Policy policy) {
        if (!(verdict instanceof Verdict.Fail failure)) {
            return verdict;
        }
        // These steps are the advice of a scan. The plan replaces them with those for the node.
        Remedy.Steps typical = steps(List.of(), List.of(), /* isInstalled= */ false);
        return failure.remedy(typical.given(Change.Precondition.keeps(
                FUNCTIONS + "survey " + FILE, "apt's settings could be overridden", UnattendedUpgrades::planned)));
    }

    private static Remedy planned(List<String> lines) {
        List<String> reasons = new ArrayList<>();
        List<String> advice = new ArrayList<>();
        List<String> files = values(lines, "settings");
        if (!files.isEmpty()) {
            reasons.add("the fix could override your own settings for automatic updates in " + Plural.list(files, 10));
            advice.add(
                    "in these files, remove the settings of APT::Periodic and Unattended-Upgrade, except for Package-Blacklist and those for mail");
        }
        List<ServiceUnit> timers = timers(lines);
        for (ServiceUnit timer : timers) {
            if (timer.isMasked()) {
                reasons.add(timer.id() + " is masked");
                advice.add("systemctl unmask " + timer.id());
            }
        }
        if (!lines.contains("security")) {
            reasons.add("apt has no package list with the label Debian-Security, so nothing would be installed");
            advice.add("enable Debian's security repository, then run: apt-get update");
        }
        return reasons.isEmpty()
                ? steps(values(lines, "excluded"), timers, lines.contains("installed"))
                : new Remedy.Refused(reasons, Advice.listOf(advice), Optional.empty(), Optional.empty());
    }

    private static List<String> values(List<String> lines, String key) {
        return lines.stream()
                .filter(line -> line.startsWith(key + " "))
                .map(line -> line.substring(key.length() + 1))
                .toList();
    }

    private record TimerRow(String name, String active, String unitFile) {}

    private static List<ServiceUnit> timers(List<String> lines) {
        List<ServiceUnit> timers = new ArrayList<>();
        for (String row : values(lines, "timer")) {
            List<String> words = List.of(row.split(" ", -1));
            if (words.size() == 3 && TIMERS.contains(words.getFirst())) {
                TimerRow timer = RowFormat.of(TimerRow.class, words);
                timers.add(
                        new ServiceUnit(timer.name(), "loaded", timer.active(), timer.unitFile(), /* linked= */ false));
            }
        }
        return timers;
    }

    private static Remedy.Steps steps(List<String> excluded, List<ServiceUnit> timers, boolean isInstalled) {
        List<Change> changes = new ArrayList<>();
        changes.add(new Change.WriteFile(
                FILE,
                "updates/unattended-upgrades.conf",
                new Settings(PREFIXES.stream().map(NamePattern::new).toList(), withoutPrefix(excluded))));
        changes.add(new Change.Validate("apt-config dump >/dev/null", "apt's configuration").manual(""));
        changes.add(RepositoryFix.update(/* changesSources= */ false));
        if (!isInstalled) {
            changes.add(PackageFact.installable(PACKAGE));
            changes.add(NO_DEFAULT_RUNS);
            // The package's script creates this file, so dpkg does not list it.
            changes.add(PackageFact.install(PACKAGE)
                    .declaring(
                            Effect.Kind.PACKAGE.of(PACKAGE),
                            Effect.Kind.FILE.of("/etc/apt/apt.conf.d/50unattended-upgrades")));
        }
        changes.add(AptLock.USABLE);
        changes.add(DRY_RUN);
        for (ServiceUnit timer : timers) {
            if (!timer.isActive() || !timer.unitFile().equals("enabled")) {
                changes.add(timer.start(LIMIT));
            }
        }
        changes.replaceAll(Change::keepingVote);
        return Remedy.steps(changes.toArray(Change[]::new))
                .noting(
                        "Debian's security updates are then installed every day, and can restart their services; an undo does not revert them");
    }

    private static List<NamePattern> withoutPrefix(List<String> excluded) {
        List<NamePattern> patterns = new ArrayList<>();
        for (String name : excluded) {
            if (name.matches("[a-z0-9][a-z0-9+.-]*") && PREFIXES.stream().noneMatch(name::startsWith)) {
                // In a regular expression, a dot also matches a plus sign.
                patterns.add(new NamePattern(name.replace('+', '.')));
            }
        }
        return patterns;
    }
}
