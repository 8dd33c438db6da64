package holdfast.lifecycle;

import holdfast.access.AccessList;
import holdfast.access.ClusterAccess;
import holdfast.access.Principal;
import holdfast.access.UserConfig;
import holdfast.poll.AccessPoll;
import holdfast.session.Sessions;
import holdfast.token.TokenRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes what depends on a departing user, and what could bring the access back. */
final class Dependents {

    private Dependents() {}

    static List<String> inCluster(
            Principal user, AccessPoll.OfCluster polled, ClusterAccess access, Sessions sessions) {
        long now = sessions.time().instant().getEpochSecond();
        UserConfig config = access.files().config();
        Optional<AccessList> list = polled.policy().access().list(access.names());
        List<String> notes = new ArrayList<>();
        for (TokenRow row : TokenRow.of(access, polled.log(), list, now)) {
            if (row.token().user().equals(user.id())) {
                notes.add("the clients of token %s%s will fail: %s%s"
                        .formatted(
                                row.token().id(),
                                row.purpose().map(" (%s)"::formatted).orElse(""),
                                ClientUse.describe(row, polled, sessions),
                                row.inUse() ? "; the access list marks it as in use" : ""));
            } else if (row.owner()
                    .filter(owner -> isSamePerson(owner, user, config))
                    .isPresent()) {
                notes.add("the user owns token %s and may know its secret; rotate it"
                        .formatted(row.token().id()));
            }
        }
        config.groupsOf(user.id()).stream()
                .filter(group -> group.members().size() == 1)
                .forEach(group -> notes.add("group @%s will have no members".formatted(group.name())));
        if (polled.policy().access().administrators().contains(user.id())
                || list.stream()
                        .flatMap(approved -> approved.users().stream())
                        .anyMatch(entry -> entry.id().equals(user.id()) && entry.enabled())) {
            notes.add("the policy still approves the user; update access.lists and access.administrators");
        }
        if (access.files()
                .realm(user.realm())
                .filter(realm -> !realm.type().matches("pve|pam"))
                .isPresent()) {
            notes.add("disable the user in realm %s too, or a synchronization may restore its groups or enable it"
                    .formatted(user.realm()));
        }
        return notes;
    }

    static String describe(Traces.Use use, String node) {
        return switch (use.kind()) {
            case "target" -> "notification target %s sends to the user".formatted(use.name());
            case "job" -> "job %s sends email to the user".formatted(use.name());
            case "crontab" -> "the crontab of %s on %s will stop running".formatted(use.name(), node);
            case "processes" ->
                "%1$s has processes on %2$s, which keep running; to end them: pkill -KILL -u %1$s"
                        .formatted(use.name(), node);
            default -> "%s uses one of the keys to log in to other members".formatted(node);
        };
    }

    private static boolean isSamePerson(String owner, Principal user, UserConfig config) {
        return owner.equals(user.id())
                || (owner + "@" + user.realm()).equals(user.id())
                || config.user(user.id())
                        .filter(account -> account.email().equalsIgnoreCase(owner))
                        .isPresent();
    }
}
