package holdfast.checks.host;

import holdfast.base.text.Cidr;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The host name, mounts and network that a node's next boot sets up.
 *
 * @param isContainer whether it runs on another machine's kernel
 * @param isProxmox whether pmxcfs is installed, which must resolve the node's name to its address
 * @param name the node's own name
 * @param nextName the host name in {@code /etc/hostname}, without a domain
 * @param corosync the state of corosync's key; empty without a {@code corosync.conf}
 * @param rings the addresses of corosync, each with the interface that has it now
 * @param hasQuorumDevice whether {@code corosync.conf} has a QDevice
 * @param network {@code /etc/network/interfaces}, with its pending changes; read on Proxmox VE only
 * @param mounts the lines of {@code /etc/fstab}
 * @param isNetworkPending whether the next boot applies pending network changes
 */
record HostSetup(
        boolean isContainer,
        boolean isProxmox,
        NodeName name,
        String nextName,
        Optional<String> corosync,
        Map<String, String> rings,
        boolean hasQuorumDevice,
        Optional<NetworkConfig> network,
        List<Mount> mounts,
        boolean isNetworkPending)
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
     * @param options those of its options that keep the boot from waiting for it, separated by commas
     * @param type the file system type
     * @param device the device as the line names it
     * @param mountPoint the mount point
     */
    record Mount(
            @FieldFlag(yes = "missing", no = "there") boolean isMissing,
            @FieldFlag(yes = "mounted", no = "apart") boolean isMounted,
            @FieldSyntax(".*") String options,
            @FieldSyntax(".*") String type,
            @FieldSyntax(".*") String device,
            String mountPoint) {

        private static final Set<String> REMOTE =
                Set.of("nfs", "nfs4", "cifs", "smb3", "ceph", "glusterfs", "fuse.sshfs");

        /** Whether the boot ends in emergency mode if this mount fails (systemd.mount(5)). */
        boolean isNeeded() {
            return mountPoint.startsWith("/") && !type.equals("swap") && !REMOTE.contains(type) && options.isEmpty();
        }
    }

    private record Ring(
            @FieldSyntax("\\S+") String address,
            @FieldSyntax("\\S+") String link) {}

    static final RowFormat<Mount> MOUNT = RowFormat.tabs(Mount.class);

    private static final Pattern FILE_SYSTEMS = Pattern.compile(
            "ext[234]|xfs|btrfs|zfs|f2fs|jfs|bcachefs|vfat|exfat|ntfs.*|iso9660|udf|squashfs|overlay|virtiofs|9p"
                    + "|ocfs2|gfs2|lustre|davfs|fuse.*|mergerfs|auto|none|bind|proc|(?:sys|tmp|devtmp|ram|hugetlb|efivar|debug|trace|config|security)fs|devpts|cgroup2?|bpf|mqueue");

    /** The value in {@link #rings} for an address that the node does not have now. */
    static final String NO_INTERFACE = "-";

    /** The lines of the sections other than {@code fstab}, for {@link ExpectedLines}. */
    static final Map<String, String> LINES = Map.of(
            "container", "\\S+",
            "hosts", "[0-9a-fA-F.:]+",
            "own", "[0-9a-f.:]+",
            "network", "same|other",
            "corosync", "no key needed|key present|missing .+",
            "links", "\\S+ (?:bridge|bond|other)");

    /** For the quorum gate. A scan reads the same as a part of {@link Startup}. */
    static final Probe<HostSetup> PROBE = Probe.command(
            "host.setup",
            Perl.command(PerlScript.beside(HostSetup.class, "setup-only.pl")),
            Duration.ofSeconds(10),
            output -> of(Sections.parse(output.stdout()).finished()));

    HostSetup {
        mounts = List.copyOf(mounts);
    }

    @Override
    public List<String> unrecognized() {
        List<String> lines = new ArrayList<>();
        if (corosync.filter(String::isBlank).isPresent()) {
            lines.add("the state of the corosync key was not reported");
        }
        network.ifPresent(config -> lines.addAll(config.unrecognized()));
        for (Mount mount : mounts) {
            boolean isKnown = Stream.of(mount.type().split(",")).allMatch(FILE_SYSTEMS.asMatchPredicate());
            if (!isContainer && mount.isNeeded() && !isKnown) {
                lines.add("/etc/fstab: type %s at %s".formatted(mount.type(), mount.mountPoint()));
            }
        }
        return lines;
    }

    static HostSetup of(Sections sections) {
        boolean isProxmox = is(sections, "proxmox");
        boolean isInHosts = !sections.required("hosts").isBlank();
        String resolved = isInHosts
                ? sections.required("hosts")
                // The lookup fails if the name does not resolve.
                : sections.section("resolved").map(Sections.Section::text).orElse("");
        return new HostSetup(
                is(sections, "container"),
                isProxmox,
                new NodeName(
                        sections.required("name").strip(),
                        isInHosts || is(sections, "fallback"),
                        addresses(resolved),
                        addresses(sections.required("own"))),
                sections.required("next-name").strip(),
                isProxmox ? sections.file("corosync").orThrow() : Optional.empty(),
                sections.section("rings").stream()
                        .flatMap(any -> sections.rows("rings", Ring.class).stream())
                        .collect(Collectors.toMap(Ring::address, Ring::link, (one, other) -> one, LinkedHashMap::new)),
                is(sections, "qdevice"),
                isProxmox
                        ? Optional.of(NetworkConfig.parse(sections.required("interfaces"), sections.required("links")))
                        : Optional.empty(),
                MOUNT.recognized(sections.required("fstab")),
                is(sections, "network") && sections.required("network").equals("other"));
    }

    private static Set<Cidr> addresses(String text) {
        return text.lines()
                .flatMap(line -> Cidr.enclosing(line.strip().split("\\s+")[0]).stream())
                .collect(Collectors.toSet());
    }

    /** Whether a section that stands for a condition is present, with the status 0. */
    static boolean is(Sections sections, String name) {
        return sections.section(name).filter(Sections.Section::ok).isPresent();
    }
}
