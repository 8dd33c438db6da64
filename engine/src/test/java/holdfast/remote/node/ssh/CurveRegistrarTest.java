package holdfast.remote.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class CurveRegistrarTest {

    private static final byte[] MESSAGE = {1, 2, 3};

    private final CurveRegistrar registrar = new CurveRegistrar();
    private final Provider provider = registrar.getSecurityProvider();

    @Test
    void signatureEqualsThatOfTheJdk() throws GeneralSecurityException {
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519", "SunEC").generateKeyPair();
        byte[] expected = sign(Signature.getInstance("Ed25519", "SunEC"), pair);
        assertThat(sign(Signature.getInstance("EdDSA", provider), pair)).isEqualTo(expected);
        assertThat(verifies(pair.getPublic(), MESSAGE, expected)).isTrue();
    }

    @Test
    void otherKeyMessageOrSignatureIsRejected() throws GeneralSecurityException {
        KeyPairGenerator keys = KeyPairGenerator.getInstance("Ed25519", provider);
        KeyPair pair = keys.generateKeyPair();
        byte[] signature = sign(Signature.getInstance("Ed25519", provider), pair);
        assertThat(verifies(pair.getPublic(), MESSAGE, signature)).isTrue();
        assertThat(verifies(keys.generateKeyPair().getPublic(), MESSAGE, signature))
                .isFalse();
        assertThat(verifies(pair.getPublic(), new byte[] {1, 2, 4}, signature)).isFalse();
        for (int length : new int[] {0, 63, 65}) {
            assertThat(verifies(pair.getPublic(), MESSAGE, Arrays.copyOf(signature, length)))
                    .isFalse();
        }
        signature[5] ^= 1;
        assertThat(verifies(pair.getPublic(), MESSAGE, signature)).isFalse();
    }

    @Test
    void keyOfAnotherCurveIsInvalid() throws GeneralSecurityException {
        for (String curve : new String[] {"Ed448", "X25519"}) {
            PublicKey key = KeyPairGenerator.getInstance(curve, "SunEC")
                    .generateKeyPair()
                    .getPublic();
            assertThatThrownBy(() -> verifies(key, MESSAGE, new byte[64])).isInstanceOf(InvalidKeyException.class);
        }
    }

    @Test
    void otherAlgorithmsAreLeftToTheJdk() {
        assertThat(registrar.isKeyAgreementSupported("X25519")).isTrue();
        assertThat(registrar.isKeyFactorySupported("RSA")).isFalse();
    }

    private static byte[] sign(Signature signer, KeyPair pair) throws GeneralSecurityException {
        signer.initSign(pair.getPrivate());
        signer.update(MESSAGE);
        return signer.sign();
    }

    private boolean verifies(PublicKey key, byte[] message, byte[] signature) throws GeneralSecurityException {
        Signature verifier = Signature.getInstance("EdDSA", provider);
        verifier.initVerify(key);
        verifier.update(message);
        return verifier.verify(signature);
    }
}
