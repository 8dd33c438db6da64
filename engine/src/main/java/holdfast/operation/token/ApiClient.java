package holdfast.operation.token;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Connects from this machine to one address of an API, one layer at a time. It uses no proxy and follows no redirect.
 *
 * @param host the name that the certificate must have
 * @param timeout for connecting, and for everything that follows on one connection
 */
record ApiClient(String host, InetAddress address, int port, Duration timeout) {

    /** Opens a TCP connection that is closed after the timeout, however slowly the server sends. */
    @SuppressWarnings("FutureReturnValueIgnored")
    Socket connect() throws IOException {
        Socket socket = new Socket(Proxy.NO_PROXY);
        try {
            socket.connect(new InetSocketAddress(address, port), (int) timeout.toMillis());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> {
                    try {
                        socket.close();
                    } catch (IOException e) {
                        // The connection has already ended.
                    }
                });
        return socket;
    }

    /** Returns the certificate that the server presents, and aborts the handshake. */
    X509Certificate certificate() throws IOException {
        List<X509Certificate> presented = new ArrayList<>();
        TrustManager rejecting = new X509TrustManager() {
            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
                presented.add(chain[0]);
                throw new CertificateException("the certificate is only being read");
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
                throw new CertificateException("this is not a server");
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        };
        try {
            handshake(context(rejecting), /* checkName= */ false).close();
        } catch (IOException e) {
            if (presented.isEmpty()) {
                throw e;
            }
        }
        return presented.getFirst();
    }

    /** Trusts only this certificate, so that its name can be tested apart from its CA. Not for secrets. */
    static SSLContext pinned(X509Certificate certificate) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry("server", certificate);
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return context(factory.getTrustManagers());
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private static SSLContext context(TrustManager... managers) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    SSLSocket handshake(SSLContext trust, boolean checkName) throws IOException {
        SSLSocket socket = (SSLSocket) trust.getSocketFactory().createSocket(connect(), host, port, true);
        try {
            if (checkName) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
            }
            socket.startHandshake();
            // A resumed session would skip the checks of the next connection.
            socket.getSession().invalidate();
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Returns the head of the response to a GET request.
     *
     * @param headers additional lines, each with its line ending
     */
    String get(SSLSocket socket, String path, String headers) throws IOException {
        socket.getOutputStream()
                .write("GET /api2/json%s HTTP/1.1\r\nHost: %s:%d\r\nConnection: close\r\n%s\r\n"
                        .formatted(path, host.contains(":") ? "[" + host + "]" : host, port, headers)
                        .getBytes(ISO_8859_1));
        InputStream in = socket.getInputStream();
        StringBuilder head = new StringBuilder();
        while (head.length() < 16_384 && head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0) {
                break;
            }
            head.append((char) next);
        }
        return head.toString();
    }
}
