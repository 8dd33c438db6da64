package holdfast.checks.host;

import holdfast.checks.host.Fail2ban.JailValue;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.RowFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The limits of holdfast's jails, which keep a node's stricter values.
 *
 * @param maxRetry for the API, as are both times
 * @param bannedPorts the ports that the jail for SSH blocks now, unless they are the default
 */
record JailLimits(JailValue maxRetry, JailValue findTime, JailValue banTime, List<JailValue> bannedPorts) {

    private static final int MAX_RETRY = 5;
    private static final int HOUR = 3600;

    /** A row of {@code fail2ban.pl}. */
    private record LimitRow(
            String name,
            @FieldSyntax("-?\\d{1,15}") String number,
            @FieldSyntax("-?\\w{1,30}") String text) {}

    static JailLimits parse(String section) {
        List<LimitRow> limits = new ArrayList<>();
        List<JailValue> ports = new ArrayList<>();
        for (String line : section.lines().toList()) {
            RowFormat.words(LimitRow.class).parse(line).ifPresent(limits::add);
            if (line.matches("port \\d{1,5}([:-]\\d{1,5})?")) {
                ports.add(new JailValue(line.substring("port ".length())));
            }
        }
        return new JailLimits(
                stricter(limits, "maxretry", tries -> tries < MAX_RETRY, Integer.toString(MAX_RETRY)),
                stricter(limits, "findtime", seconds -> seconds > HOUR, "1h"),
                // A negative time never ends.
                stricter(limits, "bantime", seconds -> seconds > HOUR || seconds < 0, "1h"),
                ports.equals(List.of(new JailValue("22"))) ? List.of() : ports);
    }

    private static JailValue stricter(List<LimitRow> limits, String name, LongPredicate isStricter, String standard) {
        return new JailValue(limits.stream()
                .filter(row -> row.name().equals(name) && isStricter.test(Long.parseLong(row.number())))
                .map(LimitRow::text)
                .findFirst()
                .orElse(standard));
    }

    /** Returns the present ports, and those of sshd that they lack. nftables rejects ranges that overlap. */
    List<JailValue> portsWith(List<Integer> sshPorts) {
        List<JailValue> all = new ArrayList<>(bannedPorts);
        sshPorts.stream()
                .filter(port -> bannedPorts.stream().noneMatch(range -> BanAction.covers(range.text(), port)))
                .forEach(port -> all.add(new JailValue(port.toString())));
        return all;
    }
}
