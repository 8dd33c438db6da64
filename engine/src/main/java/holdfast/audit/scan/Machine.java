package holdfast.audit.scan;

import holdfast.remote.node.HostKey;
import holdfast.remote.node.Target;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The identity of the machine behind an inventory name.
 *
 * @param name the name in the inventory
 * @param local whether it is this machine, reached without a connection
 * @param shown its verified host key
 * @param identifiers the identifiers that it reports
 */
public record Machine(String name, boolean local, Optional<HostKey> shown, Identifiers identifiers) {

    /**
     * The identifiers that a machine reports.
     *
     * @param keys the host keys in its files; which one the server presents depends on the client's known keys
     * @param id {@code /etc/machine-id}; a container may have none
     * @param boot the kernel's boot ID, shared by all containers on that kernel
     * @param hostname {@code uname -n}
     */
    public record Identifiers(
            Set<HostKey> keys, Optional<String> id, Optional<String> boot, Optional<String> hostname) {
        public Identifiers {
            keys = Set.copyOf(keys);
        }
    }

    private static final Pattern ID = Pattern.compile("(?!0{32})[0-9a-f]{32}");
    private static final Pattern BOOT = Pattern.compile("[0-9a-f-]{36}");

    public static final Probe<Identifiers> PROBE = Probe.command(
            "node.machine",
            Sections.SHELL + """
                small machine-id /etc/machine-id
                small boot-id /proc/sys/kernel/random/boot_id
                small hostname /proc/sys/kernel/hostname
                small host-keys /etc/ssh/ssh_host_*_key.pub
                """,
            Duration.ofSeconds(8),
            output -> parse(Sections.parse(output.stdout())));

    static Identifiers parse(Sections sections) {
        Set<HostKey> keys = sections.section("host-keys").stream()
                .flatMap(section -> section.text().lines())
                .map(line -> line.split(" "))
                .filter(words -> words.length > 1)
                .flatMap(words -> HostKey.of(words[0], words[1]).stream())
                .collect(Collectors.toSet());
        return new Identifiers(
                keys,
                text(sections, "machine-id", ID.asMatchPredicate()),
                text(sections, "boot-id", BOOT.asMatchPredicate()),
                text(sections, "hostname", text -> !text.isEmpty()));
    }

    private static Optional<String> text(Sections sections, String name, Predicate<String> valid) {
        return sections.section(name)
                .filter(Sections.Section::ok)
                .map(section -> section.text().strip())
                .filter(valid);
    }

    /** Returns the identity; empty if it could not be read. */
    public static Optional<Machine> of(Target target, Reading<NodeData> data) {
        return data instanceof Reading.Known<NodeData>(var known)
                        && PROBE.read(known.readings()) instanceof Reading.Known<Identifiers>(var identifiers)
                ? Optional.of(new Machine(target.name(), target.local(), known.hostKey(), identifiers))
                : Optional.empty();
    }

    /**
     * Returns the evidence that both are the same machine; empty if they differ or that is unknown. Clones of a
     * template may share the host key, the machine-id or both, but they run concurrently and so differ in boot ID or
     * host name.
     */
    Optional<String> identityEvidence(Machine other) {
        if (!agree(identifiers.id(), other.identifiers.id())
                || differ(identifiers.boot(), other.identifiers.boot())
                || differ(identifiers.hostname(), other.identifiers.hostname())) {
            return Optional.empty();
        }
        if (local || other.local) {
            return agree(identifiers.boot(), other.identifiers.boot())
                    ? Optional.of("machine-id and boot ID")
                    : Optional.empty();
        }
        return holdsTheKeyOf(other) ? Optional.of("host key and machine-id") : Optional.empty();
    }

    /**
     * A node's list of keys is trusted only if the other node's list confirms it. Otherwise a node could claim a key
     * that it does not hold and be skipped as an alias.
     */
    private boolean holdsTheKeyOf(Machine other) {
        return agree(shown, other.shown)
                || (shown.filter(other.identifiers.keys()::contains).isPresent()
                        && other.shown.filter(identifiers.keys()::contains).isPresent());
    }

    private static <T> boolean agree(Optional<T> one, Optional<T> other) {
        return one.isPresent() && one.equals(other);
    }

    private static <T> boolean differ(Optional<T> one, Optional<T> other) {
        return one.isPresent() && other.isPresent() && !one.equals(other);
    }
}
