package holdfast.cli.grant;

import holdfast.base.text.Clean;
import holdfast.cli.access.AclPath;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.DateOrDuration;
import holdfast.model.access.Principal;
import holdfast.model.access.TemporaryRole;
import holdfast.operation.fix.apply.Share;
import holdfast.operation.grant.TemporaryGrant;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Gives a user a role for a limited time. */
@Command(
        name = "grant",
        sortOptions = false,
        description = {
            "Give a user a role for a limited time (changes the cluster).",
            "A timer on every member ends the grant, even if this machine is off or a member is lost."
        },
        exitCodeList = {
            "0:granted and verified, or the user already has the privileges",
            "1:refused or declined",
            "2:usage, inventory or policy error; no node was contacted",
            "3:the cluster has no quorum, or the grant could not be verified",
            "4:a change was rolled back",
            "5:verification failed or outcome not confirmed; manual intervention required",
            "130:interrupted"
        },
        footer = {
            "",
            "To end a grant early, use 'holdfast access revoke'.",
            "",
            "Examples:",
            "  holdfast access grant alice@pve PVEVMAdmin /vms/100 --for 2h --why INC-1234 -l prod",
            "  holdfast access grant alice@pve Administrator / --for 30m --why INC-1234 -l prod --check"
        })
public final class AccessGrantCommand implements Callable<Integer> {

    /** A longer reason is an error. */
    private static final int MAX_REASON_LENGTH = 200;

    private static final Duration SHORTEST = Duration.ofMinutes(2);

    @Parameters(index = "0", paramLabel = "USER", description = "User, such as alice@pve")
    private String user = "";

    @Parameters(index = "1", paramLabel = "ROLE", description = "Role, such as PVEVMAdmin")
    private String role = "";

    @Parameters(
            index = "2",
            paramLabel = "PATH",
            description = "ACL path, such as /vms/100; the grant also applies below it",
            converter = AclPath.class)
    private String path = "";

    @Option(
            names = "--for",
            required = true,
            paramLabel = "TIME",
            description = "Duration from 2m to 30d, such as 2h, or the last day as YYYY-MM-DD",
            converter = DateOrDuration.Future.class)
    @NotRepeated
    private Duration duration = Duration.ZERO;

    @Option(names = "--why", required = true, paramLabel = "TICKET", description = "Ticket number or reason")
    @NotRepeated
    private String reason = "";

    @Mixin
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private AccessChangeOptions options;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        if (duration.compareTo(SHORTEST) < 0 || duration.compareTo(TemporaryRole.LONGEST) > 0) {
            throw new UsageError("--for must be between 2m and 30d");
        }
        if (reason.isBlank() || !Clean.line(reason, MAX_REASON_LENGTH).equals(reason)) {
            throw new UsageError("--why must be one line of 1 to 200 characters, such as a ticket number");
        }
        if (!Principal.isGroup(role)) {
            throw new UsageError("'%s' is not a valid role name".formatted(role));
        }
        String id = "%08x".formatted(new SecureRandom().nextInt());
        // No failure is allowed, so that there is never a grant without all of its timers.
        return new AccessOperation(
                        "access grant",
                        new TemporaryGrant(AccessChangeOptions.user(user), role, path, duration, reason, id),
                        Share.parse("0"),
                        /* endsAccess= */ false,
                        Optional.empty())
                .run(spec, options);
    }
}
