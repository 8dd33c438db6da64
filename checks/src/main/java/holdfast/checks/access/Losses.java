package holdfast.checks.access;

import static holdfast.base.text.Plural.count;
import static holdfast.checks.access.Access.names;

import holdfast.base.text.Plural;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists who loses which privileges through a change, so that the operator knows before confirming it. */
final class Losses {

    /** The maximum number of paths, and of privileges per path, to list. */
    private static final int MAX_NAMES = 3;

    private Losses() {}

    /** Returns one sentence per loss. Accounts that lose the same privileges share a sentence. */
    static List<String> of(Access before, Access after) {
        SortedSet<Principal> affected = affected(before, after.config());
        if (before.exceedsLookupLimit(affected.size())) {
            return List.of("%s may lose permissions: %s"
                    .formatted(
                            count(affected.size(), "user or token", "users and tokens"),
                            names(affected.stream().map(Principal::toString).toList())));
        }
        Map<String, List<String>> byLoss = new LinkedHashMap<>();
        for (Principal subject : affected) {
            List<String> lost = lost(before, after, subject);
            if (!lost.isEmpty()) {
                byLoss.computeIfAbsent(summary(lost), summary -> new ArrayList<>())
                        .add(subject.toString());
            }
        }
        return byLoss.entrySet().stream()
                .map(entry -> "%s %s %s"
                        .formatted(
                                String.join(", ", entry.getValue()),
                                Plural.of(entry.getValue().size(), "loses", "lose"),
                                entry.getKey()))
                .toList();
    }

    private static String summary(List<String> lost) {
        return lost.stream().limit(MAX_NAMES).collect(Collectors.joining("; "))
                + (lost.size() > MAX_NAMES
                        ? "; and privileges on %s".formatted(Plural.count(lost.size() - MAX_NAMES, "more path"))
                        : "");
    }

    /** The subject's lost privileges, such as {@code VM.Audit, VM.Console and 7 more on /vms/100}. */
    private static List<String> lost(Access before, Access after, Principal subject) {
        List<String> lost = new ArrayList<>();
        for (String place : before.paths()) {
            SortedSet<String> privileges = new TreeSet<>(
                    before.permissions().at(subject, place).privileges().keySet());
            privileges.removeAll(
                    after.permissions().at(subject, place).privileges().keySet());
            if (!privileges.isEmpty()) {
                lost.add("%s on %s".formatted(Plural.list(privileges, MAX_NAMES), place));
            }
        }
        return lost;
    }

    /** The users and tokens whose entries, roles or privilege separation change, directly or through a group. */
    private static SortedSet<Principal> affected(Access before, UserConfig after) {
        Set<Grant> old = new HashSet<>(before.config().grants());
        Set<Grant> same = new HashSet<>(after.grants());
        same.retainAll(old);
        same.removeIf(grant -> !Objects.equals(
                before.config().roles().get(grant.role()), after.roles().get(grant.role())));
        SortedSet<Principal> named = new TreeSet<>();
        Stream.concat(before.config().grants().stream(), after.grants().stream())
                .filter(grant -> !same.contains(grant))
                .forEach(grant -> named.add(grant.subject()));
        before.config().tokens().values().stream()
                .filter(token -> !token.equals(after.tokens().get(token.id())))
                .forEach(token -> named.add(Principal.token(token.id())));
        SortedSet<Principal> all = new TreeSet<>();
        for (Principal subject : named) {
            if (subject.kind() == Principal.Kind.TOKEN) {
                all.add(subject);
            } else {
                for (String user : before.permissions().usersOf(subject)) {
                    all.add(Principal.user(user));
                    before.config().tokensOf(user).forEach(token -> all.add(Principal.token(token.id())));
                }
            }
        }
        return all;
    }
}
