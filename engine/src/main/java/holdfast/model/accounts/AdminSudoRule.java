package holdfast.model.accounts;

/** The sudo rule that holdfast writes for an administrator account. */
public final class AdminSudoRule {

    /** The user's name completes the path. */
    public static final String FILE = "/etc/sudoers.d/holdfast-";

    public static final String COMMENT = "# Written by holdfast for the check host.admin-account.";

    private AdminSudoRule() {}

    public static String line(String user) {
        return user + " ALL=(ALL:ALL) NOPASSWD: ALL";
    }

    public static String text(String user) {
        return COMMENT + "\n" + line(user) + "\n";
    }
}
