package holdfast.checks.firewall;

import holdfast.base.text.Plural;
import holdfast.model.netfilter.ProxmoxChains;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.ServiceLoads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The steps that make edits of the firewall's files take effect. */
record Activation(Enabled.Facts facts, RequiredAccess access) {

    /** The daemon reads its files every ten seconds, and may be slow while the node is busy. */
    private static final Duration SETTLE = Duration.ofSeconds(30);

    /** Reports only the lines about the two files, because much of the other output is noise. */
    private static final Change.Validate COMPILES =
            new Change.Validate("""
            if complaints=$(pve-firewall compile 2>&1 >/dev/null); then
                printf '%s\\n' "$complaints" | awk '
                    /(cluster|host)\\.fw \\(line [0-9]+\\)/ { wrong = named = 1; print; next }
                    named && /^  / { print; next }
                    { named = 0 }
                    END { exit wrong }'
            else
                printf '%s\\n' "$complaints"
                false
            fi""", "the firewall configuration files").manual("pve-firewall compile");

    /**
     * The daemon re-executes itself and loads the files within two seconds instead of ten, while its rules stay active.
     * A rollback can then start that much sooner. The other members load the files at their usual interval.
     */
    private static final Change.Reload RELOAD_NOW =
            new Change.Reload("systemctl try-reload-or-restart pve-firewall", "reload pve-firewall", ServiceLoads.NONE);

    /**
     * A daemon that hangs on {@code /etc/pve} is killed and leaves its rules loaded, so they are unhooked explicitly.
     */
    private static final String UNHOOK =
            "; for t in iptables ip6tables; do for c in INPUT OUTPUT FORWARD; do while $t -D $c -j PVEFW-$c 2>/dev/null; do :; done; done; done";

    /** The checks do not examine every rule that a fix adds, and can pass before a daemon has read the files. */
    static final Change.Verify LOADED =
            new Change.Verify(Perl.command(PerlScript.beside(Activation.class, "loaded.pl")));

    /** As {@link #activated}, for a firewall that filters already. */
    Remedy.Steps reloaded(List<Change> edits) throws FirewallRefusal {
        return activated(edits, Traffic.none());
    }

    /** Completes the edits with the steps that validate, load and reverse them. */
    Remedy.Steps activated(List<Change> edits, Traffic traffic) throws FirewallRefusal {
        refuseRejectedFiles();
        refuseInvalidLines(edits);
        List<Change> changes = new ArrayList<>(edits);
        List<Change> starts = serviceStarts();
        // The services run and the files enable the firewall, but the kernel lacks its rules.
        boolean needsReload = starts.isEmpty() && facts.isEnabledForNode() && !isLoaded();
        if (!changes.isEmpty()) {
            changes.add(COMPILES);
            if (!facts.usesNftables() && !needsReload) {
                changes.add(RELOAD_NOW);
            }
        }
        addRescue(changes);
        changes.addAll(needsReload ? List.of(reload()) : starts);
        if (changes.isEmpty()) {
            String unit = facts.usesNftables() ? "proxmox-firewall" : "pve-firewall";
            throw new FirewallRefusal(
                    "the configuration meets the policy and the services are running, but the rules loaded in the kernel do not match",
                    "find out why the rules are not loaded: journalctl -u %s -n 50".formatted(unit));
        }
        changes.add(LOADED);
        boolean loadsIptablesRules = !facts.usesNftables() && !facts.ipv4().matches(ProxmoxChains::hooked);
        if (loadsIptablesRules && !needsReload && !traffic.settings().isEmpty()) {
            // Added first so that it is undone last, after the daemon has stopped.
            changes.addFirst(KernelSettings.restored(
                    traffic,
                    EnableFirewall.nodeName(access.membership()),
                    access.ownAddress().filter(_ -> access.membership().clustered())));
        }
        Remedy.Steps steps =
                Remedy.steps(changes.toArray(Change[]::new)).guarded().settlingWithin(SETTLE);
        return requiringMembers(steps, changes);
    }

