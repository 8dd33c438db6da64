package holdfast.output.notify;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** The certificates that are trusted for notification servers. */
public final class TlsTrust {

    private static final Pattern WRONG_NAME = Pattern.compile("No (?:subject alternative|name matching)");
    private static final Pattern PLAIN_TEXT = Pattern.compile("(?i)unrecognized (?:SSL message|record version)");

    private TlsTrust() {}

    /**
     * Returns a context that trusts Java's default CAs and those in a file.
     *
     * @param file one or more PEM certificates
     * @throws NotifyException if the file cannot be read or contains no certificate
     */
    public static SSLContext with(Path file) throws NotifyException {
        List<X509Certificate> added = read(file);
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            int number = 0;
            for (X509Certificate known : defaultAuthorities()) {
                store.setCertificateEntry("java-" + number++, known);
            }
            for (Certificate certificate : added) {
                store.setCertificateEntry("added-" + number++, certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, factory.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot load Java's default trust store", e);
        }
    }

    /** Returns Java's default context. */
    public static SSLContext defaultContext() {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("cannot load Java's default trust store", e);
        }
    }

    /**
     * Explains why a TLS connection failed and what to do.
     *
     * @param withoutTls the advice for a port that does not begin with TLS
     */
    static String explain(SSLException problem, String withoutTls) {
        String reason = Clean.line(String.valueOf(problem.getMessage()), TextSize.VALUE);
        if (isCausedBy(problem, CertificateExpiredException.class)
                || isCausedBy(problem, CertificateNotYetValidException.class)) {
            return "the server's certificate has expired or is not valid yet; renew it, or correct this machine's clock";
        }
        if (isCausedBy(problem, CertPathBuilderException.class)) {
            return "the server's certificate is not trusted (not signed by a trusted CA); specify the CA with --notify-ca FILE";
        }
        // Java has no exception types of their own for a wrong name and for plain text.
        if (WRONG_NAME.matcher(reason).find()) {
            return "the server's certificate is for another host name (%s); use the certificate's name in the URL"
                    .formatted(reason);
        }
        if (isCausedBy(problem, CertificateException.class)) {
            return "the server's certificate is not trusted (%s); correct it, or specify the CA with --notify-ca FILE"
                    .formatted(reason);
        }
        if (PLAIN_TEXT.matcher(reason).find()) {
            return "the server does not begin with TLS on this port; " + withoutTls;
        }
        return "the TLS connection failed (%s); check the port, and that the server supports TLS 1.2 or later"
                .formatted(reason);
    }

    private static boolean isCausedBy(Throwable problem, Class<? extends Exception> kind) {
        for (Throwable cause = problem; cause != null; cause = cause.getCause()) {
            if (kind.isInstance(cause)) {
                return true;
            }
        }
        return false;
    }

    private static X509Certificate[] defaultAuthorities() throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        @Nullable KeyStore defaultStore = null;
        factory.init(defaultStore);
        for (TrustManager manager : factory.getTrustManagers()) {
            if (manager instanceof X509TrustManager trusted) {
                return trusted.getAcceptedIssuers();
            }
        }
        return new X509Certificate[0];
    }

    /** Returns the certificates in a file, which must have at least one. */
    public static List<X509Certificate> read(Path file) throws NotifyException {
        Collection<? extends Certificate> added;
        try (InputStream input = Files.newInputStream(file)) {
            added = CertificateFactory.getInstance("X.509").generateCertificates(input);
        } catch (IOException e) {
            throw new NotifyException(
                    "cannot read %s; specify a file that contains the CA certificate in PEM format", file);
        } catch (CertificateException e) {
            throw new NotifyException("%s contains no PEM certificate", file);
        }
        if (added.isEmpty()) {
            throw new NotifyException("%s contains no PEM certificate", file);
        }
        return added.stream().map(X509Certificate.class::cast).toList();
    }
}
