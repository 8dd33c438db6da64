package holdfast.checks.sshd;

import holdfast.base.text.Cidr;
import holdfast.model.accounts.NodeUse;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;

/** The probes of sshd's log. */
public final class RecentLogins {
    /** The sources whose authorized key PermitRootLogin has refused within a week. */
    static final Probe<List<Cidr>> REFUSED = Probe.command(
            "sshd.refused-keys",
            Perl.command(NodeUse.LOGINS, "refused", "7", "2"),
            Duration.ofSeconds(10),
            output -> Sections.parse(output.stdout())
                    .finished()
                    .required("logins")
                    .lines()
                    .flatMap(line -> Cidr.parse(line).stream())
                    .toList());

    /** The successful logins, which {@code init} offers to keep. */
    public static final Probe<List<Login>> ACCEPTED = Probe.command(
            "sshd.accepted-logins",
            NodeUse.ACCEPTED,
            Duration.ofSeconds(20),
            output -> logins(Sections.parse(output.stdout()).finished()));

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
    }

    private static List<Login> logins(Sections sections) {
        return NodeUse.logins(sections).stream()
                .map(client -> new Login(
                        client.path().user(),
                        client.from(),
                        client.path().method(),
                        client.last().orElseThrow()))
                .toList();
    }
}
