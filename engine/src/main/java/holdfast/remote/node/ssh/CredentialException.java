package holdfast.remote.node.ssh;

import java.io.IOException;

/** The passphrase of an unattended run is missing or wrong. The message has its own advice. */
public final class CredentialException extends IOException {

    private static final long serialVersionUID = 1L;

    public CredentialException(String message) {
        super(message);
    }
}
