package holdfast.cli.inventory;

import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.LoginRefused;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.Optional;

/** Tests whether root's login can replace an administrator's account that a node lacks. */
final class RootFallback {

    private RootFallback() {}

    /** Returns why root cannot log in. Without {@code -k}, a node that accepts passwords counts as usable, because {@code fix -k} prompts for one. */
    static Optional<String> obstacle(Sessions sessions, Target target) {
        try (RootSession _ = sessions.open(target.asRoot())) {
            return Optional.empty();
        } catch (NodeException e) {
            Optional<LoginRefused> refusal = LoginRefused.of(e);
            return refusal.filter(refused -> refused.acceptsPassword() && !refused.triedPassword())
                            .isPresent()
                    ? Optional.empty()
                    : Optional.of(refusal.map(LoginRefused::problem).orElse(e.why()));
        }
    }
}
