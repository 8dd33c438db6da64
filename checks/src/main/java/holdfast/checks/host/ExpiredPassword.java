package holdfast.checks.host;

import holdfast.base.text.Shell;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;

/**
 * Root or an administrator of the realm {@code pam}, whom PAM refuses because of a date in {@code /etc/shadow}.
 *
 * @param isLocked whether the password is locked, which the advice must not undo
 */
record ExpiredPassword(String user, Kind kind, LocalDate day, boolean isLocked) {

    /** Why PAM refuses the login. */
    enum Kind {
        PASSWORD,
        /** The password is marked for a change, which the web interface cannot prompt for. */
        CHANGE,
        /** Reported only for root, because an expiry is the usual method to disable another account. */
        ACCOUNT
    }

    private record Row(
            @FieldSyntax("[\\w.@-]+") String user,
            Kind kind,
            @FieldSyntax("\\d{1,7}") long day,
            @FieldFlag(yes = "locked", no = "") boolean isLocked) {}

    static final Probe<List<ExpiredPassword>> PROBE = Probe.command(
                    "host.expired-passwords",
                    Perl.command(PerlScript.beside(ExpiredPassword.class, "expired-passwords.pl")),
                    Duration.ofSeconds(40),
                    output -> parse(output.stdout()))
            .withSources(
                    "Expired passwords: the dates in `/etc/shadow`, and the `pam` users in" + " `/etc/pve/user.cfg`");

    private static List<ExpiredPassword> parse(String output) {
        String rows = Sections.parse(output).finished().required("expired");
        return RowFormat.tabs(Row.class).all(rows, "unrecognized password expiry: %s").stream()
                .map(row ->
                        new ExpiredPassword(row.user(), row.kind(), LocalDate.ofEpochDay(row.day()), row.isLocked()))
                .toList();
    }

    String describe() {
        return switch (kind) {
            case PASSWORD -> "the password of %s expired on %s".formatted(user, day);
            case CHANGE -> "the password of %s must be changed".formatted(user);
            case ACCOUNT -> "the account %s expired on %s".formatted(user, day);
        };
    }

    List<Advice> repair() {
        String name = Shell.word(user);
        Advice newPassword = Advice.onNode("set a new password for " + user, "passwd " + name);
        Advice removeExpiry = Advice.onNode("keep the password, and remove its expiry", "chage -M -1 " + name);
        Advice removeMark = Advice.onNode(
                "keep the password locked, and remove the mark", "chage -d \"$(date +%F)\" -M -1 " + name);
        return switch (kind) {
            case PASSWORD -> isLocked ? List.of(removeExpiry) : List.of(newPassword, Advice.or(removeExpiry));
            case CHANGE -> List.of(isLocked ? removeMark : newPassword);
            case ACCOUNT -> List.of(Advice.onNode("remove the expiry of the account", "chage -E -1 " + name));
        };
    }
}
