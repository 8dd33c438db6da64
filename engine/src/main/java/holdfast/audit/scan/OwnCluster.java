package holdfast.audit.scan;

import holdfast.base.text.Cidr;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Source;
import holdfast.remote.session.Controller;
import java.util.List;

/**
 * The cluster or standalone node on which holdfast itself runs. There, holdfast's login does not show that the operator
 * can log in.
 *
 * @param controller this machine, which runs Proxmox VE
 */
public record OwnCluster(Controller controller) {

    /** Whether the node is this machine. The source needs {@link Machine#PROBE}. */
    public boolean isThisMachine(Source node) {
        return Machine.PROBE
                .read(node)
                .matches(known ->
                        controller.is(known.hostname().orElse(""), known.boot().orElse("")));
    }

    /**
     * Whether the node is this machine, a member of its cluster, or another node that {@code init} has set up from here.
     * The source also needs {@link Membership#PROBE}.
     */
    public boolean includes(Source node, Policy policy) {
        return isThisMachine(node)
                || Membership.PROBE.read(node).matches(this::hasThisMember)
                || wasSetUpFromHere(node.login(), policy);
    }

    private boolean hasThisMember(Membership membership) {
        String name = controller.hostName().replaceFirst("\\..*", "");
        for (String address : membership.memberAddresses().getOrDefault(name, List.of())) {
            if (Cidr.parse(address).filter(controller.addresses()::contains).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Such a policy keeps root's login for this machine, and has administrators whose keys this machine lacks. */
    private boolean wasSetUpFromHere(LoginUsed login, Policy policy) {
        List<Cidr> rootSources = policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM);
        boolean listsThisMachine =
                controller.addresses().stream().anyMatch(own -> !own.isLoopback() && rootSources.contains(own));
        return listsThisMachine
                && login.user().equals("root")
                && policy.adminAccountOf(login).isEmpty()
                && namesOutsideLogin(policy);
    }

    /**
     * Whether holdfast's login in its own cluster is not that of an administrator account. As root, it stays so even if a
     * forwarded agent has an administrator's key, because a timer would lack that key.
     */
    public static boolean isNoAdministrator(LoginUsed login, Policy policy) {
        return login.user().equals("root") || policy.adminAccountOf(login).isEmpty();
    }

    /** Whether the policy names a login that does not depend on root's keys, which need pve-cluster. */
    public static boolean namesOutsideLogin(Policy policy) {
        return policy.loginUsers().stream().anyMatch(user -> !user.equals("root"))
                || !policy.get(PolicyKeys.SSHD_PASSWORD_LOGINS).isEmpty();
    }
}
