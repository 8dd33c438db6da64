package holdfast.operation.operator;

import holdfast.base.text.Cidr;
import holdfast.base.text.PublicKeyLine;
import holdfast.model.accounts.AccessPath;
import holdfast.model.accounts.RecentClient;
import holdfast.model.policy.Policy;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The session from which the operator has started holdfast on a node.
 *
 * @param source its address, which is never one of the cluster's; empty if it has none, or that is not known
 * @param ssh present for an SSH session
 * @param accounts the accounts of its processes on this machine, which end if such an account is removed
 */
public record OperatorSession(Kind kind, Optional<Cidr> source, Optional<Ssh> ssh, Set<String> accounts) {
    public static final OperatorSession UNKNOWN =
            new OperatorSession(Kind.UNKNOWN, Optional.empty(), Optional.empty(), Set.of());

    public enum Kind {
        SSH,
        WEB_SHELL,
        CONSOLE,
        /** For example a job, a tunnel, or a tmux session with several clients. */
        UNKNOWN
    }

    /**
     * An SSH login.
     *
     * @param node the host at which it arrived
     * @param destination that host's address; empty if it is not known
     */
    public record Ssh(String node, AccessPath login, Optional<Cidr> destination) {}

    public Optional<AccessPath> login() {
        return ssh.map(Ssh::login);
    }

    /** Returns the SSH login as a plan knows its clients. */
    public Optional<RecentClient> client() {
        return login().flatMap(path -> source.map(from -> new RecentClient(path, from, Optional.empty(), false)));
    }

    /** Returns the fingerprint of the session's key. */
    public Optional<String> key() {
        return login().map(AccessPath::method).filter(method -> method.startsWith("SHA256:"));
    }

    /** Whether a login uses the session's key, for any account, or the password of the session's user. */
    public boolean sharesCredential(AccessPath other) {
        return key().equals(Optional.of(other.method())) || login().equals(Optional.of(other));
    }

    /** Returns the addresses that the operator's computer uses. With IPv6, a computer changes the second half by itself. */
    public Optional<Cidr> computer() {
        return source.flatMap(
                address -> address.isIpv6() ? Cidr.enclosing(address.text() + "/64") : Optional.of(address));
    }

    /**
     * Returns from where one of these logins must come to be the operator's. A browser can use a proxy or another IP version
     * than SSH does, so after a web shell a personal key is enough.
     */
    public Optional<Cidr> requiredSource(List<AccessPath> logins, Policy policy) {
        List<String> personalKeys =
                policy.allAdminKeys().stream().map(PublicKeyLine::fingerprint).toList();
        boolean arePersonal = logins.stream().allMatch(login -> personalKeys.contains(login.method()));
        return kind == Kind.WEB_SHELL && arePersonal ? Optional.empty() : computer();
    }

    /** Returns a phrase such as "an SSH login as root from 192.0.2.7 with a password". */
    public String describe() {
        String from = source.map(address -> " from " + address.shortest()).orElse("");
        return switch (kind) {
            case SSH -> {
                AccessPath login = login().orElseThrow();
                yield "an SSH login as " + login.user() + from + AcceptedLogin.credential(login);
            }
            case WEB_SHELL -> "the shell of the web interface" + (from.isEmpty() ? "" : ", opened" + from);
            case CONSOLE -> "the console";
            case UNKNOWN -> "unknown";
        };
    }

    OperatorSession with(Set<String> otherAccounts) {
        return new OperatorSession(kind, source, ssh, otherAccounts);
    }
}
