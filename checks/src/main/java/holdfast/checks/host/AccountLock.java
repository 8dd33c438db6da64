package holdfast.checks.host;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.probe.SourceReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An administrator whom pam_faillock has locked out.
 *
 * @param remaining the time until the lock ends; empty if it never does
 * @param directory where the module keeps its records
 */
record AccountLock(String user, Optional<Duration> remaining, String directory) {

    private static final Pattern ROW = Pattern.compile("([\\w.@-]+)\t(never|\\d{1,10})\t(/.*)");

    static final Probe<List<AccountLock>> PROBE = Probe.command(
            "host.faillock",
            Perl.command(SourceReader.code(SourceReader.PAM) + ScriptFile.beside(AccountLock.class, "faillock.pl")),
            Duration.ofSeconds(40),
            output -> parse(output.stdout()));

    private static List<AccountLock> parse(String output) {
        List<AccountLock> locks = new ArrayList<>();
        for (String line :
                Sections.parse(output).finished().required("locked").lines().toList()) {
            Matcher row = ROW.matcher(line);
            if (!row.matches()) {
                throw new IllegalArgumentException("unrecognized account lock: " + line);
            }
            Optional<Duration> remaining = row.group(2).equals("never")
                    ? Optional.empty()
                    : Optional.of(Duration.ofSeconds(Long.parseLong(row.group(2))));
            locks.add(new AccountLock(row.group(1), remaining, row.group(3)));
        }
        return locks;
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
