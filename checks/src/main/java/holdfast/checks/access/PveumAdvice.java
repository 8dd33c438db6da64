package holdfast.checks.access;

import holdfast.access.Principal;
import holdfast.access.Pveum;
import holdfast.access.TokenPolicy;
import holdfast.access.UserConfig;
import holdfast.access.UserConfig.Grant;
import holdfast.access.UserConfig.Token;
import holdfast.text.Clean;
import holdfast.text.Shell;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The commands of pveum(1) that mend findings, as one types them. Their forms are those of Proxmox VE 8 and 9. */
final class PveumAdvice {

    private PveumAdvice() {}

    /** One word of a shell. A name with control characters is shown, and would not be found. */
    static String word(String text) {
        return Shell.quote(Clean.line(text));
    }

    static String user(String verb, String user) {
        return "pveum user %s %s".formatted(verb, word(user));
    }

    static String modifyUser(String user, String options) {
        return "%s %s".formatted(user("modify", user), options);
    }

    /** One line that ends with the first command that fails: what was to come before has not happened then. */
    static String inOrder(List<String> commands) {
        return String.join(" && ", commands);
    }

    /** With its entries, which Proxmox VE would leave in the file for a token of the same name. */
    static String removeToken(UserConfig config, Token token) {
        return inOrder(Stream.concat(
                        config.grants().stream()
                                .filter(grant -> grant.subject().equals(Principal.token(token.id())))
                                .map(PveumAdvice::deleteAcl),
                        Stream.of(Pveum.removeToken(Clean.line(token.user()), Clean.line(token.name()))))
                .toList());
    }

    /** Ends well only where a user or token has a privilege at a path; empty for a group, which pveum does not ask for. */
    static Stream<String> proof(Principal subject, String path, String privilege) {
        return subject.kind() == Principal.Kind.GROUP
                ? Stream.empty()
                : Stream.of("pveum user %s --path %s --output-format json | grep -qF %s"
                        .formatted(
                                subject.kind() == Principal.Kind.TOKEN
                                        ? "token permissions %s %s"
                                                .formatted(word(subject.owner()), word(subject.tokenName()))
                                        : "permissions " + word(subject.id()),
                                word(path),
                                word('"' + privilege + '"')));
    }

    /** Gives something narrower, which a person has to name, and takes the entry away only when that holds. */
    static String narrow(Grant grant) {
        return inOrder(Stream.of(
                        Stream.of(addAcl("PATH", grant.subject(), "ROLE", true)),
                        proof(grant.subject(), "PATH", "PRIVILEGE"),
                        Stream.of(deleteAcl(grant)))
                .flatMap(commands -> commands)
                .toList());
    }

    /**
     * The advice with each user's name as Proxmox VE has it, and in a locale in which pveum understands it: in another one
     * every letter outside of ASCII becomes U+FFFD.
     */
    static String typed(String advice, Map<String, String> ownNames) {
        if (!advice.contains(PVEUM)) {
            return advice;
        }
        String typed = advice;
        for (Map.Entry<String, String> name : ownNames.entrySet()) {
            typed = typed.replaceAll(
                    "'" + Pattern.quote(name.getKey()) + "(?=[A-Za-z0-9._!-]+')",
                    Matcher.quoteReplacement("'" + Shell.visible(name.getValue())));
        }
        // A command with a comment has its locale, and the comment may speak of pveum.
        return typed.contains(Pveum.LOCALE) || typed.chars().allMatch(character -> character < 0x80)
                ? typed
                : typed.replace(PVEUM, Pveum.LOCALE + PVEUM);
    }

    private static final String PVEUM = "pveum ";

    static String modifyToken(Token token, String options) {
        return Pveum.modifyToken(Clean.line(token.user()), Clean.line(token.name()), options);
    }

    /** The option with the moment that lies so many days ahead when the command is run, or as far as the policy allows. */
    static String expireIn(int days, TokenPolicy policy) {
        Duration allowed = policy.limit(Duration.ofDays(days));
        return "--expire \"$(date -d '+%s' +%%s)\""
                .formatted(allowed.toDays() == days ? days + " days" : allowed.toSeconds() + " seconds");
    }

    /** @param verb {@code add} or {@code modify} */
    static String role(String verb, String role, Collection<String> privileges) {
        return "pveum role %s %s%s"
                .formatted(
                        verb, word(role), privileges.isEmpty() ? "" : " --privs " + word(String.join(",", privileges)));
    }

    static String deleteAcl(Grant grant) {
        return Pveum.deleteAcl(Clean.line(grant.path()), shown(grant.subject()), Clean.line(grant.role()));
    }

    static String addAcl(String path, Principal subject, String role, boolean propagate) {
        return Pveum.modifyAcl(Clean.line(path), shown(subject), Clean.line(role), propagate);
    }

    /** The options that say whose entry it is, and of which role. */
    static String holder(Principal subject, String role) {
        return Pveum.holder(shown(subject), Clean.line(role));
    }

    private static Principal shown(Principal subject) {
        return new Principal(subject.kind(), Clean.line(subject.id()));
    }
}
