package holdfast.cli.init;

import holdfast.base.text.Clean;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.TextSize;
import holdfast.checks.sshd.RootAccess;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.access.AccessHistory;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Decides which of the SSH keys and accounts with root access the policy approves.
 *
 * @param option the value of {@code --approve-access}
 * @param isNew whether the clusters are new to the project
 */
record AccessQuestions(Survey found, PolicyDraft draft, Prompts prompts, Optional<Boolean> option, boolean isNew) {

    /**
     * What was approved on one cluster.
     *
     * @param declined the keys that the user declined at their own prompt
     */
    record Approved(
            Survey cluster,
            List<RootAccess.Key> keys,
            List<String> users,
            List<Admin> restored,
            List<RootAccess.Key> declined) {}

    /** Prompts for each cluster, and restores {@code host.admins}. */
    List<Approved> decide() {
        List<Approved> all = found.clusters().stream().map(this::decide).toList();
        all.stream()
                .collect(Collectors.groupingBy(
                        Approved::restored,
                        LinkedHashMap::new,
                        Collectors.mapping(Approved::cluster, Collectors.toList())))
                .forEach(
                        (admins, clusters) -> addAdmins(draft, Survey.joined(clusters), admins, /* isCommon= */ false));
        return all;
    }

    static void addAdmins(PolicyDraft draft, Survey part, List<Admin> admins, boolean isCommon) {
        draft.add(
                part,
                PolicyKeys.HOST_ADMINS,
                admins.stream()
                        .map(admin -> Map.of(
                                "name",
                                admin.name(),
                                "keys",
                                admin.keys().stream().map(PublicKeyLine::text).toList()))
                        .toList(),
                isCommon);
    }

    /** Records an approval, once the administrator accounts are known. */
    void write(Approved approved) {
        Map<String, String> entries = new LinkedHashMap<>();
        for (RootAccess.Key key : approved.keys()) {
            // A second entry would keep the key approved after its removal from host.admins.
            boolean isPersonal = draft.has(approved.cluster(), policy -> isAdminKey(policy, key));
            entries.putIfAbsent(
                    isPersonal ? PolicyKeys.HOST_ADMINS.path() : key.fingerprint(),
                    isPersonal ? "the administrators' keys" : key.comment());
        }
        if (entries.isEmpty() && startsList(approved)) {
            entries.put(PolicyKeys.HOST_ADMINS.path(), "the administrators' keys");
        }
        if (!entries.isEmpty()) {
            // The next steps install this key, and a fix would remove it again.
            for (Survey.Node node : approved.cluster().lackingOwnKey()) {
                node.ownKeys().forEach(key -> entries.putIfAbsent(key.fingerprint(), "your key"));
            }
        }
        draft.approve(approved.cluster(), PolicyKeys.SSHD_AUTHORIZED_KEYS, List.copyOf(entries.keySet()), entries);
        draft.approve(approved.cluster(), PolicyKeys.HOST_ROOT_USERS, approved.users(), Map.of());
    }

    /** Whether a cluster without a key to approve gets a list, which lets a fix remove every other key. */
    private boolean startsList(Approved approved) {
        Survey cluster = approved.cluster();
        if (hasList(cluster) || !cluster.knowsAllAccess() || !option.orElse(true)) {
            return false;
        }
        List<RootAccess.Key> others = cluster.keys().stream()
                .filter(key -> !draft.has(cluster, policy -> approves(policy, key)))
                .toList();
        if (approved.declined().containsAll(others) && (isNew || option.isPresent())) {
            return true;
        }
        println("%s has no list of approved keys, so a new key with root access is only a low finding."
                .formatted(cluster.name()));
        if (!prompts.enabled()) {
            println("To add one, run init in a terminal, or with --approve-access.");
            return false;
        }
        others.stream()
                .filter(key -> !found.isLoginKey(key))
                .forEach(key -> println("  With a list, holdfast fix removes " + describe(key)));
        return prompts.confirm("Approve only the administrators' keys on %s?".formatted(cluster.name()), true);
    }

