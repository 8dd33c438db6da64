package holdfast.remote.node.ssh;

import java.security.Provider;
import java.util.List;
import java.util.Optional;
import org.apache.sshd.common.Service;
import org.apache.sshd.common.util.security.AbstractSecurityProviderRegistrar;
import org.apache.sshd.common.util.security.SecurityUtils;
import org.apache.sshd.common.util.security.bouncycastle.BouncyCastleSecurityProviderRegistrar;
import org.apache.sshd.common.util.security.eddsa.bouncycastle.BouncyCastleEdDSASupport;
import org.apache.sshd.common.util.security.eddsa.generic.EdDSASupport;
import org.jspecify.annotations.Nullable;

/**
 * Gives MINA BouncyCastle's Ed25519 and X25519 without BouncyCastle's provider, which loads hundreds of classes to list
 * its other algorithms. Those come from the JDK. Public because MINA instantiates it by name.
 */
public final class CurveRegistrar extends AbstractSecurityProviderRegistrar {

    private static final String NAME = "HoldfastCurves";

    private final Provider provider = new Curves();

    public CurveRegistrar() {
        super(NAME);
    }

    /** Selects this registrar. After MINA's first use of an algorithm, it has no effect. */
    static void select() {
        System.getProperties().putIfAbsent(SecurityUtils.SECURITY_PROVIDER_REGISTRARS, CurveRegistrar.class.getName());
    }

    /** Adds BouncyCastle's complete provider, for the algorithms that MINA has not used yet. */
    static void addCompleteProvider() {
        // This query first registers the selected registrar, which therefore keeps its precedence.
        if (!SecurityUtils.isBouncyCastleRegistered()) {
            SecurityUtils.registerSecurityProvider(new BouncyCastleSecurityProviderRegistrar());
        }
    }

    @Override
    public boolean isSupported() {
        return true;
    }

    @Override
    public boolean isSecurityEntitySupported(Class<?> type, String algorithm) {
        return provider.getService(type.getSimpleName(), algorithm) != null;
    }

    @Override
    public boolean isNamedProviderUsed() {
        return false;
    }

    @Override
    public Provider getSecurityProvider() {
        return provider;
    }

    @Override
    public Optional<EdDSASupport<?, ?>> getEdDSASupport() {
        return Optional.of(new BouncyCastleEdDSASupport());
    }

    private static final class Curves extends Provider {

        private static final long serialVersionUID = 1L;

        Curves() {
            super(NAME, "1", "Ed25519 and X25519 from BouncyCastle");
            add("KeyAgreement", "X25519");
            for (String algorithm : List.of("Ed25519", "EdDSA", "X25519")) {
                add("KeyFactory", algorithm);
                add("KeyPairGenerator", algorithm);
            }
            putService(
                    new Service(
                            this, "Signature", "Ed25519", Ed25519Signature.class.getName(), List.of("EdDSA"), null) {
                        @Override
                        public Object newInstance(@Nullable Object parameter) {
                            return new Ed25519Signature();
                        }
                    });
        }

        private void add(String type, String algorithm) {
            String implementation = "org.bouncycastle.jcajce.provider.asymmetric.edec." + type + "Spi$" + algorithm;
            putService(new Service(this, type, algorithm, implementation, null, null));
        }
    }
}
