package holdfast.remote.node.ssh;

import java.io.IOException;

/**
 * sshd is blocking this machine's address. Since OpenSSH 9.8 it sends a message instead of its banner and disconnects,
 * after failed logins (PerSourcePenalties in sshd_config(5)) or with too many concurrent connections (MaxStartups).
 */
final class SourceBlockedException extends IOException {

    private static final long serialVersionUID = 1L;

    /** The line that sshd sends instead of its banner. */
    static final String LINE = "Not allowed at this time";

    SourceBlockedException() {
        super(
                "sshd is blocking this machine's address (\"%s\") because of failed logins (PerSourcePenalties, 15 seconds to 10 minutes) or too many concurrent connections (MaxStartups): fix the login, wait 10 minutes and try again; to see the cause, run on the node: journalctl -u ssh"
                        .formatted(LINE));
    }
}
