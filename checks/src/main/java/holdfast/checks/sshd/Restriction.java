package holdfast.checks.sshd;

import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.accounts.AllowLists;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A setting that blocks a required login, and that no drop-in of holdfast changes.
 *
 * @param groups the user's groups, the primary one first
 */
record Restriction(String keyword, Sshd.Caller caller, List<String> groups) {

    static List<Restriction> ofKeyLogin(Sshd.Caller caller, List<String> groups) {
        List<Restriction> restrictions = new ArrayList<>(ofAllowLists(caller, groups));
        if (!caller.acceptsKeys()) {
            restrictions.add(new Restriction("pubkeyauthentication", caller, groups));
        }
        if (caller.methodLists().stream().noneMatch(List.of("any", "publickey", "hostbased")::contains)) {
            restrictions.add(new Restriction("authenticationmethods", caller, groups));
        }
        return restrictions;
    }

    static List<Restriction> ofPasswordLogin(Sshd.Caller caller, List<String> groups) {
        List<Restriction> restrictions = new ArrayList<>(ofAllowLists(caller, groups));
        if (!caller.with("passwordauthentication", "yes").allowsPassword()) {
            restrictions.add(new Restriction("authenticationmethods", caller, groups));
        }
        return restrictions;
    }

    static List<Restriction> ofAllowLists(Sshd.Caller caller, List<String> groups) {
        return AllowLists.blocking(caller.settings(), caller.user(), caller.address(), groups).stream()
                .map(keyword -> new Restriction(keyword, caller, groups))
                .toList();
    }

    String describe(Sshd sshd) {
        return "%s blocks %s".formatted(setting(sshd), caller.user());
    }

    /** Returns the keyword with its file and line. */
    String setting(Sshd sshd) {
        return ConfigLines.canonicalName(keyword)
                + line(sshd).map(line -> " in " + line.place()).orElse("");
    }

    /** The lines of a list add up, so an entry that denies the user can be in any of them. */
    private Optional<ConfigLines.Line> line(Sshd sshd) {
        Predicate<ConfigLines.Line> isCause =
                line -> line.keyword().equals(keyword) && (!keyword.startsWith("deny") || isDeniedBy(line.value()));
        return sshd.written().winner(isCause, caller, groups);
    }

    private boolean isDeniedBy(String patterns) {
        return !AllowLists.allows(Map.of(keyword, patterns), caller.user(), caller.address(), groups);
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
        advice.add(sshd.reloadAdvice());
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

    /**
     * Returns the edit that admits the user. sshd must then be reloaded.
     *
     * @param from the sources, separated by commas; empty for any address
     */
    CharSequence advice(Sshd sshd, String from) {
        UserBlock block = new UserBlock(sshd.written(), caller.user(), from);
        return switch (keyword) {
            case "allowusers" -> addition(sshd, from.isEmpty() ? caller.user() : caller.user() + "@" + from);
            case "allowgroups" -> addition(sshd, groups.isEmpty() ? caller.user() : groups.getFirst());
            case "denygroups" -> leavingGroups(sshd).orElseGet(() -> removal(sshd));
            case "denyusers" -> removal(sshd);
            case "pubkeyauthentication" -> block.overriding("PubkeyAuthentication", "yes", line(sshd));
            default ->
                block.overriding("AuthenticationMethods", "any", line(sshd))
                        .prefixed("if one factor is enough for this login, ");
        };
    }

    /** The entry comes first, because the line can end with a comment. */
    private Advice addition(Sshd sshd, String entry) {
        String instruction = "add %s to %s".formatted(entry, setting(sshd));
        Optional<ConfigLines.Line> line = line(sshd);
        if (line.isEmpty() || !entry.matches("[\\w.@:/,-]+")) {
            return Advice.of(instruction);
        }
        String script =
                "%ds#%s[[:blank:]=]+#&%s #I".formatted(line.get().number(), ConfigLines.canonicalName(keyword), entry);
        return Advice.onNode(
                instruction,
                "sed -Ei %s %s"
                        .formatted(Shell.quote(script), Shell.word(line.get().file())));
    }

    /** Unlike the removal of a group from the list, this admits no other user. It cannot change the primary group. */
    private Optional<Advice> leavingGroups(Sshd sshd) {
        List<String> denied = groups.stream()
                .filter(group -> new Restriction(keyword, caller, List.of(group)).isDeniedBy(caller.setting(keyword)))
                .toList();
        if (denied.isEmpty() || denied.contains(groups.getFirst())) {
            return Optional.empty();
        }
        String command = denied.stream()
                .map(group -> "gpasswd -d %s %s".formatted(Shell.word(caller.user()), Shell.word(group)))
                .collect(Collectors.joining(" && "));
        String instruction = "remove %s from the groups of %s".formatted(caller.user(), setting(sshd));
        return Optional.of(Advice.onNode(instruction, command));
    }

    private Advice removal(Sshd sshd) {
        List<String> entries = Stream.of(caller.setting(keyword).split(" "))
                .filter(this::isDeniedBy)
                .toList();
        return Advice.of("remove %s from %s, or the entire line if it has no other entry"
                .formatted(Plural.list(entries, 5), setting(sshd)));
    }
}
