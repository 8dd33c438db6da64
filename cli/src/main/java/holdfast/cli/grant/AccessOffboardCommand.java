package holdfast.cli.grant;

import holdfast.base.problem.Problems;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Shell;
import holdfast.base.yaml.TextFile;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.baseline.BaselineOptions;
import holdfast.cli.console.PipelineJob;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.UsageError;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.operation.fix.apply.Share;
import holdfast.operation.grant.LinuxRemoval;
import holdfast.operation.grant.NextCommands;
import holdfast.operation.grant.Offboarding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Removes a person's access from all clusters. */
@Command(
        name = "offboard",
        sortOptions = false,
        description = {
            "Remove a user's access from all selected clusters (changes them).",
            "Disables the user, revokes its tokens, and removes its group memberships and ACL entries. Expires the Linux account of a pam user.",
            "Lists what remains as manual steps: the person's SSH keys in other accounts, processes, and changes to users, tokens and permissions."
        },
        exitCodeList = {
            "0:holdfast found no remaining access on the selected nodes",
            "1:refused or declined, or a manual step remains",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a node is unreachable, has no quorum, or could not be read or verified; run the command again",
            "4:a change was rolled back",
            "5:verification failed or outcome not confirmed; manual intervention required",
            "130:interrupted"
        },
        footer = {
            "",
            "An undo restores everything except the tokens. No user, Linux account or home directory is deleted.",
            "",
            "Examples:",
            "  holdfast access offboard alice@pve --check",
            "  holdfast access offboard alice@pve --linux-user alice --ssh-key alice.pub",
            "  holdfast access offboard alice@pam --reviewed"
        })
public final class AccessOffboardCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "USER", description = "User, such as alice@pve")
    private String id = "";

    @Option(
            names = "--ssh-key",
            paramLabel = "FILE|FINGERPRINT",
            description =
                    "Remove the public keys in this file, or the key with this SHA256 fingerprint, from all remaining accounts on all nodes (repeatable)")
    @NotRepeated
    private List<String> sshKeys = new ArrayList<>();

    @Option(names = "--linux-user", paramLabel = "NAME", description = "Also expire this Linux account (repeatable)")
    @NotRepeated
    private List<String> linuxUsers = new ArrayList<>();

    @Option(
            names = "--reviewed",
            description =
                    "Accept the items listed for review, such as the user's changes to users, tokens and permissions")
    @NotRepeated
    private boolean reviewed;

    @Mixin
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private AccessChangeOptions options;

    @Mixin
    private BaselineOptions baseline = new BaselineOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        Principal user = AccessChangeOptions.user(id);
        Set<String> accounts = new LinkedHashSet<>(linuxUsers);
        if (user.realm().equals("pam")) {
            accounts.add(id.substring(0, id.lastIndexOf('@')));
        }
        if (accounts.contains("root")) {
            throw new UsageError(
                    "%s and the account root are needed for emergencies; change the password, and remove keys with --ssh-key"
                            .formatted(UserConfig.ROOT));
        }
        for (String name : accounts) {
            if (!LinuxRemoval.isAccountName(name)) {
                throw new UsageError("'%s' is not a valid name for a Linux account".formatted(name));
            }
        }
        LinuxRemoval linux = new LinuxRemoval(
                List.copyOf(accounts),
                sshKeys.stream().flatMap(key -> fingerprints(key).stream()).toList());
        StringBuilder person = new StringBuilder(" " + Shell.word(id));
        linuxUsers.forEach(name -> person.append(" --linux-user ").append(Shell.word(name)));
        sshKeys.forEach(key -> person.append(" --ssh-key ").append(Shell.word(key)));
        NextCommands next = new NextCommands(
                arguments -> PipelineJob.isRunning()
                        ? PipelineJob.command(arguments)
                        : Shell.word(ProgramName.asTyped()) + " " + arguments,
                person.toString(),
                Arguments.typed(spec).targets().quoted(),
                Arguments.typed(spec).targets().without("--limit").quoted());
        // A failure in one cluster must not leave the access in the others.
        int code = new AccessOperation(
                        "access offboard",
                        new Offboarding(user, linux, next, options.access.forks.changes()),
                        Share.parse("100%"),
                        /* endsAccess= */ true,
                        reviewed ? Optional.empty() : Optional.of(next.again("--reviewed")))
                .run(spec, options, Optional.of(baseline));
        List<String> outside = options.access.inventory.outside();
        if (!outside.isEmpty()) {
            options.environment
                    .terminal()
                    .out()
                    .line(
                            "Outside the project's limit, so Linux accounts and SSH keys were not checked or removed: %s",
                            SafeText.join(", ", outside));
        }
        return code;
    }

    /** The error never quotes the file, which may be a private key. */
    private static List<String> fingerprints(String argument) {
        if (argument.startsWith("SHA256:")) {
            if (!argument.matches("SHA256:[A-Za-z0-9+/]{43}")) {
                throw new UsageError("--ssh-key: '%s' is not a complete fingerprint; copy it from ssh-keygen -l"
                        .formatted(argument));
            }
            return List.of(argument);
        }
        Path file = Path.of(argument);
        Problems problems = new Problems();
        String text = TextFile.read(file, problems).orElse("");
        problems.throwIfAny();
        List<Optional<PublicKeyLine>> keys = text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(PublicKeyLine::parse)
                .toList();
        if (keys.isEmpty() || keys.contains(Optional.<PublicKeyLine>empty())) {
            throw new UsageError(
                    "--ssh-key: %s must contain only public keys, one per line, as in a .pub file".formatted(file));
        }
        return keys.stream()
                .flatMap(Optional::stream)
                .map(PublicKeyLine::fingerprint)
                .toList();
    }
}
