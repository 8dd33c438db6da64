package holdfast.cli.console;

/** A command that may run unattended and must therefore send notifications about usage errors. */
public interface UsageErrorListener {

    /** Sends a notification that the command did not start because of a command-line error. */
    void onUsageError(String why) throws InterruptedException;
}
