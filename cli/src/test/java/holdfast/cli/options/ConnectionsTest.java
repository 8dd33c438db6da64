package holdfast.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.console.Environment;
import holdfast.cli.console.LoginPrompts;
import holdfast.cli.console.Notices;
import holdfast.inventory.Assignment;
import holdfast.inventory.Inventory;
import holdfast.remote.node.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The inventory overrides the login options, and the user is informed when it does. */
final class ConnectionsTest {

    private final List<String> notes = new ArrayList<>();

    private List<Optional<String>> usersOf(String user, List<String> extraVars) {
        Connections ssh = new Connections(Environment.ofProcess());
        ssh.options.user = user;
        Inventory inventory = Inventory.load(List.of("root@pve1,root@pve2,pve3"), extraVars, List.of());
        return ssh.assignments(inventory.hosts(), notes::add, notes::add).stream()
                .map(Assignment::target)
                .map(Target::user)
                .toList();
    }

    @Test
    void commandsOfOneInitShareEachUsersPassword() throws IOException {
        List<String> asked = new ArrayList<>();
        Environment process = Environment.ofProcess();
        Environment shared = process.with(new LoginPrompts())
                .with(process.terminal().withInput(prompt -> {
                    asked.add(prompt);
                    return Optional.of("secret");
                }));
        for (String login : List.of("root@pve1", "root@192.0.2.1", "anna@pve1")) {
            new LoginSecrets(shared, new Notices(shared, true).progress(), false).password(login);
        }
        assertThat(asked).containsExactly("password for root@pve1: ", "password for anna@pve1: ");
    }

    @Test
    void userOverriddenByInventoryIsReported() {
        assertThat(usersOf("ops", List.of()))
                .containsExactly(Optional.of("root"), Optional.of("root"), Optional.of("ops"));
        assertThat(notes)
                .containsExactly(
                        "-u ops is ignored for pve1 and 1 more because the inventory sets root; to override it, use -e ansible_user=ops");
    }

    @Test
    void secretUserIsNotShown() {
        assertThat(usersOf("ops", List.of("ansible_user='{{ vault_user }}' vault_user=hidden")))
                .containsOnly(Optional.of("hidden"));
        assertThat(notes)
                .containsExactly(
                        "-u ops is ignored for pve1 and 2 more because the inventory sets a different value; to override it, use -e ansible_user=ops");
    }

    @ParameterizedTest
    @CsvSource({"false, -b", "true, -K"})
    void becomeOverriddenByInventoryIsReported(boolean prompt, String option) {
        Connections ssh = new Connections(Environment.ofProcess());
        ssh.options.become = !prompt;
        ssh.options.askBecomePassword = prompt;

        ssh.assignments(
                Inventory.load(List.of("pve1,"), List.of("ansible_become=false"), List.of())
                        .hosts(),
                notes::add,
                notes::add);
        ssh.assignments(
                Inventory.load(List.of("pve1,"), List.of("ansible_become=yes"), List.of())
                        .hosts(),
                notes::add,
                notes::add);

        assertThat(notes)
                .containsExactly(
                        option
                                + " is ignored for pve1 because the inventory sets false; to override it, use -e ansible_become=true");
    }

    @Test
    void suggestedOptionOverridesInventory() {
        assertThat(usersOf("ops", List.of("ansible_user=ops"))).containsOnly(Optional.of("ops"));
        assertThat(notes).isEmpty();
    }
}
