package holdfast.cli.init;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Cidr;
import holdfast.base.text.Names;
import holdfast.base.text.PublicKeyLine;
import holdfast.checks.firewall.LocalSubnet;
import holdfast.checks.sshd.RootAccess;
import holdfast.checks.updates.EnabledChannels;
import holdfast.cli.console.Notices;
import holdfast.cli.options.SshOptionGroup;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What {@code init} found on the nodes to propose a policy from. Nothing is changed.
 *
 * @param nodes the nodes that could be read
 * @param errors why the other nodes could not be read
 */
public record Survey(List<Node> nodes, List<String> errors) {

    /** Proxmox VE mounts network storages and additional disks below /mnt/pve. */
    private static final Pattern STORAGE =
            Pattern.compile("(?m)^\\S+ (/mnt/pve/[\\w.-]+) (nfs4?|cifs|smb3|ext4|xfs|btrfs) rw\\b");

    private static final int FORKS = 32;

    public Survey {
        nodes = List.copyOf(nodes);
        errors = List.copyOf(errors);
    }

    /**
     * One node.
     *
     * @param publicKey the key that holdfast logged in with
     * @param storages the mount points that can hold a backup, best first
     * @param subnets the networks that the Proxmox VE firewall admits by default
     * @param ownKeys after a password login, the keys that this machine offers
     * @param channels the enabled update channels
     */
    record Node(
            LoginUsed login,
            Optional<String> publicKey,
            Reading<RootAccess> access,
            List<String> storages,
            List<Cidr> subnets,
            List<PublicKeyLine> ownKeys,
            List<String> channels) {}

    /** Reads all hosts of an inventory. */
    public static Survey of(Path inventory, SshOptionGroup ssh, Notices notices, boolean withChannels)
            throws InterruptedException {
        List<Host> hosts = Inventory.load(List.of(inventory.toString())).select();
        List<Survey> each = ssh.on(
                hosts,
                notices,
                (sessions, nodes, progress) -> Parallel.map(FORKS, nodes, node -> {
                    Survey one = read(sessions, node, withChannels ? EnabledChannels.PROBE : Probe.constant(List.of()));
                    progress.reached(node.target().name(), Phase.DONE);
                    return one;
                }));
        return new Survey(
                each.stream().flatMap(one -> one.nodes().stream()).toList(),
                each.stream().flatMap(one -> one.errors().stream()).toList());
    }

    private static Survey read(Sessions sessions, Assignment node, Probe<List<String>> channels) {
        String name = node.target().name();
        Probe<Reading<RootAccess>> probe = RootAccess.probe(node.policy());
        Probe<List<Cidr>> subnets = LocalSubnet.probe(node.policy());
        try (RootSession session = sessions.open(node.target())) {
            var readings = session.read(Stream.of(probe, subnets, channels)
                    .flatMap(Probe::commands)
                    .distinct()
                    .toList());
            Reading<RootAccess> access = probe.read(readings).then(known -> known);
            String mounts = session.run("sed -n '\\| /mnt/pve/|p' /proc/self/mounts", Duration.ofSeconds(10), 1 << 20)
                    .output();
            return new Survey(
                    List.of(new Node(
                            session.login(),
                            session.publicKey(),
                            access,
                            storages(mounts),
                            subnets.read(readings).orElse(List.of()),
                            session.refusedPublicKeys(),
                            channels.read(readings).orElse(List.of()))),
                    access instanceof Reading.Unknown<RootAccess>(var why) ? List.of(name + ": " + why) : List.of());
        } catch (NodeException e) {
            return new Survey(List.of(), List.of(name + ": " + e.why()));
        }
    }

    /** Returns the storages in a mount table, those on other machines first. */
    static List<String> storages(String mounts) {
        return STORAGE.matcher(mounts)
                .results()
                .sorted(Comparator.comparing(mount -> mount.group(2).matches("ext4|xfs|btrfs")))
                .map(mount -> mount.group(1))
                .toList();
    }

    /** Returns a directory on a storage that every node has mounted. */
    Optional<String> backupTarget() {
        return nodes.stream()
                .limit(1)
                .flatMap(node -> node.storages().stream())
                .filter(storage ->
                        nodes.stream().allMatch(node -> node.storages().contains(storage)))
                .map(storage -> storage + "/holdfast")
                .filter(target -> BackupTarget.parse(target).isPresent())
                .findFirst();
    }

    /** Returns the keys with root access; none if a node is unknown, because a fix would remove that node's keys. */
    List<RootAccess.Key> keys() {
        return errors.isEmpty()
                ? access().flatMap(access -> access.keys().stream()).distinct().toList()
                : List.of();
    }

    /** Returns the accounts with root access; likewise none if a node is unknown. */
    List<String> users() {
        return errors.isEmpty()
                ? access().flatMap(access -> access.users().stream())
                        .filter(Names::isLinuxUser)
                        .distinct()
                        .toList()
                : List.of();
    }

    /** Returns the addresses that the nodes see this machine connect from. */
    List<String> clients() {
        return access().flatMap(access -> access.client().stream())
                .map(address -> address.shortest() + "/" + address.prefix())
                .distinct()
                .toList();
    }

    List<Cidr> subnets() {
        return nodes.stream()
                .flatMap(node -> node.subnets().stream())
                .distinct()
                .toList();
    }

    /** Returns the channel that is the only enabled one on every node, if a policy can name it. */
    Optional<String> channel() {
        return Stream.of("enterprise", "no-subscription")
                .filter(name -> errors.isEmpty() && !nodes.isEmpty())
                .filter(name -> nodes.stream().allMatch(node -> node.channels().equals(List.of(name))))
                .findFirst();
    }

    boolean usesPassword() {
        return nodes.stream().anyMatch(node -> !node.login().byKey());
    }

    List<PublicKeyLine> ownKeys() {
        return nodes.stream()
                .flatMap(node -> node.ownKeys().stream())
                .distinct()
                .toList();
    }

    boolean logsInAsRoot() {
        return nodes.stream().anyMatch(node -> node.login().user().equals("root"));
    }

    boolean isLoginKey(RootAccess.Key key) {
        return nodes.stream().anyMatch(node -> node.login().key().equals(Optional.of(key.fingerprint())));
    }

    List<String> publicKeys() {
        return nodes.stream()
                .flatMap(node -> node.publicKey().stream())
                .distinct()
                .toList();
    }

    private Stream<RootAccess> access() {
        return nodes.stream().flatMap(node -> node.access().stream());
    }
}
