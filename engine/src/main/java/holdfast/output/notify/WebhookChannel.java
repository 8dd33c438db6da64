package holdfast.output.notify;

import holdfast.base.text.Clean;
import holdfast.remote.node.Secret;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * Sends an HTTPS POST, signed according to the Standard Webhooks specification (headers {@code webhook-id},
 * {@code webhook-timestamp}, {@code webhook-signature}), and retries temporary failures. Redirects are not followed, so
 * data goes only to the configured URL.
 */
public final class WebhookChannel implements Channel {

    /** The error message for a URL that cannot be used. */
    public static final String INVALID_URL = "a webhook must be a valid https:// URL";

    /**
     * The timeouts and retry delays.
     *
     * @param attemptTimeout the timeout of one attempt
     * @param pause the delay before the second attempt; it doubles each time
     * @param totalTimeout the timeout for all attempts together
     */
    public record RetryPolicy(Duration attemptTimeout, Duration pause, Duration totalTimeout) {
        /** About four attempts within a minute. */
        public static final RetryPolicy DEFAULT =
                new RetryPolicy(Duration.ofSeconds(15), Duration.ofSeconds(2), Duration.ofSeconds(60));
    }

    private static final String PREFIX = "whsec_";

    private static final int MAX_ATTEMPTS = 6;

    private final URI address;
    private final Optional<Secret> secret;
    private final Optional<SSLContext> trust;
    private final RetryPolicy retryPolicy;
    private final Clock clock;

    /**
     * Creates the channel.
     *
     * @param address an HTTPS URL
     * @param secret the signing key: Base64 with an optional {@code whsec_} prefix, or else the raw bytes of the text
     * @param trust the trusted certificates; empty for Java's defaults
     * @param retryPolicy the timeouts and retry delays
     * @param clock the source of the signed timestamp
     * @throws IllegalArgumentException if the URL is not HTTPS or has no host
     */
    public WebhookChannel(
            URI address, Optional<Secret> secret, Optional<SSLContext> trust, RetryPolicy retryPolicy, Clock clock) {
        if (!"https".equalsIgnoreCase(address.getScheme())
                || address.getHost() == null
                || address.getPort() > 65_535
                || address.getPort() == 0) {
            throw new IllegalArgumentException(INVALID_URL);
        }
        if (secret.isPresent() && key(secret.get()).length == 0) {
            throw new IllegalArgumentException("the secret is empty");
        }
        this.address = address;
        this.secret = secret;
        this.trust = trust;
        this.retryPolicy = retryPolicy;
        this.clock = clock;
    }

    @Override
    public String name() {
        // The path and query often contain a secret.
        return "the webhook at %s%s".formatted(address.getHost(), address.getPort() < 0 ? "" : ":" + address.getPort());
    }

    @Override
    public String destination() {
        return "webhook\n" + address;
    }

    @Override
    public void send(Notice notice) throws NotifyException, InterruptedException {
        long deadline = System.nanoTime() + retryPolicy.totalTimeout().toNanos();
        Duration pause = retryPolicy.pause();
        String body = notice.json();
        HttpClient client = client();
        try {
            for (int tries = 1; ; tries++) {
                Attempt result = attempt(client, notice.id(), body);
                if (result.delivered()) {
                    return;
                }
                // Always pause, even if the server allows an immediate retry.
                Duration wait = pause.plusSeconds(result.retryAfter().orElse(0));
                if (!result.retryable() || tries == MAX_ATTEMPTS || System.nanoTime() + wait.toNanos() >= deadline) {
                    throw new NotifyException("delivery to %s failed: %s", name(), result.why());
                }
                Thread.sleep(wait);
                pause = pause.multipliedBy(2);
            }
        } finally {
            // close() would wait for a response that may never end.
            client.shutdownNow();
        }
    }

    private HttpClient client() {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .connectTimeout(retryPolicy.attemptTimeout())
                .followRedirects(HttpClient.Redirect.NEVER)
                .version(HttpClient.Version.HTTP_1_1);
        trust.ifPresent(builder::sslContext);
        return builder.build();
    }

