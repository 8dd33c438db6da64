package holdfast.cli.firewall;

import holdfast.cli.console.UsageError;
import picocli.CommandLine.Command;

/** Groups the commands for firewall rules and traffic. */
@Command(
        name = "firewall",
        description = "Query the active firewall rules, or count incoming traffic.",
        subcommands = {FirewallCanCommand.class, FirewallObserveCommand.class},
        footer = {
            "",
            "Examples:",
            "  holdfast firewall can 203.0.113.9 8006",
            "  holdfast firewall can 2001:db8::7 22 -l pve1",
            "  holdfast firewall observe --for 7d"
        })
public final class FirewallCommand implements Runnable {

    @Override
    public void run() {
        throw new UsageError("firewall requires a subcommand: can, observe");
    }
}
