package holdfast.operation.grant;

import holdfast.audit.query.AccessPoll;
import holdfast.base.text.Shell;
import holdfast.model.access.Principal;

/**
 * Builds the holdfast commands of manual steps. All parts are shell-quoted, and all but the first start with a space.
 *
 * @param person the user and the options that name the person's accounts and keys
 * @param targets the inventory and connection options
 * @param unlimited the same without the limit
 */
public record NextCommands(String program, String person, String targets, String unlimited) {

    /** The current offboarding with one more option. */
    public String again(String option) {
        return "%s access offboard%s %s%s".formatted(program, person, option, targets);
    }

    String offboard(String user) {
        return "%s access offboard %s%s".formatted(program, Shell.word(user), targets);
    }

    String rotate(String token, AccessPoll.OfCluster cluster) {
        return on(
                cluster,
                "token rotate %s --secret-file %s"
                        .formatted(
                                Shell.quote(token),
                                Shell.word(Principal.token(token).tokenName() + ".secret")));
    }

    String on(AccessPoll.OfCluster cluster, String command) {
        return "%s %s%s -l %s".formatted(program, command, unlimited, Shell.word(String.join(",", cluster.members())));
    }
}