    /** Sends a HEAD request, which has no side effects. Any response shows that the server is reachable and trusted. */
    @Override
    public void checkConnection() throws NotifyException, InterruptedException {
        HttpClient client = client();
        try {
            Attempt result = execute(
                    client,
                    HttpRequest.newBuilder(address)
                            .timeout(retryPolicy.attemptTimeout())
                            .header("User-Agent", "holdfast")
                            .method("HEAD", HttpRequest.BodyPublishers.noBody()));
            if (!result.responded()) {
                throw new NotifyException("%s is unreachable: %s", name(), result.why());
            }
        } finally {
            client.shutdownNow();
        }
    }

    /**
     * The result of one attempt.
     *
     * @param responded whether a trusted server responded
     */
    private record Attempt(
            boolean responded, boolean delivered, boolean retryable, OptionalLong retryAfter, String why) {}

    private Attempt attempt(HttpClient client, String id, String body) throws InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(address)
                .timeout(retryPolicy.attemptTimeout())
                .header("Content-Type", "application/json")
                .header("User-Agent", "holdfast")
                .POST(HttpRequest.BodyPublishers.ofString(body, StandardCharsets.UTF_8));
        String timestamp = Long.toString(clock.instant().getEpochSecond());
        request.header("webhook-id", id).header("webhook-timestamp", timestamp);
        secret.ifPresent(key -> request.header("webhook-signature", signature(key, id, timestamp, body)));
        return execute(client, request);
    }

    private Attempt execute(HttpClient client, HttpRequest.Builder request) throws InterruptedException {
        // The request timeout covers only the headers, and a body can be endless.
        CompletableFuture<HttpResponse<Void>> pending =
                client.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding());
        try {
            HttpResponse<Void> response =
                    pending.get(retryPolicy.attemptTimeout().toMillis(), TimeUnit.MILLISECONDS);
            int status = response.statusCode();
            if (status / 100 == 2) {
                return new Attempt(true, true, false, OptionalLong.empty(), "");
            }
            // RFC 9110: these statuses are temporary, the others are permanent.
            boolean retryable = status == 408 || status == 425 || status == 429 || status / 100 == 5;
            String why = status / 100 == 3
                    ? "the server responded with a redirect (HTTP %d), which holdfast does not follow; use the target URL"
                            .formatted(status)
                    : "the server responded with HTTP status " + status;
            return new Attempt(true, false, retryable, retryAfter(response), why);
        } catch (TimeoutException e) {
            return new Attempt(false, false, true, OptionalLong.empty(), "timed out waiting for the complete response");
        } catch (ExecutionException e) {
            return failedAttempt(e.getCause() == null ? e : e.getCause());
        } finally {
            pending.cancel(true);
        }
    }

    private static Attempt failedAttempt(Throwable problem) {
        if (problem instanceof HttpTimeoutException) {
            return new Attempt(false, false, true, OptionalLong.empty(), "the server did not respond in time");
        }
        if (problem instanceof SSLException untrusted) {
            return new Attempt(false, false, false, OptionalLong.empty(), TlsTrust.explain(untrusted));
        }
        return new Attempt(
                false,
                false,
                true,
                OptionalLong.empty(),
                Clean.line(
                        problem instanceof ConnectException
                                ? "cannot connect to the server"
                                : problem.getMessage() == null ? "the connection was lost" : problem.getMessage(),
                        200));
    }

    /** Parses Retry-After in seconds. The date form is ignored. */
    private static OptionalLong retryAfter(HttpResponse<?> response) {
        return response.headers()
                .firstValue("Retry-After")
                .filter(value -> value.matches("[0-9]{1,6}"))
                .map(value -> OptionalLong.of(Long.parseLong(value)))
                .orElse(OptionalLong.empty());
    }

    /** Returns {@code v1,} followed by the Base64 HMAC-SHA256 of the dot-separated id, timestamp and body. */
    static String signature(Secret secret, String id, String timestamp, String body) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key(secret), "HmacSHA256"));
            byte[] digest =
                    mac.doFinal("%s.%s.%s".formatted(id, timestamp, body).getBytes(StandardCharsets.UTF_8));
            return "v1," + Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException | InvalidKeyException e) {
            throw new IllegalStateException("HmacSHA256 is not available", e);
        }
    }

    /**
     * Decodes the secret like the reference libraries: Base64 with an optional prefix. Any other text is used as is.
     */
    private static byte[] key(Secret secret) {
        String text = secret.reveal();
        try {
            return Base64.getDecoder().decode(text.startsWith(PREFIX) ? text.substring(PREFIX.length()) : text);
        } catch (IllegalArgumentException e) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
    }
}
