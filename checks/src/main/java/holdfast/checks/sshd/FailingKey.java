package holdfast.checks.sshd;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Severity;
import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.checks.sshd.LoginKeys.LoginKey;

/**
 * A key with root access that fails {@link AuthorizedKeys}.
 *
 * @param isRemovable whether the fix may remove it without a manual decision
 */
record FailingKey(String user, KeyFile file, LoginKey key, Fault fault, boolean isRemovable) {

    /** What is wrong with a key. */
    sealed interface Fault {}

    /** The key belongs to a node that has left the cluster. */
    record FormerMember() implements Fault {}

    /** This number of keys have the comment of the same member, as after a reinstallation. */
    record Duplicate(long keys) implements Fault {}

    record Weak(String weakness) implements Fault {}

    /** The policy lists approved keys, and this is not one of them. */
    record Unlisted() implements Fault {}

    /** The policy lists no approved keys, which usually means that it has not been written yet. */
    record EmptyList() implements Fault {}

    FaultId id() {
        String kind = switch (fault) {
            case FormerMember _ -> "former-member-key";
            case Duplicate _ -> "duplicate-member-key";
            case Weak _ -> "weak-key";
            case Unlisted _, EmptyList _ -> "unlisted-key";
        };
        return FaultId.of(kind, user, file.path(), key.fingerprint(), key.comment());
    }

    Severity severity() {
        return switch (fault) {
            case FormerMember _, Unlisted _ -> Severity.HIGH;
            case Duplicate _ -> Severity.MEDIUM;
            case Weak _ -> key.bits() >= 2048 ? Severity.MEDIUM : Severity.HIGH;
            case EmptyList _ -> Severity.LOW;
        };
    }

    FaultMessage message() {
        String owner = isAuthority() ? "a trusted certificate authority" : "for " + user;
        return new FaultMessage(id(), "SSH key %s, %s, %s".formatted(key.describe(), owner, reason()));
    }

    private String reason() {
        return switch (fault) {
            case FormerMember _ -> "belongs to a node that is no longer a cluster member";
            case Duplicate(var keys) ->
                "is one of %d keys that claim to belong to the same member; only that member can determine its current key"
                        .formatted(keys);
            case Weak(var weakness) -> "is weak: " + weakness;
            case Unlisted _ -> "is not listed in sshd.authorized_keys";
            case EmptyList _ -> "is not approved: sshd.authorized_keys in the policy is empty";
        };
    }

    String fingerprint() {
        return key.fingerprint();
    }

    boolean isAuthority() {
        return user.equals(LoginKeys.AUTHORITIES);
    }

    boolean isOfFormerMember() {
        return fault instanceof FormerMember;
    }

    boolean isDuplicate() {
        return fault instanceof Duplicate;
    }

    boolean isWeak() {
        return fault instanceof Weak;
    }
}
