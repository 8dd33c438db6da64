package holdfast.remote.node.ssh;

import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SignatureSpi;
import org.apache.sshd.common.util.security.eddsa.generic.EdDSAUtils;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;

/** Adapts BouncyCastle's signer to the JDK's interface. BouncyCastle's own adapter loads its complete provider. */
final class Ed25519Signature extends SignatureSpi {

    private final Ed25519Signer signer = new Ed25519Signer();

    @Override
    protected void engineInitVerify(PublicKey key) throws InvalidKeyException {
        try {
            signer.init(/* forSigning= */ false, new Ed25519PublicKeyParameters(EdDSAUtils.getBytes(key)));
        } catch (IllegalArgumentException e) {
            throw new InvalidKeyException("not a valid Ed25519 public key", e);
        }
    }

    @Override
    protected void engineInitSign(PrivateKey key) throws InvalidKeyException {
        signer.init(/* forSigning= */ true, new Ed25519PrivateKeyParameters(EdDSAUtils.getBytes(key)));
    }

    @Override
    protected void engineUpdate(byte data) {
        signer.update(data);
    }

    @Override
    protected void engineUpdate(byte[] data, int offset, int length) {
        signer.update(data, offset, length);
    }

    @Override
    protected byte[] engineSign() {
        return signer.generateSignature();
    }

    @Override
    protected boolean engineVerify(byte[] signature) {
        return signer.verifySignature(signature);
    }

    @Override
    @Deprecated
    protected void engineSetParameter(String name, Object value) {
        throw new InvalidParameterException("Ed25519 has no parameters");
    }

    @Override
    @Deprecated
    protected Object engineGetParameter(String name) {
        throw new InvalidParameterException("Ed25519 has no parameters");
    }
}
