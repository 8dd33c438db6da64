package holdfast.audit.check;

import java.util.List;
import java.util.Optional;

/**
 * One fault of a failure, or one value that identifies it. This class reads both of its stored forms: a fingerprint has
 * {@code no-rejoin=pve2 KEY}, and a waiver has the subject {@code no-rejoin pve2 KEY}.
 *
 * @param key the kind of fault
 * @param value what it is about; empty for an entry that is only a key
 */
public record FaultEntry(String key, Optional<String> value) {
    /** Reads an entry of a fingerprint. */
    public static FaultEntry parse(String entry) {
        return split(entry, "=");
    }

    /** Returns the entries of a failure's fingerprint. */
    public static List<FaultEntry> of(Verdict.Fail fail) {
        return FaultId.unqualified(fail.identity()).stream()
                .map(FaultEntry::parse)
                .toList();
    }

    /** Reads a subject. Its value can be more readable than that of the fingerprint; see {@code Subjects}. */
    public static FaultEntry ofSubject(String subject) {
        return split(subject, " ");
    }

    private static FaultEntry split(String text, String separator) {
        String[] parts = text.split(separator, 2);
        return new FaultEntry(parts[0], parts.length == 2 ? Optional.of(parts[1]) : Optional.empty());
    }

    /** Returns the parts of the value. */
    public List<String> words() {
        return value.map(text -> List.of(text.split(" ", -1))).orElse(List.of());
    }

    /** Returns the entry as a waiver has it. */
    public String subject() {
        return (key + " " + value.orElse("")).strip();
    }

    /** Returns the entry as a fingerprint has it. */
    @Override
    public String toString() {
        return key + value.map("="::concat).orElse("");
    }
}
