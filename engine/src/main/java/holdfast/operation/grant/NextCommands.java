package holdfast.operation.grant;

import holdfast.audit.query.AccessPoll;
import holdfast.base.text.Shell;
import holdfast.model.access.Principal;
import java.util.function.UnaryOperator;

/**
 * Builds the holdfast commands of manual steps. All parts are shell-quoted, and start with a space.
 *
 * @param program turns holdfast's arguments into what the operator has to run
 * @param person the user and the options that name the person's accounts and keys
 * @param targets the inventory and connection options
 * @param unlimited the same without the limit
 */
public record NextCommands(UnaryOperator<String> program, String person, String targets, String unlimited) {

    /** The current offboarding with one more option. */
    public String again(String option) {
        return program.apply("access offboard%s %s%s".formatted(person, option, targets));
    }

    String offboard(String user) {
        return program.apply("access offboard %s%s".formatted(Shell.word(user), targets));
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
        return program.apply(
                "%s%s -l %s".formatted(command, unlimited, Shell.word(String.join(",", cluster.members()))));
    }
}
