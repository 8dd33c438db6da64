package holdfast.checks.host;

import holdfast.base.text.Cidr;
import holdfast.base.text.Printable;
import holdfast.base.text.Shell;
import holdfast.checks.host.Fail2banState.JailState;
import holdfast.model.access.FailedLogins;
import holdfast.model.fact.linux.PackageFact;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.ServiceUnit;
import holdfast.remote.remedy.UndoScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The fix that sets up fail2ban for SSH and the Proxmox VE API. */
public final class Fail2ban {

    public static final String FILTER = "/etc/fail2ban/filter.d/holdfast-proxmox.conf";

    /** fail2ban reads jail.conf, jail.d/*.conf, jail.local and jail.d/*.local, and the last value wins. */
    public static final String JAIL = "/etc/fail2ban/jail.d/zz-holdfast.local";

    /** Read first: the jails extend {@code ignoreip}, which is an error unless some file defines it. */
    public static final String DEFAULTS = "/etc/fail2ban/jail.d/0-holdfast.conf";

    /** Written by earlier versions. jail.local overrides its exemptions, and it overrides those of other files. */
    static final String OUTDATED_JAIL = "/etc/fail2ban/jail.d/holdfast.conf";

    /** Keeps members exempt when a rollback or undo restores {@link #OUTDATED_JAIL}. */
    static final String UNDO_EXEMPTIONS = "/etc/fail2ban/jail.d/zz-holdfast-exemptions.local";

    static final String SSH_JAIL = "sshd";
    static final String API_JAIL = "holdfast-proxmox";

    static final String TRIAL = ScriptFile.beside(Fail2ban.class, "fail2ban-trial.sh");

    private static final Change STARTS = new Change.Precondition(
            TRIAL + "trial -t",
            "fail2ban would not start with your own jails",
            "correct or disable that jail, then run the fix again. If its log file is missing, as daemon.log is on Debian 12 and 13, the jail needs 'backend = systemd'");

    private static final Duration LIMIT = Duration.ofSeconds(45);

    /** The state of the service during the installation. */
    private static final ServiceUnit MASKED =
            new ServiceUnit("fail2ban.service", "masked", "inactive", "masked-runtime", /* linked= */ false);

    /** The package would start the service, also after a rollback has removed the exemptions. */
    private static final Change MASK = new Change.Run(
                    "systemctl mask -q --runtime fail2ban.service",
                    "keep the package from starting fail2ban",
                    new UndoScript("unmask fail2ban.service", "systemctl unmask -q --runtime fail2ban.service").text(),
                    List.of(),
                    LIMIT)
            .declaring(Effect.unit(MASKED.id()))
            .manual("");

    /** Only an installed fail2ban can list the jails that need the exemptions. */
    private static final Change OTHER_JAILS = Change.Precondition.unused(
            """
            for file in /etc/fail2ban/jail.local /etc/fail2ban/jail.d/*.conf /etc/fail2ban/jail.d/*.local; do
                case $file in */defaults-debian.conf | %s) continue ;; esac
                if grep -qsiE '^ *enabled *[=:] *(true|yes|on|1)' "$file"; then echo "$file"; fi
            done""".formatted(JAIL),
            "the installation would start your own jails without exemptions for members and administrators",
            Advice.holdfast(
                    "move these files out of /etc/fail2ban, and run the fix; then restore them, and run",
                    "fix --reconcile"));

    /** The model of the filter template, which has no variables. */
    public record Filter() {}

    /** The model of the defaults template, which has no variables. */
    public record Defaults() {}

    /**
     * The model of the jail template.
     *
     * @param port the API port
     * @param exempt the networks that are never banned
     * @param sshPorts the ports that sshd listens on, and any others that its jail already blocks
     * @param otherJails the operator's own enabled jails, which get the same exemptions
     * @param maxRetry the limit for the API, as are both times
     */
    public record Jail(
            int port,
            List<Cidr> exempt,
            List<JailValue> sshPorts,
            List<JailName> otherJails,
            JailValue maxRetry,
            JailValue findTime,
            JailValue banTime) {
        public Jail {
            exempt = List.copyOf(exempt);
            sshPorts = List.copyOf(sshPorts);
            otherJails = List.copyOf(otherJails);
        }
    }

