package holdfast.checks.time;

import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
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

    private record Lookup(
            @FieldSyntax("\\S+") String server,
            @FieldSyntax("[0-9a-f.:]+|timeout") String address) {}

    private record TrialRow(@FieldSyntax("(?!none).*") Trial result) {}

    private static final String SOURCE = "[\\w.:-]+";

    /** Reads nothing if the policy lists no servers. */
    static Probe<TimeSources> probe(List<String> servers) {
        if (servers.isEmpty()) {
            return Probe.constant(new TimeSources(List.of(), List.of(), Map.of(), Optional.empty(), Trial.NONE));
        }
        return Probe.command(
                "time.sources",
                Perl.command(PerlScript.beside(TimeSources.class, "sources.pl"), servers.toArray(String[]::new)),
                Duration.ofSeconds(60),
                output -> parse(Sections.parse(output.stdout()).finished()));
    }

    private static TimeSources parse(Sections sections) {
        List<Lookup> lookups = sections.rows("addresses", Lookup.class);
        List<TrialRow> trials =
                sections.section("trial").isPresent() ? sections.rows("trial", TrialRow.class) : List.of();
        return new TimeSources(
                sections.lines("sources", SOURCE),
                sections.section("silent").isPresent() ? sections.lines("silent", SOURCE) : List.of(),
                lookups.stream()
                        .collect(Collectors.groupingBy(
                                Lookup::server, Collectors.mapping(Lookup::address, Collectors.toList()))),
                lookups.stream()
                        .filter(lookup -> lookup.address().equals("timeout"))
                        .map(Lookup::server)
                        .findFirst(),
                trials.isEmpty() ? Trial.NONE : trials.getFirst().result());
    }

    boolean includes(String server) {
        return matching(server).findAny().isPresent();
    }

    /** Whether the server is a source that has supplied the time, or still has time to. */
    boolean includesWorking(String server) {
        return matching(server).anyMatch(source -> !silent.contains(source));
    }

    private Stream<String> matching(String server) {
        return Stream.concat(
                        Stream.of(server.toLowerCase(Locale.ROOT).replaceFirst("[.]$", "")),
                        addresses.getOrDefault(server, List.of()).stream())
                .filter(sources::contains);
    }
}
