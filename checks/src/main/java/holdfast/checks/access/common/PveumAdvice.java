package holdfast.checks.access.common;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.model.access.Principal;
import holdfast.model.access.Pveum;
import holdfast.model.access.TokenPolicy;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Token;
import holdfast.remote.remedy.Advice;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The pveum(1) commands suggested for fixing findings manually, in the syntax of Proxmox VE 8 and 9. */
public final class PveumAdvice {

    private PveumAdvice() {}

    /** Quotes a shell word. Control characters are made visible, so a name that contains them will not match. */
    public static String quote(String text) {
        return Shell.quote(Clean.line(text));
    }

    public static String user(String verb, String user) {
        return "pveum user %s %s".formatted(verb, quote(user));
    }

    public static String addUser(String user, boolean enabled, long expires, List<String> groups) {
        return user("add", user)
                + (enabled ? "" : " --enable 0")
                + (expires == 0 ? "" : " --expire " + expires)
                + (groups.isEmpty() ? "" : " --groups " + quote(String.join(",", groups)));
    }

    public static String addGroup(String group) {
        return "pveum group add " + quote(group);
    }

    public static String modifyUser(String user, String options) {
        return "%s %s".formatted(user("modify", user), options);
    }

    /** Joins commands into one line that stops at the first failure, because later commands depend on earlier ones. */
    public static String chain(List<String> commands) {
        return String.join(" && ", commands);
    }

    /** Removes a token and its ACL entries, which Proxmox VE would otherwise leave for a new token of the same name. */
    public static String removeToken(UserConfig config, Token token) {
        Principal subject = Principal.token(token.id());
        return chain(Stream.concat(
                        config.grants().stream()
                                .filter(grant -> grant.subject().equals(subject))
                                .map(PveumAdvice::deleteAcl),
                        Stream.of(Pveum.removeToken(Clean.line(token.user()), Clean.line(token.name()))))
                .toList());
    }

    /**
     * A command that succeeds only if a user or token has the privilege on the path; empty for a group, which pveum
     * cannot query.
     */
    public static Stream<String> verification(Principal subject, String path, String privilege) {
        return subject.kind() == Principal.Kind.GROUP
                ? Stream.empty()
                : Stream.of("pveum user %s --path %s --output-format json | grep -qF %s"
                        .formatted(
                                subject.kind() == Principal.Kind.TOKEN
                                        ? "token permissions %s %s"
                                                .formatted(quote(subject.owner()), quote(subject.tokenName()))
                                        : "permissions " + quote(subject.id()),
                                quote(path),
                                quote('"' + privilege + '"')));
    }

    /** Like {@link #replace}, but holdfast proposes a token's entries, unless this one is already the result of that. */
    public static Advice narrow(String instruction, Grant grant) {
        if (grant.subject().kind() == Principal.Kind.TOKEN
                && !grant.role().startsWith(grant.subject().ownRolePrefix())) {
            return narrowToken(
                    "print the commands that limit %s to what it uses"
                            .formatted(Clean.line(grant.subject().id())),
                    grant.subject().id());
        }
        return replace(instruction, grant);
    }

    /** Adds an entry that the operator must fill in, and removes the old one after verifying it. */
    public static Advice replace(String instruction, Grant grant) {
        return Advice.onNode(
                instruction + "; fill in the new PATH and ROLE, and one PRIVILEGE of that role to verify",
                chain(Stream.of(
                                Stream.of(addAcl("PATH", grant.subject(), "ROLE", true)),
                                verification(grant.subject(), "PATH", "PRIVILEGE"),
                                Stream.of(deleteAcl(grant)))
                        .flatMap(commands -> commands)
                        .toList()));
    }

    /**
     * Rewrites advice to spell user names as Proxmox VE does, with a locale in which pveum understands them. In other
     * locales, every non-ASCII character becomes U+FFFD.
     */
    static String withExactNames(String advice, Map<String, String> ownNames) {
        if (!advice.contains(PVEUM)) {
            return advice;
        }
        String withExactNames = advice;
        for (Map.Entry<String, String> name : ownNames.entrySet()) {
            withExactNames = withExactNames.replaceAll(
                    "'" + Pattern.quote(name.getKey()) + "(?=[A-Za-z0-9._!-]+')",
                    Matcher.quoteReplacement("'" + Shell.visible(name.getValue())));
        }
        // A command that sets a comment already has the locale, and the comment may mention pveum.
        return withExactNames.contains(Pveum.LOCALE) || withExactNames.chars().allMatch(character -> character < 0x80)
                ? withExactNames
                : withExactNames.replace(PVEUM, Pveum.LOCALE + PVEUM);
    }

    private static final String PVEUM = "pveum ";

    /** The step that limits a token to entries of its own. */
    public static Advice separate(Token token) {
        return narrowToken("print the commands that limit the token to what it uses", token.id());
    }

    /** The step that precedes advice in which the operator must fill in a token's paths and roles. */
    public static Advice findNeeds(String token) {
        return narrowToken("find the paths and roles that the token uses", token);
    }

    private static Advice narrowToken(String instruction, String token) {
        return Advice.holdfast(instruction, "token narrow " + quote(token));
    }

    public static String modifyToken(Token token, String options) {
        return Pveum.modifyToken(Clean.line(token.user()), Clean.line(token.name()), options);
    }

    /** The option for an expiry this many days after the command is run, limited by the token policy. */
    public static String expireIn(int days, TokenPolicy policy) {
        Duration allowed = policy.limit(Duration.ofDays(days));
        return "--expire \"$(date -d '+%s' +%%s)\""
                .formatted(allowed.toDays() == days ? days + " days" : allowed.toSeconds() + " seconds");
    }

    /**
     * Creates or modifies a role.
     *
     * @param verb {@code add} or {@code modify}
     */
    public static String role(String verb, String role, Collection<String> privileges) {
        return "pveum role %s %s%s"
                .formatted(
                        verb,
                        quote(role),
                        privileges.isEmpty() ? "" : " --privs " + quote(String.join(",", privileges)));
    }

    public static String deleteAcl(Grant grant) {
        return Pveum.deleteAcl(Clean.line(grant.path()), sanitized(grant.subject()), Clean.line(grant.role()));
    }

    public static String addAcl(String path, Principal subject, String role, boolean propagate) {
        return Pveum.modifyAcl(Clean.line(path), sanitized(subject), Clean.line(role), propagate);
    }

    /** The options that specify an entry's subject and role. */
    public static String subjectOptions(Principal subject, String role) {
        return Pveum.subjectOptions(sanitized(subject), Clean.line(role));
    }

    private static Principal sanitized(Principal subject) {
        return new Principal(subject.kind(), Clean.line(subject.id()));
    }
}
