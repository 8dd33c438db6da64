package holdfast.model.accounts;

import java.util.List;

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
    public static final String PROTOCOL = "IP protocol ";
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

    /** Whether it is a port or protocol other than those of Proxmox VE, which include the consoles and migration. */
    boolean isOfOwner() {
        return service.isEmpty() && !List.of("tcp 5900:5999", "tcp 60000:60050").contains(method);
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
