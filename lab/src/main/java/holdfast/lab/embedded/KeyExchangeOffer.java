package holdfast.lab.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.sshd.common.NamedResource;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.session.SessionListener;

/**
 * The algorithms that a simulated node offers in a key exchange: those of a hardened OpenSSH, plus the MACs in
 * {@code /state/weak-macs} until a drop-in removes them.
 */
record KeyExchangeOffer(NodeDirectory tree) implements SessionListener {

    private static final List<String> MACS = List.of("hmac-sha2-256-etm@openssh.com", "hmac-sha2-512-etm@openssh.com");

    @Override
    public void sessionCreated(Session session) {
        session.setKeyExchangeFactories(
                only(session.getKeyExchangeFactories(), "curve25519-sha256", "diffie-hellman-group18-sha512"));
        session.setCipherFactories(only(session.getCipherFactories(), "aes256-gcm@openssh.com", "aes256-ctr"));
        session.setMacFactories(only(
                session.getMacFactories(),
                Stream.concat(MACS.stream(), weak().stream()).toArray(String[]::new)));
    }

    private static <T extends NamedResource> List<T> only(List<T> factories, String... names) {
        return factories.stream()
                .filter(factory -> List.of(names).contains(factory.getName()))
                .toList();
    }

    private List<String> weak() {
        try {
            Path weak = tree.at("/state/weak-macs");
            if (!Files.exists(weak)) {
                return List.of();
            }
            String names = Files.readString(weak).strip();
            Path dropIn = tree.at("/etc/ssh/sshd_config.d/00-holdfast-crypto.conf");
            return Files.exists(dropIn) && Files.readString(dropIn).contains("MACs -" + names)
                    ? List.of()
                    : List.of(names.split(","));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
