package holdfast.operation.operator;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Cidr;
import holdfast.model.accounts.AccessPath;
import holdfast.operation.operator.OperatorSession.Kind;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SessionTraceTest {
    private static final String KEY = "SHA256:h5mHGAne2do52poiIDeudFcUr7TgP3s2K8OLYgD/CRQ";
    private static final String AUTHORITY = "SHA256:IUv88GY5xT/bv/v+G4UtKpK0kUI9/VMOP4xkyuXWTOM";
    private static final Map<String, String> MEMBERS = Map.of("10.0.0.1", "pve1", "10.0.0.2", "pve2");

    /** Traces a process on pve1. Each host has its rows of the section "sessions". */
    private static OperatorSession trace(Map<String, String> rows) {
        return new SessionTrace(
                        (host, command) -> Optional.ofNullable(rows.get(host))
                                .map("#: sessions\n%s\n#= 0\n#: accounts\nroot\n#= 0\n"::formatted),
                        (host, address) -> Optional.ofNullable(MEMBERS.get(address.shortest())),
                        address -> address.isLoopback() || MEMBERS.containsKey(address.shortest()))
                .ofProcess("pve1", 100);
    }

    private static String ssh(String source, int port, String method, String rest) {
        return "ssh\tops\t%1$s %2$d 10.0.0.1 22\tAccepted %3$s for ops from %1$s port %2$d ssh2%4$s"
                .formatted(source, port, method, rest);
    }

    private static String withKey(String source, int port) {
        return ssh(source, port, "publickey", ": ED25519 " + KEY);
    }

    @Test
    void sshSessionHasItsAddressAndKey() {
        OperatorSession session = trace(Map.of("pve1", withKey("198.51.100.7", 40_000)));

        assertThat(session.kind()).isEqualTo(Kind.SSH);
        assertThat(session.source()).isEqualTo(Cidr.parse("198.51.100.7"));
        assertThat(session.login()).contains(AccessPath.login("ops", KEY));
        assertThat(session.accounts()).containsExactly("root");
    }

    @Test
    void promptCountsAsPasswordAndCertificateAsItsAuthority() {
        String prompt = ssh("198.51.100.7", 1, "keyboard-interactive/pam", "");
        String certificate = ssh(
                "198.51.100.7",
                1,
                "publickey",
                ": ED25519-CERT %s ID me (serial 1) CA RSA %s".formatted(KEY, AUTHORITY));

        assertThat(trace(Map.of("pve1", prompt)).login()).contains(AccessPath.login("ops", AccessPath.PASSWORD));
        assertThat(trace(Map.of("pve1", certificate)).key()).contains(AUTHORITY);
    }

    @Test
    void loginOfEarlierProcessWithTheSamePidIsIgnored() {
        String row =
                "ssh\tops\t198.51.100.7 40000 10.0.0.1 22\tAccepted publickey for backup from 192.0.2.9 port 50000 ssh2: RSA "
                        + KEY;

        OperatorSession session = trace(Map.of("pve1", row));

        assertThat(session.source()).isEqualTo(Cidr.parse("198.51.100.7"));
        assertThat(session.key()).isEmpty();
    }

    @Test
    void loginFromMemberIsFollowedToItsWebShell() {
        OperatorSession session = trace(Map.of("pve1", withKey("10.0.0.2", 1), "pve2", "web\t::ffff:198.51.100.7"));

        assertThat(session.kind()).isEqualTo(Kind.WEB_SHELL);
        assertThat(session.source()).isEqualTo(Cidr.parse("198.51.100.7"));
        assertThat(session.key()).isEmpty();
    }

    @Test
    void addressOfMemberOrLoopbackIsNeverTheOperators() {
        assertThat(trace(Map.of("pve1", withKey("10.0.0.2", 1))).kind()).isEqualTo(Kind.UNKNOWN);
        assertThat(trace(Map.of("pve1", withKey("127.0.0.1", 1))).kind()).isEqualTo(Kind.UNKNOWN);
        assertThat(trace(Map.of("pve1", withKey("10.0.0.1", 1))).kind()).isEqualTo(Kind.UNKNOWN);
        assertThat(trace(Map.of("pve1", "web\t::ffff:127.0.0.1")).source()).isEmpty();
    }

    @Test
    void tmuxClientsMustAgree() {
        String own = withKey("198.51.100.7", 1);

        assertThat(trace(Map.of("pve1", own + "\n" + withKey("198.51.100.7", 2)))
                        .kind())
                .isEqualTo(Kind.SSH);
        assertThat(trace(Map.of("pve1", own + "\n" + withKey("192.0.2.9", 2))).kind())
                .isEqualTo(Kind.UNKNOWN);
        assertThat(trace(Map.of("pve1", "")).kind()).isEqualTo(Kind.UNKNOWN);
    }

    @Test
    void ipv6ComputerIsItsEntireSubnet() {
        assertThat(trace(Map.of("pve1", withKey("2001:db8:1:2:a:b:c:d", 1))).computer())
                .isEqualTo(Cidr.parse("2001:db8:1:2::/64"));
    }
}
