package holdfast.checks.sshd;

import holdfast.base.text.Clean;
import holdfast.model.accounts.AccessEffect;
import holdfast.remote.probe.DashIfEmpty;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.KeywordLine;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The keys that sshd reads for any type of connection, as {@code ssh-keygen -l} reports them.
 *
 * @param files by user, or by {@link #AUTHORITIES}, {@link #OWN} and {@link #HOST}
 * @param commands each user's {@code AuthorizedKeysCommand} programs, whose keys are unknown
 * @param logins sshd's settings for each break-glass user from each address that administrators use
 * @param obstacles the lines of the settings that only those logins need, without their values
 * @param error why ssh-keygen did not report the keys
 * @param isComplete whether all accounts with a shell were examined
 */
record LoginKeys(
        Map<String, List<KeyFile>> files,
        Map<String, List<String>> commands,
        List<Sshd.Caller> logins,
        List<ConfigLines.Line> obstacles,
        Optional<String> error,
        boolean isComplete) {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_COMMENT_LENGTH = 60;

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_COMMAND_LENGTH = 80;

    /** The keys of {@code TrustedUserCAKeys}. */
    static final String AUTHORITIES = "*";

    /** The key that this node's root uses for other members. */
    static final String OWN = "=";

    /** The host keys. */
    static final String HOST = "/";

    /** The comment that Proxmox VE gives to the key of a member's root. */
    private static final Pattern NODE_COMMENT = Pattern.compile("root@(?<node>[A-Za-z0-9-]{1,63})(?:\\..*)?");

    /** Whether sshd can use a file. */
    enum State {
        READ(""),
        UNSAFE("sshd ignores the user's keys because other users can write to "),
        UNREADABLE("the user cannot read the key file "),
        HANGS("the file system hangs when reading ");

        final String messagePrefix;

        State(String messagePrefix) {
            this.messagePrefix = messagePrefix;
        }
    }

    /**
     * A file of keys.
     *
     * @param path with symbolic links resolved
     * @param isShared whether the path is under {@code /etc/pve}
     * @param culprit the path that the state refers to
     * @param logins the break-glass logins that sshd reads it for, as {@code USER/ADDRESS}
     */
    record KeyFile(
            String path, boolean isShared, State state, String culprit, Set<String> logins, List<LoginKey> keys) {
        KeyFile {
            logins = Set.copyOf(logins);
            keys = List.copyOf(keys);
        }

        boolean isReadFor(Sshd.Caller caller) {
            return logins.contains(caller.user() + "/" + caller.address());
        }
    }

    /**
     * A public key.
     *
     * @param type such as {@code RSA} or {@code ED25519}
     * @param marks derived from its options: {@code command}, {@code expired}, {@code authority}, {@code principals},
     *     {@code invalid} and {@code not-from=ADDRESS}; also {@code member} for the key of a current or former member
     * @param line the checksum of its line
     */
    record LoginKey(
            @FieldSyntax("\\d{1,5}") int bits,
            @FieldSyntax("SHA256:\\S+") String fingerprint,

            @FieldSyntax("(RSA|DSA|(ECDSA|ED25519)(-SK)?)(-CERT)?")
            String type,

            @FieldSyntax("((command|expired|member|authority|principals|invalid|not-from=\\S+) ?+)*+")
            Set<String> marks,

            @FieldSyntax("\\d{1,10}") long line,
            @DashIfEmpty @FieldSyntax(".*") String comment) {
        LoginKey {
            marks = Set.copyOf(marks);
            comment = comment.strip();
        }

        /** The fingerprint and the comment. */
        String describe() {
            return fingerprint + (comment.isEmpty() ? "" : " (" + Clean.line(comment, SAVED_PLAN_COMMENT_LENGTH) + ")");
        }

        /** Whether it has the option {@code cert-authority}. */
        boolean isAuthority() {
            return marks.contains("authority");
        }

        boolean isExpired() {
            return marks.contains("expired");
        }

        /** Whether its comment names a current or former cluster member. */
        boolean isOfMember() {
            return marks.contains("member");
        }

        boolean isRsa() {
            return type.equals("RSA");
        }

        /** Returns the node that a comment such as {@code root@pve1} names. */
        Optional<String> nodeInComment() {
            Matcher node = NODE_COMMENT.matcher(comment);
            return node.matches() ? Optional.of(node.group("node")) : Optional.empty();
        }

        LoginKey withoutMark(String mark) {
            Set<String> rest = new HashSet<>(marks);
            rest.remove(mark);
            return new LoginKey(bits, fingerprint, type, rest, line, comment);
        }

        /** Whether it gives an administrator a shell from every address that administrators use. */
        boolean givesShell() {
            return marks.isEmpty() && !type.equals("DSA");
        }

        /** Empty for a strong key. NIST SP 800-57 Part 1 equates 3072 bits of RSA with 128 bits of security. */
        Optional<String> weakness() {
            if (type.startsWith("DSA")) {
                return Optional.of("DSA");
            }
            return type.startsWith("RSA") && bits < 3072
                    ? Optional.of("RSA with %d bits".formatted(bits))
                    : Optional.empty();
        }
    }

    private record FileRow(
            @FieldSyntax("/.*") String path,
            @FieldFlag(yes = "shared", no = "own") boolean isShared,
            State state,
            String culprit,
            Set<String> logins) {
        KeyFile with(List<LoginKey> keys) {
            return new KeyFile(path, isShared, state, culprit, logins, keys);
        }
    }

    private record ObstacleRow(
            String file,
            int number,
            String keyword,
            @FieldSyntax(".*") String match) {}

    /** The name of the section with an account's keys. */
    private record KeysTitle(String keyword, String owner) {}

    /** The name of the section with sshd's settings for one login. */
    private record LoginTitle(String keyword, String user, String address, Sshd.Kind kind) {}

    /**
     * Parses the output of {@code keys.pl}.
     *
     * @throws IllegalArgumentException if a part is missing or not recognized
     */
    static LoginKeys parse(Sections sections) {
        Map<String, List<KeyFile>> files = new HashMap<>();
        Map<String, List<String>> commands = new HashMap<>();
        List<Sshd.Caller> logins = new ArrayList<>();
        sections.all().forEach((name, section) -> {
            List<String> title = List.of(name.split(" "));
            if (title.getFirst().equals("keys")) {
                String owner = RowFormat.ofLeading(KeysTitle.class, title).owner();
                KeySources sources = parseKeySources(section.text());
                files.put(owner, sources.files());
                commands.put(owner, sources.commands());
            } else if (title.getFirst().equals("login")) {
                LoginTitle login = RowFormat.ofLeading(LoginTitle.class, title);
                Map<String, String> settings = SshdSettings.parse(section.text());
                logins.add(new Sshd.Caller(login.user(), login.address(), "", login.kind(), settings, List.of()));
            }
        });
        logins.sort(Comparator.comparing(Sshd.Caller::user)
                .thenComparing(Sshd.Caller::kind)
                .thenComparing(Sshd.Caller::address));
        Sections.Section accounts = required(sections, "people");
        Sections.Section keygen = required(sections, "fingerprints");
        boolean hasSucceeded = keygen.ok() && keygen.text().isEmpty();
        Optional<String> error = hasSucceeded ? Optional.empty() : Optional.of("ssh-keygen failed: " + keygen.error());
        boolean isComplete = accounts.ok()
                && files.containsKey(AUTHORITIES)
                && Stream.of(accounts.text().split(" ")).allMatch(files::containsKey);
        return new LoginKeys(files, commands, logins, obstacles(sections), error, isComplete);
    }

    private static List<ConfigLines.Line> obstacles(Sections sections) {
        return sections.text("obstacles")
                .orElse("")
                .lines()
                .flatMap(line -> RowFormat.tabsAndRest(ObstacleRow.class).parse(line).stream())
                .map(row -> new ConfigLines.Line(row.file(), row.number(), row.keyword(), "", row.match()))
                .toList();
    }

    private static Sections.Section required(Sections sections, String name) {
        return sections.section(name)
                .orElseThrow(() -> new IllegalArgumentException("the section '%s' is missing".formatted(name)));
    }

    /** Where sshd gets one account's keys. */
    private record KeySources(List<KeyFile> files, List<String> commands) {}

    private static KeySources parseKeySources(String text) {
        List<String> commands = new ArrayList<>();
        List<KeyFile> files = new ArrayList<>();
        List<LoginKey> keys = new ArrayList<>();
        // Backwards, because a file's keys follow it.
        for (String line : List.of(text.split("\n")).reversed()) {
            KeywordLine row = KeywordLine.of(line);
            switch (row.keyword()) {
                case "key" -> keys.add(row.parse(LoginKey.class).orElseThrow(() -> unrecognized(line)));
                case "file" -> {
                    files.add(row.parse(FileRow.class)
                            .orElseThrow(() -> unrecognized(line))
                            .with(keys.reversed()));
                    keys.clear();
                }
                case "command" -> commands.add(row.rest());
                default -> {
                    if (!line.isEmpty()) {
                        throw unrecognized(line);
                    }
                }
            }
        }
        if (!keys.isEmpty()) {
            throw new IllegalArgumentException("the key list contains keys that are not associated with a file");
        }
        return new KeySources(
                List.copyOf(files.reversed()), commands.stream().distinct().toList());
    }

    private static IllegalArgumentException unrecognized(String line) {
        return new IllegalArgumentException("unrecognized line in the key list: " + line);
    }

    List<KeyFile> of(String user) {
        return files.getOrDefault(user, List.of());
    }

    /** Returns the fingerprints of all keys in a user's files, including those that sshd does not accept. */
    Stream<String> fingerprints(String user) {
        return of(user).stream().flatMap(file -> file.keys().stream()).map(LoginKey::fingerprint);
    }

    /** Returns the keys that sshd accepts for a user. */
    Stream<LoginKey> usable(String user) {
        return of(user).stream()
                .filter(file -> file.state() == State.READ)
                .flatMap(file -> file.keys().stream())
                .filter(key -> !key.isExpired() && !key.marks().contains("invalid"));
    }

    /**
     * Returns the usable keys that do not belong to a node of the cluster. Any key that was generated on a node has that
     * node's comment, but the cluster authorizes its members' keys only for root.
     */
    Stream<LoginKey> personal(String user) {
        return usable(user).filter(key -> !isOfNode(key));
    }

    private boolean isOfNode(LoginKey key) {
        boolean isMemberKey = key.isOfMember() && key.isRsa() && isUsableFor("root", key);
        return isMemberKey || isUsableFor(OWN, key);
    }

    private boolean isUsableFor(String owner, LoginKey key) {
        return usable(owner).anyMatch(listed -> listed.fingerprint().equals(key.fingerprint()));
    }

    /** Returns the credentials of each user for a plan, without the keys of nodes. */
    AccessEffect.Keys forPlan() {
        Map<String, Map<String, String>> byUser = new HashMap<>();
        for (String user : files.keySet()) {
            Map<String, String> keys = new HashMap<>();
            personal(user).forEach(key -> keys.putIfAbsent(key.fingerprint(), key.describe()));
            usable(AUTHORITIES).forEach(key -> keys.put(key.fingerprint(), "certificates from " + key.describe()));
            commands(user)
                    .forEach(command ->
                            keys.put(command, "the keys from " + Clean.line(command, SAVED_PLAN_COMMAND_LENGTH)));
            byUser.put(user, keys);
        }
        boolean hasCommand = commands.values().stream().anyMatch(programs -> !programs.isEmpty());
        boolean hasHangingFile =
                files.values().stream().flatMap(List::stream).anyMatch(file -> file.state() == State.HANGS);
        return new AccessEffect.Keys(byUser, error.isEmpty() && !hasCommand && !hasHangingFile);
    }

    List<String> commands(String user) {
        return commands.getOrDefault(user, List.of());
    }
}
