package holdfast.checks.sshd;

import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.model.accounts.AllowLists;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A setting that blocks a required login, and that no drop-in of holdfast changes. */
record Restriction(String keyword, Sshd.Caller caller) {

    static List<Restriction> ofKeyLogin(Sshd.Caller caller, List<String> groups) {
        List<Restriction> restrictions = new ArrayList<>(ofAllowLists(caller, groups));
        if (!caller.acceptsKeys()) {
            restrictions.add(new Restriction("pubkeyauthentication", caller));
        }
        if (caller.methodLists().stream().noneMatch(List.of("any", "publickey", "hostbased")::contains)) {
            restrictions.add(new Restriction("authenticationmethods", caller));
        }
        return restrictions;
    }

    static List<Restriction> ofPasswordLogin(Sshd.Caller caller, List<String> groups) {
        List<Restriction> restrictions = new ArrayList<>(ofAllowLists(caller, groups));
        if (!caller.with("passwordauthentication", "yes").allowsPassword()) {
            restrictions.add(new Restriction("authenticationmethods", caller));
        }
        return restrictions;
    }

    private static List<Restriction> ofAllowLists(Sshd.Caller caller, List<String> groups) {
        return AllowLists.blocking(caller.settings(), caller.user(), caller.address(), groups).stream()
                .map(keyword -> new Restriction(keyword, caller))
                .toList();
    }

    String describe(Sshd sshd) {
        return "%s blocks %s".formatted(setting(sshd), caller.user());
    }

    private String setting(Sshd sshd) {
        return ConfigLines.canonicalName(keyword)
                + sshd.written()
                        .winner(line -> line.keyword().equals(keyword), caller)
                        .map(line -> " in " + line.place())
                        .orElse("");
    }

    /**
     * Returns one refusal for all restrictions, if there are any.
     *
     * @param sources the networks that the blocked addresses represent
     */
    static Optional<Remedy> refusal(Sshd sshd, List<Restriction> all, List<Cidr> sources) {
        if (all.isEmpty()) {
            return Optional.empty();
        }
        Map<String, List<Restriction>> byCause = all.stream()
                .collect(Collectors.groupingBy(one -> one.describe(sshd), LinkedHashMap::new, Collectors.toList()));
        List<String> reasons = new ArrayList<>();
        List<CharSequence> advice = new ArrayList<>();
        byCause.forEach((cause, same) -> {
            List<String> from =
                    same.stream().map(one -> one.source(sources)).distinct().toList();
            reasons.add(cause + " from " + Plural.list(from, 5));
            advice.add(same.getFirst().advice(sshd, String.join(",", from)));
        });
        advice.add(Advice.onNode("then reload sshd, and run the fix again", "sshd -t && " + sshd.reloadCommand())
                .loading(sshd.reloadLoads()));
        String reason = String.join("; ", reasons) + "; holdfast does not remove a restriction that may be intentional";
        return Optional.of(Remedy.refused(reason, advice.toArray(CharSequence[]::new)));
    }

    /** Returns the narrowest of the networks that the connection comes from, or else its address. */
    private String source(List<Cidr> networks) {
        return networks.stream()
                .filter(network -> caller.isFrom(List.of(network)))
                .max(Comparator.comparingInt(Cidr::prefix))
                .map(Cidr::text)
                .orElse(caller.address());
    }

    private String advice(Sshd sshd, String from) {
        String user = caller.user();
        return switch (keyword) {
            case "allowusers" -> "append this to %s: %s@%s".formatted(setting(sshd), user, from);
            case "allowgroups" -> "append a group of %s to %s".formatted(user, setting(sshd));
            case "denyusers", "denygroups" -> "remove what matches %s from %s".formatted(user, setting(sshd));
            case "pubkeyauthentication" -> matchBlockAdvice(from, "PubkeyAuthentication yes");
            default -> matchBlockAdvice(from, "AuthenticationMethods any");
        };
    }

    private String matchBlockAdvice(String from, String setting) {
        return "if one factor is enough for this login, add the lines 'Match User %s Address %s' and '%s' to %s01-logins.conf"
                .formatted(caller.user(), from, setting, DropInFix.DIRECTORY);
    }
}
