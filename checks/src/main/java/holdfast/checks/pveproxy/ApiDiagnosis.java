package holdfast.checks.pveproxy;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.util.List;
import java.util.Optional;

/**
 * What explains a failure of the API. It decides no result, so a part that could not be read is empty.
 *
 * @param lastError of the service that does not work, since its last successful start
 * @param isErrorOutdated whether {@link #SETTINGS} or a file in the error has changed since
 * @param lines the assignments in {@link #SETTINGS}
 * @param addresses the node's own; read only if LISTEN_IP is set
 */
record ApiDiagnosis(String lastError, boolean isErrorOutdated, List<SettingLine> lines, List<Cidr> addresses) {

    static final String SETTINGS = "/etc/default/pveproxy";

    static final ApiDiagnosis NONE = new ApiDiagnosis("", false, List.of(), List.of());

    private static final List<Cidr> WILDCARDS =
            List.of(Cidr.parse("0.0.0.0").orElseThrow(), Cidr.parse("::").orElseThrow());

    record SettingLine(
            int number, @FieldSyntax("[A-Z0-9_]{1,40}") String name) {}

    static ApiDiagnosis parse(Sections sections) {
        return new ApiDiagnosis(
                Clean.line(sections.text("last-error").orElse(""), TextSize.SENTENCE),
                !sections.text("changed-since-error").orElse("").isEmpty(),
                RowFormat.words(SettingLine.class)
                        .recognized(sections.text("setting-lines").orElse("")),
                sections.text("own-addresses")
                        .orElse("")
                        .lines()
                        .flatMap(line -> Cidr.parse(line).stream())
                        .toList());
    }

    /** Returns where these settings are assigned, such as "line 3 of /etc/default/pveproxy". */
    Optional<String> linesOf(List<String> names) {
        List<String> numbers = lines.stream()
                .filter(line -> names.contains(line.name()))
                .map(line -> Integer.toString(line.number()))
                .toList();
        return numbers.isEmpty()
                ? Optional.empty()
                : Optional.of("%s %s of %s"
                        .formatted(Plural.of(numbers.size(), "line", "lines"), Plural.list(numbers, 6), SETTINGS));
    }

    /** Like {@link #linesOf}, but names only the file if it has no such line. */
    String placeOf(String... names) {
        return linesOf(List.of(names)).orElse(SETTINGS);
    }

    /** Whether this is an IP address that the node is known not to have. */
    boolean lacks(String address) {
        return !addresses.isEmpty()
                && Cidr.address(address)
                        .map(Cidr::of)
                        .filter(ip -> !ip.isLoopback() && !WILDCARDS.contains(ip) && !addresses.contains(ip))
                        .isPresent();
    }
}
