package holdfast.operation.grant;

import holdfast.audit.query.AccessPoll;
import holdfast.model.access.AccessList;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.token.TokenRow;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes what depends on a departing user, and what could bring the access back. */
final class Dependents {

    private Dependents() {}

    static List<String> inCluster(
            Principal user,
            AccessPoll.OfCluster polled,
            ClusterAccess access,
            Sessions sessions,
            NextCommands next,
            AccessPlan plan) {
        long now = sessions.time().instant().getEpochSecond();
        UserConfig config = access.files().config();
        Reading<Optional<AccessList>> selected = polled.policy().accessList(access);
        Optional<AccessList> list = selected.orElse(Optional.empty());
        List<String> notes = new ArrayList<>();
        if (selected instanceof Reading.Unknown<Optional<AccessList>>(var why)) {
            notes.add("the owners of the tokens are not known: " + why);
        }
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
                plan.followUps()
                        .add(FollowUp.review(
                                "the user owns token %s and may know its secret. Rotate it; the old secret works until the rotation is finished:"
                                        .formatted(row.token().id()),
                                next.rotate(row.token().id(), polled)));
            }
        }
        config.groupsOf(user.id()).stream()
                .filter(group -> group.members().size() == 1)
                .forEach(group -> notes.add("group @%s will have no members".formatted(group.name())));
        if (polled.policy().get(PolicyKeys.ACCESS_ADMINISTRATORS).contains(user.id())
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
            plan.followUps()
                    .add(FollowUp.notExamined(
                            "the person's account in realm %s; disable it there too".formatted(user.realm())));
        }
        return notes;
    }

    /**
     * Describes what depends on the user on one node.
     *
     * @param expiring the accounts that the plan expires there
     */
    static List<String> onNode(Traces traces, List<String> expiring, String node) {
        return traces.uses().stream()
                .filter(use -> !use.kind().equals("crontab") || expiring.contains(use.name()))
                .map(use -> switch (use.kind()) {
                    case "target" -> "notification target %s sends to the user".formatted(use.name());
                    case "job" -> "job %s sends email to the user".formatted(use.name());
                    default -> "the crontab of %s on %s will stop running".formatted(use.name(), node);
                })
                .toList();
    }

    private static boolean isSamePerson(String owner, Principal user, UserConfig config) {
        return owner.equals(user.id())
                || (owner + "@" + user.realm()).equals(user.id())
                || config.user(user.id())
                        .filter(account -> account.email().equalsIgnoreCase(owner))
                        .isPresent();
    }
}
