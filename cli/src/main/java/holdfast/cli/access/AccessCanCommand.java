package holdfast.cli.access;

import holdfast.audit.query.AccessRun;
import holdfast.audit.query.WhatIf;
import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.FormatOption;
import holdfast.inventory.Host;
import holdfast.inventory.Words;
import holdfast.model.access.Principal;
import holdfast.model.access.ProposedCommand;
import holdfast.model.access.UserConfig;
import holdfast.output.report.AccessReport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Checks whether a user or token has a privilege on a path, and explains why. */
@Command(
        name = "can",
        sortOptions = false,
        description = {
            "Check whether a user or token has a privilege on a path.",
            "Computes the permission from user.cfg as Proxmox VE does, and shows the relevant ACL entries."
        },
        exitCodeList = {
            "0:allowed on all selected clusters",
            "1:denied",
            "2:usage, inventory or policy error; no node was contacted",
            "3:unknown"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast access can alice@pve VM.PowerMgmt /vms/100 -l prod",
            "  holdfast access can 'ci@pve!deploy' Datastore.AllocateSpace /storage/local",
            "  holdfast access can bob@pve VM.Audit /vms/100 --if 'acl delete /vms --groups ops --roles PVEVMUser'"
        })
public final class AccessCanCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "SUBJECT", description = "User (alice@pve) or token (ci@pve!deploy)")
    private String subject = "";

    @Parameters(
            index = "1",
            paramLabel = "PRIVILEGE",
            description = "Privilege, such as VM.PowerMgmt",
            converter = PrivilegeName.class,
            completionCandidates = PrivilegeName.class)
    private String privilege = "";

    @Parameters(
            index = "2",
            paramLabel = "PATH",
            description = "ACL path, such as /vms/100, /storage/local or /",
            converter = AclPath.class)
    private String path = "";

    @Option(
            names = "--if",
            paramLabel = "COMMAND",
            description =
                    "Evaluate as if this pveum command had run, and show who would gain and lose what; changes nothing (repeatable)")
    @NotRepeated
    private List<String> assumed = new ArrayList<>();

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private AccessOptions options;

    private final Terminal terminal;

    AccessCanCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        AccessRun.AccessQuery query = new AccessRun.AccessQuery(subject(), privilege, path);
        List<ProposedCommand> commands =
                assumed.stream().map(AccessCanCommand::parse).toList();
        List<Host> hosts = options.hosts();
        WhatIf changed = commands.isEmpty()
                ? new WhatIf(options.query(hosts), List.of())
                : WhatIf.of(
                        options.query(hosts),
                        known -> apply(commands, known.files().config()));
        AccessRun run = changed.run();
        List<AccessRun.AccessResult> results = run.can(query);
        AccessRun.Decision decision = run.decision(results);
        if (format.json()) {
            terminal.out().document(AccessReport.can(run, query, results, changed.impacts()));
        } else {
            new AccessView(terminal).results(run, results);
            new AccessView(terminal).impacts(changed, false);
        }
        return switch (decision) {
            case ALLOWED -> ExitCode.OK;
            case DENIED -> ExitCode.NEGATIVE;
            case CANNOT_TELL -> ExitCode.INCOMPLETE;
        };
    }

    private static ProposedCommand parse(String command) {
        try {
            return new ProposedCommand(Words.arguments(command));
        } catch (IllegalArgumentException e) {
            throw new UsageError("--if '%s': %s".formatted(command, e.getMessage()));
        }
    }

    private static UserConfig apply(List<ProposedCommand> commands, UserConfig present) {
        UserConfig config = present;
        for (ProposedCommand command : commands) {
            config = command.applyTo(config);
        }
        return config;
    }

    private Principal subject() {
        Principal parsed = Principal.parse(subject)
                .orElseThrow(() ->
                        new UsageError("'%s' is not a valid user (such as alice@pve) or token (such as ci@pve!deploy)"
                                .formatted(subject)));
        if (parsed.kind() == Principal.Kind.GROUP) {
            throw new UsageError(
                    "%s is a group; specify one of its members, or run 'holdfast access matrix --subject %s'"
                            .formatted(subject, subject));
        }
        return parsed;
    }
}
