package holdfast.checks.sshd;

import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.checks.sshd.LoginKeys.LoginKey;
import java.util.List;

/** What keeps an existing account from logging in with a key and becoming root. */
sealed interface LoginObstacle {

    /** A state of the account. */
    enum OfAccount implements LoginObstacle {
        EXPIRED,
        PASSWORD_EXPIRED,
        NO_SHELL,
        NO_KEY,
        NO_PRINCIPAL,
        NO_SUDO,
        /** AuthenticationMethods also requires a password, and none is set. */
        NO_SECOND_FACTOR,
        LOCKED_WITHOUT_PAM
    }

    /** A setting of sshd that a Match block can override for one user. */
    enum Setting implements LoginObstacle {
        PUBKEY_AUTHENTICATION("PubkeyAuthentication", "yes"),
        PERMIT_ROOT_LOGIN("PermitRootLogin", "prohibit-password"),
        AUTHENTICATION_METHODS("AuthenticationMethods", "publickey"),
        REFUSE_CONNECTION("RefuseConnection", "no"),
        MAX_SESSIONS("MaxSessions", "10"),
        CHROOT_DIRECTORY("ChrootDirectory", "none"),
        FORCE_COMMAND("ForceCommand", "none");

        final String keyword;

        /** The value that admits the login. */
        final String admitting;

        Setting(String keyword, String admitting) {
            this.keyword = keyword;
            this.admitting = admitting;
        }
    }

    /** AllowUsers, DenyUsers, AllowGroups or DenyGroups. */
    record NotAllowed(Restriction list) implements LoginObstacle {}

    /** These files block all logins except root's. */
    record NoLogin(List<String> files) implements LoginObstacle {}

    /** sudo prompts for the password of this account, which has none. */
    record SudoPasswordLocked(String owner) implements LoginObstacle {}

    record UnusableKeyFile(KeyFile file) implements LoginObstacle {}

    /** None of the account's keys gives a shell, and this is the first of them. */
    record RejectedKey(KeyFile file, LoginKey key, KeyFault why) implements LoginObstacle {}

    /** Why a key gives no shell. */
    enum KeyFault {
        TOO_SMALL,
        ALGORITHM,
        SOURCE,
        COMMAND,
        EXPIRED,
        INVALID,
        MEMBER,
        PRINCIPALS
    }
}
