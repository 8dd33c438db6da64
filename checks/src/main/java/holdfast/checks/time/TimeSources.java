package holdfast.checks.time;

import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.probe.SourceReader;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The sources of the running time daemon, to compare them with the policy's servers.
 *
 * @param sources their names and addresses
 * @param silent those that have never supplied the time, although the daemon has run long enough
 * @param addresses by each of the policy's servers, its addresses as the node resolves them
 * @param timedOut the server whose lookup did not finish
 * @param trial the result of querying the policy's servers, which happens only if chrony has not heard from any
 */
record TimeSources(
        List<String> sources,
        List<String> silent,
        Map<String, List<String>> addresses,
        Optional<String> timedOut,
        Trial trial) {

    enum Trial {
        NONE,
        AGREEMENT,
        DISAGREEMENT,
        NO_RESPONSE,
        UNRESOLVED;

        boolean gotResponse() {
            return this == AGREEMENT || this == DISAGREEMENT;
        }
    }

    /** Reads nothing if the policy lists no servers. */
    static Probe<TimeSources> probe(List<String> servers) {
        if (servers.isEmpty()) {
            return Probe.constant(new TimeSources(List.of(), List.of(), Map.of(), Optional.empty(), Trial.NONE));
        }
        return Probe.command(
                "time.sources",
                Perl.command(
                        SourceReader.code(SourceReader.UNITS) + ScriptFile.beside(TimeSources.class, "sources.pl"),
                        servers.toArray(String[]::new)),
                Duration.ofSeconds(60),
                output -> parse(Sections.parse(output.stdout()).finished()));
    }

    private static TimeSources parse(Sections sections) {
        List<String[]> lookups =
                sections.rows("addresses", "\\S+\t(?:[0-9a-f.:]+|timeout)").toList();
        return new TimeSources(
                sections.rows("sources", "[\\w.:-]+").map(row -> row[0]).toList(),
                optionalLines(sections, "silent", "[\\w.:-]+").toList(),
                lookups.stream()
                        .collect(Collectors.groupingBy(
                                row -> row[0], Collectors.mapping(row -> row[1], Collectors.toList()))),
                lookups.stream()
                        .filter(row -> row[1].equals("timeout"))
                        .map(row -> row[0])
                        .findFirst(),
                optionalLines(sections, "trial", "agreement|disagreement|no-response|unresolved")
                        .map(word -> Trial.valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_')))
                        .findFirst()
                        .orElse(Trial.NONE));
    }

    private static Stream<String> optionalLines(Sections sections, String name, String pattern) {
        return sections.section(name).isPresent() ? sections.rows(name, pattern).map(row -> row[0]) : Stream.empty();
    }

    boolean include(String server) {
        return matching(server).findAny().isPresent();
    }

    /** Whether the server is a source that has supplied the time, or still has time to. */
    boolean includeWorking(String server) {
        return matching(server).anyMatch(source -> !silent.contains(source));
    }

    private Stream<String> matching(String server) {
        return Stream.concat(
                        Stream.of(server.toLowerCase(Locale.ROOT).replaceFirst("[.]$", "")),
                        addresses.getOrDefault(server, List.of()).stream())
                .filter(sources::contains);
    }
}
