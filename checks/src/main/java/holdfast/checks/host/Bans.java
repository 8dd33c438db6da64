package holdfast.checks.host;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.Reachability;
import holdfast.model.netfilter.Transport;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Whether the bans of holdfast's two jails block a client.
 *
 * @param running the actions of the running jails
 * @param planned the actions that the jails would have after a restart
 * @param banned some of the addresses that each jail has banned, by jail
 * @param settings the lines of the owner's files that choose the action
 */
record Bans(List<BanAction> running, List<BanAction> planned, Map<String, List<Cidr>> banned, List<String> settings) {

    private static final List<String> JAILS = List.of(Fail2ban.SSH_JAIL, Fail2ban.API_JAIL);

    /** The port of both jails in {@code fail2ban-trial.sh}. A planned action that covers it follows its jail's ports. */
    private static final int TRIAL_PORT = 64999;

    /** The Debian packages of the programs that the fix can install. */
    private static final Map<String, String> PACKAGES =
            Map.of("iptables", "iptables", "nft", "nftables", "ipset", "ipset");

    private record Ban(
            @FieldSyntax("\\S+") String jail,
            @FieldSyntax("[0-9a-fA-F.:]+") String address) {}

    static Bans parse(Sections sections) {
        Map<String, List<Cidr>> banned = new HashMap<>();
        for (Ban ban : sections.rows("banned", Ban.class)) {
            Cidr.parse(ban.address()).ifPresent(banned.computeIfAbsent(ban.jail(), jail -> new ArrayList<>())::add);
        }
        return new Bans(
                sections.rows("actions", BanAction.class),
                sections.rows("planned-actions", BanAction.class),
                banned,
                sections.required("action-settings")
                        .lines()
                        .map(line -> Clean.line(line, TextSize.VALUE))
                        .toList());
    }

    private static List<BanAction> of(String jail, List<BanAction> actions) {
        return actions.stream().filter(action -> action.jail().equals(jail)).toList();
    }

    private List<BanAction> blocking(String jail) {
        return of(jail, running).stream().filter(BanAction::mayBlock).toList();
    }

    /** Returns why a running jail does not block these ports. */
    List<FaultMessage> faults(String jail, List<Integer> ports, Reading<PacketFilter> filter) {
        List<BanAction> blocking = blocking(jail);
        if (blocking.isEmpty()) {
            return List.of(new FaultMessage(
                    FaultId.of("cannot-ban", jail),
                    "the fail2ban jail %s cannot block a client: %s"
                            .formatted(jail, BanAction.describe(of(jail, running)))));
        }
        List<FaultMessage> faults = new ArrayList<>();
        for (int port : ports) {
            if (blocking.stream().noneMatch(action -> action.covers(port))) {
                faults.add(new FaultMessage(
                        FaultId.of("port-not-blocked", jail, port),
                        "the fail2ban jail %s does not block port %d".formatted(jail, port)));
            }
        }
        // fail2ban creates its rules at the first ban, so only a banned address shows that they are missing.
        Set<BanAction.Kind> kinds = blocking.stream().map(BanAction::kind).collect(Collectors.toSet());
        boolean needsRules = kinds.contains(BanAction.Kind.FILTER) && !kinds.contains(BanAction.Kind.OTHER);
        if (faults.isEmpty() && needsRules) {
            bannedBy(jail).stream()
                    .filter(address -> access(filter, ports, address).stream()
                            .anyMatch(access -> includes(access.allowed(), address)))
                    .findFirst()
                    .ifPresent(address -> faults.add(new FaultMessage(
                            FaultId.of("ban-without-rule", jail),
                            "the fail2ban jail %s has banned %s, but the packet filter still admits that address"
                                    .formatted(jail, address.shortest()))));
        }
        return faults;
    }

    /** Returns the unrecognized actions of a jail if a port depends on them, and no banned address shows that one of them blocks. */
    List<String> unverified(String jail, List<Integer> ports, Reading<PacketFilter> filter) {
        List<BanAction> blocking = blocking(jail);
        List<BanAction> recognized = blocking.stream()
                .filter(action -> action.kind() != BanAction.Kind.UNKNOWN)
                .toList();
        boolean isRecognized =
                ports.stream().allMatch(port -> recognized.stream().anyMatch(action -> action.covers(port)));
        boolean hasEvidence =
                bannedBy(jail).stream().anyMatch(address -> isBlockedByBan(access(filter, ports, address), address));
        return isRecognized || hasEvidence
                ? List.of()
                : blocking.stream()
                        .filter(action -> !recognized.contains(action))
                        .map(BanAction::name)
                        .toList();
    }

