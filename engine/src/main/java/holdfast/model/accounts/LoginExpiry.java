package holdfast.model.accounts;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.LocalDate;
import java.util.List;

/** The account of holdfast's own login, or its password, expires soon. PAM then refuses a login with a key too. */
public record LoginExpiry(String user, Kind kind, LocalDate day) {

    /** What expires. */
    public enum Kind {
        ACCOUNT,
        PASSWORD
    }

    private record Row(String user, Kind kind, long epochDay) {}

    /** Shares its command with {@link Accounts#probe}. */
    public static Probe<List<LoginExpiry>> probe(Policy policy) {
        return Probe.both(Accounts.sections(policy), new Probe.Login(), LoginExpiry::parse);
    }

    static List<LoginExpiry> parse(Sections sections, LoginUsed login) {
        return RowFormat.tabs(Row.class).all(sections.text("expiring").orElse(""), "invalid expiry line: %s").stream()
                .filter(row -> row.user().equals(login.user()))
                .map(row -> new LoginExpiry(row.user(), row.kind(), LocalDate.ofEpochDay(row.epochDay())))
                .toList();
    }

    /** Returns the note for the nodes that have this expiry. */
    public String note(List<String> nodes) {
        String subject = switch (kind) {
            case ACCOUNT -> "the account " + user;
            case PASSWORD -> "the password of " + user;
        };
        String advice = switch (kind) {
            case ACCOUNT -> "set a later date, or remove the expiry as root there: chage -E -1 ";
            case PASSWORD -> "change the password, or remove its expiry as root there: chage -M -1 ";
        };
        return "on %s, %s expires on %s, and holdfast then cannot log in, even with a key; %s%s"
                .formatted(Plural.list(nodes, 5), subject, day, advice, Shell.word(user));
    }
}
