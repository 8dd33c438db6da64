package holdfast.audit.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.HostKey;
import holdfast.remote.probe.Sections;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Two names are treated as one machine only on positive evidence, never because evidence to the contrary is missing.
 */
final class AliasTest {

    private static final HostKey KEY = key("ssh-ed25519", 1);
    private static final HostKey OTHER_KEY = key("ssh-ed25519", 2);
    private static final HostKey RSA = key("ssh-rsa", 3);

    private static HostKey key(String type, int value) {
        byte[] name = type.getBytes(StandardCharsets.US_ASCII);
        byte[] blob = ByteBuffer.allocate(8 + name.length)
                .putInt(name.length)
                .put(name)
                .putInt(value)
                .array();
        return HostKey.of(type, blob).orElseThrow();
    }

    private static Machine machine(String name, HostKey shown, String id, String boot, String hostname) {
        return new Machine(name, false, Optional.of(shown), marks(Set.of(), id, boot, hostname));
    }

    private static Machine.Identifiers marks(Set<HostKey> keys, String id, String boot, String hostname) {
        return new Machine.Identifiers(keys, some(id), some(boot), some(hostname));
    }

    private static Optional<String> some(String text) {
        return Optional.of(text).filter(known -> !known.isEmpty());
    }

    private static List<Alias> among(Machine... machines) {
        return Alias.among(List.of(machines));
    }

    @Test
    void sameKeyAndMachineIdAreOneMachine() {
        assertThat(among(
                        machine("a", KEY, "id", "boot", "pve1"),
                        machine("b", OTHER_KEY, "id2", "boot2", "pve2"),
                        machine("c", KEY, "id", "boot", "pve1"),
                        machine("d", KEY, "id", "", "")))
                .containsExactly(
                        new Alias("c", "a", "host key and machine-id"), new Alias("d", "a", "host key and machine-id"));
    }

    @Test
    void templateClonesAreDifferentMachines() {
        Machine first = machine("a", KEY, "id", "boot", "pve1");
        assertThat(among(first, machine("b", KEY, "id2", "boot2", "pve1")))
                .as("the key only")
                .isEmpty();
        assertThat(among(first, machine("b", OTHER_KEY, "id", "boot2", "pve1")))
                .as("the id only")
                .isEmpty();
        assertThat(among(first, machine("b", KEY, "id", "boot2", "pve1")))
                .as("both, and another kernel")
                .isEmpty();
        assertThat(among(first, machine("b", KEY, "id", "boot", "pve2")))
                .as("both, in containers")
                .isEmpty();
    }

    @Test
    void unknownMachineIdNeverMatches() {
        assertThat(among(machine("a", KEY, "", "boot", "pve1"), machine("b", KEY, "", "boot", "pve1")))
                .isEmpty();
        assertThat(among(machine("a", KEY, "id", "boot", "pve1"), machine("b", KEY, "", "boot", "pve1")))
                .isEmpty();
    }

    /** known_hosts may have the RSA key for the name and the Ed25519 key for the address. */
    @Test
    void machineCanPresentAnotherOfItsKeys() {
        Machine.Identifiers both = marks(Set.of(KEY, RSA), "id", "boot", "pve1");
        Machine byName = new Machine("a", false, Optional.of(RSA), both);
        assertThat(among(byName, new Machine("b", false, Optional.of(KEY), both)))
                .extracting(Alias::name)
                .containsExactly("b");
        // This machine lists the other one's key but does not have it.
        Machine pretender = new Machine(
                "b", false, Optional.of(OTHER_KEY), marks(Set.of(KEY, RSA, OTHER_KEY), "id", "boot", "pve1"));
        assertThat(among(byName, pretender)).isEmpty();
    }

    @Test
    void localMachineIsMatchedByBootIdAndSshNameIsPreferred() {
        Machine here = new Machine("here", true, Optional.empty(), marks(Set.of(), "id", "boot", "pve1"));
        assertThat(among(here, machine("a", KEY, "id", "boot", "pve1"), machine("b", KEY, "id", "boot", "pve1")))
                .containsExactly(
                        new Alias("here", "a", "machine-id and boot ID"),
                        new Alias("b", "a", "host key and machine-id"));
        assertThat(among(here, machine("a", KEY, "id", "", "pve1"))).isEmpty();
    }

    @Test
    void invalidIdentifiersAreIgnored() {
        Machine.Identifiers marks = Machine.parse(Sections.parse("""
            #: machine-id
            uninitialized

            #= 0
            #: boot-id
            #= 44
            #: hostname
            pve1

            #= 0
            #: host-keys
            %s %s root@pve1
            cat: /etc/ssh/ssh_host_rsa_key.pub: Permission denied

            #= 1
            """.formatted(KEY.type(), KEY.base64())));
        assertThat(marks).isEqualTo(marks(Set.of(KEY), "", "", "pve1"));
        String id = "0123456789abcdef0123456789abcdef";
        assertThat(Machine.parse(Sections.parse("#: machine-id\n" + id + "\n\n#= 0\n"))
                        .id())
                .contains(id);
        assertThat(Machine.parse(Sections.parse("#: machine-id\n" + "0".repeat(32) + "\n\n#= 0\n"))
                        .id())
                .isEmpty();
    }

    @Test
    void aliasesAreDescribedInOneSentence() {
        assertThat(Alias.describe(List.of())).isEmpty();
        assertThat(Alias.describe(List.of(new Alias("b", "a", "x"), new Alias("d", "c", "x"))))
                .contains("b is the same machine as a, d is the same machine as c (identical x)");
    }
}
