package holdfast.checks.host;

import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration that a node's next boot depends on.
 *
 * @param host its name, mounts and network
 * @param needsNftables whether host.fw selects proxmox-firewall; read only if that unit is not enabled
 * @param kernels the sizes of the kernels and initramfs images in {@code /boot}, by file name
 * @param pinned the pinned kernel
 * @param loader the boot loader
 * @param grubUpdates {@code updated}, or the reasons why GRUB on the EFI system partition gets no updates
 * @param sshd {@code starts}, or why sshd would not: {@code disabled}, {@code invalid ERROR}, {@code unbound ADDRESSES},
 *     or {@code late ADDRESSES} if only a VPN sets them
 */
record Startup(
        HostSetup host,
        Reading<Boolean> needsNftables,
        Map<String, Long> kernels,
        Optional<String> pinned,
        Loader loader,
        Reading<List<String>> grubUpdates,
        Reading<String> sshd)
        implements Partial {

    /** The boot loader. */
    sealed interface Loader {

        /**
         * The partitions that proxmox-boot-tool copies kernels to.
         *
         * @param isUefi whether the machine was booted by UEFI
         * @param files for each partition, the file sizes by lower-case path; empty if the partition is missing
         * @param menus the GRUB menu of each partition that has one
         */
        record Partitions(
                boolean isUefi, Map<String, Reading<Optional<Map<String, Long>>>> files, Map<String, GrubMenu> menus)
                implements Loader {}

        /** GRUB with its configuration in {@code /boot}. */
        record Grub(GrubMenu menu) implements Loader {}

        /** Any other boot loader. */
        record Other() implements Loader {}
    }

    static final Probe<Startup> PROBE = ExpectedLines.of(
            ExpectedLines.of(
                    ExpectedLines.of(
                            Probe.command(
                                            "host.startup",
                                            Perl.command(PerlScript.beside(Startup.class, "startup.pl")),
                                            Duration.ofSeconds(20),
                                            output -> of(Sections.parse(output.stdout())
                                                    .finished()))
                                    .withSources(
                                            "The next boot: `/boot`, the kernel pins in `/etc/kernel`, `/etc/fstab`,"
                                                    + " `/etc/network/interfaces`, `/etc/hosts`, `/etc/corosync`, `/etc/pve/local/host.fw`,"
                                                    + " `sshd -t`, `sshd -T`, `/etc/default/ssh` and `debconf-show`"),
                            "host.startup",
                            HostSetup.LINES),
                    "host.startup",
                    "fstab",
                    HostSetup.MOUNT),
            "host.startup",
            Map.of("pinned", "\\S+", "boot", "\\d+ (?:vmlinuz|initrd\\.img)-.+"));

    @Override
    public List<String> unrecognized() {
        Stream<GrubMenu> menus = switch (loader) {
            case Loader.Grub(var menu) -> Stream.of(menu);
            case Loader.Partitions partitions -> partitions.menus().values().stream();
            case Loader.Other other -> Stream.empty();
        };
        return Stream.concat(
                        host.unrecognized().stream(),
                        menus.filter(menu -> !host.isContainer()).flatMap(menu -> menu.unrecognized().stream()))
                .toList();
    }

    Startup {
        kernels = Map.copyOf(kernels);
    }

    private static Startup of(Sections sections) {
        return new Startup(
                HostSetup.of(sections),
                sections.section("nftables").isEmpty()
                        ? Reading.known(false)
                        : sections.text("nftables").map(value -> !value.strip().equals("0")),
                sizes(sections.required("boot")),
                Optional.of(sections.required("pinned").strip()).filter(version -> !version.isEmpty()),
                loader(sections),
                state(sections, "grub-updates", "updated", "updated|package|(?:package\n)?fallback")
                        .map(text -> text.lines().toList()),
                state(sections, "sshd", "starts", "starts|disabled|(?:invalid|unbound|late) .+"));
    }

    /** Reads a section that only some nodes report. */
    private static Reading<String> state(Sections sections, String name, String otherwise, String expected) {
        return sections.section(name).isEmpty()
                ? Reading.known(otherwise)
                : sections.text(name)
                        .map(String::strip)
                        .then(text -> Pattern.compile(expected, Pattern.UNIX_LINES)
                                        .matcher(text)
                                        .matches()
                                ? Reading.known(text)
                                : Reading.unknown("the output of the probe was not recognized"));
    }

    private static Loader loader(Sections sections) {
        if (sections.section("partitions").isPresent()) {
            Map<String, Reading<Optional<Map<String, Long>>>> files = new LinkedHashMap<>();
            sections.required("partitions")
                    .lines()
                    .filter(line -> !line.isBlank())
                    .forEach(partition ->
                            files.put(partition, sections.file(partition).map(text -> text.map(Startup::sizes))));
            Map<String, GrubMenu> menus = new LinkedHashMap<>();
            files.keySet().stream()
                    .filter(partition -> sections.section(partition + " grub").isPresent())
                    .forEach(partition -> menus.put(partition, GrubMenu.parse(sections.required(partition + " grub"))));
            return new Loader.Partitions(HostSetup.is(sections, "uefi"), files, menus);
        }
        if (sections.section("grub").isEmpty()) {
            return new Loader.Other();
        }
        return new Loader.Grub(GrubMenu.parse(sections.file("grub").orThrow().orElse("")));
    }

    private record BootFile(long size, String name) {}

    private static Map<String, Long> sizes(String text) {
        return text.lines()
                .map(line -> List.of(line.split(" ", 2)))
                .filter(words -> words.size() == 2)
                .map(words -> RowFormat.of(BootFile.class, words))
                .collect(Collectors.toMap(BootFile::name, BootFile::size, (one, other) -> one));
    }
}
