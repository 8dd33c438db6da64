package holdfast.operation.fix.guard;

import holdfast.audit.result.Finding;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.accounts.Accounts;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RootLogin;
import holdfast.operation.fix.login.InventoryLogins;
import holdfast.operation.fix.login.InventoryLogins.Variables;
import holdfast.operation.fix.login.LoginSwitch;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.operation.fix.plan.Refusal;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.EditException;
import holdfast.remote.session.Parallel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a fix can rely on for a node's administrator account.
 *
 * @param ready the operator's account, if it was verified or is verified before any other change
 * @param inventory the switch of the inventory to the account
 * @param obstacle why the inventory is not switched; empty if it is, or if the run keeps its login
 */
public record AdminHandover(Optional<String> ready, Optional<TargetPlan> inventory, Optional<RefusalReason> obstacle) {

    public static final String CHECK = "host.admin-account";
    public static final AdminHandover NONE = new AdminHandover(Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * Decides for every node.
     *
     * @param accounts the plans that create or complete the account
     * @param keepsOwnLogin the nodes on which holdfast never uses an administrator account
     */
    public static Map<String, AdminHandover> byNode(
            Scan.Result scanned,
            List<TargetPlan> accounts,
            Predicate<Assignment> keepsOwnLogin,
            Logins logins,
            InventoryLogins editor,
            int forks)
            throws InterruptedException {
        Set<String> planned =
                accounts.stream().map(plan -> plan.executor().target().name()).collect(Collectors.toSet());
        Set<String> aliased = scanned.aliases().stream()
                .flatMap(alias -> Stream.of(alias.name(), alias.of()))
                .collect(Collectors.toSet());
        List<Integer> indexes = IntStream.range(0, scanned.nodes().size())
                .filter(index -> !keepsOwnLogin.test(scanned.seen().get(index).assignment()))
                .boxed()
                .toList();
        Map<String, AdminHandover> all = new LinkedHashMap<>();
        Parallel.map(forks, indexes, index -> {
                    String name = scanned.nodes().get(index).name();
                    return Map.entry(
                            name,
                            of(
                                    scanned.seen().get(index),
                                    scanned.nodes().get(index).findings(),
                                    planned.contains(name),
                                    aliased.contains(name),
                                    logins,
                                    editor));
                })
                .forEach(entry -> all.put(entry.getKey(), entry.getValue()));
        return all;
    }

    /**
     * Decides for one node.
     *
     * @param findings the results of the selected checks
     * @param isPlanned whether this run creates or completes the account
     * @param hasAlias whether the inventory has another name for the node, which would still log in as root
     */
    private static AdminHandover of(
            Scan.Seen seen,
            List<Finding> findings,
            boolean isPlanned,
            boolean hasAlias,
            Logins logins,
            InventoryLogins editor)
            throws InterruptedException {
        Optional<Finding> finding =
                findings.stream().filter(one -> one.check().equals(CHECK)).findFirst();
        Assignment node = seen.assignment();
        String admin = node.policy()
                .adminAccountOf(Logins.usedBy(seen))
                .map(Admin::name)
                .orElse("");
        if (admin.isEmpty()
                || node.target().local()
                || !(seen.source() instanceof Reading.Known<Source>(var source))
                || source.login().user().equals(admin)) {
            return NONE;
        }
        if (!isPlanned) {
            // A failed login can get this machine banned, so do not try one that is known to fail.
            if (finding.filter(one -> one.status() != Finding.Status.PASS).isPresent()
                    || isMissing(admin, node, source)) {
                return blocked(
                        Optional.empty(),
                        "the account %s is not ready".formatted(admin),
                        finding.isEmpty() ? selectToo(findings) : "fix the check " + CHECK + " first");
            }
            Optional<String> problem =
                    logins.breakGlass(node.target(), admin, source.login().user(), System.nanoTime());
            if (problem.isPresent() && finding.isEmpty()) {
                // Without the check, it is unknown whether the account exists.
                return blocked(Optional.empty(), "the account %s is not ready".formatted(admin), selectToo(findings));
            }
            if (problem.isPresent()) {
                return blocked(
                        Optional.empty(),
                        "%s cannot log in and become root: %s"
                                .formatted(admin, Clean.line(problem.get(), TextSize.SENTENCE)),
                        "add one of this machine's SSH keys to host.admins or host.admin_keys, then try again");
            }
        }
        if (!source.login().user().equals("root")
                || keepsRoot(node, source.login().byKey(), logins)) {
            return new AdminHandover(Optional.of(admin), Optional.empty(), Optional.empty());
        }
        Optional<RefusalReason> forced = forcedRoot(node, editor);
        if (forced.isPresent()) {
            return new AdminHandover(Optional.of(admin), Optional.empty(), forced);
        }
        if (logins.ansibleNamesUnlistedKey(node.target(), admin)) {
            return blocked(
                    Optional.of(admin),
                    "the key file in Ansible's settings is not listed for %s in the policy, so Ansible might not be able to log in"
                            .formatted(admin),
                    "set ansible_ssh_private_key_file to a key that is listed for %s, or add that file's public key to host.admins or host.admin_keys"
                            .formatted(admin),
                    "then run the fix again");
        }
        String name = node.target().name();
        if (editor.needsCommit()) {
            return blocked(
                    Optional.of(admin),
                    "a run with a saved plan never edits the inventory",
                    "once the account %2$s exists, set '%1$s: %2$s' and 'ansible_become: true' for these hosts, for example in group_vars, and remove any other %1$s from their own entries"
                            .formatted(editor.userVariable(name), admin),
                    Refusal.COMMIT_LOGIN);
        }
        if (finding.isEmpty()) {
            return blocked(
                    Optional.of(admin),
                    "switching the inventory to %s requires the check %s in the same run".formatted(admin, CHECK),
                    selectToo(findings));
        }
        try {
            if (hasAlias) {
                throw new EditException("it lists this node under several names");
            }
            InventoryLogins.HostEntry entry = editor.read(name);
            boolean isPersonal = !node.policy().get(PolicyKeys.HOST_ADMINS).isEmpty()
                    && entry.personalUser().equals(Optional.of(admin));
            TargetPlan plan = LoginSwitch.plan(
                    node, entry, isPersonal ? Variables.personal(admin, "true") : new Variables(admin, "true"), false);
            return new AdminHandover(Optional.of(admin), Optional.of(plan), Optional.empty());
        } catch (EditException e) {
            return blocked(
                    Optional.of(admin),
                    "the inventory cannot be switched to %s: %s".formatted(admin, e.why()),
                    "after this run, set '%3$s: %1$s' and 'ansible_become: true' %2$s, or use the options: -e %3$s=%1$s -b"
                            .formatted(admin, editor.place(name), editor.userVariable(name)),
                    "then run the fix again");
        }
    }

    /** Returns why root's login must stay open, if no variable of the inventory can select another user. */
    public static Optional<RefusalReason> forcedRoot(Assignment node, InventoryLogins inventory) {
        return inventory
                .rootForcedBy(node.target().name())
                .map(setting -> new RefusalReason(
                        "root login remains enabled because %s forces that user, and overrides ansible_user"
                                .formatted(setting),
                        List.of(
                                "remove '-o User=root' or '-l root' there, and set 'ansible_user: root' for the hosts that have no ansible_user",
                                "then run the fix again")));
    }

    /** Whether the policy allows this run's login as root. The inventory then needs no change. */
    private static boolean keepsRoot(Assignment node, boolean byKey, Logins logins) {
        Policy policy = node.policy();
        RootLogin needed = byKey ? RootLogin.PROHIBIT_PASSWORD : RootLogin.YES;
        if (policy.get(PolicyKeys.SSHD_ROOT_LOGIN).compareTo(needed) >= 0
                && (byKey || policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION))) {
            return true;
        }
        return !policy.loginExceptions().sources().isEmpty()
                && logins.source(node.target())
                        .filter(address ->
                                policy.loginExceptions().rootLogin(address).compareTo(needed) >= 0)
                        .isPresent();
    }