    private static boolean includes(AddressSet addresses, Cidr address) {
        return !addresses.and(AddressSet.of(address)).isEmpty();
    }

    private List<Cidr> bannedBy(String jail) {
        return banned.getOrDefault(jail, List.of());
    }

    /** The Proxmox VE firewall may block the address anyway. */
    private static boolean isBlockedByBan(List<Reachability> bySocket, Cidr address) {
        return !bySocket.isEmpty()
                && bySocket.stream()
                        .allMatch(access -> !includes(access.possible(), address)
                                && access.rule(AddressSet.of(address))
                                        .filter(rule -> !rule.matches("-A (PVEFW|GROUP)-.*|.*proxmox-firewall.*"))
                                        .isPresent());
    }

    private static List<Reachability> access(Reading<PacketFilter> filter, List<Integer> ports, Cidr address) {
        return filter.stream()
                .flatMap(rules -> rules.sockets().stream()
                        .filter(socket -> !socket.isLocal()
                                && socket.transport() == Transport.TCP
                                && ports.contains(socket.port()))
                        .flatMap(socket -> rules.callers(socket, address.isIpv6()).stream()))
                .toList();
    }

    /**
     * Returns the refusal of a fix after which a jail would still not block. holdfast never replaces the owner's action.
     *
     * @param installed the packages that the fix installs
     * @param ports the ports that each jail must block
     */
    Optional<Remedy> obstacle(List<String> installed, Map<String, List<Integer>> ports) {
        for (String jail : JAILS) {
            List<BanAction> actions = of(jail, planned);
            Optional<String> why = whyNotBlocking(actions, installed, ports.getOrDefault(jail, List.of()));
            if (!actions.isEmpty() && why.isPresent()) {
                return Optional.of(Remedy.refused(
                        "the jail %s %s".formatted(jail, why.get()), repair(actions), "then run the fix again"));
            }
        }
        for (String jail : JAILS) {
            List<BanAction> actions = of(jail, running);
            boolean isUnchanged = of(jail, planned).stream()
                    .map(BanAction::name)
                    .toList()
                    .equals(actions.stream().map(BanAction::name).toList());
            if (blocking(jail).isEmpty() && isUnchanged && actions.stream().anyMatch(BanAction::hasFailed)) {
                return Optional.of(Remedy.refused(
                        "a restart would hide the failed ban, but not remove its cause",
                        "find the cause in the log of fail2ban, and correct it; with the default log: grep ERROR /var/log/fail2ban.log",
                        Advice.onNode("then restart fail2ban", "systemctl restart fail2ban")
                                .loading(Service.FAIL2BAN.restart())));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> whyNotBlocking(
            List<BanAction> actions, List<String> installed, List<Integer> ports) {
        List<BanAction> working = actions.stream()
                .filter(action -> action.mayBlock()
                        || action.missingProgram()
                                .map(PACKAGES::get)
                                .filter(installed::contains)
                                .isPresent())
                .toList();
        if (working.isEmpty()) {
            return Optional.of("would block no client: " + BanAction.describe(actions));
        }
        for (int port : ports) {
            if (working.stream().noneMatch(action -> action.covers(port) || action.covers(TRIAL_PORT))) {
                return Optional.of("would not block port %d, because its action %s has ports of its own"
                        .formatted(port, working.getFirst().name()));
            }
        }
        return Optional.empty();
    }

    private String repair(List<BanAction> actions) {
        Optional<String> lostPackage = actions.stream()
                .flatMap(action -> action.missingProgram().map(PACKAGES::get).stream())
                .findFirst();
        if (lostPackage.isPresent()) {
            return "install the program: apt install --reinstall " + lostPackage.get();
        }
        return settings.isEmpty()
                ? "restore the default action in /etc/fail2ban/jail.conf and /etc/fail2ban/action.d, or set a banaction that works in /etc/fail2ban/jail.local"
                : "to use fail2ban's default action, remove the setting that causes this; otherwise make that action work. Your settings are "
                        + Plural.list(settings, 6);
    }

    /** Whether a restart of fail2ban runs commands of the owner that do not belong to a packet filter. */
    boolean hasOtherActions() {
        return planned.stream()
                .anyMatch(action -> action.kind() == BanAction.Kind.REPORT || action.kind() == BanAction.Kind.UNKNOWN);
    }
}
