package holdfast.checks.storage;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.PmxcfsDiagnosis;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Collects what the parsers of one probe find. It is not changed after parsing. */
final class StorageFaults implements Partial {

    /** The percentage at which a pool or file system counts as full. */
    static final int FULL = 90;

    /** The percentage at which the severity is raised. */
    static final int CRITICALLY_FULL = 97;

    record Fault(FaultId id, Severity severity, String text, List<String> advice) {}

    private final Set<Fault> faults = new LinkedHashSet<>();
    private final List<String> unrecognized = new ArrayList<>();

    void fault(FaultId id, Severity severity, String text, String... advice) {
        faults.add(new Fault(id, severity, text, List.of(advice)));
    }

    /** pmxcfs does not recover from a failed write to its database by itself. */
    static String[] spaceAdvice(String find, boolean hasClusterDatabase) {
        String restart =
                "after you have freed space, restart the cluster file system if it refuses writes (with HA, see cluster.filesystem first): "
                        + PmxcfsDiagnosis.RESTART;
        return hasClusterDatabase ? new String[] {find, restart} : new String[] {find};
    }

    /** Records a fault if {@code percent} counts as full. */
    void usage(FaultId id, String subject, long percent, String... advice) {
        if (percent >= FULL) {
            fault(
                    id.qualified(percent >= CRITICALLY_FULL ? Waiver.URGENT : ""),
                    percent >= CRITICALLY_FULL ? Severity.HIGH : Severity.MEDIUM,
                    "%s is %s%% full".formatted(subject, percent),
                    advice);
        }
    }

    void unrecognized(String source, String line) {
        unrecognized.add(source + ": " + line.strip());
    }

    /**
     * Returns the text of a section; empty if it is absent or failed. A failure is recorded, so that it does not hide
     * another section's fault.
     */
    Optional<String> text(Sections sections, String name) {
        return switch (sections.file(name)) {
            case Reading.Known<Optional<String>>(var text) -> text;
            case Reading.Unknown<Optional<String>>(var why) -> {
                unrecognized.add(why);
                yield Optional.empty();
            }
        };
    }

    void eachLine(Sections sections, String name, Consumer<String> parser) {
        text(sections, name).orElse("").lines().filter(line -> !line.isBlank()).forEach(parser);
    }

    List<Fault> faults() {
        return List.copyOf(faults);
    }

    @Override
    public List<String> unrecognized() {
        return List.copyOf(unrecognized);
    }

    static long percent(String used, String total) {
        return (long) (Double.parseDouble(used) * 100 / Math.max(1, Double.parseDouble(total)));
    }
}
