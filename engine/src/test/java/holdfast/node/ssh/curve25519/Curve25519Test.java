package holdfast.node.ssh.curve25519;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.EdECPublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Random;
import javax.crypto.KeyAgreement;
import org.apache.sshd.common.kex.AbstractDH;
import org.apache.sshd.common.kex.MontgomeryCurve;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;
import org.junit.jupiter.api.Test;

/** Java's own implementation is the judge. */
final class Curve25519Test {

    private final Ed25519Support support = new Ed25519Support();

    private static byte[] bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void signaturesAndKeysAreJavas() {
        Property.tries(100).forAll(Gen.longs(), seed -> {
            Random random = new Random(seed);
            EdECPrivateKey secret = support.generateEDDSAPrivateKey(bytes(random, 32));
            EdECPublicKey known = support.recoverEDDSAPublicKey(secret);
            byte[] message = bytes(random, random.nextInt(300));
            KeyFactory java = KeyFactory.getInstance("Ed25519");
            PublicKey theirs = java.generatePublic(new X509EncodedKeySpec(known.getEncoded()));
            assertThat(theirs.getEncoded()).isEqualTo(known.getEncoded());
            assertThat(((EdECPublicKey) theirs).getPoint().getY())
                    .isEqualTo(known.getPoint().getY());
            assertThat(((EdECPublicKey) theirs).getPoint().isXOdd())
                    .isEqualTo(known.getPoint().isXOdd());
            assertThat(support.compareEDDSAPPublicKeys(known, theirs)).isTrue();

            Ed25519Signature ours = new Ed25519Signature();
            ours.initSigner(null, secret);
            ours.update(null, message, 0, message.length);
            byte[] signature = ours.sign(null);
            Signature judge = Signature.getInstance("Ed25519");
            judge.initVerify(theirs);
            judge.update(message);
            assertThat(judge.verify(signature)).isTrue();

            judge.initSign(java.generatePrivate(new PKCS8EncodedKeySpec(secret.getEncoded())));
            judge.update(message);
            byte[] javas = judge.sign();
            assertThat(verified(theirs, message, javas)).isTrue();
            ByteArrayBuffer wrapped = new ByteArrayBuffer();
            wrapped.putString("ssh-ed25519");
            wrapped.putBytes(javas);
            assertThat(verified(known, message, wrapped.getCompactData())).isTrue();

            byte[] broken = javas.clone();
            broken[random.nextInt(broken.length)] ^= (byte) (1 << random.nextInt(8));
            assertThat(verified(known, message, broken)).isFalse();
            assertThat(verified(known, Arrays.copyOf(message, message.length + 1), javas))
                    .isFalse();
            assertThat(verified(known, message, bytes(random, random.nextInt(120))))
                    .isFalse();
        });
    }

    private static boolean verified(PublicKey key, byte[] message, byte[] signature) throws InvalidKeyException {
        Ed25519Signature ours = new Ed25519Signature();
        ours.initVerifier(null, key);
        ours.update(null, message, 0, message.length);
        return ours.verify(null, signature);
    }

    @Test
    void whatIsNoKeyIsRefused() {
        assertThatThrownBy(() -> support.generateEDDSAPublicKey(new byte[31])).isInstanceOf(InvalidKeyException.class);
        byte[] beyondTheField = new byte[32];
        Arrays.fill(beyondTheField, (byte) 0xff);
        assertThatThrownBy(() -> support.generateEDDSAPublicKey(beyondTheField))
                .isInstanceOf(InvalidKeyException.class);
        assertThatThrownBy(() -> support.generateEDDSAPrivateKey(new byte[33])).isInstanceOf(InvalidKeyException.class);
    }

    @Test
    void bothSidesOfAnExchangeAgree() {
        Property.tries(50).forAll(Gen.booleans(), hybrid -> {
            AbstractDH ours = (hybrid ? X25519Exchange.MLKEM768 : X25519Exchange.PLAIN).create();
            KeyPair theirs = KeyPairGenerator.getInstance("X25519").generateKeyPair();
            byte[] point = ours.getE();
            ours.setF(MontgomeryCurve.x25519.encode(theirs.getPublic()));
            KeyAgreement java = KeyAgreement.getInstance("X25519");
            java.init(theirs.getPrivate());
            java.doPhase(MontgomeryCurve.x25519.decode(point), true);
            byte[] secret = java.generateSecret();
            assertThat(ours.getK()).isEqualTo(hybrid ? secret : AbstractDH.stripLeadingZeroes(secret));
        });
    }

    @Test
    void aPointThatLeadsToNothingIsRefused() throws Exception {
        for (byte[] point : new byte[][] {new byte[32], new byte[31], new byte[0]}) {
            AbstractDH ours = X25519Exchange.PLAIN.create();
            ours.getE();
            ours.setF(point);
            assertThatThrownBy(ours::getK)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("no point");
        }
    }
}
