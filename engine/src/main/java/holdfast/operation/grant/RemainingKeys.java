package holdfast.operation.grant;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.accounts.NodeKeys;
import holdfast.model.accounts.NodeKeys.KeyLine;
import holdfast.model.accounts.NodeKeys.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the person's SSH keys in the key files of other accounts. A key is the person's if one of the person's accounts
 * has it on any node. It is not removed unless the operator names it, because a key can be shared.
 */
final class RemainingKeys {

    /**
     * The keys of one node.
     *
     * @param login the fingerprint of the key that holdfast uses there, if any
     */
    record OfNode(String name, NodeKeys found, List<String> login) {}

    private final List<OfNode> nodes;
    private final LinuxRemoval linux;
    private final NextCommands next;
    private final Set<String> ofMembers = new HashSet<>();
    private final Set<String> logins = new HashSet<>();

    /** Where each of the person's keys was found. */
    private final Map<String, String> origins = new LinkedHashMap<>();

    /** Why each of the other keys may be the person's. */
    private final Map<String, String> guesses = new LinkedHashMap<>();

    /**
     * Attributes the keys.
     *
     * @param names the person's names and email addresses
     * @param complete whether all members were read, so that their own keys are known
     */
    RemainingKeys(
            List<OfNode> nodes, LinuxRemoval linux, Collection<String> names, boolean complete, NextCommands next) {
        this.nodes = nodes;
        this.linux = linux;
        this.next = next;
        for (OfNode node : nodes) {
            ofMembers.addAll(node.found().ofNode());
            logins.addAll(node.login());
        }
        Pattern named = Pattern.compile(
                names.stream()
                        .map(Pattern::quote)
                        .collect(Collectors.joining("|", "(?<![\\p{L}\\p{N}@])(?:", ")(?![\\p{L}\\p{N}])")),
                Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
        for (OfNode node : nodes) {
            for (KeyLine key : node.found().keys()) {
                String fingerprint = key.fingerprint();
                if (fingerprint.equals("-")
                        || key.kind() == Kind.AUTHORITY
                        || ofMembers.contains(fingerprint)
                        || (key.kind() == Kind.MEMBER && !complete)) {
                    continue;
                }
                String place = "%s on %s".formatted(key.path(), node.name());
                if (isPersonal(key) && key.kind() != Kind.STORED) {
                    origins.putIfAbsent(fingerprint, place);
                } else if (names.containsAll(key.accounts())) {
                    guesses.putIfAbsent(fingerprint, "an account with the person's name has it in " + place);
                } else if (named.matcher(key.comment()).find()) {
                    guesses.putIfAbsent(fingerprint, "its comment names the person");
                }
            }
        }
        guesses.keySet().removeAll(origins.keySet());
        guesses.keySet().removeAll(logins);
    }

    /** A file that other accounts use too does not show whose keys it has. */
    private boolean isPersonal(KeyLine key) {
        return linux.accounts().containsAll(key.accounts());
    }

    List<FollowUp> followUps() {
        List<FollowUp> all = new ArrayList<>();
        origins.forEach((fingerprint, origin) -> remaining(
                FollowUp.Kind.STEP,
                fingerprint,
                "The person has it in %s; if it belongs to someone else, delete it only there".formatted(origin),
                all));
        guesses.forEach((fingerprint, why) ->
                remaining(FollowUp.Kind.REVIEW, fingerprint, "It may be the person's, because " + why, all));
        boolean known = !origins.isEmpty() || !linux.keys().isEmpty();
        all.add(
                FollowUp.notExamined(
                        known
                                ? "SSH keys that are neither in the person's Linux accounts nor named with --ssh-key, except by their comments"
                                : "SSH keys, except by their comments: no key of the person is known; use --ssh-key or --linux-user"));
        for (OfNode node : nodes) {
            sessions(node, all);
            copies(node, all);
            boolean expected = known || !linux.accounts().isEmpty();
            NodeKeys found = node.found();
            unread(node, found.gaps(), FollowUp.Kind.STEP, expected, all);
            unread(node, found.unread(), FollowUp.Kind.REVIEW, expected, all);
            unread(node, found.limits(), FollowUp.Kind.REVIEW, !linux.keys().isEmpty(), all);
            found.agents()
                    .forEach(agent -> all.add(FollowUp.review(
                            "%s on %s may accept logins by its own access rules. Remove the person there too"
                                    .formatted(Clean.line(agent, TextSize.NAME), node.name()),
                            "")));
        }
        return all;
    }

    private static void unread(
            OfNode node, List<String> reasons, FollowUp.Kind kind, boolean required, List<FollowUp> all) {
        for (String why : reasons) {
            all.add(FollowUp.notExamined("some SSH keys on %s: %s".formatted(node.name(), why)));
            if (required) {
                all.add(new FollowUp(kind, "look for the keys on %s manually: %s".formatted(node.name(), why), ""));
            }
        }
    }

    private void remaining(FollowUp.Kind kind, String fingerprint, String reason, List<FollowUp> all) {
        Map<String, List<String>> places = new LinkedHashMap<>();
        String comment = "";
        for (OfNode node : nodes) {
            for (KeyLine key : node.found().authorized().toList()) {
                if (key.fingerprint().equals(fingerprint) && !isPersonal(key)) {
                    places.computeIfAbsent(
                                    "%s (%s)".formatted(Plural.list(key.accounts(), 3), key.path()),
                                    _ -> new ArrayList<>())
                            .add(node.name());
                    comment = comment.isEmpty() ? key.comment() : comment;
                }
            }
        }
        if (places.isEmpty() || linux.keys().contains(fingerprint)) {
            return;
        }
        List<String> where = new ArrayList<>();
        places.forEach((place, names) -> where.add("%s on %s"
                .formatted(place, Plural.list(names.stream().distinct().toList(), 12))));
        all.add(new FollowUp(
                kind,
                "the key %s%s is authorized for %s. %s. %s:"
                        .formatted(
                                fingerprint,
                                comment.isEmpty() ? "" : " (" + comment + ")",
                                String.join("; for ", where),
                                reason,
                                logins.contains(fingerprint)
                                        ? "holdfast is using it, so connect with another key to remove it from all accounts"
                                        : "To remove it from all accounts"),
                next.again("--ssh-key " + fingerprint)));
    }

    /** A member's key cannot be removed, only replaced. */
    private void copies(OfNode node, List<FollowUp> all) {
        node.found().keys().stream()
                .filter(key -> key.kind() == Kind.IDENTITY
                        && isPersonal(key)
                        && !key.path().endsWith(".pub"))
                .filter(key -> ofMembers.contains(key.fingerprint()))
                .forEach(key -> all.add(FollowUp.step(
                        "%s on %s is a copy of the private key of a member's root. Replace that key, and remove the old one with --ssh-key %s"
                                .formatted(key.path(), node.name(), key.fingerprint()),
                        "")));
    }

    /** Removing a key does not end its sessions. Those of the person's accounts are among their processes. */
    private void sessions(OfNode node, List<FollowUp> all) {
        for (NodeKeys.Session session : node.found().sessions()) {
            String key = session.fingerprint();
            if ((origins.containsKey(key) || linux.keys().contains(key))
                    && !logins.contains(key)
                    && !linux.accounts().contains(session.account())) {
                all.add(FollowUp.step(
                        "the key %s has an open SSH session as %s on %s. End it as root on that node:"
                                .formatted(key, session.account(), node.name()),
                        session.endCommand()));
            }
        }
    }
}
