package holdfast.remote.remedy;

/** The steps that follow every change to the sshd configuration. */
public final class SshdService {

    public static final Change.Validate VALIDATE = new Change.Validate("sshd -t", "the complete sshd configuration");

    /** A reload terminates a socket-activated sshd. This is decided on the node, since an undo repeats the command. */
    public static final Change.Reload RELOAD = new Change.Reload(
                    "if systemctl is-active --quiet ssh.socket; then systemctl try-restart ssh.service; else systemctl reload ssh.service; fi",
                    "reload sshd (existing sessions stay open)",
                    Service.SSHD.restart())
            .manual("systemctl reload ssh")
            .keepingVote();

    /** A restart keeps the sessions open, and unlike a reload also works for a socket-activated sshd. */
    public static final String RESTART = "systemctl restart ssh";

    private SshdService() {}

    /** Returns the step that ends a manual edit, for a node on which sshd may be socket-activated. */
    public static Advice testAndRestart(String instruction) {
        return Advice.onNode(instruction, "sshd -t && " + RESTART).loading(Service.SSHD.restart());
    }
}
