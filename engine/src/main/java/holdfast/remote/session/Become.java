package holdfast.remote.session;

/** How to become root on a node after the login. */
enum Become {
    NOT_NEEDED,
    SUDO_WITHOUT_PASSWORD,
    SUDO_WITH_PASSWORD;

    /** Non-login shells lack the sbin directories; the node's own PATH is not trusted. */
    private static final String ENVIRONMENT = "LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin";

    /**
     * Returns the command line that makes the login shell run a script from standard input as root. It is a single line
     * that all shells interpret the same way. It skips input up to the nonce, so that a password that sudo did not read
     * is never run as a command.
     *
     * @param nonce the line before the script
     * @param seconds the timeout after which the script is terminated on the node
     */
    String commandLine(String nonce, long seconds, Encoding encoding) {
        String sudo = switch (this) {
            case NOT_NEEDED -> "";
            case SUDO_WITHOUT_PASSWORD -> "sudo -n -- /usr/bin/env \"SSH_CONNECTION=$SSH_CONNECTION\" ";
            case SUDO_WITH_PASSWORD -> "sudo -k -S -p \"\" -- /usr/bin/env \"SSH_CONNECTION=$SSH_CONNECTION\" ";
        };
        return sudo + "/usr/bin/env " + ENVIRONMENT + " timeout -k 5 " + seconds
                + " /bin/sh -c 'while IFS= read -r l; do case $l in " + nonce
                + ") break;; esac; done; " + encoding.runner() + "'";
    }
}