    /** A number, a time or a range of ports. */
    public record JailValue(String text) implements Printable {
        public JailValue {
            if (!text.matches("[\\w:-]{1,31}")) {
                throw new IllegalArgumentException("not a valid value for a fail2ban jail");
            }
        }
    }

    /** A jail name that is safe as a section header. */
    public record JailName(String text) implements Printable {
        public JailName {
            if (!isValid(text)) {
                throw new IllegalArgumentException("not a valid fail2ban jail name");
            }
        }

        static boolean isValid(String text) {
            return text.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,63}");
        }
    }

    private Fail2ban() {}

    static Remedy notInstalled() {
        return Remedy.refused(
                "fail2ban is not installed, and the policy does not require it",
                PolicyEntry.set(PolicyKeys.HOST_FAIL2BAN, true).step("let the fix install it"));
    }

    /**
     * Returns the fix that sets up the jails.
     *
     * @param required the networks that must never be banned
     * @param kept the present exemptions that stay, although they are not required
     * @param controller a further address that must not be banned
     */
    static Remedy remedy(
            Fail2banState state, List<Cidr> required, List<Cidr> kept, Optional<Cidr> controller, int apiPort) {
        if (state.configured().isEmpty()) {
            return Remedy.refused("fail2ban rejects its current configuration", "show the error: fail2ban-client -t");
        }
        if (state.sshPorts().isEmpty()) {
            return Remedy.refused("the ports of sshd could not be determined", "show the error: sshd -T");
        }
        List<String> others = state.configured().get().stream()
                .map(JailState::name)
                .filter(name -> !name.equals(SSH_JAIL) && !name.equals(API_JAIL))
                .toList();
        if (!others.stream().allMatch(JailName::isValid)) {
            return Remedy.refused(
                    "a fail2ban jail name contains unsupported characters",
                    "use only letters, digits, '.', '_' and '-' in jail names");
        }
        Optional<Remedy> obstacle =
                state.bans().obstacle(state.missing(), Map.of(SSH_JAIL, state.sshPorts(), API_JAIL, List.of(apiPort)));
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        // The file is the same for every controller in the admin networks.
        Stream<Cidr> client =
                controller.stream().filter(own -> required.stream().noneMatch(network -> network.covers(own)));
        Jail jail = new Jail(
                apiPort,
                Stream.of(
                                required.stream(),
                                kept.stream()
                                        .filter(old -> !old.isWithin(required) && !controller.equals(Optional.of(old))),
                                client,
                                state.outdatedExempt().stream())
                        .flatMap(networks -> networks)
                        .filter(network -> !network.isLoopback())
                        .distinct()
                        .toList(),
                state.limits().portsWith(state.sshPorts()),
                others.stream().map(JailName::new).toList(),
                state.limits().maxRetry(),
                state.limits().findTime(),
                state.limits().banTime());
        Remedy.Steps steps = Remedy.steps(changes(state, jail).toArray(Change[]::new))
                .guarded()
                .noting(
                        "with the built-in template, an address is banned for an hour after five failed API logins within an hour, unless the jail is already stricter; SSH keeps the node's own limits (by default, a ten-minute ban after five failures within ten minutes)")
                .noting(
                        "cluster members, firewall.admin_networks and this machine's address are never banned, and your own exemptions are preserved");
        if (state.bans().hasOtherActions()) {
            steps = steps.noting(
                    "like any restart of fail2ban, this runs the start and stop commands of your own actions, which may send mail; holdfast bans no address");
        }
        return state.outdated().isEmpty()
                ? steps
                : steps.noting(
                        "a rollback or undo restores the outdated jail with the exemptions in %s", UNDO_EXEMPTIONS);
    }

    /**
     * Uses commands instead of a validation and a reload, because an undo repeats those and would start a stopped
     * fail2ban without exemptions.
     */
    private static List<Change> changes(Fail2banState state, Jail jail) {
        List<Change> changes = new ArrayList<>();
        changes.add(new Change.WriteFile(FILTER, "host/fail2ban-filter.conf", new Filter()));
        if (!state.hasDefaultIgnoreip()) {
            changes.add(new Change.WriteFile(DEFAULTS, "host/fail2ban-defaults.conf", new Defaults()));
        }
        changes.add(new Change.WriteFile(JAIL, "host/fail2ban-jail.conf", jail));
        if (!state.outdated().isEmpty()) {
            changes.add(new Change.Run(
                    "rm -f " + String.join(" ", state.outdated()),
                    "remove the outdated jail",
                    "",
                    state.outdated(),
                    LIMIT));
        }
        changes.add(state.isInstalled() ? STARTS : OTHER_JAILS);
        boolean masks = !state.isInstalled() && !state.unit().isMasked();
        if (masks) {
            changes.add(MASK);
        }
        state.missing().forEach(name -> changes.addAll(PackageFact.installation(name)));
        changes.add(new Change.Run("fail2ban-client -t", "validate fail2ban's configuration", "", List.of(), LIMIT));
        Change.Run restart = (masks ? MASKED : state.unit()).restart(LIMIT);
        changes.add(
                state.outdated().equals(List.of(OUTDATED_JAIL))
                        ? new Change.Run(
                                        "rm -f %s && %s".formatted(UNDO_EXEMPTIONS, restart.command()),
                                        restart.purpose(),
                                        "%s && %s".formatted(writeExemptions(jail), restart.undo()),
                                        List.of(),
                                        LIMIT)
                                .declaring(restart.effects())
                                .loading(restart.loads())
                                .manual(restart.manual())
                        : restart);
        changes.add(new Change.Run(
                        TEST_LINES,
                        "verify that each jail counts a simulated login failure",
                        "",
                        List.of(),
                        LIMIT.multipliedBy(2))
                .manual(""));
        // The jails exempt the members.
        changes.replaceAll(Change::keepingVote);
        return changes;
    }

    private static String writeExemptions(Jail jail) {
        String format = "# Written by holdfast for the check host.brute-force.\\n[%s]\\nignoreip = %%(known/ignoreip)s "
                + jail.exempt().stream().map(Cidr::text).collect(Collectors.joining(" ")) + "\\n";
        String jails = Stream.concat(
                        Stream.of(SSH_JAIL, API_JAIL),
                        jail.otherJails().stream().map(JailName::text))
                .map(Shell::quote)
                .collect(Collectors.joining(" "));
        return "printf %s %s >%s".formatted(Shell.quote(format), jails, UNDO_EXEMPTIONS);
    }

    /**
     * Logs one line for each jail. It omits the test if any jail could then ban the test address, because that would run the
     * operator's actions. Earlier tests count too.
     */
    private static final String TEST_LINES = """
            total() { fail2ban-client status $1 2>&1 | sed -n 's/.*Total failed:[^0-9]*//p' | grep .; }
            await() { for i in $(seq 15); do [ "$(total $1 || echo -1)" -gt $2 ] && return; sleep 1; done; echo "the jail $1 $3"; exit 1; }
            could_ban() {
                for jail in $(fail2ban-client status | sed -n 's/.*Jail list://p' | tr -d ,); do
                    seconds=$(fail2ban-client get $jail findtime) && limit=$(fail2ban-client get $jail maxretry) || return 0
                    earlier=$(journalctl -q -o cat -t $1 --since "-${seconds%.*}s" | grep -c holdfast-test)
                    [ $((earlier + 1)) -lt "$limit" ] || return 0
                done
                return 1
            }
            counts() {
                await $1 -1 'did not start: is python3-systemd installed?'
                if could_ban $2; then echo "@note the jail $1 was not tested, because one more failed login could cause a ban"; return; fi
                n=$(total $1); logger -i -t $2 "$3"; await $1 $n 'did not count the test line'
            }
            counts sshd sshd 'Connection closed by authenticating user holdfast-test ADDRESS port 1 [preauth]'
            counts holdfast-proxmox pvedaemon 'authentication failure; rhost=ADDRESS user=holdfast-test msg=test'
            """.replace("ADDRESS", FailedLogins.TEST_ADDRESS);
}
