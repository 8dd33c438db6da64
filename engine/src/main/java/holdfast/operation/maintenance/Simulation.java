package holdfast.operation.maintenance;

import holdfast.base.text.PackageVersion;
import holdfast.base.text.Shell;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What an upgrade would do.
 *
 * @param changes including the packages that an earlier upgrade did not finish
 * @param keptBack the packages whose update apt does not install
 * @param removals the removed packages, other than old kernels and those that the upgrade replaces
 */
public record Simulation(List<PackageChange> changes, List<String> keptBack, List<String> removals) {

    public static final Simulation NOTHING = new Simulation(List.of(), List.of(), List.of());

    private static final Pattern KEPT_BACK = Pattern.compile(
            "(?m)^The following (?:packages have been kept back|upgrades have been deferred.*):((?:\\n .*)+)");
    private static final Pattern KERNEL =
            Pattern.compile("(?:proxmox-kernel|pve-kernel|linux-image)-(\\d+\\.\\d+\\.\\d+.*?)(?:-signed|-unsigned)?");
    private static final Pattern NEW_PACKAGE = Pattern.compile("(?m)^Package: (\\S+)((?:\\n(?:Source|Replaces): .*)*)");
    private static final Pattern RELATION = Pattern.compile("([^\\s:(]+)\\S*(?: \\(([<>=]+) *(\\S+)\\))?");

    /**
     * Parses the output of {@code apt-get --simulate}, followed by rows {@code Unfinished NAME VERSION}. With a removal,
     * there are also rows {@code Removed NAME SOURCE} and {@code Pinned KERNEL}, and the fields Package, Source and
     * Replaces of each package to install.
     *
     * @throws IllegalArgumentException if it is incomplete or has an action that is not recognized
     */
    static Simulation parse(String output, Kernels kernels) {
        List<PackageChange> changes = new ArrayList<>(PackageChange.simulated(output));
        rows(output, "Unfinished").forEach((name, version) -> {
            if (changes.stream().noneMatch(change -> change.name().equals(name))) {
                changes.add(new PackageChange(name, version, version));
            }
        });
        Set<String> needed = new HashSet<>(rows(output, "Pinned").keySet());
        needed.add(kernels.running());
        kernels.next().ifPresent(needed::add);
        return new Simulation(
                changes,
                KEPT_BACK
                        .matcher(output)
                        .results()
                        .flatMap(list -> Stream.of(list.group(1).strip().split("\\s+")))
                        .toList(),
                changes.stream()
                        .filter(change -> change.after().isEmpty())
                        .filter(removed -> {
                            Matcher kernel = KERNEL.matcher(removed.name());
                            return kernel.matches()
                                    ? kernels.next().isEmpty() || needed.contains(kernel.group(1))
                                    : !isReplaced(removed, changes, output);
                        })
                        .map(PackageChange::name)
                        .toList());
    }

    /** Returns the second and third word of the lines that begin with this one. */
    static Map<String, String> rows(String output, String first) {
        return Pattern.compile("(?m)^" + first + " (\\S+) ?(\\S*)$")
                .matcher(output)
                .results()
                .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2), (one, other) -> one));
    }

    /** A source package can build unrelated programs, so a successor must also have the same name with other numbers. */
    private static boolean isReplaced(PackageChange removed, List<PackageChange> changes, String output) {
        String name = removed.name().replaceFirst(":.*", "");
        String source = rows(output, "Removed").getOrDefault(name, "");
        return NEW_PACKAGE.matcher(output).results().anyMatch(other -> {
            boolean isNew = changes.stream()
                    .anyMatch(change -> change.name().equals(other.group(1))
                            && change.before().isEmpty());
            return Stream.of(field(other, "Replaces", "").split(", *"))
                            .anyMatch(relation -> names(relation, name, removed.before()))
                    || (isNew
                            && field(other, "Source", other.group(1))
                                    .split(" ", -1)[0]
                                    .equals(source)
                            && stem(other.group(1)).equals(stem(name)));
        });
    }

    private static String field(MatchResult fields, String name, String otherwise) {
        Matcher field = Pattern.compile("\\n" + name + ": (.*)").matcher(fields.group(2));
        return field.find() ? field.group(1) : otherwise;
    }

    private static String stem(String name) {
        return name.replaceAll("t64$|-?\\d[\\d.]*", "");
    }

    /** Whether a relation such as {@code chrony (<< 4.0)} includes this version of a package. */
    private static boolean names(String relation, String name, String version) {
        Matcher parts = RELATION.matcher(relation);
        if (!parts.matches() || !parts.group(1).equals(name)) {
            return false;
        }
        int order = PackageVersion.ORDER.compare(version, Objects.toString(parts.group(3), version));
        return Objects.toString(parts.group(2), "=").contains(order < 0 ? "<" : order > 0 ? ">" : "=");
    }

    /** Returns the removals that the request does not allow. */
    public List<String> removals(MaintenanceRequest request) {
        return removals.stream()
                .filter(name -> !request.allowedRemovals().contains(name))
                .toList();
    }

    /** Returns why holdfast does not run this upgrade, whatever the options. */
    public List<String> refusals() {
        return changes.stream().flatMap(change -> change.refusal().stream()).toList();
    }

    /** Returns the refusal of these removals; empty if there are none. */
    public static List<String> refusal(List<String> removals, String why) {
        return removals.isEmpty()
                ? List.of()
                : List.of("the upgrade would remove %s, and %s; correct the repositories, or add: %s"
                        .formatted(
                                String.join(", ", removals),
                                why,
                                removals.stream()
                                        .map(name -> "--allow-removal " + Shell.word(name))
                                        .collect(Collectors.joining(" "))));
    }
}
