package holdfast.operation.operator;

import holdfast.base.text.Cidr;
import holdfast.inventory.Assignment;
import holdfast.model.accounts.AccessPath;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Accounts;
import holdfast.model.accounts.NodeKeys;
import holdfast.model.accounts.SudoRules;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RootLogin;
import holdfast.model.service.SshdAdmission;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The SSH logins to one node from outside its cluster, for the accounts that can become root. sshd is queried for them,
 * because holdfast cannot try them from the node. The firewall is not considered.
 *
 * @param all also those that sshd refuses, because a change can allow them
 * @param sources the addresses that represent the operator's
 * @param keys the lines of the node's key files
 * @param nodeKeys the keys that are never an administrator's
 */
public record AdminLogins(
        List<SshdAdmission> all,
        List<Cidr> sources,
        NodeKeys keys,
        Set<String> nodeKeys,
        OperatorSession session,
        Policy policy) {
    /** Represents any address if the operator's is not known (RFC 5737). */
    private static final Cidr ELSEWHERE = Cidr.parse("203.0.113.77").orElseThrow();

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int OUTPUT_LIMIT = 4 << 20;

    public static Reading<AdminLogins> read(LocalRun run, Assignment node, RootSession session) throws NodeException {
        Probe<Map.Entry<Accounts, NodeKeys>> probe =
                Probe.both(Accounts.probe(node.policy()), NodeKeys.probe(List.of()), Map::entry);
        Reading<Map.Entry<Accounts, NodeKeys>> read =
                probe.read(session.read(probe.commands().distinct().toList()));
        if (read instanceof Reading.Unknown<?>(var why)) {
            return new Reading.Unknown<>(why);
        }
        Accounts accounts = read.orThrow().getKey();
        NodeKeys keys = read.orThrow().getValue();
        List<Account> administrators = administrators(accounts, run.session());
        List<Cidr> sources = sources(run, node.policy());
        String command =
                SshdAdmission.command(administrators.stream().map(Account::name).toList(), sources);
        String output =
                session.query("(" + command + "\n)", LIMIT, OUTPUT_LIMIT).output();
        Set<String> nodeKeys = run.nodeKeys(node.target().name(), keys);
        return SshdAdmission.parse(Sections.parse(output))
                .map(all -> withSessionLogin(withoutUnsetPasswords(all, administrators), run.session(), nodeKeys))
                .map(all -> new AdminLogins(all, sources, keys, nodeKeys, run.session(), node.policy()));
    }

    /** The session's own account has become root, even if it used su. */
    private static List<Account> administrators(Accounts accounts, OperatorSession session) {
        List<Account> found = new ArrayList<>();
        for (Account account : accounts.all()) {
            boolean isOfSession = session.login()
                    .filter(login -> login.user().equals(account.name()))
                    .isPresent();
            boolean becomesRoot = account.isRoot() || isOfSession || hasUsableSudo(account, accounts);
            if (becomesRoot && account.hasShell() && !account.isExpired()) {
                found.add(account);
            }
        }
        return found;
    }

    /** sudo applies the last matching rule. A rule that prompts for a password is of no use if none is set. */
    private static boolean hasUsableSudo(Account account, Accounts accounts) {
        Optional<SudoRules.Rule> rule = accounts.sudo().of(account.name()).stream()
                .filter(SudoRules.Rule::isRootShell)
                .reduce((earlier, later) -> later);
        return rule.isPresent()
                && rule.get()
                        .passwordOf()
                        .map(owner -> hasPassword(owner, accounts.all()))
                        .orElse(true);
    }

    private static boolean hasPassword(String user, List<Account> accounts) {
        return accounts.stream().anyMatch(account -> account.name().equals(user) && account.hasPassword());
    }

    private static List<SshdAdmission> withoutUnsetPasswords(List<SshdAdmission> all, List<Account> accounts) {
        return all.stream()
                .filter(login -> !login.byPassword() || hasPassword(login.path().user(), accounts))
                .toList();
    }

    /** The session shows that the operator has both factors of its login, and which certificate or external key is the operator's. */
    private static List<SshdAdmission> withSessionLogin(
            List<SshdAdmission> all, OperatorSession session, Set<String> nodeKeys) {
        if (session.login().isEmpty()) {
            return all;
        }
        AccessPath own = session.login().get();
        boolean isExternalKey = session.key().isPresent()
                && all.stream().noneMatch(login -> login.path().equals(own));
        AccessPath listed = isExternalKey ? AccessPath.login(own.user(), AccessPath.KEY) : own;
        boolean hasKey = all.stream()
                .anyMatch(login -> login.path().user().equals(own.user())
                        && !login.byPassword()
                        && !nodeKeys.contains(login.path().method()));
        List<SshdAdmission> result = new ArrayList<>();
        for (SshdAdmission login : all) {
            Set<String> obstacles = new HashSet<>(login.obstacles());
            if (hasKey) {
                obstacles.remove(SshdAdmission.FIRST_FACTOR);
            }
            result.add(login.path().equals(listed) ? new SshdAdmission(own, login.source(), obstacles) : login);
        }
        return result;
    }

    /** Returns the session's address, or else an address in each admin network, or else an arbitrary one. */
    private static List<Cidr> sources(LocalRun run, Policy policy) {
        if (run.session().source().isPresent()) {
            return List.of(run.session().source().get());
        }
        List<Cidr> samples = adminAddresses(run, policy);
        return samples.isEmpty() ? List.of(ELSEWHERE) : samples;
    }

    /** Returns an address of each admin network that has one outside the cluster. */
    public static List<Cidr> adminAddresses(LocalRun run, Policy policy) {
        List<Cidr> samples = new ArrayList<>();
        for (Cidr network : policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)) {
            Stream.concat(Cidr.parse(network.sample()).stream(), network.boundaries().stream())
                    .filter(address -> network.covers(address) && !run.isInside(address))
                    .findFirst()
                    .ifPresent(samples::add);
        }
        return samples;
    }

    /** Returns the logins that sshd accepts, without those that use a node's key. */
    public List<SshdAdmission> working() {
        return all.stream()
                .filter(login ->
                        login.works() && !nodeKeys.contains(login.path().method()))
                .toList();
    }

    /**
     * Returns the logins that count as an administrator's. After a fix, those are the session's own and those that the
     * policy names: a provider's or a tool's key is of no use to the operator. An undo does not follow the policy.
     */
    public List<SshdAdmission> counted(boolean isUndo) {
        return working().stream()
                .filter(login -> isUndo || session.sharesCredential(login.path()) || isInPolicy(login))
                .toList();
    }

    private boolean isInPolicy(SshdAdmission login) {
        String user = login.path().user();

        if (login.byPassword()) {
            return policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION)
                    || policy.loginExceptions().allowsPassword(user, login.source());
        }
        if (user.equals("root")) {
            return policy.get(PolicyKeys.SSHD_ROOT_LOGIN) != RootLogin.NO
                    || login.source().isWithin(policy.loginExceptions().rootFrom());
        }
        return policy.loginUsers().contains(user);
    }

    /** Returns the logins that are most likely the operator's: with the session's credential, or else in the policy. */
    public List<AccessPath> ofOperator() {
        List<SshdAdmission> own = working().stream()
                .filter(login -> session.sharesCredential(login.path()))
                .toList();
        List<SshdAdmission> likely = own.isEmpty() ? counted(/* isUndo= */ false) : own;
        return (likely.isEmpty() ? working() : likely)
                .stream().map(SshdAdmission::path).distinct().toList();
    }

    public AdminLogins with(List<SshdAdmission> others) {
        return new AdminLogins(others, sources, keys, nodeKeys, session, policy);
    }
}
