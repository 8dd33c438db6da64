package holdfast.model.accounts;

/**
 * Who uses what, and by which method.
 *
 * @param user an account or {@link #OTHERS}; empty for a port
 * @param service {@link #SSH}, {@link #API}, another name, or empty
 * @param method {@link #KEY}, {@link #PASSWORD} or a key's fingerprint; for a port, its protocol and numbers
 */
public record AccessPath(String user, String service, String method) {
    public static final String SSH = "SSH";
    public static final String API = "web interface and API";
    public static final String SPICE = "SPICE";
    public static final String KEY = "key";
    public static final String PASSWORD = "password";

    /** Every user without a rule of its own. */
    public static final String OTHERS = "*";

    public static AccessPath login(String user, String method) {
        return new AccessPath(user, SSH, method);
    }

    boolean isLogin() {
        return !user.isEmpty();
    }

    String who() {
        return user.equals(OTHERS) ? "other users" : user;
    }

    String describe() {
        if (isLogin()) {
            return "as %s with a %s".formatted(who(), method);
        }
        return method.isEmpty() || service.isEmpty() ? method + service : "%s (%s)".formatted(method, service);
    }
}
