package holdfast.operation.grant;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.accounts.NodeKeys;
import holdfast.model.accounts.NodeKeys.KeyLine;
import holdfast.model.accounts.NodeKeys.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemainingKeysTest {

    private static KeyLine key(String fingerprint, Kind kind, String comment, String... accounts) {
        return new KeyLine(fingerprint, "/keys/" + accounts[0], List.of(accounts), kind, comment);
    }

    private static RemainingKeys.OfNode node(String name, List<NodeKeys.Session> sessions, KeyLine... keys) {
        return new RemainingKeys.OfNode(
                name,
                new NodeKeys(List.of(keys), sessions, List.of(), List.of(), List.of(), List.of()),
                List.of("login"));
    }

    /** The kind and the command of each result. */
    private static List<String> remaining(List<String> named, RemainingKeys.OfNode... nodes) {
        return new RemainingKeys(
                        List.of(nodes),
                        new LinuxRemoval(List.of("ann"), named),
                        List.of("ann"),
                        true,
                        new NextCommands("holdfast "::concat, " ann@pam", "", ""))
                .followUps().stream()
                        .filter(one -> one.kind() != FollowUp.Kind.NOT_EXAMINED)
                        .map(one -> one.kind() + " " + one.command().replace("holdfast access offboard ann@pam ", ""))
                        .toList();
    }

    @Test
    void keyFromOneNodeIsFoundOnAnotherUnlessItIsNamed() {
        RemainingKeys.OfNode[] nodes = {
            node("pve1", List.of(), key("a", Kind.PLAIN, "", "ann"), key("b", Kind.IDENTITY, "", "ann")),
            node("pve2", List.of(), key("a", Kind.PLAIN, "", "backup"), key("b", Kind.MEMBER, "root@pve1", "root"))
        };
        assertThat(remaining(List.of(), nodes)).containsExactly("STEP --ssh-key a", "STEP --ssh-key b");
        assertThat(remaining(List.of("a"), nodes)).containsExactly("STEP --ssh-key b");
    }

    @Test
    void keysOfMembersAuthoritiesAndSharedFilesAreNotThePersons() {
        assertThat(remaining(
                        List.of(),
                        node(
                                "pve1",
                                List.of(),
                                key("member", Kind.MEMBER, "", "ann"),
                                key("member", Kind.MEMBER, "", "root"),
                                key("ca", Kind.AUTHORITY, "", "ann"),
                                key("ca", Kind.AUTHORITY, "", "root"),
                                key("shared", Kind.PLAIN, "", "ann", "root")),
                        node("pve2", List.of(), key("member", Kind.IDENTITY, "", "root"))))
                .isEmpty();
    }

    @Test
    void copyOfAMembersPrivateKeyIsAManualStep() {
        assertThat(remaining(
                        List.of(),
                        node(
                                "pve1",
                                List.of(),
                                key("m", Kind.IDENTITY, "", "ann"),
                                key("m", Kind.IDENTITY, "", "root"))))
                .containsExactly("STEP ");
    }

    @Test
    void commentThatNamesThePersonIsListedForReview() {
        assertThat(remaining(
                        List.of(),
                        node(
                                "pve1",
                                List.of(),
                                key("a", Kind.PLAIN, "Ann@laptop", "root"),
                                key("b", Kind.PLAIN, "joanne@ann", "root"),
                                key("login", Kind.PLAIN, "ann@controller", "root"))))
                .containsExactly("REVIEW --ssh-key a");
    }

    @Test
    void sessionOutlivesItsRemovedKey() {
        List<NodeKeys.Session> sessions =
                List.of(new NodeKeys.Session(7, "root", "a"), new NodeKeys.Session(8, "root", "other"));
        assertThat(remaining(List.of("a"), node("pve1", sessions))).containsExactly("STEP pkill -HUP -P 7; kill 7");
    }

    @Test
    void agentWithItsOwnAccessRulesNeedsAReview() {
        NodeKeys found = new NodeKeys(List.of(), List.of(), List.of(), List.of(), List.of(), List.of("Teleport"));
        assertThat(remaining(List.of(), new RemainingKeys.OfNode("pve1", found, List.of())))
                .containsExactly("REVIEW ");
    }
}
