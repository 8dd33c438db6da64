package holdfast.cli.policy;

import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.model.policy.PolicyEntry;
import picocli.CommandLine.Command;

/** Edits one key of the policy. */
@Command(
        name = "policy",
        description = "Change a key of the project's policy.",
        subcommands = {PolicyCommand.SetCommand.class, PolicyCommand.AddCommand.class, PolicyCommand.RemoveCommand.class
        },
        footer = {
            "",
            "Preserves comments, validates the entire policy, and prints the diff. Changes nothing on the nodes; to apply the policy, run 'holdfast fix'.",
            "",
            "Examples:",
            "  holdfast policy set logging.days 90",
            "  holdfast policy add firewall.admin_networks 10.0.8.0/24",
            "  holdfast inventory list --show-policy"
        })
public final class PolicyCommand implements Runnable {

    private static final String CHANGED = "0:the policy has the entry";
    private static final String REFUSED =
            "2:usage, inventory or policy error, or the file cannot be edited safely; the policy is unchanged";

    @Override
    public void run() {
        throw new UsageError("policy requires a subcommand: set, add or remove");
    }

    /** Replaces a value. */
    @Command(
            name = "set",
            sortOptions = false,
            description = "Set the value of a policy key.",
            exitCodeList = {CHANGED, REFUSED},
            footer = {
                "",
                "For a list, give its items, or [] for none. An override extends a list.",
                "",
                "Examples:",
                "  holdfast policy set sshd.max_auth_tries 4",
                "  holdfast policy set backup.to /mnt/pve/nas/holdfast --cluster prod"
            })
    static final class SetCommand extends EntryCommand {
        SetCommand(Environment environment) {
            super(environment, PolicyEntry.Operation.SET);
        }
    }

    /** Adds items to a list. */
    @Command(
            name = "add",
            sortOptions = false,
            description = "Add an item to a list of the policy.",
            exitCodeList = {CHANGED, REFUSED},
            footer = {
                "",
                "Examples:",
                "  holdfast policy add access.administrators ann@pve --cluster prod",
                "  holdfast policy add firewall.private_services '{protocol: tcp, ports: [9100], from: [10.0.8.5]}'"
            })
    static final class AddCommand extends EntryCommand {
        AddCommand(Environment environment) {
            super(environment, PolicyEntry.Operation.ADD);
        }
    }

    /** Removes items from a list. */
    @Command(
            name = "remove",
            sortOptions = false,
            description = "Remove an item from a list of the policy.",
            exitCodeList = {"0:the policy does not have the item", "1:the inventory still gives it to a host", REFUSED},
            footer = {
                "",
                "If other hosts have the item from the same list, they keep it through an override.",
                "",
                "Examples:",
                "  holdfast policy remove firewall.admin_networks 10.0.8.0/24",
                "  holdfast policy remove host.root_users backup --host pve3"
            })
    static final class RemoveCommand extends EntryCommand {
        RemoveCommand(Environment environment) {
            super(environment, PolicyEntry.Operation.REMOVE);
        }
    }
}
