package holdfast.cli.inventory;

import holdfast.audit.check.InventoryGap;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.scan.Discovery;
import holdfast.audit.scan.InventoryGaps;
import holdfast.audit.scan.Progress;
import holdfast.audit.scan.Scan;
import holdfast.base.problem.ExitCode;
import holdfast.base.template.Templates;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.operation.ConfirmOptions;
import holdfast.cli.options.Connections;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.InventoryPlugins;
import holdfast.inventory.Login;
import holdfast.inventory.discovery.Discovered;
import holdfast.model.proxmox.Membership;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.ProjectKeyFile;
import holdfast.remote.node.Target;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.EditException;
import holdfast.remote.session.Sessions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Adds new cluster members to the inventory, and removes former ones. */
@Command(
        name = "sync",
        sortOptions = false,
        description = "Add new cluster members to the inventory, and remove former ones.",
        exitCodeList = {
            "0:the inventory matches the clusters",
            "1:a difference remains",
            "2:usage, inventory or policy error; no node was contacted",
            "3:the members of a cluster could not be read"
        },
        footer = {
            "",
            "It changes nothing on the nodes. A member is added only if its host key matches the cluster's record. It gets root as its login if it lacks your administrator account and accepts root.",
            "A former member that responds as a standalone node is kept outside the cluster's group, unless you decline that at the prompt.",
            "A member is followed to a new address if it presents its known host key there. For a standalone node, give the address with --address.",
            "An override in the policy that misses a member, or names no host, is corrected after a prompt.",
            "The changed host key of a reinstalled node is replaced only after a prompt or with --fingerprint, even with --yes.",
            "",
            "Examples:",
            "  holdfast inventory sync",
            "  holdfast inventory sync -l lab --address pve4=192.0.2.14 --check"
        })
final class SyncCommand implements Callable<Integer> {

    @Mixin
    private ConfirmOptions confirm = new ConfirmOptions();

    @Mixin
    private AddressOption addresses = new AddressOption();

    @Option(
            names = "--known-hosts",
            paramLabel = "FILE",
            description =
                    "Add the verified host keys to FILE (default: the known_hosts setting, or ~/.ssh/known_hosts)")
    @NotRepeated
    private @Nullable Path knownHosts;

    @Mixin
    private FingerprintOption fingerprints = new FingerprintOption();

    @Option(
            names = "--restored",
            paramLabel = "HOST",
            description = "Log in as root until the next fix, if this restored host lacks your account (repeatable)")
    @NotRepeated
    private List<String> restored = new ArrayList<>();

    @Mixin
    private InventoryLoader inventory;

    @Mixin
    private Connections ssh;

    @Mixin
    private ForksOption forks = new ForksOption();

    private final Environment environment;
    private final Terminal terminal;
    private boolean isIncomplete;
    private boolean usesRoot;
    private boolean isEdited;
    private boolean hasReplacedKey;

    SyncCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        ssh.options.validate();
        addresses.byNode();
        fingerprints.validate();
        int code = sync(new Notices(environment, false), List.of());
        // A node with a new host key was reinstalled, so it has none of the fixes.
        if (isEdited || hasReplacedKey) {
            new SyncView(terminal).next(usesRoot);
        }
        return code;
    }

    /** The result of reading the clusters. */
    private record Found(
            List<SyncPlan> plans,
            ChangedHostKeys changed,
            List<Host> withoutAccount,
            List<MovedStandalone.Move> moved,
            Scan.Result scan) {}

    /**
     * Compares and edits. After a host key was replaced, it starts again, because that node can now be read.
     *
     * @param replaced the nodes whose host keys this command has replaced
     */
    private int sync(Notices notices, List<ChangedHostKeys.Replacement> replaced) throws InterruptedException {
        isIncomplete = false;
        Inventory loaded = inventory.load();
        List<Host> hosts = inventory.select(loaded).stream()
                .filter(host -> !host.access().foreign())
                .toList();
        for (String name : restored) {
            if (hosts.stream().noneMatch(host -> host.name().equals(name))) {
                throw new UsageError("--restored: no selected host is named '%s'; see holdfast inventory list"
                        .formatted(Clean.line(name, TextSize.NAME)));
            }
        }
        inventory.chosen().forEach(notices);
        confirm.confirmation().requireTerminal(terminal, "change the inventory");
        HostKeyFile keys = new HostKeyFile(OutputFile.shared("--known-hosts", keyFile(hosts)));
        Found found = ssh.on(hosts, notices, (sessions, nodes, progress) -> {
            Scan.Result scan = readMembership(sessions, nodes, progress);
            progress.close();
            ChangedHostKeys changed = new ChangedHostKeys(sessions, loaded, keys, scan);
            changed.confirm(fingerprints);
            List<Host> withoutAccount = withoutAccount(scan, loaded, replaced);
            List<SyncPlan> plans = plans(sessions, loaded, scan, keys, changed, notices);
            List<MovedStandalone.Move> moved = movedStandalone(
                    new MovedStandalone(sessions.connector().scanner().orElseThrow(), keys), loaded, scan, notices);
            reportUnread(
                    scan,
                    loaded,
                    changed,
                    Stream.concat(withoutAccount.stream(), moved.stream().map(MovedStandalone.Move::host))
                            .toList(),
                    notices);
            return new Found(plans, changed, withoutAccount, moved, scan);
        });
        SyncView view = new SyncView(terminal);
        if (replaced.isEmpty()) {
            List<ChangedHostKeys.Replacement> done = found.changed().replacements().stream()
                    .filter(change -> replace(change, keys, view))
                    .toList();
            if (!done.isEmpty()) {
                hasReplacedKey = true;
                return sync(notices, done);
            }
        }
        found.changed().refusals().forEach(view::line);
        List<SyncPlan> plans = found.plans();
        plans.forEach(view::plan);
        boolean differs = plans.stream().anyMatch(plan -> !plan.left().isEmpty())
                || !found.changed().refusals().isEmpty()
                || !found.changed().replacements().isEmpty();
        for (Host host : found.withoutAccount()) {
            differs |= !logInAsRoot(host, view, notices);
        }
        for (MovedStandalone.Move move : found.moved()) {
            differs |= !follow(move, keys, view);
        }
        if (plans.stream().anyMatch(SyncPlan::hasChanges)) {
            boolean isConfirmed = confirm.confirmation().confirmsAction(terminal, "change the inventory");
            if (!isConfirmed) {
                terminal.out().line("the inventory was not changed");
            }
            differs |= !isConfirmed || !apply(plans, loaded, keys, view, notices);
        }
        differs |= !repairOverrides(loaded, found.scan());
        return isIncomplete ? ExitCode.INCOMPLETE : differs ? ExitCode.NEGATIVE : ExitCode.OK;
    }

    /** Returns the file for new keys. An untrusted project cannot choose it. */
    private Path keyFile(List<Host> hosts) {
        if (knownHosts != null) {
            return knownHosts;
        }
        ssh.options.useProjectOf(hosts);
        return ssh.options.projectHostKeys().stream()
                .filter(ProjectKeyFile::isTrusted)
                .map(ProjectKeyFile::path)
                .findFirst()
                .orElseGet(() -> Path.of(System.getProperty("user.home", ""), ".ssh", "known_hosts"));
    }

    /** Returns whether the overrides now match the fleet. */
    private boolean repairOverrides(Inventory before, Scan.Result scan) {
        Inventory after = isEdited ? inventory.load() : before;
        List<String> synced = Stream.concat(before.hosts().stream(), after.hosts().stream())
                .map(Host::name)
                .filter(name -> before.host(name).isEmpty() || after.host(name).isEmpty())
                .toList();
        OverrideRepair repair = new OverrideRepair(terminal, after, scan.clusterHosts(after));
        boolean isComplete = repair.run(confirm.confirmation(), synced);
        isEdited |= repair.isEdited();
        return isComplete;
    }

    /** Returns whether the operator confirmed the new key, and it was stored. */
    private boolean replace(ChangedHostKeys.Replacement change, HostKeyFile keys, SyncView view) {
        String fingerprint = change.key().fingerprint();
        boolean isGiven = fingerprints.confirms(change.key());
        view.replacement(change, isGiven);
        if (confirm.confirmation().isDryRun() || !(isGiven || confirmsAtPrompt())) {
            // Only a key that members have verified may be offered for pasting.
            view.line(
                    "the host key was not replaced, and --yes does not confirm it; confirm it in a terminal, or add: --fingerprint "
                            + (change.witnesses().isEmpty() ? "SHA256:FINGERPRINT" : fingerprint));
            return false;
        }
        HostKeyReplacer.store(change, keys, ssh.options.projectHostKeys())
                .forEach(file -> view.line("replaced the host key of %s in %s".formatted(change.name(), file)));
        // The entry may also be another name for the same member.
        change.former()
                .filter(host -> confirm.confirmation()
                        .confirmsAction(
                                terminal,
                                "remove the entry %s with its variables, instead of keeping it for %s"
                                        .formatted(host.name(), change.name())))
                .ifPresent(host -> remove(host, view));
        return true;
    }

    private boolean confirmsAtPrompt() {
        return terminal.canPrompt()
                && terminal.readLine("Type 'yes' to replace the host key: ").equals("yes");
    }

    /** Returns the restored hosts, and those with a replaced key, that refuse the login. A colleague may already have fixed the others. */
    private List<Host> withoutAccount(Scan.Result scan, Inventory loaded, List<ChangedHostKeys.Replacement> replaced) {
        return scan.seen().stream()
                .filter(ChangedHostKeys::refusesLogin)
                .flatMap(node -> loaded.host(node.assignment().target().name()).stream())
                .filter(host -> restored.contains(host.name())
                        || replaced.stream().anyMatch(change -> change.isOf(host.name())))
                .toList();
    }

    /** The members of a cluster that was read are left to its plan. */
    private List<MovedStandalone.Move> movedStandalone(
            MovedStandalone finder, Inventory loaded, Scan.Result scan, Notices notices) {
        InventoryGaps gaps = new InventoryGaps(loaded.hosts(), scan);
        Map<String, String> given = new LinkedHashMap<>(addresses.byNode());
        List<MovedStandalone.Move> moves = new ArrayList<>();
        Login login = ssh.options.login();
        List<Target> allTargets =
                loaded.hosts().stream().map(host -> host.target(login)).toList();
        for (Scan.Seen node : scan.seen()) {
            Target target = node.assignment().target();
            Host host = loaded.host(target.name()).orElseThrow();
            if (!host.ringAddresses().isEmpty()
                    || gaps.isInGroupOfCluster(host.name())
                    || node.membership().matches(Membership::clustered)) {
                continue;
            }
            String address = Objects.requireNonNullElse(given.remove(host.name()), target.host());
            try {
                if (!address.equals(target.host())) {
                    moves.add(finder.to(host, target, address));
                } else if (!node.membership().isKnown()) {
                    finder.edited(host, target, allTargets).ifPresent(moves::add);
                }
            } catch (NodeException e) {
                isIncomplete = true;
                if (!address.equals(target.host())) {
                    notices.accept("%s is not moved to %s: %s".formatted(host.name(), address, e.why()));
                }
            }
        }
        if (scan.clusters().isEmpty()) {
            given.keySet()
                    .forEach(name -> notices.accept(
                            "--address is ignored for %s, which is neither a selected standalone node nor a member of a cluster that was read"
                                    .formatted(name)));
        }
        return moves;
    }

    private boolean follow(MovedStandalone.Move move, HostKeyFile keys, SyncView view) {
        String name = move.host().name();
        view.line("%s presents the host key of %s at %s".formatted(name, move.former(), move.address()));
        if (!confirm.confirmation().confirmsAction(terminal, "use that address for " + name)) {
            view.line("the inventory was not changed");
            return false;
        }
        view.line("added %s of %s to %s"
                .formatted(
                        Plural.count(keys.add(move.keyLines()), "host key"),
                        name,
                        keys.output().file()));
        try {
            if (!move.host().target(ssh.options.login()).host().equals(move.address())) {
                new MemberEditor(inventory::load)
                        .move(move.host(), move.address(), Map.of("ansible_host", move.address()));
            }
            view.line("the inventory now has %s at %s".formatted(name, move.address()));
            isEdited = true;
            return true;
        } catch (EditException e) {
            view.line("%s was not changed: %s. Set ansible_host: %s at %s"
                    .formatted(name, e.why(), move.address(), new MemberEditor(inventory::load).place(move.host())));
            return false;
        }
    }

    private boolean logInAsRoot(Host host, SyncView view, Notices notices) throws InterruptedException {
        Optional<String> obstacle = ssh.on(
                List.of(host),
                notices,
                (sessions, nodes, _) ->
                        RootFallback.obstacle(sessions, nodes.getFirst().target()));
        if (obstacle.isPresent()) {
            view.withoutLogin(host, obstacle.get(), new MemberEditor(inventory::load).place(host));
            return false;
        }
        if (confirm.confirmation().isDryRun()) {
            view.line("%s refuses your login, so its entry would get ansible_user: root until the fix"
                    .formatted(host.name()));
            return false;
        }
        try {
            new MemberEditor(inventory::load).logInAsRoot(host);
            view.line(
                    "%s refuses your login, so its entry has ansible_user: root until the fix".formatted(host.name()));
            isEdited = true;
            usesRoot = true;
            return true;
        } catch (EditException e) {
            view.line("%s refuses your login, and its entry was not changed: %s. Set ansible_user: root at %s"
                    .formatted(host.name(), e.why(), new MemberEditor(inventory::load).place(host)));
            return false;
        }
    }

    private boolean move(MovedMembers.Move move, HostKeyFile keys, SyncView view) {
        Discovered.Member member = move.member();
        view.keys(member, keys.add(member.keyLines()), keys.output().file());
        try {
            new MemberEditor(inventory::load).move(move.host(), member.host(), move.variables());
            view.line("the inventory now has %s at %s".formatted(move.host().name(), member.host()));
            if (InventoryPlugins.isOutput(move.host().where())
                    && !move.host().policy().adminAccounts().isEmpty()) {
                view.line(
                        "a new member has no administrator account until its first fix; if %s is new, set 'ansible_user: root' and 'ansible_become: false' in %s"
                                .formatted(move.host().name(), new MemberEditor(inventory::load).place(move.host())));
                usesRoot = true;
            }
            return true;
        } catch (EditException e) {
            view.line("%s was not changed: %s. Set ansible_host: %s and its ring addresses at %s"
                    .formatted(
                            move.host().name(),
                            e.why(),
                            member.host(),
                            new MemberEditor(inventory::load).place(move.host())));
            return false;
        }
    }

    /** A node that was hardened before it joined has the administrator's account, and refuses root. */
    private boolean chooseLogin(String name, SyncView view, Notices notices) throws InterruptedException {
        Host host = inventory.load().host(name).orElseThrow();
        if (host.target(ssh.options.login()).user().equals(Optional.of("root"))) {
            usesRoot = true;
            return true;
        }
        Scan.Result scan = ssh.on(List.of(host), notices, this::readMembership);
        Scan.Seen node = scan.seen().getFirst();
        if (ChangedHostKeys.refusesLogin(node)) {
            return logInAsRoot(host, view, notices);
        }
        if (node.membership() instanceof Reading.Unknown(var why)) {
            view.line("your login to %s could not be tested: %s".formatted(name, why));
            return false;
        }
        return true;
    }

    private Scan.Result readMembership(Sessions sessions, List<Assignment> nodes, Progress progress)
            throws InterruptedException {
        return new Scan(
                        sessions,
                        List.of(),
                        forks.reads(),
                        progress,
                        new Templates(getClass().getClassLoader()))
                .run(nodes);
    }

    private void reportIfOutsideLimit(String host, SyncView view) {
        if (inventory.outside().contains(host)) {
            view.line("%s is outside the project's limit; to scan and fix it, add it to limit in %s"
                    .formatted(host, Settings.PROJECT));
        }
    }

    private boolean confirmsKeeping(Host host) {
        Prompts prompts = Prompts.of(terminal, !confirm.confirmation().needsPrompt());
        String question = "Keep %s as a standalone node, instead of removing it from the inventory?"
                .formatted(Clean.line(host.name(), TextSize.NAME));
        return !prompts.enabled() || prompts.confirm(question, true);
    }

    private boolean keepAsStandalone(Host host, SyncView view) {
        try {
            new MemberEditor(inventory::load).makeStandalone(host);
            view.keptAsStandalone(host);
            reportIfOutsideLimit(host.name(), view);
            return true;
        } catch (EditException e) {
            view.line(
                    "%s was not changed: %s. Move its entry at %s out of the cluster's group, and delete its ring addresses"
                            .formatted(host.name(), e.why(), host.where()));
            return false;
        }
    }

    private boolean remove(Host host, SyncView view) {
        try {
            new MemberEditor(inventory::load).remove(host);
            view.removed(host);
            return true;
        } catch (EditException e) {
            view.toRemove(host, e.why());
            return false;
        }
    }

    private List<SyncPlan> plans(
            Sessions sessions,
            Inventory loaded,
            Scan.Result scan,
            HostKeyFile keys,
            ChangedHostKeys changed,
            Notices notices)
            throws InterruptedException {
        InventoryGaps gaps = new InventoryGaps(loaded.hosts(), scan);
        Map<String, Scan.Seen> seen = new HashMap<>();
        scan.seen().forEach(node -> seen.put(node.assignment().target().name(), node));
        List<SyncPlan> plans = new ArrayList<>();
        for (ClusterResult cluster : scan.clusters()) {
            InventoryGap gap = gaps.of(cluster);
            List<Scan.Seen> members = gap.hosts().stream()
                    .map(host -> Objects.requireNonNull(seen.get(host)))
                    .toList();
            List<Membership> views = members.stream()
                    .flatMap(member -> member.membership().stream())
                    .toList();
            Optional<String> unreliable = SyncPlan.objection(views, gaps.unasked(cluster));
            Map<Scan.Seen, String> unread = unreadMembers(scan, loaded, views, name -> gaps.isInGroupOf(cluster, name));
            MovedMembers moved = new MovedMembers(
                    sessions.connector().scanner().orElseThrow(),
                    keys,
                    addresses.byNode().keySet());
            try {
                List<Discovered.Member> found =
                        unreliable.isPresent() || (gap.missing().isEmpty() && unread.isEmpty())
                                ? List.of()
                                : discover(sessions, members.getLast(), notices);
                for (Map.Entry<Scan.Seen, String> node : unread.entrySet()) {
                    Target old = node.getKey().assignment().target();
                    for (Discovered.Member member : found) {
                        if (member.name().equals(node.getValue())) {
                            moved.compare(
                                    loaded.host(old.name()).orElseThrow(),
                                    old,
                                    member,
                                    discovery(sessions)
                                            .target(member.entry(), old)
                                            .orElse(old),
                                    gap.unreachable().contains(old.name()));
                        }
                    }
                }
                List<Target> added = new ArrayList<>();
                for (Discovered.Member member : found) {
                    if (gap.missing().contains(member.name())) {
                        discovery(sessions)
                                .target(
                                        member.entry(),
                                        members.getLast().assignment().target())
                                .ifPresent(added::add);
                    }
                }
                if (gap.isAmbiguous() && added.size() == gap.missing().size()) {
                    Stream.concat(gap.unreachable().stream(), gap.unselected().stream())
                            .forEach(name -> moved.ruleOut(
                                    loaded.host(name).orElseThrow().target(ssh.options.login()), added));
                }
                InventoryGap rest = moved.rest(gap);
                Optional<String> objection = unreliable.or(() -> SyncPlan.ambiguity(moved.undecided(rest)));
                changed.compare(cluster, members, gap.missing(), objection, discovery(sessions));
                plans.add(
                        objection.isPresent()
                                        && (rest.differs()
                                                || !rest.unreachable().isEmpty())
                                ? SyncPlan.refused(cluster.name(), "nothing is changed: " + objection.get())
                                : SyncPlan.of(cluster.name(), rest, loaded, found, moved, keys));
            } catch (NodeException e) {
                changed.compare(cluster, members, gap.missing(), Optional.of(e.why()), discovery(sessions));
                isIncomplete = true;
                plans.add(SyncPlan.refused(cluster.name(), "its host keys could not be read: " + e.why()));
            }
        }
        changed.compareStandalone();

        return plans;
    }

    /** Returns the unread hosts that are named after a member that no other host stands for, with that member's name. */
    private static Map<Scan.Seen, String> unreadMembers(
            Scan.Result scan, Inventory loaded, List<Membership> views, Predicate<String> isInGroup) {
        Set<String> names = new HashSet<>();
        views.forEach(view -> names.addAll(view.memberNames()));
        views.forEach(view -> names.remove(view.nodeName()));
        Map<Scan.Seen, String> unread = new LinkedHashMap<>();
        for (Scan.Seen node : scan.seen()) {
            Host host = loaded.host(node.assignment().target().name()).orElseThrow();
            if (!node.membership().isKnown() && !ChangedHostKeys.refusesLogin(node) && isInGroup.test(host.name())) {
                names.stream()
                        .filter(name -> ChangedHostKeys.hasName(host, name))
                        .forEach(name -> unread.put(node, name));
            }
        }
        return unread;
    }

    /** An unread host leaves the result open only if it may belong to a cluster that was not read at all. */
    private void reportUnread(
            Scan.Result scan, Inventory loaded, ChangedHostKeys changed, List<Host> explained, Notices notices) {
        InventoryGaps gaps = new InventoryGaps(loaded.hosts(), scan);
        for (Scan.Seen node : scan.seen()) {
            String name = node.assignment().target().name();
            if (node.membership() instanceof Reading.Unknown<Membership>(var why)
                    && explained.stream().noneMatch(host -> host.name().equals(name))) {
                // The error's advice would compete with the prompt that replaces the key.
                if (changed.replacements().stream().noneMatch(change -> change.isOf(name))) {
                    notices.accept("%s could not be read: %s".formatted(name, why));
                }
                // For the user setting, the error itself has this advice.
                if (ChangedHostKeys.refusesLogin(node)
                        && loaded.host(name)
                                .flatMap(host -> host.access().user())
                                .isPresent()) {
                    notices.accept("if %s was restored and lacks your account, add: --restored %s"
                            .formatted(name, Shell.word(name)));
                }
                isIncomplete |= !gaps.isInGroupOfCluster(name);
            }
        }
        if (scan.clusters().isEmpty() && !isIncomplete && explained.isEmpty()) {
            terminal.out().line("no selected host is a cluster member");
        }
    }

    private List<Discovered.Member> discover(Sessions sessions, Scan.Seen member, Notices notices)
            throws NodeException, InterruptedException {
        Discovered found = discovery(sessions).run(member.assignment().target());
        addresses.reportUnused(found, notices);
        return found.members();
    }

    private Discovery discovery(Sessions sessions) {
        return new Discovery(
                sessions,
                sessions.connector().scanner().orElseThrow(),
                forks.reads(),
                Progress.NONE,
                addresses.byNode());
    }

    /** Returns whether every change was made. */
    private boolean apply(List<SyncPlan> plans, Inventory loaded, HostKeyFile keys, SyncView view, Notices notices)
            throws InterruptedException {
        MemberEditor editor = new MemberEditor(inventory::load);
        boolean isComplete = true;
        for (SyncPlan plan : plans) {
            for (Discovered.Member member : plan.added()) {
                Map<String, String> variables = plan.variables(member);
                view.keys(member, keys.add(member.keyLines()), keys.output().file());
                try {
                    editor.add(member.name(), variables, plan.siblings());
                    view.added(member);
                    reportIfOutsideLimit(member.name(), view);
                    usesRoot |= "root".equals(variables.get("ansible_user"));
                    if (plan.usesAdminAccounts()) {
                        isComplete &= chooseLogin(member.name(), view, notices);
                    }
                } catch (EditException e) {
                    isComplete = false;
                    view.toAdd(
                            member,
                            plan.proposedVariables(member),
                            plan.siblings().getLast(),
                            e.why());
                }
            }
            for (MovedMembers.Move move : plan.moved()) {
                isComplete &= move(move, keys, view);
            }
            for (InventoryGap.Former former : plan.removed()) {
                Host host = loaded.host(former.host()).orElseThrow();
                boolean isKept = former.isStandalone() && confirmsKeeping(host);
                isComplete &= isKept ? keepAsStandalone(host, view) : remove(host, view);
            }
        }
        isEdited = true;
        return isComplete;
    }
}
