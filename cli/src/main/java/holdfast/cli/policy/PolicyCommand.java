package holdfast.cli.policy;

import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.model.policy.PolicyEntry;
import java.util.List;
import picocli.CommandLine.Command;

/** Reads and edits the policy, one key at a time. */
@Command(
        name = "policy",
        description = "Show or change the project's policy.",
        subcommands = {
            ReadCommand.ListCommand.class,
            ReadCommand.GetCommand.class,
            PolicyCommand.SetCommand.class,
            PolicyCommand.UnsetCommand.class,
            PolicyCommand.AddCommand.class,
            PolicyCommand.RemoveCommand.class
        },
        footer = {
            "",
            "An edit preserves comments, validates the entire policy, and prints the diff. It changes nothing on the nodes; to apply the policy, run 'holdfast fix'.",
            "",
            "Examples:",
            "  holdfast policy set logging.days 90",
            "  holdfast policy add firewall.admin_networks 10.0.8.0/24",
            "  holdfast policy list"
        })
public final class PolicyCommand implements Runnable {

    private static final String CHANGED = "0:the policy has the entry";
    private static final String REFUSED =
            "2:usage, inventory or policy error, or the file cannot be edited safely; the policy is unchanged";

    @Override
    public void run() {
        throw new UsageError("policy requires a subcommand: list, get, set, unset, add or remove");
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
    static final class SetCommand extends EntryCommand.WithValues {
        SetCommand(Environment environment) {
            super(environment, PolicyEntry.Operation.SET);
        }
    }

    /** Returns a key to the profile's value. */
    @Command(
            name = "unset",
            sortOptions = false,
            description = "Delete a policy key, so that the profile's value applies.",
            exitCodeList = {
                "0:the key was deleted, or was not set; a note names each override that still sets it",
                REFUSED
            },
            footer = {
                "",
                "Examples:",
                "  holdfast policy unset logging.days",
                "  holdfast policy unset backup.to --cluster prod"
            })
    static final class UnsetCommand extends EntryCommand {
        UnsetCommand(Environment environment) {
            super(environment, PolicyEntry.Operation.UNSET);
        }

        @Override
        List<String> values() {
            return List.of();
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
    static final class AddCommand extends EntryCommand.WithValues {
        AddCommand(Environment environment) {
            super(environment, PolicyEntry.Operation.ADD);
        }
    }

    /** Removes items from a list. */
    @Command(
            name = "remove",
            sortOptions = false,
            description = "Remove an item from a list of the policy.",
            exitCodeList = {
                "0:the policy does not grant the access",
                "1:another item or the inventory still grants it",
                REFUSED
            },
            footer = {
                "",
                "A map can name a part of an item, such as one source of a login or one key of an administrator. A fingerprint can stand for a key.",
                "If other hosts have the item from the same list, they keep it through an override.",
                "",
                "Examples:",
                "  holdfast policy remove firewall.admin_networks 10.0.8.0/24",
                "  holdfast policy remove sshd.password_logins '{user: veeam, from: [10.0.0.41]}'",
                "  holdfast policy remove host.admins bob",
                "  holdfast policy remove host.root_users backup --host pve3"
            })
    static final class RemoveCommand extends EntryCommand.WithValues {
        RemoveCommand(Environment environment) {
            super(environment, PolicyEntry.Operation.REMOVE);
        }
    }
}
