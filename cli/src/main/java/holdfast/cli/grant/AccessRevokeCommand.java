package holdfast.cli.grant;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.console.UsageError;
import holdfast.operation.fix.apply.Share;
import holdfast.operation.grant.GrantRevocation;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Ends a temporary grant early, without the journal of the run that made it. */
@Command(
        name = "revoke",
        sortOptions = false,
        description = "End a temporary grant early (changes the cluster).",
        exitCodeList = {
            "0:the grant has ended",
            "1:there is no such grant, the plan was declined, or a node is locked by another run",
            "2:usage, inventory or policy error; no node was contacted",
            "3:the cluster has no quorum, or the end could not be verified",
            "4:the change was rolled back",
            "5:verification failed or outcome not confirmed; manual intervention required",
            "130:interrupted"
        },
        footer = {"", "Examples:", "  holdfast access grants", "  holdfast access revoke 3f9c01ab"})
public final class AccessRevokeCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "GRANT", description = "Grant ID, as listed by 'holdfast access grants'")
    private String id = "";

    @Mixin
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private AccessChangeOptions options;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        if (!id.matches("[0-9a-f]{8}")) {
            throw new UsageError("'%s' is not a grant ID; to list the grants: holdfast access grants"
                    .formatted(Clean.line(id, TextSize.NAME)));
        }
        return new AccessOperation(
                        "access revoke",
                        new GrantRevocation(id),
                        Share.parse("0"),
                        /* endsAccess= */ true,
                        Optional.empty())
                .run(spec, options);
    }
}
