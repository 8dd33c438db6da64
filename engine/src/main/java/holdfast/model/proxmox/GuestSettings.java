package holdfast.model.proxmox;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of one guest that matter for isolation and quotas.
 *
 * @param name as Proxmox VE writes it: {@code vm:100}, {@code ct:101}
 * @param cores 0 for a container without a limit
 * @param hostAccess the options that give it access to the host
 */
public record GuestSettings(
        String name,
        long memoryMib,
        long cores,
        long diskMib,
        boolean template,
        List<HostAccess> hostAccess,
        List<Nic> nics) {

    /**
     * An option that gives a guest access to the host. That of a pending change begins with {@code pending:}.
     *
     * @param checksum of its value; may be empty
     */
    public record HostAccess(
            Kind kind,
            @FieldSyntax("\\S+") String option,
            @FieldSyntax("(?:[0-9a-f]{4})?") String checksum) {
        public enum Kind {
            PRIVILEGED,
            CONFINEMENT,
            DIRECTORY,
            DEVICE,
            ARGUMENTS,
            HOOK
        }
    }

    /**
     * A network device.
     *
     * @param name such as {@code net0}
     * @param text its options as they are configured
     * @param onTrunkBridge whether its bridge is VLAN-aware or Open vSwitch
     */
    public record Nic(String name, String text, boolean onTrunkBridge) {
        public Optional<String> option(String key) {
            return Stream.of(text.split(","))
                    .filter(part -> part.startsWith(key + "="))
                    .map(part -> part.substring(key.length() + 1))
                    .findFirst();
        }
    }

    /** The guests of the node that is read. */
    public static final Probe<List<GuestSettings>> PROBE = Probe.command(
                    "guest.settings",
                    Perl.command(PerlScript.beside(GuestSettings.class, "guest-settings.pl")),
                    Duration.ofSeconds(8),
                    output -> parse(Sections.parse(output.stdout()).finished()))
            .withSources("The guests' configuration: `qemu-server` and `lxc` in `/etc/pve/local`, and the bridges"
                    + " in `/sys/class/net`");

    private static final Pattern NIC = Pattern.compile("(?<name>net\\d{1,3})=(?<options>.*)");
    private static final String HOST = "host=";
    static final String NUMBER = "\\d{1,18}";

    /** The fields of a guest's row that precede its settings. */
    private record Size(
            @FieldSyntax("(?:vm|ct):\\d{1,9}") String name,
            @FieldSyntax(NUMBER) long memoryMib,
            @FieldSyntax(NUMBER) long cores,
            @FieldSyntax(NUMBER) long diskMib) {}

    public GuestSettings {
        hostAccess = List.copyOf(hostAccess);
        nics = List.copyOf(nics);
    }

    /** Its VMID. */
    public String id() {
        return name.substring(3);
    }

    /** The name of a network device's interface on the host, which exists while the guest runs. */
    public String link(Nic nic) {
        return (name.startsWith("vm") ? "tap" : "veth") + id() + "i"
                + nic.name().substring(3);
    }

    static List<GuestSettings> parse(Sections sections) {
        Set<String> trunks = sections.text("trunks").orThrow().lines().collect(Collectors.toSet());
        return sections.text("guests")
                .orThrow()
                .lines()
                .map(line -> guest(line, trunks))
                .toList();
    }

    private static GuestSettings guest(String line, Set<String> trunks) {
        List<String> fields = List.of(line.split("\t"));
        Size size = RowFormat.parseLeading(Size.class, fields)
                .orElseThrow(
                        () -> new IllegalArgumentException("unrecognized guest: " + Clean.line(line, TextSize.NAME)));
        List<HostAccess> access = new ArrayList<>();
        List<Nic> nics = new ArrayList<>();
        for (String field : fields.subList(4, fields.size())) {
            Matcher nic = NIC.matcher(field);
            Optional<HostAccess> host = field.startsWith(HOST)
                    ? RowFormat.words(HostAccess.class).parse(field.substring(HOST.length()))
                    : Optional.empty();
            if (nic.matches()) {
                Nic device = new Nic(nic.group("name"), nic.group("options"), /* onTrunkBridge= */ false);
                boolean onTrunkBridge =
                        device.option("bridge").filter(trunks::contains).isPresent();
                nics.add(new Nic(device.name(), device.text(), onTrunkBridge));
            } else if (host.isPresent()) {
                access.add(host.get());
            } else if (!field.equals("template")) {
                throw new IllegalArgumentException("unrecognized guest setting: " + Clean.line(field, TextSize.NAME));
            }
        }
        return new GuestSettings(
                size.name(), size.memoryMib(), size.cores(), size.diskMib(), fields.contains("template"), access, nics);
    }
}
