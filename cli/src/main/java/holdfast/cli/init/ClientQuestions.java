package holdfast.cli.init;

import holdfast.base.text.Cidr;
import holdfast.base.text.Glob;
import holdfast.base.text.Names;
import holdfast.base.text.Plural;
import holdfast.checks.access.ApiAccounts;
import holdfast.checks.sshd.RecentLogins;
import holdfast.checks.sshd.RootAccess;
import holdfast.cli.console.Prompts;
import holdfast.inventory.Host;
import holdfast.model.accounts.KeptAccess;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RootLogin;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Prompts for the SSH logins and API accounts of one cluster. No option approves them. */
record ClientQuestions(Survey cluster, PolicyDraft draft, Prompts prompts) {

    static final String TOKEN_EXPIRY = "access.token-expiry";

    private static final int MAX_LOGINS = 20;

    /**
     * Offers to keep the recent logins as root, and those with a password.
     *
     * @param isOwnKeyDecided whether root's login with a key from this machine had its own prompt
     * @param elapsed how long this command had run when it read the logs
     */
    void recentLogins(boolean isOwnKeyDecided, Duration elapsed) {
        for (Survey.Node node : cluster.nodes()) {
            reportUnknown(node, "recent logins", node.clients().logins());
            if (node.clients().logins().matches(RecentLogins.Accepted::endedEarly)) {
                println("The search of the journal on %s ended early, so older logins can be missing."
                        .formatted(node.place().host().name()));
            }
        }
        Set<List<?>> seen = new HashSet<>();
        List<RecentLogins.Login> open = cluster.nodes().stream()
                .flatMap(node -> node.clients().logins().orElse(RecentLogins.Accepted.NONE).logins().stream())
                .filter(login -> !login.source().isLoopback() && !isKept(login) && !isOnlyOfThisRun(login, elapsed))
                .filter(login ->
                        login.byPassword() ? needsPasswordEntry(login) : needsRootEntry(login, isOwnKeyDecided))
                .sorted(Comparator.comparing(RecentLogins.Login::last).reversed())
                .filter(login -> seen.add(List.of(login.user(), login.source(), login.byPassword())))
                .toList();
        if (!open.isEmpty()) {
            println("");
            println(
                    "holdfast fix ends these recent SSH logins to %s. Keep one if a tool such as Ansible or a backup job needs it."
                            .formatted(cluster.name()));
        }
        for (RecentLogins.Login login : open.subList(0, Math.min(open.size(), MAX_LOGINS))) {
            List<String> from = List.of(login.source().shortest());
            String method = key(login)
                    .map(key -> "key " + (key.comment().isBlank() ? key.fingerprint() : key.comment()))
                    .orElse("password");
            String question = "Keep %s's login from %s%s (%s, last on %s)?"
                    .formatted(
                            login.user(),
                            isOwn(login) ? cluster.clientName() + " at " : "",
                            from.getFirst(),
                            method,
                            login.last());
            if (isOwn(login)) {
                cluster.sharedAddressWarning().ifPresent(this::println);
            }
            if (!prompts.confirm(question, false)) {
                continue;
            }
            if (login.byPassword()) {
                keepPassword(login.user(), from);
            } else {
                draft.approve(cluster, PolicyKeys.SSHD_ROOT_LOGIN_FROM, from, Map.of());
            }
        }
        if (open.size() > MAX_LOGINS) {
            println("To show the %d older ones, run on a node: journalctl -g '^Accepted '"
                    .formatted(open.size() - MAX_LOGINS));
        }
    }

    /** Ansible on this machine has the same key and address, so only the time of the first login proves that it was holdfast. */
    private boolean isOnlyOfThisRun(RecentLogins.Login login, Duration elapsed) {
        boolean isOwnKey = key(login).filter(cluster::isLoginKey).isPresent();
        return isOwn(login)
                && isOwnKey
                && login.sinceFirst().filter(age -> age.compareTo(elapsed) <= 0).isPresent();
    }

