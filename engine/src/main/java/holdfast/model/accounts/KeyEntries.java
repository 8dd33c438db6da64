package holdfast.model.accounts;

import holdfast.base.text.KeyOptions;
import holdfast.base.text.PublicKeyLine;
import holdfast.remote.probe.DashIfEmpty;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The lines in the key files of some accounts, with the options that restrict each key.
 *
 * @param entries in the order in which sshd reads them
 * @param unread the accounts whose key files could not be read
 * @param external the accounts that also get keys from an {@code AuthorizedKeysCommand}
 */
public record KeyEntries(List<Entry> entries, Set<String> unread, Set<String> external) {

    public static final KeyEntries NONE = new KeyEntries(List.of(), Set.of(), Set.of());

    private static final PerlScript SCRIPT = PerlScript.beside(KeyEntries.class, "key-options.pl");

    /**
     * A line of a key file.
     *
     * @param isLimited whether it also has a forced command or an unknown option, so that no copy of it is equivalent
     */
    public record Entry(String user, PublicKeyLine key, boolean isLimited) {}

    private record KeyRow(
            String user,
            @FieldFlag(yes = "limited", no = "shell") boolean isLimited,
            @DashIfEmpty @FieldSyntax(".*") String options,
            @FieldSyntax("\\S+ AAAA.*") String key) {}

    private record Gap(
            String user,
            @FieldFlag(yes = "external", no = "unread") boolean isExternal) {}

    public KeyEntries {
        entries = List.copyOf(entries);
        unread = Set.copyOf(unread);
        external = Set.copyOf(external);
    }

    /** Reads the keys of root and of these accounts. */
    public static Probe<KeyEntries> probe(Collection<String> users) {
        return Probe.command(
                "accounts.key-options",
                Perl.command(
                        SCRIPT,
                        Stream.concat(Stream.of("root"), users.stream())
                                .distinct()
                                .toArray(String[]::new)),
                Duration.ofSeconds(45),
                output -> parse(Sections.parse(output.stdout()).finished()));
    }

    private static KeyEntries parse(Sections sections) {
        Set<String> unread = new HashSet<>();
        Set<String> external = new HashSet<>();
        for (Gap gap : sections.rows("gaps", Gap.class)) {
            (gap.isExternal() ? external : unread).add(gap.user());
        }
        return new KeyEntries(
                sections.rows("keys", KeyRow.class).stream()
                        .flatMap(KeyEntries::entry)
                        .toList(),
                unread,
                external);
    }

    /** A policy cannot list a key of an unknown type, so such a line is left out. */
    private static Stream<Entry> entry(KeyRow row) {
        Optional<KeyOptions> options = KeyOptions.parse(row.options());
        return PublicKeyLine.in(row.key()).stream()
                .map(key -> new Entry(
                        row.user(), key.with(options.orElse(KeyOptions.NONE)), options.isEmpty() || row.isLimited()));
    }

    /** Returns an account's lines for one key. sshd uses the first line that admits a login, and never those after it. */
    public List<Entry> of(String user, String fingerprint) {
        List<Entry> lines = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.user().equals(user) && entry.key().fingerprint().equals(fingerprint)) {
                lines.add(entry);
                if (!entry.isLimited() && !entry.key().options().isConditional()) {
                    break;
                }
            }
        }
        return lines;
    }

    /** Returns the restrictions of those lines that give a shell. */
    public List<KeyOptions> shellOptions(String user, String fingerprint) {
        return of(user, fingerprint).stream()
                .filter(entry -> !entry.isLimited())
                .map(entry -> entry.key().options())
                .distinct()
                .toList();
    }

    /** Whether a copy of an account's lines for this key would lose a forced command or an unknown option. */
    public boolean isLimited(String user, String fingerprint) {
        return of(user, fingerprint).stream().anyMatch(Entry::isLimited);
    }

    /** Returns the lines of an account that can be copied. */
    public List<PublicKeyLine> copyable(String user) {
        return entries.stream()
                .filter(entry -> entry.user().equals(user))
                .filter(entry -> !isLimited(user, entry.key().fingerprint()))
                .filter(entry -> of(user, entry.key().fingerprint()).contains(entry))
                .map(Entry::key)
                .distinct()
                .toList();
    }
}
