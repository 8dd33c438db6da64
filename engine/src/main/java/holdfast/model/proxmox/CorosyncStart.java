package holdfast.model.proxmox;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * What a member's corosync would start with at the next boot.
 *
 * @param keepsLocalFile whether pmxcfs would leave {@code /etc/corosync/corosync.conf} as it is, or cannot be queried
 * @param localError the error of {@code corosync -t} for that file; empty if corosync accepts it
 * @param sharedError likewise for {@code /etc/pve/corosync.conf}
 * @param key empty if corosync reads no key file
 * @param names the addresses of each link address that is a name, in the resolver's order
 * @param unusedPorts the ports that the file sets for its links, and on which nothing listens now
 * @param runsUdp whether the running corosync uses the transport udp or udpu, whatever it reports
 */
public record CorosyncStart(
        boolean keepsLocalFile,
        Reading<Optional<String>> localError,
        Reading<Optional<String>> sharedError,
        Optional<Key> key,
        Reading<Map<String, List<String>>> names,
        List<String> unusedPorts,
        boolean runsUdp) {

    /**
     * The file with the members' common key.
     *
     * @param digest comparable only within one run, and never stored or shown; empty if the key is missing or too short
     */
    public record Key(String file, Optional<String> digest, Age age) {}

    /** How a key file relates to the running corosync. */
    public enum Age {
        /** corosync has started or reloaded since the file last changed. */
        LOADED,
        /** The file has probably only got another mode or owner since. */
        TOUCHED,
        /** The file was written since. */
        CHANGED
    }

    /** A key that is missing or too short has neither a digest nor an age. */
    private record KeyRow(
            @FieldSyntax("\\S+") String file,
            @FieldSyntax("(\\p{XDigit}{64})?") Optional<String> digest,
            Optional<Age> age) {}

    private record NameRow(
            @FieldSyntax("\\S+") String name,
            @FieldSyntax("[0-9a-f.:\t]*") List<String> addresses) {}

    private static final String NAME = "cluster.corosync-start";
    private static final String REJECTED = "rejected ";

    /** New for each run, so that a digest cannot be related to that of another run. */
    private static final String SALT = UUID.randomUUID().toString();

    private static final PerlScript SCRIPT = PerlScript.beside(CorosyncStart.class, "corosync-start.pl");

    public static final Probe<CorosyncStart> PROBE = new Probe.Command<CorosyncStart>(
                    new ProbeCommand(NAME, Perl.command(SCRIPT), Duration.ofSeconds(15)).given(SALT),
                    output -> output.ok()
                            ? Reading.known(of(Sections.parse(output.stdout()).finished()))
                            : Reading.unknown("%s: %s", NAME, output.errorMessage()))
            .withSources("corosync's next start: `corosync -t` for both `corosync.conf` files, a salted digest of"
                    + " `/etc/corosync/authkey`, `getent ahosts` for link addresses that are names,"
                    + " `corosync-cmapctl -m stats`, and after a change of the key `journalctl -u corosync`");

    /** The error for the file that the next boot uses. */
    public Reading<Optional<String>> error() {
        return keepsLocalFile ? localError : sharedError;
    }

    private static CorosyncStart of(Sections sections) {
        return new CorosyncStart(
                oneOf(sections, "at-boot", "local|shared").equals("local"),
                sections.text("local").then(CorosyncStart::error),
                sections.text("shared").then(CorosyncStart::error),
                sections.file("key").orThrow().map(CorosyncStart::key),
                sections.text("names").map(any -> names(sections)),
                sections.required("unused-ports").isEmpty() ? List.of() : sections.lines("unused-ports", "\\d{1,5}"),
                oneOf(sections, "transport", "udp|as reported").equals("udp"));
    }

    private static String oneOf(Sections sections, String name, String values) {
        String text = sections.required(name);
        if (!text.matches(values)) {
            throw new IllegalArgumentException("the section %s has an invalid line".formatted(name));
        }
        return text;
    }

    private static Reading<Optional<String>> error(String result) {
        if (result.startsWith(REJECTED)) {
            String error = result.substring(REJECTED.length()).replaceFirst("\\.$", "");
            return Reading.known(Optional.of(Clean.line(error, TextSize.VALUE)));
        }
        return result.equals("accepted")
                ? Reading.known(Optional.empty())
                : Reading.unknown("the result of corosync -t was not recognized");
    }

    private static Key key(String line) {
        return RowFormat.tabs(KeyRow.class)
                .parse(line)
                .filter(row -> row.digest().isPresent() == row.age().isPresent())
                .map(row -> new Key(row.file(), row.digest(), row.age().orElse(Age.CHANGED)))
                .orElseThrow(() -> new IllegalArgumentException("the section key has an invalid line"));
    }

    private static Map<String, List<String>> names(Sections sections) {
        Map<String, List<String>> names = new HashMap<>();
        sections.rows("names", RowFormat.tabsAndRest(NameRow.class))
                .forEach(row -> names.put(row.name(), row.addresses()));
        return names;
    }
}