    /** An edit of cluster.fw affects all members. It can proceed without an offline one only if that keeps its access. */
    private Remedy.Steps requiringMembers(Remedy.Steps steps, List<Change> changes) {
        List<Edit> clusterEdits = new ArrayList<>();
        for (Change change : changes) {
            if (change instanceof Change.EditFile file && file.path().equals(EnableFirewall.CLUSTER_FILE)) {
                clusterEdits.add(file.edit());
            }
        }
        if (clusterEdits.isEmpty()) {
            return steps;
        }
        boolean keepsMembers = facts.isClusterEnabled()
                && isLoaded()
                && clusterEdits.stream().allMatch(Activation::onlyChangesClients);
        return steps.needing(keepsMembers ? Remedy.Need.EVERY_ONLINE_MEMBER : Remedy.Need.EVERY_MEMBER);
    }

    /** Whether an edit only admits clients, or removes holdfast's own lines. {@link OutdatedLines} keeps those of members. */
    private static boolean onlyChangesClients(Edit edit) {
        return switch (edit) {
            case FirewallEdit.AddManagement _, FirewallEdit.AddRules _, FirewallEdit.RemoveManagement _ -> true;
            case FirewallEdit.DisableRules disabled ->
                disabled.rules().stream().allMatch(rule -> Mark.of(rule).isPresent());
            default -> false;
        };
    }

    /** The daemon also rejects the timestamp of a trial, but the fix replaces that. */
    private void refuseRejectedFiles() throws FirewallRefusal {
        if (facts.rejection().isPresent() && !facts.usesNftables()) {
            throw new FirewallRefusal(
                    "pve-firewall cannot load its rules: " + facts.rejection().get(),
                    "keep this session open, because the correction activates all pending edits",
                    "correct the rule that the error describes, in /etc/pve/firewall or the node's host.fw, until this no longer prints 'pending changes': pve-firewall status");
        }
        if (facts.rejection().isPresent() && facts.enable() <= 1) {
            throw new FirewallRefusal(
                    "proxmox-firewall rejects its configuration: "
                            + facts.rejection().get(),
                    "do not restart proxmox-firewall or the node, because no rules would be loaded afterward",
                    "keep this session open, and make sure that the IP set 'management' has the admin networks, the members and your own address: the correction activates all pending edits",
                    "correct the files in /etc/pve/firewall or the node's host.fw; if the error names no cause, look for a rule with a deleted security group, and for protection_synflood",
                    "verify that a new login works, and that the error no longer repeats: "
                            + (facts.isProxmoxFirewallActive() ? "" : "systemctl start proxmox-firewall; ")
                            + "journalctl -u proxmox-firewall -f");
        }
    }

    /** {@link #COMPILES} would fail after the edits, and the prediction of access may rely on a rule that has no effect. */
    private void refuseInvalidLines(List<Change> edits) throws FirewallRefusal {
        List<String> lines = facts.ignored().orElse(List.of()).stream()
                .filter(line -> !line.isOfGuest() && !line.isMisplaced())
                .filter(line -> edits.stream().noneMatch(change -> mayCorrect(change, line)))
                .map(IgnoredLine::describe)
                .toList();
        if (!edits.isEmpty() && !lines.isEmpty()) {
            throw new FirewallRefusal("Proxmox VE ignores " + Plural.list(lines, 10), IgnoredLine.ADVICE);
        }
    }

    private static boolean mayCorrect(Change change, IgnoredLine line) {
        return change instanceof Change.EditFile file
                && switch (file.edit()) {
                    case FirewallEdit.SetOption option ->
                        option.kind().file.equals(line.file())
                                && line.text().toLowerCase(Locale.ROOT).startsWith(option.key());
                    case FirewallEdit.AddManagement _ -> line.why().contains("'" + FirewallEdit.MANAGEMENT + "'");
                    case FirewallEdit.AddAlias alias -> line.why().contains(alias.name());
                    default -> false;
                };
    }