    /** The log also has the login of this run, which the administrator's key replaces. */
    private boolean needsPasswordEntry(RecentLogins.Login login) {
        boolean isOfThisRun = isOwn(login) && cluster.passwordUsers().contains(login.user());
        return !isOfThisRun && Names.isLinuxUser(login.user());
    }

    private boolean needsRootEntry(RecentLogins.Login login, boolean isOwnKeyDecided) {
        return login.user().equals("root") && key(login).isPresent() && !(isOwn(login) && isOwnKeyDecided);
    }

    private boolean isKept(RecentLogins.Login login) {
        return draft.has(cluster, policy -> keeps(policy, login.user(), login.source(), login.byPassword()));
    }

    /** Offers to keep the password logins of this run. If holdfast needed one with an existing inventory, so does Ansible. */
    void ansiblePasswords() {
        cluster.passwordUsers().stream().filter(Names::isLinuxUser).forEach(this::ansiblePassword);
    }

    private void ansiblePassword(String user) {
        List<String> from = cluster.clients().stream()
                .flatMap(text -> Cidr.parse(text).stream())
                .filter(source -> !draft.has(cluster, policy -> keeps(policy, user, source, /* byPassword= */ true)))
                .map(Cidr::shortest)
                .toList();
        if (from.isEmpty()) {
            return;
        }
        println("%s inventory logs in to %s with %s's password. holdfast fix ends that login, for Ansible too."
                .formatted(prompts.enabled() ? "The" : "warning: the", cluster.name(), user));
        cluster.sharedAddressWarning().ifPresent(this::println);
        if (user.equals("root")) {
            println("To use a key instead, install it with ssh-copy-id, then run init with: --root-login-from "
                    + String.join(",", from));
        }
        if (!prompts.enabled()) {
            println("To keep the password, run afterward:");
            println("  " + KeptAccess.passwordLogin(user, from).command());
        } else if (prompts.confirm(
                "Keep %s's password login from %s at %s?"
                        .formatted(user, cluster.clientName(), String.join(", ", from)),
                false)) {
            keepPassword(user, from);
        }
    }

    private void keepPassword(String user, List<String> from) {
        draft.approve(cluster, PolicyKeys.SSHD_PASSWORD_LOGINS, List.of(Map.of("user", user, "from", from)), Map.of());
    }

    void apiAdministrators() {
        if (api().findAny().isEmpty()) {
            reportUnknown(
                    cluster.nodes().getFirst(),
                    "API accounts",
                    cluster.nodes().getFirst().clients().api());
        }
        List<ApiAccounts.Administrator> open = api().flatMap(accounts -> accounts.administrators().stream())
                .filter(account -> !draft.has(
                        cluster,
                        policy -> policy.get(PolicyKeys.ACCESS_ADMINISTRATORS).contains(account.id())))
                .distinct()
                .toList();
        if (!open.isEmpty()) {
            println("");
            println("API accounts with administrator privileges on %s:".formatted(cluster.name()));
            open.forEach(account -> println("  " + account.roles()));
        }
        draft.approve(
                cluster,
                PolicyKeys.ACCESS_ADMINISTRATORS,
                open.stream()
                        .filter(account ->
                                prompts.confirm("Approve %s as an administrator?".formatted(account.name()), false))
                        .map(ApiAccounts.Administrator::id)
                        .toList(),
                Map.of());
    }

    /** Whether nothing but the operator's own key has root access or administers the cluster, and the policy does not say so yet. */
    boolean showsOnlyTheOperator() {
        return cluster.showsOnlyOwnLogins()
                && cluster.users().isEmpty()
                && api().anyMatch(accounts ->
                        accounts.named().isEmpty() && accounts.administrators().isEmpty())
                && !draft.has(cluster, policy -> policy.get(PolicyKeys.ACCESS_SINGLE_ADMINISTRATOR));
    }

