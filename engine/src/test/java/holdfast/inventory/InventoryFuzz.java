package holdfast.inventory;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.inventory.ansible.Vault;
import java.util.List;

/** Any INI inventory yields consistent hosts and groups, and printable errors. */
public final class InventoryFuzz {

    private InventoryFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        Problems problems = new Problems();
        InventoryDraft draft = new InventoryDraft(problems, new Vault(List.of()), /* trusted= */ false);
        IniInventory.read("hosts", new String(data, UTF_8), draft, problems);
        draft.close();
        List<String> order = draft.byPrecedence();
        require(order.containsAll(draft.groups.keySet()), "each group has a precedence");
        draft.hosts.forEach((name, host) -> {
            require(!name.isBlank() && !name.startsWith("-"), "a host name does not look like an option");
            require(!host.groups.isEmpty(), "each host is in a group");
            require(draft.ancestors(host).contains(InventoryDraft.ALL), "each host is in all");
            host.groups.forEach(group -> require(draft.find(group).hosts.contains(name), "a group lists its hosts"));
        });
        for (Problem problem : problems.list()) {
            require(problem.toString().equals(Clean.line(problem.toString())), "an error is printable");
        }
    }
}
