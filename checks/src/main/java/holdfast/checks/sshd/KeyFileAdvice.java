package holdfast.checks.sshd;

import holdfast.base.text.Shell;
import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.checks.sshd.LoginKeys.State;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps that give an account a key that sshd accepts, in a file that does not depend on /etc/pve. */
record KeyFileAdvice(EmergencyLogin login) {

    static final String ANY_KEY = "your public key";

    private static final String KEYWORD = "AuthorizedKeysFile";
    private static final String DEFAULT_FILES = ".ssh/authorized_keys .ssh/authorized_keys2";
    private static final String LOCAL_DIRECTORY = "/etc/ssh/keys/";

    /** Proxmox VE makes it a link into /etc/pve. */
    private static final String ROOTS_LINK = "/root/.ssh/authorized_keys";

    /** Returns the steps that authorize a key, which the text describes. */
    List<Advice> addKey(String key) {
        Optional<String> file = Stream.of(configuredFiles().split(" "))
                .filter(name -> !name.equals("none") && !name.matches(".*[*?\\[].*"))
                .map(this::expanded)
                .filter(path -> !path.equals(ROOTS_LINK) && !path.startsWith("/etc/pve/"))
                .findFirst();
        return file.map(path -> List.of(append(key, user(), path, isInHome(path))))
                .orElseGet(() -> addKeyInNewFile(key));
    }

    static Advice addKeyInHome(String user, String home) {
        return append(ANY_KEY, user, home + "/.ssh/authorized_keys", /* isInHome= */ true);
    }

    /** The new file comes first, because sshd stops at a file that hangs. */
    private List<Advice> addKeyInNewFile(String key) {
        String file = LOCAL_DIRECTORY + user();
        UserBlock block = new UserBlock(login.sshd().written(), user(), "");
        return List.of(
                append(key, user(), file, /* isInHome= */ false),
                block.overriding(KEYWORD, file + " " + configuredFiles(), login.lineOf(KEYWORD)),
                login.sshd().reloadAdvice());
    }

    /** Returns the command that adds a key to a quoted path. The file may lack its final newline. */
    static String appending(String file) {
        return "printf '\\n%s\\n' 'PUBLIC_KEY' >> " + file;
    }

    private static Advice append(String key, String user, String path, boolean isInHome) {
        String file = Shell.word(path);
        String directory = Shell.word(parent(path));
        String owner = Shell.word(user);
        String command = isInHome
                ? "install -d -m 700 -o %s %s && %s && chown %s %s"
                        .formatted(owner, directory, appending(file), owner, file)
                : "install -d %s && %s && chmod 644 %s".formatted(directory, appending(file), file);
        return Advice.onNode("authorize %s for %s".formatted(key, user), command);
    }

    List<Advice> repairing(KeyFile file) {
        if (file.state() == State.HANGS) {
            return avoidingHungFile(file.path());
        }
        boolean isLink = file.state() == State.UNREADABLE && !file.culprit().equals(file.path());
        if (!isLink && isInHome(file.culprit())) {
            return List.of(returningToUser(file.culprit()));
        }
        // Other programs can depend on the permissions of a link's target, or of a shared directory.
        if (isLink || file.isShared() || !(file.culprit() + "/").startsWith("/etc/")) {
            return addKeyInNewFile(ANY_KEY);
        }
        String path = Shell.word(file.culprit());
        if (file.state() == State.UNREADABLE) {
            String directory = Shell.word(parent(file.culprit()));
            return List.of(Advice.onNode(
                    "let %s read the file".formatted(user()),
                    "chmod a+x %s && chmod a+r %s".formatted(directory, path)));
        }
        return List.of(
                Advice.onNode("remove the write permission of other users", "chmod go-w " + path),
                Advice.onNode(
                        "if it belongs to neither root nor %s, change its owner".formatted(user()),
                        "chown root " + path));
    }

    /** The probe reports only the first wrong path, and a recursive change has usually affected those above it too. */
    private Advice returningToUser(String culprit) {
        List<String> paths = new ArrayList<>();
        for (String path = culprit; isInHome(path); path = parent(path)) {
            paths.addFirst(path);
        }
        String words = paths.stream().map(Shell::word).collect(Collectors.joining(" "));
        return Advice.onNode(
                "make %s the owner, and the only user who can write there".formatted(user()),
                "chown %s %s && chmod u+rX,go-w %s".formatted(Shell.word(user()), words, words));
    }

    private List<Advice> avoidingHungFile(String path) {
        if (path.equals(ROOTS_LINK)) {
            return List.of(Advice.holdfast("restore /etc/pve first", "scan --checks cluster.filesystem"));
        }
        if (!isInHome(path)) {
            return addKeyInNewFile(ANY_KEY);
        }
        String local = "/var/local/" + user();
        String command =
                "install -d -o %1$s %2$s && usermod -d %2$s %1$s".formatted(Shell.word(user()), Shell.word(local));
        return List.of(
                Advice.onNode("give the account a home directory on a local disk", command),
                addKeyInHome(user(), local));
    }

    /**
     * Returns the steps for a key that gives no shell.
     *
     * @param source the address or network that the login comes from
     */
    List<Advice> repairing(LoginObstacle.RejectedKey rejected, String source) {
        String key = "the key %s in %s"
                .formatted(rejected.key().describe(), rejected.file().path());
        return switch (rejected.why()) {
            case TOO_SMALL -> addKey("an Ed25519 key, or a larger RSA key,");
            case ALGORITHM -> addKey("a key of an accepted type");
            // The restriction is intentional, and sshd uses the first line that has a key.
            case COMMAND, MEMBER -> addKey("another public key");
            case SOURCE -> List.of(Advice.of("add %s to the option from= of %s".formatted(source, key)));
            case EXPIRED -> List.of(Advice.of("remove or extend the option expiry-time= of " + key));
            case INVALID -> List.of(Advice.of("correct or remove the options before " + key));
            case PRINCIPALS -> List.of(Advice.of("remove the option principals= of " + key));
        };
    }

    private String configuredFiles() {
        return login.caller().settings().getOrDefault("authorizedkeysfile", DEFAULT_FILES);
    }

    private String expanded(String name) {
        String path = name.replace("%h", home())
                .replace("%u", user())
                .replace("%U", Long.toString(login.account().uid()));
        return path.startsWith("/") ? path : home() + "/" + path;
    }

    /** Returns the path without a final slash. It is empty for an account whose home is the root directory. */
    private String home() {
        String usual = login.account().isRoot() ? "/root" : "/home/" + user();
        return login.caller().settings().getOrDefault("home", usual).replaceFirst("/+$", "");
    }

    private boolean isInHome(String path) {
        return !home().isEmpty() && (path + "/").startsWith(home() + "/");
    }

    private static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    private String user() {
        return login.account().name();
    }
}
