package holdfast.cli.init;

import holdfast.base.text.Plural;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.options.Connections;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Host;
import holdfast.inventory.Login;
import holdfast.inventory.discovery.Discovered;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.JumpRoute;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.config.ArgumentSummary;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Prints what an existing inventory lacks if only the user's own settings know the route to its hosts. */
record RouteAdvice(Connections ssh, Notices notices, Printer out) {

    /** A host, and the address that the user's SSH configuration gives it. */
    private record Routed(Target target, HostKeyScanner.Endpoint endpoint) {}

    void print(List<Host> hosts) {
        Login login = ssh.options.login();
        Map<JumpRoute, List<Routed>> byRoute = new LinkedHashMap<>();
        try (Sessions sessions = ssh.sessions(hosts, notices)) {
            Optional<HostKeyScanner> scanner = sessions.connector().scanner();
            for (Host host : hosts) {
                Target target = host.target(login);
                if (scanner.isPresent() && !target.local() && !namesRoute(target)) {
                    add(scanner.get(), target, byRoute);
                }
            }
        }
        byRoute.forEach(this::print);
    }

    private static boolean namesRoute(Target target) {
        return target.secretArguments()
                || ArgumentSummary.of(target.sshArguments()).namesRoute();
    }

    private static void add(HostKeyScanner scanner, Target target, Map<JumpRoute, List<Routed>> byRoute) {
        try {
            Routed routed = new Routed(target, scanner.endpoint(target, OptionalInt.empty()));
            scanner.route(target)
                    .ifPresent(route -> byRoute.computeIfAbsent(route, _ -> new ArrayList<>())
                            .add(routed));
        } catch (NodeException e) {
            // The survey has the same error, and reports it.
        }
    }

    private void print(JumpRoute route, List<Routed> hosts) {
        List<String> names = hosts.stream().map(host -> host.target().name()).toList();
        out.line(
                "Only your own settings have the route to %s. For other users and runners, add to their variables:",
                Plural.list(names, 6));
        out.line("  ansible_ssh_common_args: %s", SafeText.uncut(Discovered.scalar(route.sshArguments())));
        hosts.forEach(this::printAddress);
        out.line("Add to the file that the setting known_hosts names:");
        route.keyLines().forEach(line -> out.line("  %s", SafeText.uncut(line)));
        if (!route.personal().equals(route.shared())) {
            out.line("To keep your own login to the jump host, add to %s:", Settings.PERSONAL);
            out.line("  proxy_jump: %s", SafeText.uncut(Discovered.scalar(route.shared() + "=" + route.personal())));
        }
    }

    private void printAddress(Routed host) {
        String name = host.target().name();
        if (!host.endpoint().host().equalsIgnoreCase(host.target().host())) {
            out.line(
                    "  ansible_host: %s    # only for %s",
                    Discovered.scalar(host.endpoint().host()), name);
        }
        if (host.endpoint().port() != host.target().port().orElse(22)) {
            out.line("  ansible_port: %d    # only for %s", host.endpoint().port(), name);
        }
    }
}