    /** If the rules break quorum, the files in /etc/pve cannot be restored. The rules must then be unloaded instead. */
    private void addRescue(List<Change> changes) {
        List<String> units = new ArrayList<>();
        if (facts.isPveFirewallActive()) {
            units.add("pve-firewall.service");
        }
        if (facts.isProxmoxFirewallActive()) {
            units.add("proxmox-firewall.service");
        }
        if (!changes.isEmpty() && !units.isEmpty()) {
            String active = String.join(" ", units);
            changes.add(new Change.Rescue(
                    "timeout 30 systemctl stop " + active + UNHOOK,
                    "systemctl start " + active,
                    "unload this node's firewall rules if /etc/pve is not writable"));
        }
    }

    private List<Change> serviceStarts() throws FirewallRefusal {
        List<Change> starts = new ArrayList<>();
        if (!facts.isPveFirewallActive()) {
            starts.add(start("pve-firewall"));
        }
        if (facts.usesNftables() && !facts.isProxmoxFirewallActive()) {
            starts.add(start("proxmox-firewall"));
        }
        return starts;
    }

    private Change start(String unit) throws FirewallRefusal {
        String unitFile = access.environment().unitFiles().getOrDefault(unit, "");
        if (unitFile.isEmpty()) {
            throw new FirewallRefusal(
                    "the service %s does not exist on this node".formatted(unit), "apt install " + unit);
        }
        String command = "systemctl enable --now " + unit;
        String undo = unitFile.startsWith("enabled") ? "systemctl stop " + unit : "systemctl disable --now " + unit;
        if (unitFile.startsWith("masked")) {
            String runtime = unitFile.endsWith("-runtime") ? " --runtime" : "";
            command = "systemctl unmask%s %s && ".formatted(runtime, unit) + command;
            undo = "systemctl disable --now %1$s; systemctl mask%2$s %1$s".formatted(unit, runtime);
        }
        if (unit.equals("proxmox-firewall") && isLoaded()) {
            // The daemon had died and left its rules, which a regular stop would remove. It first loads the restored
            // files.
            undo = "sleep 8; systemctl kill -s KILL %s; %s".formatted(unit, undo);
        }
        String purpose = "start %s and enable it at boot".formatted(unit);
        return new Change.Run(command, purpose, undo, List.of(), Duration.ofSeconds(60)).declaring(Effect.unit(unit));
    }

    boolean isLoaded() {
        if (facts.usesNftables()) {
            return facts.nftables().matches(ProxmoxChains::hostChain);
        }
        return Stream.concat(Stream.of(facts.ipv4()), facts.ipv6().stream())
                .allMatch(reading -> reading.matches(kernel -> kernel.hooked() && kernel.hostChain()));
    }

    /** For a service that runs but has not loaded its rules. A rollback starts each unit that an undo names and that was running, unless it had to stop the unit for lack of quorum. */
    private Change reload() {
        return facts.usesNftables() ? restartProxmoxFirewall() : reloadPveFirewall();
    }

    private static Change restartProxmoxFirewall() {
        return new Change.Run(
                        "nft list chain inet proxmox-firewall cluster-in 2>&1 | grep -qE 'accept|drop|reject' || systemctl restart proxmox-firewall",
                        "restart proxmox-firewall to load its rules",
                        "systemctl reset-failed proxmox-firewall",
                        List.of(),
                        Duration.ofSeconds(60))
                .manual("systemctl restart proxmox-firewall");
    }

    private static Change reloadPveFirewall() {
        return new Change.Run(
                        """
                        loaded() { "$1" -t filter | grep -qx -e '-A PVEFW-INPUT -j PVEFW-HOST-IN'; }
                        { loaded iptables-save && loaded ip6tables-save; } || systemctl reload-or-restart pve-firewall""",
                        "reload pve-firewall to load its rules",
                        "systemctl reset-failed pve-firewall",
                        List.of(),
                        Duration.ofSeconds(60))
                .manual("systemctl reload-or-restart pve-firewall");
    }
}
