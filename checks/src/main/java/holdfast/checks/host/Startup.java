package holdfast.checks.host;

import holdfast.base.text.Cidr;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.probe.SourceReader;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration that a node's next boot depends on.
 *
 * @param isContainer whether it runs on another machine's kernel
 * @param isProxmox whether pmxcfs is installed, which must resolve the node's name to its address
 * @param name the node's own name
 * @param nextName the host name in {@code /etc/hostname}, without a domain
 * @param corosync the state of corosync's key; empty without a {@code corosync.conf}
 * @param rings the addresses of corosync, each with the interface that has it now
 * @param hasQuorumDevice whether {@code corosync.conf} has a QDevice
 * @param needsNftables whether host.fw selects proxmox-firewall; read only if that unit is not enabled
 * @param network the contents of {@code /etc/network/interfaces}; read on Proxmox VE only
 * @param mounts the lines of {@code /etc/fstab}
 * @param isNetworkPending whether the next boot applies pending network changes
 * @param kernels the sizes of the kernels and initramfs images in {@code /boot}, by file name
 * @param pinned the pinned kernel
 * @param loader the boot loader
 * @param grubUpdates {@code updated}, or the reasons why GRUB on the EFI system partition gets no updates
 * @param sshd {@code starts}, or why sshd would not: {@code disabled}, {@code invalid ERROR}, {@code unbound ADDRESSES}
 */
