package holdfast.base.text;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The destination directory for backups, on the node or on a machine that it reaches over SSH. It contains no
 * characters that are special to a shell or systemd.
 *
 * @param text for example {@code /mnt/pve/nas/holdfast} or {@code root@backup.example.com:/srv/pve}
 */
public record BackupTarget(String text) implements Printable {

    private static final Pattern LOGIN = Pattern.compile("(?:(?<user>[^@:/]+)@)?(?<host>[^@:/]+):(?<path>/.*)");
    private static final Pattern PATH = Pattern.compile("(?:/(?!\\.\\.?(?:/|$))[A-Za-z0-9_.@+-]+)+");

    /**
     * Validates the destination.
     *
     * @throws IllegalArgumentException if it is invalid, such as a relative path or one with spaces
     */
    public BackupTarget {
        if (!isValid(text)) {
            throw new IllegalArgumentException("not a valid backup destination: " + Clean.line(text, TextSize.NAME));
        }
    }

    public static Optional<BackupTarget> parse(String text) {
        return isValid(text) ? Optional.of(new BackupTarget(text)) : Optional.empty();
    }

    private static boolean isValid(String text) {
        var login = LOGIN.matcher(text);
        if (!login.matches()) {
            return isPath(text);
        }
        String user = login.group("user");
        return (user == null || Names.isLinuxUser(user))
                && Names.isHost(login.group("host"))
                && isPath(login.group("path"));
    }

    private static boolean isPath(String text) {
        return text.length() <= 250 && PATH.matcher(text).matches();
    }

    /** Whether the directory is on another machine. */
    public boolean isRemote() {
        return !text.startsWith("/");
    }

    /** Returns the destination of ssh; empty for a directory on the node. */
    public String login() {
        return isRemote() ? text.substring(0, text.indexOf(':')) : "";
    }

    public String directory() {
        return text.substring(text.indexOf(':') + 1);
    }
}
