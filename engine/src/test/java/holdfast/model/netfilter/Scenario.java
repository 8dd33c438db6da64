package holdfast.model.netfilter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.query.FirewallPoll;
import holdfast.audit.query.FirewallPoll.Decision;
import holdfast.base.text.Cidr;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A set of rules from {@code scenarios.txt} with the expected results. */
record Scenario(String name, String script, List<Query> queries) {

    static final Path DIRECTORY = Path.of("src/test/resources/netfilter");

    /** @param client an address, optionally with {@code #} and a source port */
    record Query(String client, int port, String result) {
        InetAddress address() {
            return Cidr.address(client.split("#")[0]).orElseThrow();
        }

        FirewallPoll.FirewallResult evaluate(PacketFilter filter) {
            return FirewallPoll.result("node", filter, new FirewallPoll.FirewallQuery(address(), Transport.TCP, port));
        }

        boolean isOpen() {
            return result.startsWith("open");
        }
    }

    static List<Scenario> all() {
        return parts("scenarios.txt").entrySet().stream()
                .map(part -> new Scenario(
                        part.getKey(),
                        part.getValue()
                                .lines()
                                .filter(line -> !line.startsWith("? "))
                                .collect(Collectors.joining("\n")),
                        part.getValue()
                                .lines()
                                .filter(line -> line.startsWith("? "))
                                .map(line -> line.split(" "))
                                .map(words -> new Query(words[1], Integer.parseInt(words[2]), words[3]))
                                .toList()))
                .toList();
    }

    /** Returns the text after each {@code == NAME} line. */
    static Map<String, String> parts(String file) {
        try {
            Map<String, String> parts = new LinkedHashMap<>();
            Stream.of(Files.readString(DIRECTORY.resolve(file), UTF_8).split("(?m)^== "))
                    .skip(1)
                    .map(part -> part.split("\n", 2))
                    .forEach(part -> parts.put(part[0], part[1]));
            return parts;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static PacketFilter filter(String output) {
        return ((Reading.Known<PacketFilter>) new RuleSections(Sections.parse(output)).filter()).value();
    }

    /**
     * Verifies the expected results.
     *
     * @param output the output of {@code rules.pl}
     */
    void verify(String output) {
        PacketFilter filter = filter(output);
        for (Query query : queries) {
            FirewallPoll.FirewallResult result = query.evaluate(filter);
            Decision expected =
                    query.result().endsWith("?") ? Decision.CANNOT_TELL : query.isOpen() ? Decision.YES : Decision.NO;
            assertThat(result.decision()).as("%s: %s: %s", name, query, result).isEqualTo(expected);
            if (expected == Decision.YES) {
                assertThat(filter.allSockets())
                        .as("%s: %s is also found without knowing the port", name, query)
                        .anyMatch(socket ->
                                filter.callersByPort(socket, query.client().contains(":")).entrySet().stream()
                                        .anyMatch(port -> port.getKey() <= query.port()
                                                && port.getValue().allowed().contains(query.address())));
            }
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
