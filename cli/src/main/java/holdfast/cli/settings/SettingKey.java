package holdfast.cli.settings;

import holdfast.remote.node.ssh.config.RouteOverrides;
import holdfast.remote.session.TimeFactor;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A setting. Its environment variable is {@code HOLDFAST_} plus its name in upper case. Most settings correspond to an
 * option.
 */
public enum SettingKey {
    INVENTORY("--inventory", Form.SOURCES, true),
    POLICY("--policy", Form.FILES, true),
    /** Belongs to the inventory that is set with it; see {@link Settings#ofInventory}. */
    SERIES("--series", Form.SERIES, true),
    /** The hosts of that inventory that form the fleet. {@code --limit} narrows it, and does not replace it. */
    LIMIT("--project-limit", Form.PATTERN, true),
    /** The file with the approved state of that inventory. Without it, the history has that state. */
    BASELINE("--baseline", Form.FILE, true),
    /** The name of that inventory's site in notifications, reports and the status. It is only a label. */
    PROJECT_NAME("--project-name", Form.TEXT, true),
    USER("--user", Form.USER, true),
    /** Ansible does not read it, so the playbooks that share the inventory do not start to use sudo. */
    BECOME("--become", Form.SWITCH, true),
    KNOWN_HOSTS("--project-known-hosts", Form.FILE, false),
    SSH_CONFIG("--ssh-config", Form.FILE, false),
    PROXY_JUMP("--proxy-jump", Form.ROUTES, true),
    PRIVATE_KEY("--private-key", Form.FILE, true),
    TEMPLATES("--templates", Form.FILE, false),
    CHECKS_DIR("--checks-dir", Form.FILES, false),
    FORKS("--forks", Form.FORKS, false),
    TIME_FACTOR("--time-factor", Form.FACTOR, false),
    STORE("--store", Form.STORE, false),
    VULNERABILITY_DATA("--vulnerability-data", Form.FILE, false),
    VULNERABILITY_DOWNLOAD("--vulnerability-download", Form.SWITCH, false),
    NOTIFY("--notify", Form.CHANNELS, false),
    NOTIFY_ON("--notify-on", Form.TEXTS, false),
    NOTIFY_SUMMARY("--notify-summary", Form.SWITCH, false),
    NOTIFY_SMTP("--notify-smtp", Form.TEXT, false),
    NOTIFY_PASSWORD("--notify-password", Form.FILE, false),
    NOTIFY_FROM("--notify-from", Form.TEXT, false),
    NOTIFY_SECRET("--notify-secret", Form.FILE, false),
    NOTIFY_CA("--notify-ca", Form.FILE, false),
    /** The name in records and reports. It is only a label. */
    OPERATOR("", Form.TEXT, true),
    /** Directories whose {@code holdfast.yml} may set any key, or such files themselves. */
    TRUST("", Form.FILES, false);

    /** The type of a value. */
    enum Form {
        SOURCES("a file, a directory or comma-separated hosts (\"pve1,pve2\"), or a list of these", true),
        FILES("a path or a list of paths", true),
        FILE("a path", false),
        FORKS("1 to " + MAX_FORKS, false),
        FACTOR("1 to " + TimeFactor.MAX, false),
        STORE("a file, jdbc:postgresql://… or none", false),
        CHANNELS("a channel such as mail=ops@example.com, or a list of channels", true),
        SERIES("a name with letters, digits, dots, hyphens and slashes", false),
        PATTERN("a host pattern such as proxmox or \"pve:pbs\"", false),
        USER("a user name", false),
        ROUTES(RouteOverrides.FORMAT, false),
        SWITCH("true or false", false),
        TEXT("a string", false),
        TEXTS("a string or a list of strings", true);

        private final String wanted;
        private final boolean several;

        Form(String wanted, boolean several) {
            this.wanted = wanted;
            this.several = several;
        }

        /** Describes the accepted values, for error messages. */
        String wanted() {
            return wanted;
        }

        boolean several() {
            return several;
        }
    }

    private static final int MAX_FORKS = 1000;

    private final String option;
    private final Form form;
    private final boolean harmless;

    SettingKey(String option, Form form, boolean harmless) {
        this.option = option;
        this.form = form;
        this.harmless = harmless;
    }

    static Optional<SettingKey> of(String label) {
        return Arrays.stream(values()).filter(key -> key.label().equals(label)).findFirst();
    }

    static List<String> labels() {
        return Arrays.stream(values()).map(SettingKey::label).toList();
    }

    /** Returns the name used in files. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String variable() {
        return "HOLDFAST_" + name();
    }

    /** Returns the corresponding option; empty for a setting that exists only in files. */
    public String option() {
        return option;
    }

    /** Whether its option takes no value. */
    public boolean isSwitch() {
        return form == Form.SWITCH;
    }

    /** Whether the setting applies only to the inventory that is set with it. It has no environment variable. */
    boolean belongsToInventory() {
        return this == SERIES || this == PROJECT_NAME || this == LIMIT || this == BASELINE;
    }

    /** Whether the setting says where or how notifications are sent. */
    boolean isForNotifications() {
        return EnumSet.range(NOTIFY, NOTIFY_CA).contains(this);
    }

    Form form() {
        return form;
    }

    /** Whether the setting cannot cause a program to run, so that an untrusted project may set it. */
    boolean isHarmless() {
        return harmless;
    }

    /** Whether the text is valid, if the setting is a number, a name or a switch. */
    public boolean accepts(String text) {
        return switch (form) {
            case FORKS -> isForks(text);
            case FACTOR -> text.matches("[1-9]\\d?") && Integer.parseInt(text) <= TimeFactor.MAX;
            case SERIES -> text.matches("[A-Za-z0-9][A-Za-z0-9._/-]{0,99}");
            // Without @FILE, whose path would depend on the working directory.
            case PATTERN -> !text.isBlank() && text.matches("[^@\\p{Cntrl}]+");
            case USER -> text.matches("[A-Za-z0-9_][A-Za-z0-9_.@\\\\-]{0,63}");
            case ROUTES -> RouteOverrides.parse(text).isPresent();
            case SWITCH -> text.matches("(?i)true|false|yes|no");
            default -> true;
        };
    }

    /** Whether the text is a valid number of forks. */
    public static boolean isForks(String text) {
        return text.matches("\\+?\\d{1,9}") && Integer.parseInt(text) >= 1 && Integer.parseInt(text) <= MAX_FORKS;
    }

    /** Describes the numbers that {@link #isForks} accepts. */
    public static String forks() {
        return Form.FORKS.wanted();
    }
}
