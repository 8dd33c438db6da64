package holdfast.remote.node.ssh.config;

/** An error in an SSH configuration file. The message starts with the file and line. */
public final class SshConfigException extends Exception {

    private static final long serialVersionUID = 1L;

    public SshConfigException(String message) {
        super(message);
    }
}
