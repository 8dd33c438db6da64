package holdfast.checks.sshd;

import holdfast.base.text.Cidr;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Accounts;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Who has root access to a node now. {@code init} proposes a policy from it.
 *
 * @param keys the keys with root access, without those of current and former cluster members
 * @param users the accounts other than root that can become root
 * @param client the controller's address as the node sees it
 */
public record RootAccess(List<Key> keys, List<String> users, Optional<Cidr> client) {

    public RootAccess {
        keys = List.copyOf(keys);
        users = List.copyOf(users);
    }

    /** A key, and the account that accepts it. */
    public record Key(String fingerprint, String comment, String user, boolean isWeak) {
        static Key of(FailingKey failing) {
            String user = failing.isAuthority() ? "certificate authority" : failing.user();
            return new Key(failing.fingerprint(), failing.key().comment(), user, failing.isWeak());
        }
    }

    /** Uses the probes of {@link AuthorizedKeys}. An incomplete list is unknown, because a fix removes unlisted keys. */
    public static Probe<Reading<RootAccess>> probe(Policy policy) {
        return Probe.both(new AuthorizedKeys().probe(policy), new Probe.Login(), (facts, _) -> of(facts));
    }

    private static Reading<RootAccess> of(AuthorizedKeys.Facts facts) {
        LoginKeys keys = facts.sshd().keys();
        Accounts accounts = facts.accounts();
        if (!keys.isComplete()
                || keys.error().isPresent()
                || !accounts.isComplete()
                || !accounts.withUnknownRules().isEmpty()) {
            return Reading.unknown("the list of accounts, keys or sudo rules is incomplete");
        }
        Set<String> privileged = accounts.privileged();
        List<String> users = accounts.all().stream()
                .filter(account -> !account.isExpired() || account.isSystem())
                .map(Account::name)
                .filter(name -> privileged.contains(name) && !name.equals("root"))
                .toList();
        Optional<Cidr> client = facts.sshd().callers().stream()
                .filter(caller -> caller.kind() == Sshd.Kind.CLIENT)
                .flatMap(caller -> caller.source().stream())
                .filter(address -> !address.isLoopback())
                .findFirst();
        return facts.membership()
                .map(membership -> AuthorizedKeys.withoutMemberKeys(facts, membership))
                .map(personalKeys -> new RootAccess(personalKeys, users, client));
    }
}
