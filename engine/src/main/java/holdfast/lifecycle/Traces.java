package holdfast.lifecycle;

import holdfast.probe.Perl;
import holdfast.probe.Probe;
import holdfast.probe.ScriptFile;
import holdfast.probe.Sections;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * What a departing user has on one node.
 *
 * @param uses what depends on the user
 * @param keyFiles the files that list one of the keys
 * @param gaps why the keys may also be accepted from elsewhere
 */
record Traces(List<Account> accounts, List<Use> uses, List<KeyFile> keyFiles, List<String> gaps) {

    private static final String SCRIPT = ScriptFile.beside(Traces.class, "traces.pl");

    /**
     * A Linux account.
     *
     * @param expiry the field in {@code /etc/shadow}, -1 for never, or {@code directory} if the account is not local
     */
    record Account(String name, long uid, String expiry) {
        boolean isLocal() {
            return !expiry.equals("directory");
        }

        /** Programs disagree about the meaning of day 0. */
        boolean isExpired(long now) {
            return expiry.matches("[1-9]\\d{0,8}") && Long.parseLong(expiry) < now / 86_400;
        }
    }

    /** A kind of object, as {@code traces.pl} names it, and its name. */
    record Use(String kind, String name) {}

    /**
     * A key file of an account.
     *
     * @param others the number of its other keys, without those of the members' root accounts
     */
    record KeyFile(String account, int others, String path) {}

    static Probe<Traces> probe(String user, Collection<String> accounts, Collection<String> keys) {
        return Probe.command(
                "access.traces",
                Perl.command(SCRIPT, user, String.join(" ", accounts), String.join(" ", keys)),
                Duration.ofSeconds(30),
                output -> parse(Sections.parse(output.stdout()).finished()));
    }

    private static Traces parse(Sections sections) {
        return new Traces(
                rows(sections, "accounts", "[^\t]+\t\\d{1,10}\t(-?\\d{1,9}|directory)").stream()
                        .map(row -> new Account(row[0], Long.parseLong(row[1]), row[2]))
                        .toList(),
                rows(sections, "uses", "[a-z-]+\t[^\t]+").stream()
                        .map(row -> new Use(row[0], row[1]))
                        .toList(),
                rows(sections, "files", "[^\t]+\t\\d{1,9}\t/[^\t]+").stream()
                        .map(row -> new KeyFile(row[0], Integer.parseInt(row[1]), row[2]))
                        .toList(),
                rows(sections, "gaps", ".*").stream().map(row -> row[0]).toList());
    }

    private static List<String[]> rows(Sections sections, String name, String syntax) {
        List<String> lines = sections.section(name)
                .orElseThrow(() -> new IllegalArgumentException("the section %s is missing".formatted(name)))
                .text()
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
        if (!lines.stream().allMatch(line -> line.matches(syntax))) {
            throw new IllegalArgumentException("the section %s has an invalid line".formatted(name));
        }
        return lines.stream().map(line -> line.split("\t", -1)).toList();
    }
}
