package holdfast.checks.host;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An administrator whom pam_faillock has locked out.
 *
 * @param remaining the time until the lock ends; empty if it never does
 * @param directory where the module keeps its records
 */
record AccountLock(String user, Optional<Duration> remaining, String directory) {

    private record Row(
            @FieldSyntax("[\\w.@-]+") String user,
            @FieldSyntax("never|\\d{1,10}") String seconds,
            @FieldSyntax("/.*") String directory) {
        AccountLock lock() {
            Optional<Duration> remaining = seconds.equals("never")
                    ? Optional.empty()
                    : Optional.of(Duration.ofSeconds(Long.parseLong(seconds)));
            return new AccountLock(user, remaining, directory);
        }
    }

    static final Probe<List<AccountLock>> PROBE = Probe.command(
                    "host.faillock",
                    Perl.command(PerlScript.beside(AccountLock.class, "faillock.pl")),
                    Duration.ofSeconds(40),
                    output -> parse(output.stdout()))
            .withSources("Locked accounts: the records of pam_faillock, `/etc/pam.d` and"
                    + " `/etc/security/faillock.conf`");

    private static List<AccountLock> parse(String output) {
        String rows = Sections.parse(output).finished().required("locked");
        return RowFormat.tabsAndRest(Row.class).all(rows, "unrecognized account lock: %s").stream()
                .map(Row::lock)
                .toList();
    }

    String describe() {
        return remaining
                .map(time -> "%s for another %s".formatted(user, Plural.count(time.toMinutes() + 1, "minute")))
                .orElse(user + " until the lock is reset");
    }

    String listCommand() {
        boolean isDefault = directory.matches("(/var)?/run/faillock/?");
        return isDefault ? "faillock" : "faillock --dir " + Shell.word(directory);
    }

    String resetCommand() {
        return "%s --user %s --reset".formatted(listCommand(), Shell.word(user));
    }
}
