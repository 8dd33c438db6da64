package holdfast.operation.fix.node;

import holdfast.model.netfilter.ProxyAccess;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Probe;
import holdfast.remote.session.RootSession;
import java.util.Optional;

/**
 * Whether a node's API responds now. No test logs in.
 *
 * @param onNode to the node itself; empty if that could not be determined, or the access list may refuse the node
 * @param toController to this machine; empty if that was not tested
 */
public record ApiState(Optional<Boolean> onNode, Optional<Boolean> toController) {

    public static final ApiState UNKNOWN = new ApiState(Optional.empty(), Optional.empty());

    /**
     * Tests the API.
     *
     * @param alsoFromController whether to connect from this machine, which takes seconds if a firewall drops the packets
     */
    public static ApiState read(RootSession session, Policy policy, boolean alsoFromController) throws NodeException {
        int port = policy.get(PolicyKeys.PVEPROXY_PORT);
        Probe<ApiEndpoint> probe = ApiEndpoint.probe(port);
        Optional<Boolean> onNode =
                probe.read(session.read(probe.commands().toList())).toOptional().flatMap(ApiState::responds);
        return new ApiState(onNode, alsoFromController ? session.servesTls(port) : Optional.empty());
    }

    private static Optional<Boolean> responds(ApiEndpoint endpoint) {
        if (endpoint.status().isPresent()) {
            return Optional.of(true);
        }
        // A slow server has sent its certificate, or has not closed the connection.
        boolean isSlow = endpoint.connected()
                && (!endpoint.chain().isEmpty() || endpoint.error().isEmpty());
        boolean mayRefuseNode = endpoint.connected() && ProxyAccess.isRestrictive(endpoint.settings());
        return isSlow || mayRefuseNode ? Optional.empty() : Optional.of(false);
    }

    public boolean refusesController() {
        return !toController.orElse(true);
    }

    /** Whether the API is known to serve no client. */
    public boolean isDown() {
        return !onNode.orElse(true) && !toController.orElse(false);
    }

    public boolean works() {
        return onNode.orElse(false) || toController.orElse(false);
    }

    /** Whether a test that succeeded then does not succeed now. */
    public boolean isWorseThan(ApiState before) {
        boolean lostController = before.toController.orElse(false) && !toController.orElse(false);
        return lostController || (before.works() && !works());
    }
}
