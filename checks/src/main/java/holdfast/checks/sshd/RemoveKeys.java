package holdfast.checks.sshd;

import holdfast.remote.remedy.Edit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes the lines in which {@code ssh-keygen} found these keys from a file such as {@code authorized_keys}.
 *
 * @param lines their checksums, as {@code key-files.pl} computes them
 */
record RemoveKeys(List<String> fingerprints, Set<Long> lines) implements Edit {

    RemoveKeys {
        fingerprints = List.copyOf(fingerprints);
        lines = Set.copyOf(lines);
    }

    @Override
    public String apply(Optional<String> current) {
        return Stream.of(current.orElse("").split("(?<=\n)"))
                .filter(line -> !lines.contains(checksum(line)))
                .collect(Collectors.joining());
    }

    /** Covers printable ASCII only, so that the file's encoding does not matter. */
    private static long checksum(String line) {
        return Integer.toUnsignedLong(line.replaceAll("[^!-~]", "").hashCode());
    }

    @Override
    public String purpose() {
        return "remove " + String.join(", ", fingerprints);
    }
}
