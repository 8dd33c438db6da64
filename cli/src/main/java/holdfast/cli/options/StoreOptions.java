package holdfast.cli.options;

import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.output.store.Store;
import holdfast.output.store.StoreAddress;
import holdfast.output.store.StoreException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The location of the history database. */
public final class StoreOptions {

    private static final String NONE = "none";

    @Option(
            names = "--store",
            paramLabel = "FILE|URL",
            description = {
                "History database: a file, jdbc:postgresql://HOST/DATABASE, or none (default: $HOLDFAST_STORE, or history.db in the state directory)"
            })
    @Repeated(value = ValueKind.STORE, timer = true, hint = Hint.FIX_AFTER_SCAN)
    @Nullable
    private String store;

    private final Environment environment;
    private Supplier<Settings> settings = Settings::ofProcess;

    public StoreOptions(Environment environment) {
        this.environment = environment;
    }

    /**
     * Returns the database address.
     *
     * @throws UsageError if it cannot be determined
     */
    public StoreAddress address() {
        String chosen = chosen();
        if (none()) {
            throw new UsageError("cannot read the history with --store none");
        }
        try {
            return StoreAddress.of(
                    chosen.isEmpty() ? environment.state().resolve("history.db").toString() : chosen);
        } catch (StoreException e) {
            throw new UsageError(
                    (store != null ? "--store" : setting().map(Setting::source).orElse("history database")) + ": "
                            + e.why());
        }
    }

    /**
     * Opens the database, creating it if necessary.
     *
     * @throws StoreException if that fails
     */
    public Store open() throws StoreException {
        return Store.open(address(), environment.state());
    }

    /**
     * Opens the database for reading; empty if it does not exist yet.
     *
     * @throws StoreException if it cannot be opened
     */
    public Optional<Store> existing() throws StoreException {
        return address().exists() ? Optional.of(open()) : Optional.empty();
    }

    /** Returns these options with the settings of another directory. */
    public StoreOptions under(Settings other) {
        StoreOptions copy = new StoreOptions(environment);
        copy.store = store;
        copy.settings = () -> other;
        return copy;
    }

    /** Whether the history is disabled. */
    public boolean none() {
        return chosen().equals(NONE);
    }

    /** Whether the history is on a database server, which other machines can use too. */
    public boolean isShared() {
        return chosen().startsWith("jdbc:");
    }

    /** Whether the database was specified explicitly. */
    public boolean named() {
        return !chosen().isEmpty();
    }

    /** Returns the shell-quoted option, to append to a suggested command. */
    public String typed() {
        return Arguments.of(this).quoted();
    }

    private String chosen() {
        return store != null ? store : setting().map(Setting::value).orElse("");
    }

    private Optional<Setting> setting() {
        return settings.get().get(SettingKey.STORE);
    }
}
