package holdfast.cli.options;

import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.Key;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.Settings;
import holdfast.store.Store;
import holdfast.store.StoreAddress;
import holdfast.store.StoreException;
import holdfast.text.Shell;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where the history of runs is kept. */
public final class StoreOptions {

    private static final String NONE = "none";

    @Option(
            names = "--store",
            paramLabel = "FILE|URL",
            description = {
                "the history of runs: a file, jdbc:postgresql://HOST/DATABASE, or none (default: $HOLDFAST_STORE, "
                        + "or history.db beside the journals)"
            })
    @Nullable
    private String store;

    private final Environment environment;

    public StoreOptions(Environment environment) {
        this.environment = environment;
    }

    /**
     * Where it is.
     *
     * @throws UsageError when that cannot be told
     */
    public StoreAddress address() {
        String chosen = chosen();
        if (none()) {
            throw new UsageError("--store none: there is nothing to read");
        }
        try {
            return StoreAddress.of(
                    chosen.isEmpty() ? environment.state().resolve("history.db").toString() : chosen);
        } catch (StoreException e) {
            throw new UsageError(
                    (store != null ? "--store" : setting().map(Setting::source).orElse("the history")) + ": "
                            + e.why());
        }
    }

    /**
     * Opens it; it is made when it is not there.
     *
     * @throws StoreException when that cannot be done
     */
    public Store open() throws StoreException {
        return Store.open(address(), environment.state());
    }

    /**
     * Opens it to read; empty where there is none yet.
     *
     * @throws StoreException when it cannot be opened
     */
    public Optional<Store> existing() throws StoreException {
        return address().exists() ? Optional.of(open()) : Optional.empty();
    }

    /** Whether runs are to be kept nowhere. */
    public boolean none() {
        return chosen().equals(NONE);
    }

    /** Whether somebody chose a store. */
    public boolean named() {
        return !chosen().isEmpty();
    }

    /** The option as a command line has it; empty where it was not given. */
    public List<String> words() {
        return store == null ? List.of() : List.of("--store", store);
    }

    /** The same as a shell takes it, to be put behind a command that is advised. */
    public String typed() {
        return store == null ? "" : " --store " + Shell.word(store);
    }

    private String chosen() {
        return store != null ? store : setting().map(Setting::value).orElse("");
    }

    private static Optional<Setting> setting() {
        return Settings.ofProcess().get(Key.STORE);
    }
}
