package holdfast.base.process;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The launcher replaces {@code LC_ALL}, so that Java reads arguments and file names as UTF-8. The terminal and other
 * programs still have the user's locale.
 */
public final class UserLocale {

    private static final String VARIABLE = "LC_ALL";

    /** The value that the launcher has replaced. It is empty if there was none, and not set without the launcher. */
    private static final String PROPERTY = "holdfast.user.locale";

    private UserLocale() {}

    /** Returns the environment in which the user has started holdfast. */
    public static Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>(System.getenv());
        restore(environment);
        return environment;
    }

    /** Starts a program in the user's locale, unless the caller has chosen another one for it. */
    public static Process start(ProcessBuilder program) throws IOException {
        restore(program.environment());
        return program.start();
    }

    private static void restore(Map<String, String> environment) {
        String replaced = System.getProperty(PROPERTY);
        boolean isInherited = Objects.equals(environment.get(VARIABLE), System.getenv(VARIABLE));
        if (replaced == null || !isInherited) {
            return;
        }
        if (replaced.isEmpty()) {
            environment.remove(VARIABLE);
        } else {
            environment.put(VARIABLE, replaced);
        }
    }
}