record Startup(
        boolean isContainer,
        boolean isProxmox,
        NodeName name,
        String nextName,
        Optional<String> corosync,
        Map<String, String> rings,
        boolean hasQuorumDevice,
        Reading<Boolean> needsNftables,
        Optional<NetworkConfig> network,
        List<Mount> mounts,
        boolean isNetworkPending,
        Map<String, Long> kernels,
        Optional<String> pinned,
        Loader loader,
        Reading<List<String>> grubUpdates,
        Reading<String> sshd)
        implements Partial {

    /**
     * A host name and how it resolves.
     *
     * @param text without a domain
     * @param resolvesLocally whether it resolves without DNS
     * @param addresses what it resolves to
     * @param own all addresses of the node
     */
    record NodeName(String text, boolean resolvesLocally, Set<Cidr> addresses, Set<Cidr> own) {
        NodeName {
            addresses = Set.copyOf(addresses);
            own = Set.copyOf(own);
        }
    }

    /**
     * A line of {@code /etc/fstab} (fstab(5)).
     *
     * @param isMissing whether its device is missing
     * @param isMounted whether something is mounted at its mount point
     * @param options those of its options that keep the boot from waiting for it
     * @param type the file system type
     * @param device the device as the line names it
     * @param mountPoint the mount point
     */
    record Mount(
            boolean isMissing, boolean isMounted, List<String> options, String type, String device, String mountPoint) {

        private static final Set<String> REMOTE =
                Set.of("nfs", "nfs4", "cifs", "smb3", "ceph", "glusterfs", "fuse.sshfs");

        Mount {
            options = List.copyOf(options);
        }

        /** Whether the boot ends in emergency mode if this mount fails (systemd.mount(5)). */
        boolean isNeeded() {
            return mountPoint.startsWith("/") && !type.equals("swap") && !REMOTE.contains(type) && options.isEmpty();
        }
    }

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

    private static final String FILE_SYSTEMS =
            "ext[234]|xfs|btrfs|zfs|f2fs|jfs|bcachefs|vfat|exfat|ntfs.*|iso9660|udf|squashfs|overlay|virtiofs|9p"
                    + "|ocfs2|gfs2|lustre|davfs|fuse.*|mergerfs|auto|none|bind|proc|(?:sys|tmp|devtmp|ram|hugetlb|efivar|debug|trace|config|security)fs|devpts|cgroup2?|bpf|mqueue";

    static final Probe<Startup> PROBE = ExpectedLines.of(
            Probe.command(
                    "host.startup",
                    Perl.command(SourceReader.code(SourceReader.INTERFACES)
                            + ScriptFile.beside(Startup.class, "startup.pl")),
                    Duration.ofSeconds(10),
                    output -> of(Sections.parse(output.stdout()).finished())),
            "host.startup",
            Map.of(
                    "container",
                    "\\S+",
                    "hosts",
                    "[0-9a-fA-F.:]+",
                    "own",
                    "[0-9a-f.:]+",
                    "fstab",
                    "(?:there|missing)\t(?:mounted|apart)(?:\t[^\t]*){4}",
                    "network",
                    "same|other",
                    "pinned",
                    "\\S+",
                    "corosync",
                    "no key needed|key present|missing .+",
                    "links",
                    "\\S+ (?:bridge|bond|other)",
                    "boot",
                    "\\d+ (?:vmlinuz|initrd\\.img)-.+"));

    @Override
    public List<String> unrecognized() {
        Stream<GrubMenu> menus = switch (loader) {
            case Loader.Grub(var menu) -> Stream.of(menu);
            case Loader.Partitions partitions -> partitions.menus().values().stream();
            case Loader.Other other -> Stream.empty();
        };
        return Stream.of(
                        corosync
                                .filter(String::isBlank)
                                .map(any -> "the state of the corosync key was not reported")
                                .stream(),
                        network.stream().flatMap(config -> config.unrecognized().stream()),
                        menus.filter(menu -> !isContainer).flatMap(menu -> menu.unrecognized().stream()),
                        mounts.stream()
                                .filter(mount -> !isContainer && mount.isNeeded())
                                .filter(mount -> !Stream.of(mount.type().split(","))
                                        .allMatch(type -> type.matches(FILE_SYSTEMS)))
                                .map(mount -> "/etc/fstab: type %s at %s".formatted(mount.type(), mount.mountPoint())))
                .flatMap(lines -> lines)
                .toList();
    }

    Startup {
        mounts = List.copyOf(mounts);
        kernels = Map.copyOf(kernels);
    }

    private static Startup of(Sections sections) {
        boolean isProxmox = is(sections, "proxmox");
        boolean isInHosts = !needed(sections, "hosts").isBlank();
        String resolved = isInHosts
                ? needed(sections, "hosts")
                // The lookup fails if the name does not resolve.
                : sections.section("resolved").map(Sections.Section::text).orElse("");
        return new Startup(
                is(sections, "container"),
                isProxmox,
                new NodeName(
                        needed(sections, "name").strip(),
                        isInHosts || is(sections, "fallback"),
                        addresses(resolved),
                        addresses(needed(sections, "own"))),
                needed(sections, "next-name").strip(),
                isProxmox ? known(sections.file("corosync")) : Optional.empty(),
                sections.section("rings").stream()
                        .flatMap(any -> sections.rows("rings", "\\S+\t\\S+"))
                        .collect(Collectors.toMap(
                                row -> row[0], row -> row[1], (one, other) -> one, LinkedHashMap::new)),
                is(sections, "qdevice"),
                sections.section("nftables").isEmpty()
                        ? Reading.known(false)
                        : sections.text("nftables").map(value -> !value.strip().equals("0")),
                isProxmox
                        ? Optional.of(NetworkConfig.parse(needed(sections, "interfaces"), needed(sections, "links")))
                        : Optional.empty(),
                needed(sections, "fstab")
                        .lines()
                        .map(line -> line.split("\t", -1))
                        .filter(fields -> fields.length == 6)
                        .map(Startup::mount)
                        .toList(),
                is(sections, "network") && needed(sections, "network").equals("other"),
                sizes(needed(sections, "boot")),
                Optional.of(needed(sections, "pinned").strip()).filter(version -> !version.isEmpty()),
                loader(sections),
                state(sections, "grub-updates", "updated", "updated|package|(?:package\n)?fallback")
                        .map(text -> text.lines().toList()),
                state(sections, "sshd", "starts", "starts|disabled|(?:invalid|unbound) .+"));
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

    private static Mount mount(String[] fields) {
        return new Mount(
                fields[0].equals("missing"),
                fields[1].equals("mounted"),
                fields[2].isEmpty() ? List.of() : List.of(fields[2].split(",")),
                fields[3],
                fields[4],
                fields[5]);
    }

    private static Loader loader(Sections sections) {
        if (sections.section("partitions").isPresent()) {
            Map<String, Reading<Optional<Map<String, Long>>>> files = new LinkedHashMap<>();
            needed(sections, "partitions")
                    .lines()
                    .filter(line -> !line.isBlank())
                    .forEach(partition ->
                            files.put(partition, sections.file(partition).map(text -> text.map(Startup::sizes))));
            Map<String, GrubMenu> menus = new LinkedHashMap<>();
            files.keySet().stream()
                    .filter(partition -> sections.section(partition + " grub").isPresent())
                    .forEach(partition -> menus.put(partition, GrubMenu.parse(needed(sections, partition + " grub"))));
            return new Loader.Partitions(is(sections, "uefi"), files, menus);
        }
        if (sections.section("grub").isEmpty()) {
            return new Loader.Other();
        }
        return new Loader.Grub(GrubMenu.parse(file(sections, "grub")));
    }

    private static Map<String, Long> sizes(String text) {
        return text.lines()
                .map(line -> line.split(" ", 2))
                .filter(words -> words.length == 2)
                .collect(Collectors.toMap(words -> words[1], words -> Long.parseLong(words[0]), (one, other) -> one));
    }

    private static Set<Cidr> addresses(String text) {
        return text.lines()
                .flatMap(line -> Cidr.enclosing(line.strip().split("\\s+")[0]).stream())
                .collect(Collectors.toSet());
    }

    private static boolean is(Sections sections, String name) {
        return sections.section(name).filter(Sections.Section::ok).isPresent();
    }

    private static String needed(Sections sections, String name) {
        return known(sections.text(name));
    }

    private static String file(Sections sections, String name) {
        return known(sections.file(name)).orElse("");
    }

    private static <T> T known(Reading<T> reading) {
        return switch (reading) {
            case Reading.Known<T>(var value) -> value;
            case Reading.Unknown<T>(var why) -> throw new IllegalArgumentException(why);
        };
    }
}
