package holdfast.output.download;

import holdfast.base.text.AtomicFile;
import holdfast.base.text.Reasons;
import holdfast.model.vulnerability.DebianFeed;
import holdfast.model.vulnerability.VulnerabilityData;
import holdfast.remote.probe.Reading;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Downloads Debian's vulnerability data. A file is replaced only by complete and current data.
 *
 * @param base the address of the tracker's JSON, or of a directory with debsecan's files
 * @param variables the environment, for the proxy settings
 * @param limit the time for one file
 */
public record FeedDownload(URI base, Map<String, String> variables, Duration limit) {

    public static final String DEBIAN = "https://security-tracker.debian.org/tracker/data/json";

    /** The names of the files that this address supplies. */
    public List<String> files() {
        return FeedDirectory.isJson(base.getPath()) ? List.of(FeedDirectory.JSON) : releases();
    }

    private static List<String> releases() {
        return DebianFeed.RELEASES.keySet().stream().sorted().toList();
    }

    /** Returns why the download of one of the {@link #files} failed; empty if it succeeded. */
    public Optional<String> to(Path directory, String name, Instant now) throws InterruptedException {
        boolean isJson = name.equals(FeedDirectory.JSON);
        try {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            AtomicFile.replace(directory.resolve(name), temporary -> {
                fetch(isJson ? base : URI.create(base.toString().replaceFirst("/*$", "/") + name), temporary, now);
                validate(temporary, isJson ? releases() : List.of(name), !isJson);
                Files.setLastModifiedTime(temporary, FileTime.from(now));
            });
            return Optional.empty();
        } catch (IOException e) {
            if (e.getCause() instanceof InterruptedException interrupted) {
                throw interrupted;
            }
            return Optional.of(e instanceof ConnectException ? "cannot connect to the server or proxy" : Reasons.of(e));
        }
    }

    /** One release suffices, because the tracker drops a release at the end of its support. */
    private static void validate(Path file, List<String> codenames, boolean allowsDebsecan) throws IOException {
        String reason = "";
        for (String codename : codenames) {
            if (!(FeedDirectory.parse(file, codename, allowsDebsecan)
                    instanceof Reading.Unknown<DebianFeed>(var why))) {
                return;
            }
            reason = why;
        }
        throw new IOException("the response is invalid: " + reason);
    }

    private void fetch(URI address, Path file, Instant now) throws IOException {
        HttpClient client = client(address);
        HttpRequest request = HttpRequest.newBuilder(address)
                .header("Accept-Encoding", address.getPath().endsWith(FeedDirectory.JSON) ? "gzip" : "identity")
                .build();
        FutureTask<Path> transfer = new FutureTask<>(() -> {
            save(client.send(request, HttpResponse.BodyHandlers.ofInputStream()), file, now);
            return file;
        });
        Thread.ofVirtual().start(transfer);
        try {
            transfer.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new IOException(e);
        } catch (TimeoutException e) {
            throw new IOException("it took longer than %d s".formatted(limit.toSeconds()), e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException("the response is invalid", e);
        } finally {
            transfer.cancel(true);
            client.shutdownNow();
        }
    }

    private static void save(HttpResponse<InputStream> response, Path file, Instant now) throws IOException {
        try (InputStream in = response.body();
                OutputStream out = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
            if (response.statusCode() != 200) {
                throw new IOException("the server responded with status " + response.statusCode());
            }
            Optional<Instant> modified = response.headers()
                    .firstValue("Last-Modified")
                    .map(text -> DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
            if (modified.filter(time -> time.plus(VulnerabilityData.MAX_AGE).isBefore(now))
                    .isPresent()) {
                throw new IOException("the server's copy has not been updated since " + modified.get());
            }
            byte[] buffer = new byte[1 << 16];
            long size = 0;
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                size += count;
                if (size > DebianFeed.MAX_BYTES) {
                    throw new IOException("the response is larger than 256 MiB");
                }
                out.write(buffer, 0, count);
            }
        }
    }

    /** It follows at most five redirects, and none from HTTPS to HTTP. */
    private HttpClient client(URI address) throws IOException {
        HttpClient.Builder client = HttpClient.newBuilder()
                .followRedirects(HttpClient.Redirect.NORMAL)
                .version(HttpClient.Version.HTTP_1_1);
        new ProxySettings(variables).of(address).ifPresent(client::proxy);
        return client.build();
    }
}
