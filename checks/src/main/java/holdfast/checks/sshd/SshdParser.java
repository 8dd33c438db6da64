package holdfast.checks.sshd;

import holdfast.base.text.Cidr;
import holdfast.checks.sshd.Sshd.Caller;
import holdfast.checks.sshd.Sshd.Kind;
import holdfast.model.netfilter.TcpWrappers;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Parses the output of {@code effective.pl}. */
final class SshdParser {

    private static final String LIKE = "like ";

    /** The sections whose failure is reported by the checks that need them. */
    private static final List<String> MAY_FAIL = List.of("unloaded", "people", "fingerprints");

    private SshdParser() {}

    static Reading<Sshd> parse(Sections sections) {
        return parse(sections, LoginKeys::parse);
    }

    static Reading<Sshd> parse(Sections sections, Function<Sections, LoginKeys> keys) {
        if (sections.section("finished").isEmpty()) {
            return Reading.unknown("the output of the sshd probe is incomplete");
        }
        Optional<String> failed = sections.all().entrySet().stream()
                .filter(entry -> !entry.getValue().ok() && !MAY_FAIL.contains(entry.getKey()))
                .map(Map.Entry::getKey)
                .min(Comparator.naturalOrder());
        if (failed.isPresent()) {
            return Reading.unknown("the section '%s' of the sshd probe could not be read", failed.get());
        }
        ConfigLines written = ConfigLines.parse(text(sections, "written"));
        Map<String, Kind> addresses = new LinkedHashMap<>();
        for (String entry : text(sections, "addresses").strip().split("\\s+")) {
            Optional<SourceRow> source = RowFormat.parseLeading(SourceRow.class, List.of(entry.split("/", 2)));
            if (source.isEmpty()) {
                return Reading.unknown("invalid source address in the sshd probe output: %s", entry);
            }
            addresses.put(source.get().address(), source.get().kind());
        }
        List<Caller> callers = callers(sections, addresses, written);
        if (callers.isEmpty()) {
            return Reading.unknown("sshd reported no settings");
        }
        return Reading.known(new Sshd(
                callers,
                algorithms(sections),
                written,
                missingPeers(sections),
                peerNetworks(sections),
                otherServer(sections),
                sections.text("agents").orElse("").lines().toList(),
                TcpWrappers.of(sections),
                ReloadState.stale(sections),
                text(sections, "socket").strip().equals("yes"),
                new LoginUsed("", /* byKey= */ false),
                keys.apply(sections),
                unrecognized(callers, written)));
    }

    /** Returns the text of a section, which is empty if the section is missing. */
    private static String text(Sections sections, String name) {
        return sections.section(name).map(Sections.Section::text).orElse("");
    }

    private static Map<String, String> algorithms(Sections sections) {
        return sections.section("algorithms")
                .map(section -> SshdSettings.parse(section.text()))
                .orElse(Map.of());
    }

    /** The section is empty if the addresses of all members are known. */
    private static Optional<String> missingPeers(Sections sections) {
        String why = sections.section("missing-peers")
                .map(section -> section.text().strip())
                .orElse("the node did not report them");
        return why.isEmpty() ? Optional.empty() : Optional.of(why);
    }

    /** If host bits are set, Proxmox VE uses the enclosing network. */
    private static List<Cidr> peerNetworks(Sections sections) {
        return Stream.of(text(sections, "networks").strip().split("\\s+"))
                .flatMap(network -> Cidr.enclosing(network).stream())
                .toList();
    }

    private static Optional<String> otherServer(Sections sections) {
        return text(sections, "others")
                .lines()
                .filter(line -> !line.isBlank())
                .findFirst()
                .map("a second SSH server is running and was not checked: %s"::formatted);
    }

    private static List<String> unrecognized(List<Caller> callers, ConfigLines written) {
        Stream<String> settings =
                callers.stream().map(Caller::settings).distinct().flatMap(SshdSettings::unrecognized);
        return Stream.concat(settings, written.unrecognized().stream()).toList();
    }

    private record SourceRow(Kind kind, String address) {}

    /** The name of the section with the settings for one connection. The local address and port may be missing. */
    private record CallerTitle(
            @FieldSyntax("ask") String keyword,
            String user,
            String address,
            @FieldSyntax(".*") String local) {}

    /** Returns the settings for each kind of connection, in a stable order. */
    private static List<Caller> callers(Sections sections, Map<String, Kind> addresses, ConfigLines written) {
        boolean hasMatchBlocks = sections.section("match")
                .map(section -> !section.text().isBlank() || written.hasMatch())
                .orElse(true);
        List<String> rootGroups = sections.section("root-groups")
                .map(section -> List.of(section.text().strip().split("\\s+")))
                .orElse(List.of("root"));
        String usualLocal = text(sections, "local").strip();
        List<Caller> callers = new ArrayList<>();
        for (Map.Entry<String, Sections.Section> section : sections.all().entrySet()) {
            List<String> words = List.of(section.getKey().split(" "));
            CallerTitle title = RowFormat.parseLeading(CallerTitle.class, words).orElse(null);
            if (title == null) {
                continue;
            }
            Map<String, String> settings =
                    SshdSettings.parse(settingsText(sections, section.getValue().text()));
            String to = title.local().equals(usualLocal) ? "" : title.local().replaceFirst("/(\\d+)$", " port $1");
            if (hasMatchBlocks) {
                Kind kind = Objects.requireNonNull(addresses.get(title.address()), "settings for an unlisted address");
                callers.add(new Caller(title.user(), title.address(), to, kind, settings, rootGroups));
            } else {
                // Without Match blocks, the settings for one connection apply to all.
                addresses.forEach((address, kind) -> {
                    callers.add(new Caller("root", address, "", kind, settings, rootGroups));
                    callers.add(new Caller("nobody", address, "", kind, settings, rootGroups));
                });
            }
        }
        List<String> order = List.copyOf(addresses.keySet());
        callers.sort(Comparator.comparing(Caller::user)
                .thenComparingInt(caller -> order.indexOf(caller.address()))
                .thenComparing(Caller::to));
        return callers;
    }

    /** Connections that no Match block distinguishes share one section, and the others refer to it. */
    private static String settingsText(Sections sections, String text) {
        if (!text.startsWith(LIKE)) {
            return text;
        }
        return sections.section("ask " + text.substring(LIKE.length()).strip())
                .map(Sections.Section::text)
                .orElseThrow(() -> new IllegalArgumentException("a section of the sshd probe output is missing"));
    }
}
