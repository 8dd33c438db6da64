package holdfast.checks.sshd;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.model.policy.LoginExceptions;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Change.Precondition.Identity;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Names the logins in sshd's log that a fix ends. The log changes only the text of a plan, never its files. */
public final class RecentLogins {

    private static final String SCRIPT = ScriptFile.beside(RecentLogins.class, "logins.pl");

    /** The sources whose authorized key PermitRootLogin has refused within a week. */
    static final Probe<List<Cidr>> REFUSED = Probe.command(
            "sshd.refused-keys",
            Perl.command(SCRIPT, "refused", "7", "2"),
            Duration.ofSeconds(10),
            output -> Sections.parse(output.stdout())
                    .finished()
                    .required("logins")
                    .lines()
                    .flatMap(line -> Cidr.parse(line).stream())
                    .toList());

    /** Five weeks include a monthly job. */
    private static final String ACCEPTED = Perl.command(SCRIPT, "accepted", "35", "10");

    /** The logins as root, which {@code init} offers to keep. */
    public static final Probe<List<Login>> OF_ROOT = Probe.command(
            "sshd.accepted-logins",
            ACCEPTED,
            Duration.ofSeconds(20),
            output -> logins(Sections.parse(output.stdout()).finished()).stream()
                    .filter(login -> login.user().equals("root"))
                    .toList());

    private static final String ROW = "\\S{1,64}\t[0-9a-f.:]+\t\\S{1,64}\t\\d{1,11}";

    private static final int SHOWN = 20;

    private RecentLogins() {}

    /**
     * The latest login of one kind.
     *
     * @param key the fingerprint, {@code password}, or {@code -} for another method
     */
    public record Login(String user, Cidr source, String key, LocalDate last) {
        public boolean byPassword() {
            return key.equals("password");
        }

        private String id() {
            return "login as %s from %s with %s".formatted(user, source.text(), key);
        }

        String describe(Sshd sshd) {
            String name = sshd.keys()
                    .usable(user)
                    .filter(known ->
                            known.fingerprint().equals(key) && !known.comment().isEmpty())
                    .map(LoginKeys.LoginKey::comment)
                    .findFirst()
                    .orElse(key);
            return "%s from %s%s (%s, last on %s)"
                    .formatted(
                            Clean.line(user, 40),
                            sshd.client()
                                            .filter(client -> client.isFrom(List.of(source)))
                                            .isPresent()
                                    ? "this machine at "
                                    : "",
                            source.text(),
                            byPassword() ? key : "key " + Clean.line(name, 60),
                            last);
        }
    }

    /** What a fix ends. Implementations are records, so that equal facts give equal remedies. */
    interface Ending {
        /** Returns those of the logins that work now and will not after the fix. */
        List<Login> among(List<Login> logins);

        /** Returns the policy key with the entry that keeps a login. */
        default Optional<String> entry(Login login) {
            String from = Policy.yaml(List.of(login.source().text()));
            return Optional.of(
                    login.byPassword()
                            ? "%s: [{user: %s, from: %s}]"
                                    .formatted(LoginExceptions.PASSWORD_KEY, Policy.yaml(login.user()), from)
                            : LoginExceptions.ROOT_KEY + ": " + from);
        }

        /** Returns a clause on how to keep a login that the log does not show. */
        default String hint() {
            return "; sshd.root_login_from and sshd.password_logins in the policy keep a login";
        }
    }

    /** Adds the query of the log to a fix. */
    static Remedy.Steps named(Remedy.Steps steps, Sshd sshd, Ending ending) {
        return steps.given(Change.Precondition.describes(ACCEPTED, new Naming(sshd, ending)));
    }

    private record Naming(Sshd sshd, Ending ending) implements Function<List<String>, Remedy> {
        @Override
        public Remedy apply(List<String> output) {
            Sections sections = Sections.parse(String.join("\n", output));
            List<Login> all = logins(sections);
            String since = sections.text("since").orElse("");
            List<Login> ended = ending.among(all).stream()
                    .sorted(Comparator.comparing(Login::last).reversed())
                    .toList();
            List<Change> lines =
                    new ArrayList<>(ended.stream().limit(SHOWN).map(this::line).toList());
            if (ended.size() > SHOWN) {
                lines.add(Change.Precondition.ends(
                                "%d further logins in use: journalctl -g ^Accepted".formatted(ended.size() - SHOWN), "")
                        .identifiedBy(Identity.of(
                                ended.stream().skip(SHOWN).map(Login::id).toList())));
            }
            Remedy.Steps steps = Remedy.steps(lines.toArray(Change[]::new));
            // A log that works has at least the login of this run.
            return steps.noting(
                    "%s%s",
                    all.isEmpty() || !since.matches("\\d{1,11}")
                            ? "the journal shows no SSH login, so the users are unknown"
                            : "the log of SSH logins reaches back to " + day(since),
                    ending.hint());
        }

        /** The runners of a CI job share a key, but not an address. */
        private Change line(Login login) {
            boolean isOwn = login.byPassword()
                    ? !sshd.login().byKey()
                            && login.user().equals(sshd.login().user())
                            && sshd.client()
                                    .filter(client -> client.isFrom(List.of(login.source())))
                                    .isPresent()
                    : sshd.login().key().equals(Optional.of(login.key()));
            return Change.Precondition.ends(
                            "a login in use: " + login.describe(sshd)
                                    + ending.entry(login)
                                            .map("; to keep it, add to the policy's "::concat)
                                            .orElse(""),
                            "")
                    .identifiedBy(new Identity(List.of(login.id()), /* byFirstWord= */ false, isOwn));
        }
    }

    private static List<Login> logins(Sections sections) {
        return sections.text("logins")
                .orElse("")
                .lines()
                .filter(line -> line.matches(ROW))
                .map(line -> line.split("\t"))
                .flatMap(row ->
                        Cidr.parse(row[1]).map(source -> new Login(row[0], source, row[2], day(row[3]))).stream())
                .toList();
    }

    private static LocalDate day(String seconds) {
        return LocalDate.ofInstant(Instant.ofEpochSecond(Long.parseLong(seconds)), ZoneOffset.UTC);
    }
}
