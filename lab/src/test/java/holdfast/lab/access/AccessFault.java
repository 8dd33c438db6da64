package holdfast.lab.access;

/** Access control faults. {@link LargeAccess} contains each of them and lists the affected objects. */
public enum AccessFault {
    /** A token of {@code root@pam}. Identified by the full token ID. */
    ROOT_TOKEN,
    /** A token with all of its user's permissions ({@code privsep} 0). Identified by the full token ID. */
    TOKEN_WITHOUT_SEPARATION,
    /** A token that never expires. Identified by the full token ID. */
    TOKEN_WITHOUT_EXPIRY,
    /** A token that expires within three days. Identified by the full token ID. */
    TOKEN_EXPIRING_SOON,
    /** An expired token that still exists. Identified by the full token ID. */
    TOKEN_EXPIRED,
    /** A token whose secret is over a year old, according to its comment. Identified by the full token ID. */
    TOKEN_NOT_ROTATED,
    /** A token whose comment has no owner. Identified by the full token ID. */
    TOKEN_WITHOUT_OWNER,
    /** A token whose comment has no purpose. Identified by the full token ID. */
    TOKEN_WITHOUT_PURPOSE,
    /** A token in {@code user.cfg} without a secret in {@code token.cfg}. Identified by the full token ID. */
    TOKEN_WITHOUT_SECRET,
    /** A secret in {@code token.cfg} whose token no longer exists. Identified by the full token ID. */
    SECRET_WITHOUT_TOKEN,
    /**
     * Administrator, or a role with {@code Permissions.Modify}, {@code Sys.Modify} or {@code Realm.Allocate}, granted
     * on {@code /} to a subject not in {@link LargeAccess#administrators}. Identified by the ACL subject.
     */
    ADMINISTRATOR_ON_ROOT,
    /** An ACL entry for a deleted subject or pool. Identified by the ACL subject or the pool's path. */
    ORPHANED_ACL,
    /** Permissions on individual guests instead of a pool. Identified by the subject. */
    SINGLE_GUESTS,
    /** An enabled, unexpired user without any permissions. Identified by the user. */
    USER_WITHOUT_PERMISSIONS,
    /** An enabled, unexpired user that appears in no log. Identified by the user. */
    USER_NEVER_USED,
    /** An expired user that is still enabled. Identified by the user. */
    USER_EXPIRED,
    /** An administrator on {@code /} without an enabled second factor. Identified by the user. */
    ADMINISTRATOR_WITHOUT_SECOND_FACTOR,
    /** A realm that supports TFA but allows password-only logins. Identified by the realm. */
    REALM_WITHOUT_ENFORCED_TFA,
    /** An enabled second factor with no recovery keys left. Identified by the user. */
    NO_RECOVERY_KEYS,
    /** A user locked out after failed TFA attempts. Identified by the user. */
    TFA_LOCKED,
    /** {@code root@pam} is used for daily work. Identified by the source address. */
    ROOT_FOR_DAILY_WORK,
    /** A custom role that is not assigned. Identified by the role. */
    UNUSED_ROLE,
    /** A role with a privilege that this release does not support. Identified by the role. */
    UNKNOWN_PRIVILEGE,
    /** An account that appears to be shared. Identified by the user. */
    SHARED_ACCOUNT,
    /** A directory that is queried without TLS. Identified by the realm. */
    REALM_WITHOUT_TLS,
    /** A directory whose certificate is not verified. Identified by the realm. */
    REALM_WITHOUT_VERIFICATION,
    /** WebAuthn is configured for a name that is not in the nodes' certificates. Identified by that name. */
    WEBAUTHN_FOR_ANOTHER_NAME,
    /** {@code NoAccess} that is overridden by a grant on a deeper path. Identified by the subject. */
    NO_ACCESS_DEFEATED,
    /** A user that can escalate their own privileges. Identified by the user. */
    PRIVILEGE_ESCALATION,
    /** A tenant member with permissions outside the tenant's pools and storages. Identified by the user. */
    OUTSIDE_OF_TENANT
}
