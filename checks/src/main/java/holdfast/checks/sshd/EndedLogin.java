package holdfast.checks.sshd;

import holdfast.base.text.Cidr;
import holdfast.model.policy.Policy;
import holdfast.model.policy.RootLogin;
import holdfast.remote.probe.Source;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A login from the controller that sshd allows now, and refuses after a fix.
 *
 * @param from the controller's address as the node sees it
 */
public record EndedLogin(String user, boolean byPassword, Cidr from) {

    /**
     * Returns the login of a user, if the fixes end it.
     *
     * @param fixed the ids of the checks that are fixed on the node
     * @param hasPassword whether the client has a password for the user
     */
    public static Optional<EndedLogin> of(
            Source node, Policy policy, Collection<String> fixed, String user, boolean hasPassword) {
        boolean limitsRoot = user.equals("root") && fixed.contains("sshd.root-login");
        boolean limitsPasswords = hasPassword && fixed.contains("sshd.password-authentication");
        if (!limitsRoot && !limitsPasswords) {
            return Optional.empty();
        }
        Optional<Sshd.Caller> client = Sshd.probe(policy).read(node).stream()
                // "nobody" represents every user that no Match block names.
                .flatMap(facts -> Stream.of(user, "nobody")
                        .flatMap(name -> facts.callers().stream()
                                .filter(caller -> caller.kind() == Sshd.Kind.CLIENT
                                        && caller.user().equals(name))))
                .findFirst();
        Optional<Cidr> from = client.map(Sshd.Caller::address).flatMap(Cidr::parse);
        if (from.isEmpty()) {
            return Optional.empty();
        }
        Sshd.Caller now = client.orElseThrow();
        Policy.Sshd wanted = policy.sshd();
        boolean byPassword =
                hasPassword && (user.equals("root") ? now.rootLogin() == RootLogin.YES : now.allowsPassword());
        boolean ends = byPassword
                ? (limitsPasswords || wanted.rootLogin() != RootLogin.YES)
                        && !wanted.exceptions().allowsPassword(user, from.get())
                : limitsRoot
                        && now.rootLogin() != RootLogin.NO
                        && wanted.rootLogin() == RootLogin.NO
                        && wanted.exceptions().rootLogin(from.get()) == RootLogin.NO;
        return ends ? Optional.of(new EndedLogin(user, byPassword, from.get())) : Optional.empty();
    }
}
