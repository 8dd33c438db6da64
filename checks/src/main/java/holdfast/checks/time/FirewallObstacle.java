package holdfast.checks.time;

import holdfast.base.text.Cidr;
import holdfast.checks.time.OutgoingRules.Block;
import holdfast.checks.time.OutgoingRules.Query;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Refuses the time fix while the node's own firewall blocks the time servers, or the lookup of their names. */
final class FirewallObstacle {

    private FirewallObstacle() {}

    /** For sources that are known not to respond. If the policy lists servers, only these count. */
    static Optional<Remedy.Refused> of(Synchronized.Facts facts, List<String> servers) {
        TimeState state = facts.state();
        boolean isSynchronized = state.active().stream().anyMatch(state::isSynchronized);
        List<String> names = new ArrayList<>(servers);
        facts.sources()
                .toOptional()
                .ifPresent(found ->
                        servers.forEach(server -> names.addAll(found.addresses().getOrDefault(server, List.of()))));
        if (!isSynchronized && servers.isEmpty()) {
            state.chrony().polled().forEach(source -> names.add(source.address()));
            state.formerServers().orElse(List.of()).forEach(server -> names.add(server.name()));
        }
        List<Cidr> addresses = addresses(names.stream());
        List<Block> blocks = new ArrayList<>();
        state.firewall().blocking(Query.NTP, addresses).ifPresent(blocks::add);
        if (addresses.isEmpty()) {
            Stream<String> nameServers =
                    state.diagnosis().nameServers().stream().map(SourceDiagnosis.NameServer::address);
            state.firewall().blocking(Query.DNS, addresses(nameServers)).ifPresent(blocks::add);
        }
        if (blocks.isEmpty()) {
            return Optional.empty();
        }
        List<CharSequence> steps =
                new ArrayList<>(blocks.stream().map(FirewallObstacle::allow).toList());
        steps.add(Advice.onNode("wait until the firewall has loaded its files", "sleep 15"));
        steps.addAll(lastSteps(state, servers));
        return Optional.of(new Remedy.Refused(describe(blocks), steps, Optional.empty()));
    }

    private static String describe(List<Block> blocks) {
        Map<String, String> queriesByCause = new LinkedHashMap<>();
        blocks.forEach(block ->
                queriesByCause.merge(block.cause(), block.query().name(), (one, other) -> one + " and " + other));
        return queriesByCause.entrySet().stream()
                .map(entry -> "%s with %s".formatted(entry.getValue(), entry.getKey()))
                .collect(Collectors.joining(", and ", "the node's firewall blocks outgoing ", ""));
    }

    private static List<Cidr> addresses(Stream<String> names) {
        return names.flatMap(name -> Cidr.parse(name).stream()).toList();
    }

    /** The API inserts a new rule before all others. */
    private static Advice allow(Block block) {
        String instruction = "%sadd the line 'OUT %s(ACCEPT)' as the first rule of %s"
                .formatted(
                        block.isOfHost() ? "" : "on one node, ",
                        block.query(),
                        block.isOfHost() ? OutgoingRules.HOST_FILE : OutgoingRules.CLUSTER_FILE);
        return Advice.onNode(
                instruction,
                "pvesh create %s/firewall/rules --type out --action ACCEPT --macro %s --enable 1"
                        .formatted(block.isOfHost() ? "/nodes/$(hostname -s)" : "/cluster", block.query()));
    }

    private static List<CharSequence> lastSteps(TimeState state, List<String> servers) {
        if (state.active().contains("chrony") && !state.isSynchronized("chrony")) {
            return List.of(TimeObstacles.RESTART, servers.isEmpty() ? TimeObstacles.AWAIT_SOURCE : TimeObstacles.FIX);
        }
        boolean runsOtherDaemon = !state.active().isEmpty() && !state.active().contains("chrony");
        return List.of(
                runsOtherDaemon
                        ? "scan again after the next poll of %s, because its restart can step the clock"
                                .formatted(state.active().getFirst())
                        : TimeObstacles.FIX);
    }
}
