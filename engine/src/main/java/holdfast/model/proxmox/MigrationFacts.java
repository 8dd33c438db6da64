package holdfast.model.proxmox;

import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What ties guests to a member's CPU and mounts, and how its guests start.
 *
 * @param cpu its vendor, family, model and instruction sets; empty if they are unknown
 * @param paths the mount point of each path that any container of the cluster needs, if the path exists on this member
 * @param options the values of each guest's options, by the guest's ID and the option's name, such as {@code vm:100 lock}
 */
public record MigrationFacts(String cpu, Map<String, String> paths, Map<String, List<String>> options) {

    private record PathRow(
            String path, @FieldSyntax("[^ ]*") String mountPoint) {}

    private record OptionRow(
            String guest, String name, @FieldSyntax("[^ ]*") String value) {}

    /** The other flags depend on the kernel, which differs between members during a rolling upgrade. */
    private static final Pattern INSTRUCTIONS = Pattern.compile(
            "(?:s?sse|avx|amx|bmi|fma|xsave|sha|clflush|movdir|asimd|sve).*|v?aes|v?pclmulqdq|gfni|f16c|adx|abm|popcnt|movbe"
                    + "|rdrand|rdseed|rdpid|rtm|hle|pcid|invpcid|pku|xop|clwb|waitpkg|vmx|svm");

    public static final Probe<MigrationFacts> PROBE = Probe.command(
            "cluster.guest-needs",
            Perl.command(PerlScript.beside(MigrationFacts.class, "migration.pl")),
            Duration.ofSeconds(4),
            output -> parse(Sections.parse(output.stdout()).finished()));

    private static MigrationFacts parse(Sections sections) {
        Map<String, String> paths = new HashMap<>();
        rows(sections, "paths", PathRow.class).forEach(row -> paths.put(row.path(), row.mountPoint()));
        Map<String, List<String>> options = new HashMap<>();
        for (OptionRow row : rows(sections, "guests", OptionRow.class)) {
            options.computeIfAbsent(row.guest() + " " + row.name(), key -> new ArrayList<>())
                    .add(row.value());
        }
        String model = sections.required("model").strip();
        return new MigrationFacts(
                model.isEmpty()
                        ? ""
                        : Stream.of(sections.required("flags").strip().split(" "))
                                .filter(INSTRUCTIONS.asMatchPredicate())
                                .sorted()
                                .collect(Collectors.joining(" ", model + " ", "")),
                paths,
                options);
    }

    private static <T extends Record> List<T> rows(Sections sections, String name, Class<T> type) {
        return RowFormat.words(type).all(sections.required(name), "unrecognized line: %s");
    }

    private List<String> values(String guest, String option) {
        return options.getOrDefault(guest + " " + option, List.of());
    }

    /** Whether a VM of this member sees the host's CPU, and the other member has a different one. */
    public boolean needsOtherCpu(String guest, MigrationFacts other) {
        return !values(guest, "cpu").isEmpty() && (cpu.isEmpty() || !cpu.equals(other.cpu));
    }

    /** Returns the paths that a container of this member mounts, and that the other member lacks or has not mounted. */
    public List<String> missingMounts(String guest, MigrationFacts other) {
        return values(guest, "mount").stream()
                .filter(path ->
                        !other.paths.containsKey(path) || !other.paths.get(path).equals(paths.get(path)))
                .toList();
    }

    public StartupOrder startup(String guest) {
        return StartupOrder.parse(String.join(",", values(guest, "startup")));
    }

    public Optional<String> lock(String guest) {
        return values(guest, "lock").stream().findFirst();
    }

    /** The guests with {@code onboot}, other than templates. */
    public List<String> startedAtBoot() {
        return options.keySet().stream()
                .map(key -> key.substring(0, key.indexOf(' ')))
                .filter(guest -> isSet(guest, "onboot") && !isSet(guest, "template"))
                .distinct()
                .sorted()
                .toList();
    }

    private boolean isSet(String guest, String option) {
        return values(guest, option).stream().anyMatch(value -> value.matches("(?i)1|yes|on|true"));
    }
}