    private static boolean isMissing(String admin, Assignment node, Source source) {
        return Accounts.probe(node.policy())
                .read(source)
                .then(accounts -> accounts.named(admin))
                .equals(Reading.known(Optional.empty()));
    }

    private static Advice selectToo(List<Finding> findings) {
        String checks = Stream.concat(
                        Stream.of(CHECK),
                        findings.stream().filter(Finding::fixable).map(Finding::check))
                .collect(Collectors.joining(","));
        return Advice.holdfast("include the account in the fix", "fix --checks " + checks);
    }

    private static AdminHandover blocked(Optional<String> ready, String why, CharSequence... instead) {
        return new AdminHandover(
                ready,
                Optional.empty(),
                Optional.of(new RefusalReason(
                        "root login remains enabled because holdfast uses it and " + why, List.of(instead))));
    }

    public boolean isReady() {
        return ready.isPresent();
    }

    /** Returns the node as the changes after the handover use it. */
    public Assignment applyTo(Assignment node) {
        return ready.map(user ->
                        verifying(user, inventory.map(TargetPlan::executor).orElse(node)))
                .orElse(node);
    }

    /** Makes the account a break-glass user, whose login every guarded change verifies. */
    public static Assignment verifying(String user, Assignment node) {
        List<String> users = Stream.concat(node.policy().get(PolicyKeys.SSHD_BREAK_GLASS).stream(), Stream.of(user))
                .distinct()
                .toList();
        return new Assignment(node.target(), node.policy().with(PolicyKeys.SSHD_BREAK_GLASS, users));
    }
}
