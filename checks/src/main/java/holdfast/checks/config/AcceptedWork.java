package holdfast.checks.config;

import holdfast.audit.check.ConfigNotes;
import holdfast.model.proxmox.ConfigOrigins;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the present state of the routine changes that one scan accepts, so that later scans compare with it. */
final class AcceptedWork {

    /** The accepted text of each item; empty if it was deleted. */
    private final Map<String, Optional<String>> items = new TreeMap<>();

    private final Set<String> descriptions = new LinkedHashSet<>();
    private final ExpectedConfig expected;

    AcceptedWork(ExpectedConfig expected) {
        this.expected = expected;
    }

    void add(ItemChange change) {
        items.put(change.key(), Optional.ofNullable(change.after()));
    }

    void add(String key, @Nullable String text) {
        items.put(key, Optional.ofNullable(text));
    }

    void describe(String description) {
        descriptions.add(description);
    }

    /**
     * Adds the files that one node's packages explain, with the package and version of each. A package with an unexplained change keeps its
     * earlier version, so that its upgrade still explains that file once the change is reverted.
     */
    void addPackages(
            PackageChanges packages,
            Map<ItemChange, PackageChanges.Explanation> explained,
            List<ItemChange> unexplained) {
        Set<String> withDrift = new HashSet<>();
        for (ItemChange change : unexplained) {
            ConfigOrigins.Origin origin = packages.now().files().get(change.path());
            if (origin != null) {
                withDrift.add(origin.owner());
            }
        }
        Set<String> acceptedPackages = new HashSet<>();
        Set<String> paths = new HashSet<>();
        explained.forEach((change, explanation) -> {
            if (!withDrift.contains(explanation.name())) {
                add(change);
                describe(explanation.text());
                acceptedPackages.add(explanation.name());
                // A file can move to a package that is split from the upgraded one.
                packages.now()
                        .packageOf(change.path())
                        .filter(name -> !withDrift.contains(name))
                        .ifPresent(acceptedPackages::add);
                paths.add(change.path());
            }
        });
        if (!acceptedPackages.isEmpty()) {
            // Later lines take precedence.
            List<String> added = packages.now().linesOf(acceptedPackages, paths);
            List<String> lines = new ArrayList<>(expected.acceptedOrigins(packages.node()));
            lines.removeAll(added);
            lines.addAll(added);
            add(packages.node() + ":" + ConfigSnapshot.PACKAGES, String.join("\n", lines) + "\n");
        }
    }

    /** One line for each change that earlier scans have accepted, as reports show it. */
    List<String> earlierDescriptions() {
        return ItemChange.lines(expected.items().get(ConfigSnapshot.ACCEPTED));
    }

    /** Returns what is to be stored; empty if nothing was accepted. */
    Optional<ConfigSnapshot.Accepted> toStore(String approvedRun) {
        List<String> earlier = earlierDescriptions();
        Map<String, Optional<String>> all = new TreeMap<>(items);
        if (!earlier.containsAll(descriptions)) {
            List<String> lines = Stream.concat(earlier.stream(), descriptions.stream())
                    .distinct()
                    .toList();
            List<String> latest = lines.subList(Math.max(0, lines.size() - ConfigNotes.KEPT), lines.size());
            all.put(ConfigSnapshot.ACCEPTED, Optional.of(String.join("\n", latest)));
        }
        return all.isEmpty() ? Optional.empty() : Optional.of(new ConfigSnapshot.Accepted(approvedRun, all));
    }
}
