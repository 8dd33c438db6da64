package holdfast.checks.guest;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.GuestSettings;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * A node's guests and how their network devices are filtered.
 *
 * @param links the state in the kernel, by the interface of a running guest
 * @param configured for each guest whose firewall is enabled, the devices with an IP filter, or {@code all}; empty if
 *     the datacenter firewall is disabled
 */
record GuestFilters(
        List<GuestSettings> guests, Map<String, Level> links, Optional<Map<String, List<String>>> configured) {

    /** Each level includes the ones before it. */
    enum Level {
        NONE,
        FIREWALL,
        IP_FILTER
    }

    private record LinkRow(String name, Level level) {}

    private static final Pattern LINK = Pattern.compile("(?:tap|veth)\\d+i\\d+ (?:NONE|FIREWALL|IP_FILTER)");
    private static final Pattern OPTIONS = Pattern.compile("\\d+(?: all| net\\d+)*+");

    /** For a policy that does not need the filters. */
    static final Probe<GuestFilters> NOT_READ =
            new Probe.Several<>(List.of(), node -> new GuestFilters(List.of(), Map.of(), Optional.empty()));

    static final Probe<GuestFilters> PROBE = Probe.both(
            GuestSettings.PROBE,
            Probe.command(
                            "guest.filters",
                            Perl.command(PerlScript.beside(GuestFilters.class, "filters.pl")),
                            Duration.ofSeconds(10),
                            output -> Sections.parse(output.stdout()).finished())
                    .withSources("The guests' firewalls: `/etc/pve/firewall/ID.fw`, `iptables-save` and `nft`"),
            (guests, sections) -> new GuestFilters(
                    guests,
                    rows(
                            sections.text("links").orThrow(),
                            LINK,
                            words -> RowFormat.of(LinkRow.class, words).level()),
                    sections.file("configured").orThrow().map(text -> rows(text, OPTIONS, words -> words))));

    private static <T> Map<String, T> rows(String text, Pattern expected, Function<List<String>, T> value) {
        Map<String, T> rows = new HashMap<>();
        text.lines().forEach(line -> {
            if (!expected.matcher(line).matches()) {
                throw new IllegalArgumentException("unrecognized line: " + Clean.line(line, TextSize.NAME));
            }
            List<String> words = List.of(line.split(" "));
            rows.put(words.getFirst(), value.apply(words));
        });
        return rows;
    }

    /** The state in the kernel. For a guest that is stopped, it is the state that the guest would start with. */
    Level level(GuestSettings guest, GuestSettings.Nic nic) {
        return links.getOrDefault(guest.link(nic), configuredLevel(guest, nic));
    }

    private Level configuredLevel(GuestSettings guest, GuestSettings.Nic nic) {
        return configured
                .map(all -> all.get(guest.id()))
                .filter(filters -> isOn(nic))
                .map(filters ->
                        filters.contains("all") || filters.contains(nic.name()) ? Level.IP_FILTER : Level.FIREWALL)
                .orElse(Level.NONE);
    }

    private static boolean isOn(GuestSettings.Nic nic) {
        return nic.option("firewall")
                .filter(flag -> flag.matches("(?i)1|on|yes|true"))
                .isPresent();
    }

    /** Says what a device lacks to reach the level. */
    CharSequence advice(GuestSettings guest, GuestSettings.Nic nic, Level wanted) {
        if (configured.isEmpty()) {
            return Advice.holdfast("enable the datacenter firewall", "fix --checks firewall.enabled");
        }
        if (configuredLevel(guest, nic).compareTo(wanted) >= 0) {
            return "the firewall is configured but not loaded; find the cause on the node: journalctl -u pve-firewall -u proxmox-firewall -n 50";
        }
        return wanted == Level.FIREWALL
                ? "add the guest's rules, and set Firewall both under Firewall > Options and on the network device"
                : "add the guest's rules and an IP set ipfilter-netN with its addresses, set Firewall and IP filter under Firewall > Options, and set Firewall on the network device";
    }
}
