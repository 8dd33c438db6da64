package holdfast.model.service;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.accounts.AllowLists;
import holdfast.remote.probe.DashIfEmpty;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.KeywordLine;
import holdfast.remote.probe.RowFormat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What sshd's files set for one login.
 *
 * @param isLocked whether the account's password is locked
 * @param settings the output of {@code sshd -T} by keyword; repeated keywords are joined with spaces
 * @param lines the lines that apply to the login, in reading order
 */
record SshdLogin(
        Client client,
        List<String> groups,
        boolean isLocked,
        Map<String, String> settings,
        List<Line> lines,
        List<AuthorizedKey> keys) {

    /** Why a login must keep working. */
    enum Role {
        CONTROLLER,
        MEMBER,
        POLICY
    }

    /**
     * A connection.
     *
     * @param destinations the node's addresses that it may use
     */
    record Client(
            Role role,
            String user,
            @FieldFlag(yes = "key", no = "password") boolean usesKey,
            String source,
            String port,
            List<String> destinations) {}

    /**
     * A line of a file.
     *
     * @param number 0 for a command-line option
     */
    record Line(String file, int number, String keyword, String value) {

        /** OpenSSH 8.5 renamed the keywords that end with KeyTypes. */
        boolean sets(String wanted) {
            return keyword.toLowerCase(Locale.ROOT)
                    .replace("keytypes", "algorithms")
                    .equals(wanted);
        }

        String describe() {
            return "'%s %s' in %s"
                    .formatted(keyword, Clean.line(value, TextSize.NAME), number == 0 ? file : file + ":" + number);
        }
    }

    /**
     * A key of the account.
     *
     * @param type such as {@code ssh-rsa}, or {@code authority} for a certificate authority
     * @param obstacle the keyword because of which sshd does not read or accept it
     */
    record AuthorizedKey(
            String type,
            int bits,
            String fingerprint,
            @DashIfEmpty Optional<String> obstacle) {}

    private record Setting(
            String keyword, @FieldSyntax(".*") String value) {
        static Setting parse(String text) {
            return RowFormat.words(Setting.class).parse(text).orElseThrow();
        }
    }

    private record LineRow(String file, int number, String setting) {
        Line line() {
            Setting parsed = Setting.parse(setting);
            return new Line(file, number, parsed.keyword(), parsed.value());
        }
    }

    /** Parses a section of {@code sshd.pl}. Its first row is the client. */
    static SshdLogin parse(String text) {
        List<KeywordLine> rows = text.lines().map(KeywordLine::of).toList();
        Client client = RowFormat.tabsAndRest(Client.class)
                .parse(rows.getFirst().rest())
                .orElseThrow();
        List<String> groups = List.of();
        boolean isLocked = false;
        Map<String, String> settings = new HashMap<>();
        List<Line> lines = new ArrayList<>();
        List<AuthorizedKey> keys = new ArrayList<>();
        for (KeywordLine row : rows.subList(1, rows.size())) {
            switch (row.keyword()) {
                case "groups" -> groups = List.of(row.rest().split(" "));
                case "locked" -> isLocked = true;
                case "setting" -> {
                    Setting setting = Setting.parse(row.rest());
                    settings.merge(
                            setting.keyword().toLowerCase(Locale.ROOT),
                            setting.value(),
                            (one, more) -> one + " " + more);
                }
                case "line" -> lines.add(row.as(LineRow.class).line());
                case "key" -> keys.add(row.as(AuthorizedKey.class));
                default -> throw new IllegalArgumentException("unrecognized row: " + row.keyword());
            }
        }
        return new SshdLogin(client, groups, isLocked, settings, lines, keys);
    }

    String setting(String keyword) {
        String value = settings.get(keyword);
        if (value == null) {
            throw new IllegalArgumentException("sshd -T did not report " + keyword);
        }
        return value;
    }

    boolean is(String keyword, String value) {
        return setting(keyword).equals(value);
    }

    List<String> list(String keyword) {
        return List.of(setting(keyword).split("[, ]"));
    }

    /** Whether a list of signature algorithms has one for this type of key. */
    boolean hasAlgorithm(String keyword, String type) {
        List<String> wanted = type.equals("ssh-rsa") ? List.of("rsa-sha2-256", "rsa-sha2-512") : List.of(type);
        return !Collections.disjoint(list(keyword), wanted);
    }

    /** Returns the lines that can be the source of a setting. */
    List<Line> sources(String keyword) {
        List<Line> all = lines.stream().filter(line -> line.sets(keyword)).toList();
        List<Line> withEffectiveValue = all.stream()
                .filter(line -> line.value.equalsIgnoreCase(settings.get(keyword)))
                .toList();
        return withEffectiveValue.isEmpty() ? all : withEffectiveValue;
    }

    /** Returns the keywords that refuse the account or deny it a shell, whatever its credentials are. */
    List<String> againstAccount() {
        List<String> keywords = new ArrayList<>(AllowLists.blocking(settings, client.user, client.source, groups));
        if (isLocked && is("usepam", "no")) {
            keywords.add("usepam");
        }
        if ("yes".equals(settings.get("refuseconnection"))) {
            keywords.add("refuseconnection");
        }
        for (String limit : List.of("maxsessions", "maxauthtries")) {
            if (is(limit, "0")) {
                keywords.add(limit);
            }
        }
        for (String confinement : List.of("chrootdirectory", "forcecommand")) {
            if (!is(confinement, "none") && !is(confinement, "/")) {
                keywords.add(confinement);
            }
        }
        return keywords;
    }

    /** Returns the keywords that refuse a login with only a password. */
    List<String> againstPassword() {
        List<String> keywords = new ArrayList<>();
        if (client.user.equals("root") && !is("permitrootlogin", "yes")) {
            keywords.add("permitrootlogin");
        }
        boolean hasPrompt = is("kbdinteractiveauthentication", "yes") && is("usepam", "yes");
        if (!is("passwordauthentication", "yes") && !hasPrompt) {
            keywords.add("passwordauthentication");
        }
        if (!isSufficient("password|keyboard-interactive(:\\w+)?")) {
            keywords.add("authenticationmethods");
        }
        return keywords;
    }

    /** Returns the keywords that refuse a login with only one of these keys. */
    List<String> againstKeys(List<AuthorizedKey> candidates) {
        List<String> keywords = new ArrayList<>();
        if (client.user.equals("root")
                && (is("permitrootlogin", "no") || is("permitrootlogin", "forced-commands-only"))) {
            keywords.add("permitrootlogin");
        }
        if (!is("pubkeyauthentication", "yes")) {
            keywords.add("pubkeyauthentication");
        }
        if (!isSufficient("publickey")) {
            keywords.add("authenticationmethods");
        }
        List<Optional<String>> obstacles =
                candidates.stream().map(this::obstacle).toList();
        boolean refusesEveryKey = obstacles.stream().allMatch(Optional::isPresent);
        if (refusesEveryKey) {
            obstacles.forEach(obstacle -> keywords.add(obstacle.orElseThrow()));
        }
        return keywords;
    }

    /** Whether sshd may accept a key that is in none of the account's files. */
    boolean hasOtherKeys() {
        boolean hasAuthority = keys.stream().anyMatch(key -> key.type.equals("authority") && key.obstacle.isEmpty());
        return hasAuthority || !is("authorizedkeyscommand", "none") || !is("trustedusercakeys", "none");
    }

    private boolean isSufficient(String method) {
        return Stream.of(setting("authenticationmethods").split(" ")).anyMatch(list -> list.matches("any|" + method));
    }

    private Optional<String> obstacle(AuthorizedKey key) {
        if (key.obstacle.isPresent() || key.type.equals("authority")) {
            return key.obstacle;
        }
        if (key.type.equals("ssh-rsa") && key.bits < Integer.parseInt(settings.getOrDefault("requiredrsasize", "0"))) {
            return Optional.of("requiredrsasize");
        }
        String accepted =
                settings.containsKey("pubkeyacceptedkeytypes") ? "pubkeyacceptedkeytypes" : "pubkeyacceptedalgorithms";
        return hasAlgorithm(accepted, key.type) ? Optional.empty() : Optional.of(accepted);
    }
}
