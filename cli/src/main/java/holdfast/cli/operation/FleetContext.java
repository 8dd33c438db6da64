package holdfast.cli.operation;

import holdfast.cli.console.Environment;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.history.Archive;
import holdfast.cli.options.Connections;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Host;
import holdfast.remote.session.Sessions;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Model.CommandSpec;

/**
 * What a command works with once its options are validated and its inventory is loaded.
 *
 * @param hosts the selected hosts
 */
public record FleetContext(
        CommandSpec spec,
        Terminal screen,
        Notices notices,
        InventoryLoader inventory,
        Connections ssh,
        StoreOptions store,
        List<Host> hosts,
        Sessions sessions) {

    /** A long-running task. */
    public interface Work<T> {
        T done() throws InterruptedException;
    }

    public Environment environment() {
        return notices.environment();
    }

    public List<String> hostNames() {
        return hosts.stream().map(Host::name).toList();
    }

    public String limit() {
        return Objects.toString(inventory.options.limit, "");
    }

    public Archive openArchive() {
        return Archive.open(store, false, notices);
    }

    /** Runs a task while showing the progress line. */
    public <T> T withProgress(int nodes, Work<T> work) throws InterruptedException {
        LiveProgress live = notices.progress().start(nodes);
        try {
            return work.done();
        } finally {
            live.close();
        }
    }
}
