package holdfast.remote.node;

/** Why a login failed, as far as callers react to it. */
public enum LoginFailure {
    /** The host presented another key than the known one. */
    HOST_KEY_CHANGED,
    /** The server rejected every credential. */
    DENIED,
    /** The server presented its key, but authentication timed out. */
    HUNG,
    /** The user is not root, and sudo was not requested. */
    NOT_ROOT,
    /** sudo requires a password, and none was given. */
    SUDO_PASSWORD_MISSING,
    /** sudo rejected the password that was entered. */
    SUDO_PASSWORD_INCORRECT
}
