package holdfast.cli.console;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Prints notes to standard error, once each, without disturbing the progress line. */
public final class Notices implements Consumer<String> {
    public static final String ERROR_PREFIX = "holdfast: ";

    private final Environment environment;
    private final boolean quiet;
    private final boolean interactive;
    private final LiveProgress progress;
    private final Set<String> printed = ConcurrentHashMap.newKeySet();

    public Notices(Environment environment, boolean quiet) {
        Terminal screen = environment.terminal();
        this.environment = environment;
        this.quiet = quiet;
        this.interactive = screen.errIsTerminal();
        this.progress = new LiveProgress(screen, !quiet && screen.errIsTerminal());
    }

    /** The environment of the command that these notes belong to. */
    public Environment environment() {
        return environment;
    }

    public LiveProgress progress() {
        return progress;
    }

    /**
     * Returns a sink for notes that are the same on every run, which an interactive user sees only once.
     *
     * @param again whether to show them even if they were shown before
     */
    public Consumer<String> once(boolean again) {
        return notice -> {
            if (again || quiet || !interactive || SeenNotes.add(environment, notice)) {
                accept(notice);
            }
        };
    }

    /** Prints progress as a line of its own if there is no terminal to draw it on. */
    public void log(String line) {
        if (!quiet && !interactive) {
            progress.interrupt(line);
        }
    }

    /** Prints an error, even in quiet mode. */
    public void error(String what) {
        progress.interrupt(SafeText.concat(ERROR_PREFIX, what));
    }

    /** Like {@link #error}, for a message whose further lines are a command. */
    public void errorWithCommand(String what) {
        error(what.lines().findFirst().orElse(""));
        progress.interrupt(what.lines().skip(1).toList());
    }

    @Override
    public void accept(String notice) {
        if (!quiet && printed.add(notice)) {
            progress.interrupt(SafeText.format("note: %s", notice));
        }
    }
}
