package holdfast.remote.node.ssh;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.file.Path;
import java.util.List;

/** A host's line is found in any {@code known_hosts} file, and a malformed line does not affect other lines. */
public final class KnownHostsFuzz {

    private static final Path FILE = Path.of("known_hosts");
    private static final String KEY =
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f";

    private KnownHostsFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        String text = new String(data, ISO_8859_1);
        KnownHosts known = KnownHosts.of(text + "\npve1,[pve1]:2222 " + KEY + " comment\n", FILE);
        int last = (int) text.chars().filter(character -> character == '\n').count() + 2;
        for (String name : List.of("pve1", "[pve1]:2222", "PVE1")) {
            List<KnownHosts.Entry> found = known.find(name);
            require(!found.isEmpty() && found.getLast().line() == last, "the appended line is found for " + name);
            require(found.getLast().marker() == KnownHosts.Marker.PLAIN, "the line has no marker");
        }
        for (KnownHosts.Entry entry : known.find("192.0.2.1")) {
            require(Blobs.typeOf(entry.blob()).equals(entry.type()), "the key has the type that its line declares");
        }
    }
}
