package holdfast.remote.node.ssh;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.security.PublicKey;
import java.util.Iterator;
import java.util.List;
import org.apache.sshd.client.auth.pubkey.PublicKeyIdentity;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKey;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.digest.BuiltinDigests;
import org.apache.sshd.common.signature.SignatureFactoriesManager;
import org.apache.sshd.common.util.buffer.Buffer;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;

/**
 * MINA's public key authentication with our list of keys. Signing runs outside MINA's small thread pool, since it may
 * wait for a passphrase or a touch of a security key.
 */
final class PublicKeyLogin extends UserAuthPublicKey {

    static final UserAuthPublicKeyFactory FACTORY = new UserAuthPublicKeyFactory() {
        @Override
        public UserAuthPublicKey createUserAuth(ClientSession session) {
            return new PublicKeyLogin(ConnectionContext.of(session));
        }
    };

    private final ConnectionContext context;

    private PublicKeyLogin(ConnectionContext context) {
        super(Identity.SIGNATURES);
        this.context = context;
    }

    @Override
    protected Iterator<PublicKeyIdentity> createPublicKeyIterator(
            ClientSession session, SignatureFactoriesManager manager) {
        return List.<PublicKeyIdentity>copyOf(context.identities).iterator();
    }

    /** Agent-only keys, such as {@code sk-ssh-ed25519@openssh.com}, use their type as the signature algorithm. */
    @Override
    protected String getDefaultSignatureAlgorithm(
            ClientSession session,
            String service,
            PublicKeyIdentity identity,
            java.security.KeyPair pair,
            String keyType) {
        return keyType.startsWith("sk-") ? keyType : "";
    }

    @Override
    protected boolean sendAuthDataRequest(ClientSession session, String service) throws Exception {
        boolean sent = super.sendAuthDataRequest(session, service);
        if (sent && current instanceof Identity identity) {
            context.offers(identity);
        }
        return sent;
    }

    @Override
    protected boolean processAuthDataRequest(ClientSession session, String service, Buffer buffer) {
        Buffer response = new ByteArrayBuffer(buffer.getCompactData());
        Thread.ofVirtual().name("ssh-sign").start(() -> {
            try {
                super.processAuthDataRequest(session, service, response);
            } catch (Exception e) {
                String key = current instanceof Identity identity ? identity.name() : "the key";
                context.abortReason(
                        e instanceof KeyFile.Unusable unusable
                                ? unusable.why()
                                : "signing with %s failed: %s"
                                        .formatted(key, Clean.line(String.valueOf(e.getMessage()), TextSize.VALUE)));
                session.close(true);
            }
        });
        return true;
    }

    @Override
    protected byte[] appendSignature(
            ClientSession session,
            String service,
            String name,
            String username,
            String algorithm,
            PublicKey key,
            @org.jspecify.annotations.Nullable PublicKey serverKey,
            Buffer buffer)
            throws Exception {
        if (!(current instanceof Identity identity)) {
            throw new IllegalStateException("unexpected identity type");
        }
        ByteArrayBuffer data = new ByteArrayBuffer();
        data.putBytes(session.getSessionId());
        data.putByte(SshConstants.SSH_MSG_USERAUTH_REQUEST);
        data.putString(username);
        data.putString(service);
        data.putString(name);
        data.putBoolean(true);
        data.putString(algorithm);
        data.putPublicKey(key);
        if (serverKey != null) {
            data.putPublicKey(serverKey);
        }
        byte[] contents = data.getCompactData();
        byte[] signature =
                context.authentication.pausedWhile(() -> identity.signer().sign(session, algorithm, contents));
        String made = Blobs.typeOf(signature);
        if (!made.equals(KeyUtils.getSignatureAlgorithm(algorithm, key))) {
            throw new IllegalStateException("unexpected signature type %s".formatted(made));
        }
        context.signs(KeyUtils.getFingerPrint(BuiltinDigests.sha256, key));
        buffer.putBytes(signature);
        return signature;
    }
}
