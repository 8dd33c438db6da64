package holdfast.checks.sshd;

import holdfast.checks.sshd.FailingKey.Fault;
import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.checks.sshd.LoginKeys.LoginKey;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which keys in a file may give root access.
 *
 * <p>For example, pve1 is in a cluster with pve2 and pve3, and the policy lists the key of alice. The cluster's shared
 * file has these keys:
 *
 * <pre>
 * root@pve1     the node's own key                   passes
 * root@pve2     the only RSA key with that comment   passes as a member's key
 * root@pve3     two RSA keys with that comment       both are duplicates
 * root@pve4     /etc/pve still has its directory     belongs to a former member
 * alice@laptop  listed                               passes, unless it is weak
 * bob@laptop    not listed                           is unlisted, or weak
 * </pre>
 *
 * @param ownKey the fingerprint of the key that this node's root uses to log in to other members
 * @param approved the fingerprints of all approved keys
 * @param hasList whether the policy lists keys in sshd.authorized_keys; only then may the fix remove the others
 */
record KeyApproval(Membership membership, Optional<String> ownKey, Set<String> approved, boolean hasList) {

    /** Approves the listed keys, those of the administrators, and the key that this run logged in with. */
    static KeyApproval of(Sshd sshd, Membership membership, Policy policy) {
        List<String> listed = policy.get(PolicyKeys.SSHD_AUTHORIZED_KEYS);
        Set<String> approved = new HashSet<>(listed);
        policy.allAdminKeys().forEach(key -> approved.add(key.fingerprint()));
        sshd.login().key().ifPresent(approved::add);
        return new KeyApproval(membership, ownKey(sshd), approved, !listed.isEmpty());
    }

    /** Lets only the keys of the members pass. */
    static KeyApproval withoutPolicy(Sshd sshd, Membership membership) {
        return new KeyApproval(membership, ownKey(sshd), Set.of(), /* hasList= */ false);
    }

    private static Optional<String> ownKey(Sshd sshd) {
        return sshd.keys().fingerprints(LoginKeys.OWN).findFirst();
    }

    List<FailingKey> failingKeys(String user, KeyFile file) {
        Map<String, Long> keysByMember = keysByMember(file);
        List<FailingKey> failing = new ArrayList<>();
        for (LoginKey key : file.keys()) {
            Optional<String> node = file.isShared() ? key.nodeInComment() : Optional.empty();
            long keysOfMember = key.isRsa() ? node.map(keysByMember::get).orElse(0L) : 0;
            if (key.isExpired() || isCurrentMemberKey(key, node, keysOfMember)) {
                continue;
            }
            Optional<Fault> fault = fault(key, node, keysOfMember);
            if (fault.isPresent()) {
                failing.add(new FailingKey(user, file, key, fault.get(), isRemovable(key, fault.get())));
            }
        }
        return failing;
    }

    /** Counts the keys that name each member. Proxmox VE creates one RSA key for each, and adds it to the shared file. */
    private Map<String, Long> keysByMember(KeyFile file) {
        return file.keys().stream()
                .filter(key -> file.isShared() && key.isRsa())
                .flatMap(key -> key.nodeInComment().stream())
                .filter(this::isMember)
                .collect(Collectors.groupingBy(name -> name, Collectors.counting()));
    }

    /** This node's key is known by its fingerprint. Another member's is the only one with that member's name. */
    private boolean isCurrentMemberKey(LoginKey key, Optional<String> node, long keysOfMember) {
        if (ownKey.equals(Optional.of(key.fingerprint()))) {
            return true;
        }
        boolean isOtherKeyOfThisNode = ownKey.isPresent() && isThisNode(node);
        return keysOfMember == 1 && !isOtherKeyOfThisNode;
    }

    private Optional<Fault> fault(LoginKey key, Optional<String> node, long keysOfMember) {
        Optional<Fault> weak = key.weakness().map(FailingKey.Weak::new);
        if (approved.contains(key.fingerprint())) {
            return weak;
        }
        // A former member leaves its directory behind. The name in the comment alone is not evidence.
        if (key.isOfMember() && node.isPresent() && !isMember(node.get())) {
            return Optional.of(new FailingKey.FormerMember());
        }
        if (keysOfMember > 1 && !isThisNode(node)) {
            return Optional.of(new FailingKey.Duplicate(keysOfMember));
        }
        if (weak.isPresent()) {
            return weak;
        }
        return Optional.of(hasList ? new FailingKey.Unlisted() : new FailingKey.EmptyList());
    }

    private boolean isRemovable(LoginKey key, Fault fault) {
        return hasList && !approved.contains(key.fingerprint()) && !(fault instanceof FailingKey.Duplicate);
    }

    private boolean isMember(String node) {
        return node.equals(membership.nodeName()) || membership.memberNames().contains(node);
    }

    private boolean isThisNode(Optional<String> node) {
        return node.equals(Optional.of(membership.nodeName()));
    }
}
