package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The network activity of a node whose firewall does not filter yet. Empty if the firewall already filters.
 *
 * @param clients the TCP connections from other hosts
 * @param nat whether a MASQUERADE or SNAT rule is loaded
 * @param conntrackZone whether the guests' firewall bridges have their own conntrack zone
 * @param protocols the routing protocols that a daemon has a raw socket for: {@code ospf}, {@code vrrp}
 * @param settings kernel settings by their path below {@code /proc/sys/net}
 */
record Traffic(
        List<Client> clients,
        boolean nat,
        boolean conntrackZone,
        List<String> protocols,
        SortedMap<String, String> settings) {

    /**
     * A connected client.
     *
     * @param port the node's port that it is connected to
     */
    record Client(int port, Cidr address) {}

    private record ClientRow(
            @FieldSyntax("\\d{1,5}") int port,
            @FieldSyntax("\\S+") String address) {}

    private record Setting(
            @FieldSyntax("[a-z0-9_-]+(/[a-z0-9_-]+)?") String path,
            @FieldSyntax("\\d{1,10}") String value) {}

    private static final String UNRECOGNIZED = "the node's connections or kernel settings are not recognized";

    Traffic {
        clients = List.copyOf(clients);
    }

    static Traffic none() {
        return new Traffic(List.of(), /* nat= */ false, /* conntrackZone= */ false, List.of(), new TreeMap<>());
    }

    static Reading<Traffic> parse(Sections sections) {
        if (sections.section("clients").isEmpty()) {
            return Reading.known(none());
        }
        for (String name : List.of("clients", "forwarding", "settings")) {
            if (sections.text(name) instanceof Reading.Unknown(var why)) {
                return new Reading.Unknown<>(why);
            }
        }
        Set<String> features =
                Set.copyOf(List.of(sections.text("forwarding").orThrow().split("\\s+")));
        List<String> protocols =
                Stream.of("ospf", "vrrp").filter(features::contains).toList();
        SortedMap<String, String> settings = settings(sections.text("settings").orThrow());
        List<Client> clients = clients(sections.text("clients").orThrow());
        return Reading.known(
                new Traffic(clients, features.contains("nat"), features.contains("zone"), protocols, settings));
    }

    private static SortedMap<String, String> settings(String text) {
        SortedMap<String, String> values = new TreeMap<>();
        for (Setting setting : RowFormat.words(Setting.class).all(text, UNRECOGNIZED)) {
            values.put(setting.path(), setting.value());
        }
        return values;
    }

    private static List<Client> clients(String text) {
        List<Client> clients = new ArrayList<>();
        for (ClientRow row : RowFormat.words(ClientRow.class).all(text, UNRECOGNIZED)) {
            Cidr address = Cidr.enclosing(row.address())
                    .orElseThrow(() -> new IllegalArgumentException("the address of a client is not recognized"));
            if (!address.isLoopback()) {
                clients.add(new Client(row.port(), address));
            }
        }
        return clients;
    }
}