    private boolean hasList(Survey cluster) {
        return draft.has(
                cluster, policy -> !policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS).isEmpty());
    }

    static boolean approves(Policy policy, RootAccess.Key key) {
        return policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS).contains(key.fingerprint()) || isAdminKey(policy, key);
    }

    private static boolean isAdminKey(Policy policy, RootAccess.Key key) {
        return policy.allAdminKeys().stream().anyMatch(own -> own.fingerprint().equals(key.fingerprint()));
    }

    private Approved decide(Survey cluster) {
        // A new list would let a fix end the access that only an unread member has. A longer list ends none.
        boolean listsKeys = cluster.knowsAllAccess() || hasList(cluster);
        boolean listsUsers = cluster.knowsAllAccess()
                || draft.has(
                        cluster,
                        policy -> !policy.get(PolicyKeys.HOST_ROOT_USERS).isEmpty());
        if (cluster.missesNodes()) {
            println("No keys or users of %s are proposed because some nodes could not be read."
                    .formatted(cluster.name()));
        } else if (!listsKeys || !listsUsers) {
            println(
                    "init starts no list of approved keys or accounts for %s, because an offline member may have its own."
                            .formatted(cluster.name()));
            println("To complete the lists when every member is on, run init again in a terminal%s."
                    .formatted(listsKeys ? "" : ", or with --approve-access"));
        }
        List<RootAccess.Key> keys = cluster.keys().stream()
                .filter(key -> listsKeys)
                .filter(key -> isNew || !draft.has(cluster, policy -> approves(policy, key)))
                .filter(key -> isOffered(describe(key), setup -> setup.ended(key)))
                .toList();
        List<String> users = cluster.users().stream()
                .filter(user -> listsUsers)
                .filter(user -> isNew
                        || !draft.has(
                                cluster,
                                policy -> policy.get(PolicyKeys.HOST_ROOT_USERS).contains(user)
                                        || policy.loginUsers().contains(user)))
                .filter(user -> isOffered(user, setup -> setup.history().offboarded(user)))
                .toList();
        Approved none = new Approved(cluster, List.of(), List.of(), List.of(), List.of());
        if (keys.isEmpty() && users.isEmpty()) {
            return none;
        }
        List<Admin> managed = cluster.nodes().stream()
                .flatMap(node -> node.earlier().accounts().stream())
                .toList();
        println("");
        println("Keys and accounts with root access to %s (%s):"
                .formatted(cluster.name(), isNew ? "not counting the members' own keys" : "not yet approved"));
        keys.forEach(key -> println("  SSH key        " + describe(key)));
        users.forEach(user -> println("  sudo user      " + user));
        if (prompts.enabled() && option.orElse(true) && (!isNew || !managed.isEmpty())) {
            return promptForEach(cluster, keys, users, managed);
        }
        if (!isNew
                && option.orElse(false)
                && draft.knows(cluster)
                && cluster.hosts().stream()
                        .anyMatch(host -> !draft.of(host)
                                        .get(PolicyKeys.SSHD_AUTHORIZED_KEYS)
                                        .isEmpty()
                                || !host.policy()
                                        .get(PolicyKeys.SSHD_AUTHORIZED_KEYS)
                                        .isEmpty())) {
            // A command that is only repeated must not approve an intruder's key.
            throw new UsageError(
                    "--approve-access: the access above was declined, or is newer than the approvals of %s, so the policy is unchanged; omit the option, or decide each entry with init in a terminal"
                            .formatted(cluster.name()));
        }
        if (isNew && !managed.isEmpty() && !prompts.enabled()) {
            println(
                    "holdfast has set up accounts here before. To restore host.admins, run init in a terminal with --force.");
        }
        if (option.orElseGet(() -> prompts.confirm("Approve this access in the policy?", true))) {
            return new Approved(cluster, keys, users, List.of(), List.of());
        }
        return prompts.enabled() && option.isEmpty() ? promptForEach(cluster, keys, users, managed) : none;
    }

    /** After a loss of the project, any of the keys may have been lost with it. */
    private Approved promptForEach(Survey cluster, List<RootAccess.Key> keys, List<String> users, List<Admin> managed) {
        List<String> names = managed.stream().map(Admin::name).distinct().toList();
        // In a project with administrators, a missing one has been removed on purpose.
        List<String> lost = names.stream()
                .filter(users::contains)
                .filter(name -> !draft.has(
                        cluster,
                        policy -> policy.adminAccounts().stream()
                                .anyMatch(admin -> !isNew || admin.name().equals(name))))
                .toList();
        if (!lost.isEmpty()) {
            println("holdfast has set up the accounts %s. They return to host.admins with the keys that you approve."
                    .formatted(String.join(", ", lost)));
        } else if (keys.stream().anyMatch(key -> names.contains(key.user()))) {
            println("To approve a key of an administrator account, add it to host.admins.");
        }
        println("Once the policy lists a key or an account, holdfast fix ends the access of those that it omits.");
        Map<String, Boolean> answers = new HashMap<>();
        List<RootAccess.Key> kept = keys.stream()
                .filter(key -> lost.contains(key.user()) || !names.contains(key.user()))
                .filter(key -> answers.computeIfAbsent(
                        key.fingerprint(),
                        first -> confirm(
                                cluster, "Approve the key %s?".formatted(describe(key)), found.isLoginKey(key))))
                .toList();
        List<Admin> restored = lost.stream()
                .map(name -> new Admin(
                        name,
                        kept.stream()
                                .filter(key -> key.user().equals(name))
                                .map(RootAccess.Key::fingerprint)
                                .distinct()
                                .flatMap(fingerprint -> managed.stream()
                                        .filter(admin -> admin.name().equals(name))
                                        .filter(admin -> admin.fingerprints().contains(fingerprint))
                                        .limit(1)
                                        .flatMap(admin -> admin.keys().stream())
                                        .filter(key -> key.fingerprint().equals(fingerprint)))
                                .toList()))
                .filter(admin -> !admin.keys().isEmpty())
                .toList();
        List<String> others = users.stream()
                .filter(user -> !names.contains(user))
                .filter(user -> confirm(
                        cluster,
                        "Approve the sudo user %s?".formatted(user),
                        cluster.nodes().stream()
                                .anyMatch(node -> node.login().user().equals(user))))
                .toList();
        return new Approved(
                cluster,
                kept,
                others,
                restored,
                keys.stream()
                        .filter(key -> !answers.getOrDefault(key.fingerprint(), true))
                        .toList());
    }

    /** The first decision about access that another person may use has no default. */
    private boolean confirm(Survey cluster, String question, boolean isInUse) {
        return ((isNew || !hasList(cluster)) && !isInUse)
                ? prompts.confirm(question)
                : prompts.confirm(question, isInUse);
    }

    /** The records of all nodes count, because one that was down has none of its own. */
    private boolean isOffered(String what, Function<EarlierSetup, Optional<AccessHistory.Run>> ended) {
        Optional<AccessHistory.Run> run = found.nodes().stream()
                .flatMap(node -> ended.apply(node.earlier()).stream())
                .findFirst();
        run.ifPresent(one -> println("%s is not proposed: %s ended that access.".formatted(what, one.describe())));
        return run.isEmpty();
    }

    private String describe(RootAccess.Key key) {
        return Clean.line(
                "%s %s (%s%s%s)"
                        .formatted(
                                key.fingerprint(),
                                Clean.line(key.comment(), TextSize.NAME),
                                key.user(),
                                found.isLoginKey(key) ? ", your key" : "",
                                key.isWeak() ? ", weak: replace it" : ""),
                TextSize.VALUE);
    }

    private void println(String line) {
        prompts.terminal().say(line);
    }
}
