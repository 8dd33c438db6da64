package holdfast.checks.time;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.util.List;

/**
 * Where the sources of an unsynchronized chrony are configured, and why their names have not resolved.
 *
 * @param lines the sources in chrony's files, including those of the source directories
 * @param lookup of the first of them; tried only if no name has resolved
 */
record SourceDiagnosis(List<SourceLine> lines, Lookup lookup, List<NameServer> nameServers) {

    private static final String RESOLVER = "/etc/resolv.conf";

    record SourceLine(
            String file,
            int number,
            String name,
            @FieldFlag(yes = "nts", no = "plain") boolean usesNts) {
        String describe() {
            return Clean.line("%s in line %d of %s".formatted(name, number, file), TextSize.VALUE);
        }
    }

    record NameServer(int line, String address) {}

    enum Lookup {
        NOT_TRIED,
        RESOLVES,
        UNKNOWN_NAME,
        NO_RESPONSE
    }

    static SourceDiagnosis parse(Sections sections) {
        Lookup lookup = switch (sections.text("name-lookup").orElse("")) {
            case "resolves" -> Lookup.RESOLVES;
            case "unknown-name" -> Lookup.UNKNOWN_NAME;
            case "no-response" -> Lookup.NO_RESPONSE;
            default -> Lookup.NOT_TRIED;
        };
        return new SourceDiagnosis(
                RowFormat.tabs(SourceLine.class)
                        .recognized(sections.text("chrony-source-lines").orElse("")),
                lookup,
                RowFormat.tabs(NameServer.class)
                        .recognized(sections.text("name-servers").orElse("")));
    }

    /** Returns the step for DNS servers that do not respond. */
    String correctNameServers() {
        if (nameServers.isEmpty()) {
            return "add the line 'nameserver ADDRESS' to %s, which has no DNS server".formatted(RESOLVER);
        }
        List<String> servers = nameServers.stream()
                .map(server -> "%s in line %d".formatted(Clean.line(server.address(), TextSize.NAME), server.line()))
                .toList();
        return "repair or replace the DNS %s %s of %s"
                .formatted(Plural.of(servers.size(), "server", "servers"), Plural.list(servers, 3), RESOLVER);
    }
}
