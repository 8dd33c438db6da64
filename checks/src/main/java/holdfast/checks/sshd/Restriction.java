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
import java.util.stream.Stream;

/** A setting that blocks a required login, and that no drop-in of holdfast changes. */
record Restriction(String keyword, Sshd.Caller caller) {

    static List<Restriction> of(Sshd.Caller caller, List<String> groups, boolean byPassword) {
        List<String> keywords =
                new ArrayList<>(AllowLists.blocking(caller.settings(), caller.user(), caller.address(), groups));
        if (!byPassword && !caller.acceptsKeys()) {
            keywords.add("pubkeyauthentication");
        }
        boolean suffices = byPassword
                ? caller.with("passwordauthentication", "yes").allowsPassword()
                : Stream.of(caller.settings()
                                .getOrDefault("authenticationmethods", "any")
                                .split("\\s+"))
                        .anyMatch(List.of("any", "publickey", "hostbased")::contains);
        if (!suffices) {
            keywords.add("authenticationmethods");
        }
        return keywords.stream()
                .map(keyword -> new Restriction(keyword, caller))
                .toList();
    }

    String describe(Sshd facts) {
        return "%s blocks %s".formatted(setting(facts), caller.user());
    }

    private String setting(Sshd facts) {
        return ConfigLines.canonicalName(keyword)
                + facts.written()
                        .winner(line -> line.keyword().equals(keyword), caller)
                        .map(line -> " in " + line.place())
                        .orElse("");
    }

    /**
     * Returns one refusal for all restrictions, if there are any.
     *
     * @param sources the networks that the blocked addresses represent
     */
    static Optional<Remedy> refusal(Sshd facts, List<Restriction> all, List<Cidr> sources) {
        Map<String, List<Restriction>> byCause = all.stream()
                .collect(Collectors.groupingBy(one -> one.describe(facts), LinkedHashMap::new, Collectors.toList()));
        List<String> reasons = new ArrayList<>();
        List<CharSequence> advice = new ArrayList<>();
        byCause.forEach((cause, same) -> {
            List<String> from = same.stream()
                    .map(one -> sources.stream()
                            .filter(network -> one.caller.isFrom(List.of(network)))
                            .max(Comparator.comparingInt(Cidr::prefix))
                            .map(Cidr::text)
                            .orElse(one.caller.address()))
                    .distinct()
                    .toList();
            reasons.add(cause + " from " + Plural.list(from, 5));
            advice.add(same.getFirst().advice(facts, String.join(",", from)));
        });
        advice.add(Advice.onNode("then reload sshd, and run the fix again", "sshd -t && " + facts.reloadCommand())
                .loading(facts.reloadLoads()));
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(Remedy.refused(
                        String.join("; ", reasons) + "; holdfast does not remove a restriction that may be intentional",
                        advice.toArray(CharSequence[]::new)));
    }

    private String advice(Sshd facts, String from) {
        String user = caller.user();
        return switch (keyword) {
            case "allowusers" -> "append this to %s: %s@%s".formatted(setting(facts), user, from);
            case "allowgroups" -> "append a group of %s to %s".formatted(user, setting(facts));
            case "denyusers", "denygroups" -> "remove what matches %s from %s".formatted(user, setting(facts));
            default ->
                "if one factor is enough for this login, add the lines 'Match User %s Address %s' and '%s' to %s01-logins.conf"
                        .formatted(
                                user,
                                from,
                                keyword.equals("pubkeyauthentication")
                                        ? "PubkeyAuthentication yes"
                                        : "AuthenticationMethods any",
                                DropInFix.DIRECTORY);
        };
    }
}
