package holdfast.cli.access;

import holdfast.base.problem.Problems;
import holdfast.cli.console.UsageError;
import holdfast.model.access.Privileges;
import java.util.Iterator;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.ITypeConverter;

/** Accepts a privilege of any supported Proxmox VE release. */
public final class PrivilegeName implements ITypeConverter<String>, Iterable<String> {

    private static SortedSet<String> known() {
        SortedSet<String> known = new TreeSet<>(Privileges.PVE_8.all());
        known.addAll(Privileges.PVE_9.all());
        return known;
    }

    @Override
    public String convert(String word) {
        SortedSet<String> known = known();
        if (!known.contains(word)) {
            throw new UsageError("'%s' is not a known Proxmox VE privilege%s"
                    .formatted(
                            word,
                            Problems.didYouMean(word, known)
                                    .map(near -> "; did you mean %s?".formatted(near))
                                    .orElse("; valid privileges: " + String.join(", ", known))));
        }
        return word;
    }

    @Override
    public Iterator<String> iterator() {
        return known().iterator();
    }
}
