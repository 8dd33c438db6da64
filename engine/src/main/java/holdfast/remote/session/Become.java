package holdfast.remote.session;

/** How to become root on a node after the login. */
enum Become {
    NOT_NEEDED,
    SUDO_WITHOUT_PASSWORD,
    SUDO_WITH_PASSWORD,
    /** With a password, and with a prompt that shows whether sudo asked for it. */
    SUDO_WITH_PROMPT;

    static final String PROMPT = "holdfast-prompt:";

    /**
     * Tests sudo, and passes it the password from standard input only at its first prompt. Input that sudo did not
     * prompt for would be recorded by its log_input option.
     */
    static final String PASSWORD_TEST = "/usr/bin/env LC_ALL=C perl -MIPC::Open3 -e '"
            + "my $password = <STDIN>; my $pid = open3(my $in, my $out, undef, @ARGV); $/ = q(" + PROMPT + "); "
            + "while (<$out>) { print STDERR; if (chomp) { print $in $password; close $in } } "
            + "waitpid $pid, 0; exit($? ? 1 : 0)' "
            + "sudo -k -S -p " + PROMPT + " -- /usr/bin/env \"SSH_CONNECTION=$SSH_CONNECTION\" /bin/true";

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
            case SUDO_WITH_PROMPT -> "sudo -k -S -p " + PROMPT + " -- /usr/bin/env \"SSH_CONNECTION=$SSH_CONNECTION\" ";
        };
        return sudo + "/usr/bin/env " + ENVIRONMENT + " timeout -k 5 " + seconds
                + " /bin/sh -c 'while IFS= read -r l; do case $l in " + nonce
                + ") break;; esac; done; " + encoding.runner() + "'";
    }
}
