package holdfast.acceptance;

import holdfast.base.text.Cidr;
import holdfast.base.text.Shell;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.Login;
import holdfast.lab.container.ExecOutcome;
import holdfast.remote.node.Target;
import holdfast.remote.probe.ScriptFile;
import holdfast.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Connects to the hosts of an inventory, and refuses them unless they are one marked test cluster. */
final class ClusterOpener {

    static final String AWAIT_BOOT = "timeout 300 systemctl is-system-running --wait";
    private static final String SURVEY = ScriptFile.beside(Survey.class, "survey.sh");

    private final Workspace workspace;
    private final RestartCommand restart;
    private final List<String> refusals = new CopyOnWriteArrayList<>();

    private ClusterOpener(Workspace workspace, RestartCommand restart) {
        this.workspace = workspace;
        this.restart = restart;
    }

    /** @throws RefusedException with all reasons */
    static TestCluster open(String inventory, Workspace workspace, RestartCommand restart) {
        List<Target> targets = new ArrayList<>();
        for (Host host : Inventory.load(List.of(inventory)).select()) {
            targets.add(host.target(Login.NONE));
        }
        return new ClusterOpener(workspace, restart).open(targets);
    }

    private TestCluster open(List<Target> targets) {
        List<Node> nodes = new ArrayList<>();
        for (Optional<Node> node : TestCluster.inParallel(targets, this::connect)) {
            node.ifPresent(nodes::add);
        }
        refusals.addAll(Admission.refusals(nodes.stream().map(Node::survey).toList()));
        if (!refusals.isEmpty()) {
            nodes.forEach(node -> node.session().close());
            throw new RefusedException(refusals);
        }
        Path key = targets.getFirst().privateKey().orElseThrow().toAbsolutePath();
        return new TestCluster(nodes, key, workspace, restart);
    }

    private Optional<Node> connect(Target target) {
        if (!hasRootLoginWithKey(target)) {
            refusals.add(
                    "The inventory has no login as root with a key file for %s. Set ansible_user to root, and ansible_ssh_private_key_file."
                            .formatted(target.name()));
            return Optional.empty();
        }
        RootSession session = new RootSession(target);
        Optional<String> failure = logIn(session);
        if (failure.isPresent()) {
            refusals.add(
                    "The login to %s failed: %s. Make sure that ssh logs in as root without a prompt, and that no other run is active."
                            .formatted(
                                    target.name(),
                                    failure.get().replaceAll("\\s+", " ").replaceFirst("\\.$", "")));
            session.close();
            return Optional.empty();
        }
        ExecOutcome survey = workspace.logged(target.name() + "# survey.sh", () -> session.run(SURVEY + "survey", ""));
        if (survey.exit() != 0) {
            refusals.add("%s could not be read: %s. Make sure that it is a working Proxmox VE node."
                    .formatted(target.name(), survey.err().strip()));
            session.close();
            return Optional.empty();
        }
        return Optional.of(new Node(session, new Survey(forwardedAddress(target) + survey.out()), workspace));
    }

    /** Behind a forwarded port, the address that the node reports is not the one at which this machine reaches it. */
    private static String forwardedAddress(Target target) {
        boolean isExplicit =
                Cidr.address(target.host()).isPresent() && target.port().isPresent();
        return isExplicit
                ? "address %s\nport %d\n".formatted(target.host(), target.port().getAsInt())
                : "";
    }

    private static boolean hasRootLoginWithKey(Target target) {
        return target.user().orElse("root").equals("root")
                && target.privateKey().isPresent();
    }

    /** A killed run can have left the node off, root's login closed, or both. */
    private Optional<String> logIn(RootSession session) {
        String name = session.inventoryName();
        Optional<String> failure = session.open();
        boolean wasOff = failure.filter(RootSession::isUnreachable).isPresent() && restart.isGiven();
        if (wasOff) {
            Await.within(Node.PATIENCE, name + " is running", () -> !isOff(session));
            failure = session.open();
        }
        boolean mayBeHardened = failure.orElse("").contains("Permission denied");
        String reopen = "sudo -n sh -c " + Shell.quote(SURVEY + "reopen_logins");
        if (mayBeHardened && session.runAs(CleanUp.ADMINISTRATOR, reopen).exit() == 0) {
            Await.within(
                    Node.PATIENCE,
                    "root can log in to " + name,
                    () -> session.open().isEmpty());
            failure = Optional.empty();
        }
        return failure;
    }

    /** Starts a node that stays off. When it responds, waits for the end of its boot, so that /etc/pve can be read. */
    private boolean isOff(RootSession session) {
        Optional<String> failure = restart.watch(session);
        if (failure.isEmpty()) {
            session.run(AWAIT_BOOT, "");
        } else if (failure.get().contains("Permission denied")) {
            session.runAs(CleanUp.ADMINISTRATOR, AWAIT_BOOT);
        }
        return failure.filter(RootSession::isUnreachable).isPresent();
    }
}