    /** In a new cluster, the only named administrator may still turn out to be a tool. */
    void singleAdministrator(boolean isNew, boolean isRecommendationAccepted) {
        if (isRecommendationAccepted && showsOnlyTheOperator()) {
            draft.approve(cluster, PolicyKeys.ACCESS_SINGLE_ADMINISTRATOR, true, Map.of());
            return;
        }
        if (api().noneMatch(accounts -> accounts.named().size() <= (isNew ? 1 : 0))
                || draft.has(cluster, policy -> policy.get(PolicyKeys.ACCESS_SINGLE_ADMINISTRATOR))) {
            return;
        }
        println("");
        println("In a team, each administrator needs a personal account in Proxmox VE.");
        if (prompts.confirm("Does only one person run %s?".formatted(cluster.name()), false)) {
            draft.approve(cluster, PolicyKeys.ACCESS_SINGLE_ADMINISTRATOR, true, Map.of());
        }
    }

    /** Returns whether the tokens are to stay without an expiry date. */
    boolean waivesTokenExpiry(LocalDate today) {
        List<String> tokens = api().flatMap(accounts -> accounts.longLivedTokens().stream())
                .distinct()
                .toList();
        List<String> hosts = cluster.hosts().stream().map(Host::name).toList();
        if (tokens.isEmpty()
                || draft.has(
                        cluster,
                        policy -> policy.get(PolicyKeys.WAIVERS).stream()
                                .anyMatch(waiver -> Glob.matches(waiver.check(), TOKEN_EXPIRY)
                                        && waiver.namesCluster(cluster.name(), hosts)
                                        && !waiver.expires().isBefore(today)))) {
            return false;
        }
        println("");
        println("holdfast fix gives these API tokens of %s an expiry date: %s"
                .formatted(cluster.name(), Plural.list(tokens, 10)));
        println(
                "They stop working after %s unless you rotate them. With 'no', init waives that check for these tokens for one year."
                        .formatted(Plural.count(
                                draft.of(cluster.hosts().getFirst()).get(PolicyKeys.ACCESS_TOKEN_MAX_DAYS), "day")));
        return !prompts.confirm("Let these tokens expire?");
    }

    private Stream<ApiAccounts> api() {
        return cluster.nodes().stream().flatMap(node -> node.clients().api().stream());
    }

    /** Returns the key of a login, unless it is a member's, or a fix removes it. */
    private Optional<RootAccess.Key> key(RecentLogins.Login login) {
        return cluster.keys().stream()
                .filter(key -> key.fingerprint().equals(login.key())
                        && !cluster.users().contains(key.user()))
                .filter(key -> cluster.isLoginKey(key) || draft.has(cluster, policy -> keeps(policy, key)))
                .findFirst();
    }

    /** While a member is off, no key can be approved on a cluster without a list, and a fix removes none. */
    private boolean keeps(Policy policy, RootAccess.Key key) {
        return AccessQuestions.approves(policy, key)
                || (!cluster.knowsAllAccess()
                        && policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS).isEmpty());
    }

    private boolean isOwn(RecentLogins.Login login) {
        return cluster.isFromThisMachine(login);
    }

    private static boolean keeps(Policy policy, String user, Cidr source, boolean byPassword) {
        if (!user.equals("root")) {
            return !byPassword
                    || policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION)
                    || policy.loginExceptions().allowsPassword(user, source);
        }
        RootLogin needed = byPassword ? RootLogin.YES : RootLogin.PROHIBIT_PASSWORD;
        return policy.loginExceptions().rootLogin(source).compareTo(needed) >= 0
                || (policy.get(PolicyKeys.SSHD_ROOT_LOGIN).compareTo(needed) >= 0
                        && (!byPassword || policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION)));
    }

    private void reportUnknown(Survey.Node node, String what, Reading<?> reading) {
        if (reading instanceof Reading.Unknown<?>(var why)) {
            println("The %s of %s could not be read: %s"
                    .formatted(what, node.place().host().name(), why));
        }
    }

    private void println(String line) {
        prompts.terminal().say(line);
    }
}
