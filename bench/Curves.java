import java.lang.management.ManagementFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.util.concurrent.Callable;
import javax.crypto.KeyAgreement;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** What the arithmetic of one login takes, by the JDK and by BouncyCastle: a key exchange, and a signature made and verified. */
public final class Curves {

    private static final int TIMES = 500;

    private Curves() {}

    public static void main(String[] args) throws Exception {
        SecureRandom random = new SecureRandom();
        byte[] text = new byte[200];
        KeyPairGenerator exchange = KeyPairGenerator.getInstance("X25519");
        KeyPair server = exchange.generateKeyPair();
        KeyPair login = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        byte[] seed = new byte[32];
        byte[] theirs = new byte[32];
        byte[] signer = new byte[32];
        random.nextBytes(seed);
        X25519.generatePublicKey(seed, 0, theirs, 0);
        Ed25519.generatePublicKey(seed, 0, signer, 0);

        measure("X25519, JDK", () -> {
            KeyAgreement agreement = KeyAgreement.getInstance("X25519");
            agreement.init(exchange.generateKeyPair().getPrivate());
            agreement.doPhase(server.getPublic(), true);
            return agreement.generateSecret().length == 32;
        });
        measure("X25519, BouncyCastle", () -> {
            byte[] secret = new byte[32];
            X25519.generatePrivateKey(random, secret);
            X25519.generatePublicKey(secret, 0, new byte[32], 0);
            return X25519.calculateAgreement(secret, 0, theirs, 0, new byte[32], 0);
        });
        measure("Ed25519, JDK", () -> {
            Signature signature = Signature.getInstance("Ed25519");
            signature.initSign(login.getPrivate());
            signature.update(text);
            byte[] made = signature.sign();
            signature.initVerify(login.getPublic());
            signature.update(text);
            return signature.verify(made);
        });
        measure("Ed25519, BouncyCastle", () -> {
            byte[] made = new byte[64];
            Ed25519.sign(seed, 0, text, 0, text.length, made, 0);
            return Ed25519.verify(made, 0, signer, 0, text, 0, text.length);
        });
    }

    /** The second half counts: by then it is compiled. */
    private static void measure(String name, Callable<Boolean> work) throws Exception {
        long start = 0;
        for (int i = -TIMES; i < TIMES; i++) {
            if (i == 0) {
                start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            }
            if (!work.call()) {
                throw new IllegalStateException(name + " failed");
            }
        }
        long took = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
        System.out.printf("  %6.2f ms  %s%n", took / 1e6 / TIMES, name);
    }
}
