package holdfast.output.notify;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/**
 * A real mail server on loopback that stores the mail it accepts. It offers STARTTLS on one port and TLS on another.
 */
final class Exim implements AutoCloseable {

    static final String USER = "ops@example.com";
    static final String PASSWORD = "geheim: Tür 7";

    private final Path directory;
    private final Process server;
    private final Path log;
    final int port;
    final int tlsPort;

    /**
     * Starts the server.
     *
     * @param keys a PKCS #12 file with one entry and the password "changeit"
     */
    Exim(Path directory, Path keys) throws Exception {
        this.directory = directory;
        this.log = directory.resolve("exim.out");
        KeyStore store = KeyStore.getInstance(keys.toFile(), "changeit".toCharArray());
        String alias = store.aliases().nextElement();
        pem("cert.pem", "CERTIFICATE", store.getCertificate(alias).getEncoded());
        pem(
                "key.pem",
                "PRIVATE KEY",
                store.getKey(alias, "changeit".toCharArray()).getEncoded());
        port = free();
        tlsPort = free();
        for (String name : List.of("spool", "box", "log")) {
            Files.setPosixFilePermissions(
                    Files.createDirectories(directory.resolve(name)), PosixFilePermissions.fromString("rwxrwxrwx"));
        }
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path config = Files.writeString(directory.resolve("exim.conf"), """
                primary_hostname = mail.example.com
                domainlist local_domains = example.com
                spool_directory = DIR/spool
                log_file_path = DIR/log/%slog
                pid_file_path = DIR/spool/exim.pid
                tls_certificate = DIR/cert.pem
                tls_privatekey = DIR/key.pem
                tls_advertise_hosts = *
                tls_on_connect_ports = TLSPORT
                auth_advertise_hosts = ${if eq{$tls_in_cipher}{}{}{*}}
                acl_smtp_rcpt = rcpt
                acl_smtp_data = accept
                keep_environment =
                begin acl
                rcpt:
                  deny message = no such user here
                       local_parts = nobody
                  accept
                begin routers
                all:
                  driver = accept
                  transport = keep
                begin transports
                keep:
                  driver = appendfile
                  file = DIR/box/mail
                  user = Debian-exim
                  return_path_add
                begin authenticators
                plain:
                  driver = plaintext
                  public_name = PLAIN
                  server_prompts = :
                  server_condition = ${if and{{eq{$auth2}{ops@example.com}}{eq{$auth3}{geheim: Tür 7}}}}
                  server_set_id = $auth2
                """.replace("DIR", directory.toString())
                .replace("TLSPORT", Integer.toString(tlsPort)));
        Files.setPosixFilePermissions(config, PosixFilePermissions.fromString("rw-r--r--"));
        server = new ProcessBuilder(
                        "/usr/sbin/exim4",
                        "-C",
                        config.toString(),
                        "-bdf",
                        "-oX",
                        "<; [127.0.0.1]:%d ; [127.0.0.1]:%d".formatted(port, tlsPort))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        for (int i = 0; !listens(); i++) {
            assertThat(i).as("%s", Files.readString(log)).isLessThan(200);
            Thread.sleep(50);
        }
    }

    private void pem(String name, String kind, byte[] content) throws IOException {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        Files.writeString(
                directory.resolve(name), "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(kind, body, kind));
    }

    private static int free() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private boolean listens() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 200);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Waits for the given number of messages and returns the mailbox. */
    String mail(int messages) throws Exception {
        Path box = directory.resolve("box/mail");
        long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (System.nanoTime() < end) {
            String text = Files.exists(box) ? Files.readString(box, StandardCharsets.ISO_8859_1) : "";
            if (text.lines().filter(line -> line.startsWith("Subject: ")).count() >= messages) {
                return text;
            }
            Thread.sleep(50);
        }
        throw new AssertionError(
                "no mail was received: " + Files.readString(log) + log("main") + log("reject") + log("panic"));
    }

    private String log(String name) throws IOException {
        Path file = directory.resolve("log/" + name + "log");
        return Files.exists(file) ? Files.readString(file) : "";
    }

    @Override
    public void close() {
        server.descendants().forEach(ProcessHandle::destroyForcibly);
        server.destroyForcibly();
    }
}
