package holdfast.checks.sshd;

import holdfast.base.text.Cidr;
import holdfast.model.accounts.NodeUse;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The probes of sshd's log. */
public final class RecentLogins {
    /** The sources whose authorized key PermitRootLogin has refused within a week. */
    static final Probe<Refused> REFUSED = Probe.command(
                    "sshd.refused-keys",
                    Perl.command(NodeUse.LOGINS, "refused", "7", "5"),
                    Duration.ofSeconds(15),
                    output -> refused(Sections.parse(output.stdout()).finished()))
            .withSources("Refused root logins: `journalctl` for sshd");

    /** The successful logins, which {@code init} offers to keep. */
    public static final Probe<Accepted> ACCEPTED = Probe.command(
            "sshd.accepted-logins",
            NodeUse.ACCEPTED,
            Duration.ofSeconds(40),
            output -> accepted(Sections.parse(output.stdout()).finished()));

    private RecentLogins() {}

    record Refused(List<Cidr> sources, boolean endedEarly) {}

    private static Refused refused(Sections sections) {
        return new Refused(
                sections.required("logins")
                        .lines()
                        .flatMap(line -> Cidr.parse(line).stream())
                        .toList(),
                NodeUse.Search.of(sections) == NodeUse.Search.ENDED_EARLY);
    }

    /**
     * The latest login of one kind.
     *
     * @param key the fingerprint, {@code password}, or {@code -} for another method
     * @param sinceFirst the time since the first login of this kind; empty if the log was not read completely
     */
    public record Login(String user, Cidr source, String key, LocalDate last, Optional<Duration> sinceFirst) {
        public Login(String user, Cidr source, String key, LocalDate last) {
            this(user, source, key, last, Optional.empty());
        }

        public boolean byPassword() {
            return key.equals("password");
        }
    }

    private record Age(
            String user,
            String address,
            String method,
            @FieldSyntax("\\d{1,11}") Duration sinceFirst) {}

    /** The successful logins. If the search ended early, older ones can be missing. */
    public record Accepted(List<Login> logins, boolean endedEarly) {
        public static final Accepted NONE = new Accepted(List.of(), false);

        public Accepted only(Predicate<Login> isKept) {
            return new Accepted(logins.stream().filter(isKept).toList(), endedEarly);
        }
    }

    private static Accepted accepted(Sections sections) {
        return new Accepted(logins(sections), NodeUse.Search.of(sections) == NodeUse.Search.ENDED_EARLY);
    }

    private static List<Login> logins(Sections sections) {
        Map<List<Object>, Duration> ages = new HashMap<>();
        for (Age age :
                RowFormat.tabs(Age.class).recognized(sections.text("ages").orElse(""))) {
            Cidr.parse(age.address())
                    .ifPresent(source -> ages.put(List.of(age.user(), source, age.method()), age.sinceFirst()));
        }
        List<Login> logins = new ArrayList<>();
        for (var client : NodeUse.logins(sections)) {
            String user = client.path().user();
            String method = client.path().method();
            Optional<Duration> age = Optional.ofNullable(ages.get(List.of(user, client.from(), method)));
            logins.add(new Login(user, client.from(), method, client.last().orElseThrow(), age));
        }
        return List.copyOf(logins);
    }
}
