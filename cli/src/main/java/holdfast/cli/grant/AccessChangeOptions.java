package holdfast.cli.grant;

import holdfast.cli.access.AccessOptions;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.options.StoreOptions;
import holdfast.model.access.Principal;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that change access. */
final class AccessChangeOptions {

    @Option(
            names = {"-C", "--check"},
            description = "Dry run: show the plan without changing anything")
    @NotRepeated
    private boolean check;

    @Option(
            names = {"-v", "-D", "--diff"},
            description = "Show the exact commands, and a diff for each file")
    @NotRepeated
    boolean diff;

    @Option(
            names = {"-y", "--yes"},
            description = "Skip the confirmation prompt")
    @NotRepeated
    private boolean yes;

    @Mixin
    AccessOptions access;

    @Mixin
    StoreOptions store;

    final Environment environment;

    AccessChangeOptions(Environment environment) {
        this.environment = environment;
    }

    Confirmation confirmation() {
        return new Confirmation(check, yes);
    }

    /** pveum would read a leading hyphen as an option, and a comma or semicolon as a separator. */
    static Principal user(String id) {
        if (!Principal.isUser(id) || !id.matches("[^-,;\\p{Cntrl}][^,;\\p{Cntrl}]*")) {
            throw new UsageError("'%s' is not a valid user; use the form alice@pve".formatted(id));
        }
        return Principal.user(id);
    }
}
