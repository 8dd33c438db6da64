package holdfast.model.proxmox;

import holdfast.base.text.Cidr;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Sections;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings of a member's sshd and ssh for logins as root between members. They are read only if such a login has
 * failed, or if sshd's files forbid terminals. Otherwise all parts are empty.
 *
 * @param server the output of {@code sshd -T} for a login from each peer
 * @param client the output of {@code ssh -G} for a login to each peer
 * @param unread the peers for which sshd did not report its settings
 * @param addresses the main addresses of the members
 */
public record MemberSshSettings(
        Map<String, Effective> server, Map<String, Effective> client, List<String> unread, List<Cidr> addresses) {

    /** A line of a configuration file. The keyword is in lower case. */
    public record Line(String keyword, String file, int number, String value) {}

    /**
     * The settings of one program for one peer.
     *
     * @param values the values of each keyword, which is in lower case
     * @param written the lines of the program's files, in the order in which it reads them
     */
    public record Effective(Map<String, List<String>> values, List<Line> written) {

        /** Returns the words of a keyword's values. It is empty if the program did not print the keyword. */
        public List<String> words(String keyword) {
            List<String> words = new ArrayList<>();
            for (String value : values.getOrDefault(keyword.toLowerCase(Locale.ROOT), List.of())) {
                words.addAll(List.of(value.split(" ")));
            }
            return words;
        }

        /** Returns the first line with the effective value, or else the first line with the keyword. */
        public Optional<Line> origin(String keyword) {
            String effective = String.join(" ", words(keyword)).replace("false", "no");
            List<Line> lines = written.stream()
                    .filter(line -> line.keyword().equalsIgnoreCase(keyword))
                    .toList();
            return lines.stream()
                    .filter(line -> line.value().equalsIgnoreCase(effective))
                    .findFirst()
                    .or(() -> lines.stream().findFirst());
        }
    }

    private enum Side {
        SERVER,
        CLIENT
    }

    private record WrittenRow(
            Side side,
            @FieldSyntax("\\w+") String keyword,
            String file,
            @FieldSyntax("\\d{1,9}") int number,
            @FieldSyntax(".*") String value) {}

    static MemberSshSettings of(Sections sections) {
        if (sections.section("written").isEmpty()) {
            return new MemberSshSettings(Map.of(), Map.of(), List.of(), List.of());
        }
        Map<String, Effective> server = new TreeMap<>();
        Map<String, Effective> client = new TreeMap<>();
        List<String> unread = new ArrayList<>();
        new TreeMap<>(sections.all()).forEach((name, section) -> {
            String peer = name.substring(name.indexOf(' ') + 1);
            if (name.startsWith("server ") && section.ok()) {
                server.put(peer, new Effective(values(section.text()), written(sections, Side.SERVER)));
            } else if (name.startsWith("server ")) {
                unread.add(peer);
            } else if (name.startsWith("client ") && section.ok()) {
                client.put(peer, new Effective(values(section.text()), written(sections, Side.CLIENT)));
            }
        });
        List<Cidr> addresses = sections.lines("addresses", "[0-9a-fA-F.:]+").stream()
                .flatMap(address -> Cidr.enclosing(address).stream())
                .toList();
        return new MemberSshSettings(server, client, unread, addresses);
    }

    private static Map<String, List<String>> values(String output) {
        Map<String, List<String>> values = new TreeMap<>();
        for (String line : output.lines().toList()) {
            String[] parts = line.split(" ", 2);
            if (parts.length == 2) {
                values.computeIfAbsent(parts[0].toLowerCase(Locale.ROOT), keyword -> new ArrayList<>())
                        .add(parts[1]);
            }
        }
        return values;
    }

    private static List<Line> written(Sections sections, Side side) {
        return sections.rows("written", WrittenRow.class).stream()
                .filter(row -> row.side() == side)
                .map(row -> new Line(row.keyword(), row.file(), row.number(), row.value()))
                .toList();
    }
}
