package holdfast.checks.config;

import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An API call with status 200 that can change the configuration, from a member's access log.
 *
 * @param succeeded false if the result is unknown: for the web interface, errors have that status too
 */
record ApiChange(Instant at, String user, String address, String method, String path, boolean succeeded) {

    private static final int KEPT = 200;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("dd/MM/uuuu:HH:mm:ss Z", Locale.ROOT);

    /** Each scan reads only the new part of the log, and the history keeps the most recent calls. */
    static final Probe<List<ApiChange>> PROBE = Probe.recalling(
            Probe.command(
                            "config.calls",
                            Perl.command(PerlScript.beside(ApiChange.class, "calls.pl")),
                            Duration.ofSeconds(10),
                            output -> part(output.stdout(), "calls")
                                    .lines()
                                    .flatMap(line -> parse(line).stream())
                                    .toList())
                    .withSources("The calls that may have made a change: `/var/log/pveproxy/access.log`"),
            new CacheMode.Continued(earlier -> part(earlier, "position"), ApiChange::merge).reusedByFix());

    private static String part(String output, String name) {
        return Sections.parse(output).text(name).orThrow();
    }

    private static String merge(String earlier, String later) {
        List<String> calls = Stream.of(earlier, later)
                .flatMap(output -> part(output, "calls").lines())
                .distinct()
                .toList();
        return "#: position\n%s\n#= 0\n#: calls\n%s\n#= 0\n"
                .formatted(
                        part(later, "position"),
                        String.join("\n", calls.subList(Math.max(0, calls.size() - KEPT), calls.size())));
    }

    /** A line that is not recognized names no author. */
    private static Optional<ApiChange> parse(String line) {
        String[] parts = line.split("\t", -1);
        try {
            return parts.length == 6
                    ? Optional.of(new ApiChange(
                            OffsetDateTime.parse(parts[0], TIME).toInstant(),
                            parts[1],
                            parts[2],
                            parts[3],
                            parts[4],
                            parts[5].equals("json")))
                    : Optional.empty();
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /** Returns the pattern of the API paths that write an item of a {@link ConfigSnapshot}. */
    static Optional<Pattern> pathsOf(ConfigItem item) {
        String owner = Pattern.quote(item.owner().orElse(""));
        String guest = "/nodes/[^/]+/(?:qemu|lxc)/" + owner;
        String paths = switch (item) {
            case ConfigItem.GuestFirewall firewall -> guest + "(?:/firewall.*)?";
            case ConfigItem.GuestDevices devices -> guest + "(?:/config|/snapshot/.*)?";
            default -> pathsOfFile(item.path(), owner);
        };
        return paths.isEmpty() ? Optional.empty() : Optional.of(Pattern.compile(paths));
    }

    private static String pathsOfFile(String path, String owner) {
        return switch (path) {
            case "/etc/pve/user.cfg" -> "/(?:access/(?:users|groups|roles|acl|domains/[^/]+/sync)|pools).*";
            case "/etc/pve/domains.cfg" -> "/access/domains(?:/[^/]*)?";
            case "/etc/pve/priv/tfa.cfg" -> "/access/tfa/.*";
            case "/etc/pve/jobs.cfg" -> "/cluster/(?:backup|jobs).*";
            case "/etc/pve/datacenter.cfg" -> "/cluster/options";
            case "/etc/pve/notifications.cfg", "/etc/pve/priv/notifications.cfg" ->
                "/cluster/notifications/(?:endpoints|matchers).*";
            case "/etc/pve/storage.cfg" -> "/storage.*";
            case "/etc/pve/firewall/cluster.fw" -> "/cluster/firewall.*";
            case "/etc/pve/local/host.fw" -> "/nodes/" + owner + "/firewall.*";
            case "/etc/network/interfaces" -> "/nodes/" + owner + "/network.*";
            default -> "";
        };
    }

    String describe() {
        return "%s by %s from %s: %s %s%s"
                .formatted(at, user, address, method, path, succeeded ? "" : " (result not logged)");
    }
}
