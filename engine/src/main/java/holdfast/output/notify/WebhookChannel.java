package holdfast.output.notify;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.output.download.ProxySettings;
import holdfast.remote.node.Secret;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProxySelector;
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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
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

    /** Discord's limit, which is the lowest of the common chat services. */
    static final int MAX_TEXT = 2000;

    private static final int MAX_RESPONSE_BYTES = 4096;

    /** The statuses with which a server or its firewall refuses a body. */
    private static final Set<Integer> REJECTIONS = Set.of(400, 403, 406, 413, 422);

    private final URI address;
    private final Optional<Secret> secret;
    private final Optional<SSLContext> trust;
    private final RetryPolicy retryPolicy;
    private final Clock clock;
    private final ProxySettings proxies;

    /**
     * Creates the channel.
     *
     * @param address an HTTPS URL
     * @param secret the signing key: Base64 with an optional {@code whsec_} prefix, or else the raw bytes of the text
     * @param trust the trusted certificates; empty for Java's defaults
     * @param retryPolicy the timeouts and retry delays
     * @param clock the source of the signed timestamp
     * @param variables the environment, for the proxy settings
     * @throws IllegalArgumentException if the URL is not HTTPS or has no host
     */
    public WebhookChannel(
            URI address,
            Optional<Secret> secret,
            Optional<SSLContext> trust,
            RetryPolicy retryPolicy,
            Clock clock,
            Map<String, String> variables) {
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
        this.proxies = new ProxySettings(variables);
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
    public void requireSupported() throws NotifyException {
        Optional<UnsupportedWebhook> known = UnsupportedWebhook.of(address);
        if (known.isPresent()) {
            throw new NotifyException(
                    "%s is %s, which discards holdfast's format; %s",
                    name(), known.get().service(), known.get().advice());
        }
    }

    @Override
    public void send(Notice notice) throws NotifyException, InterruptedException {
        requireSupported();
        long deadline = System.nanoTime() + retryPolicy.totalTimeout().toNanos();
        Duration pause = retryPolicy.pause();
        String body = notice.json(MAX_TEXT, TextFormat.CHAT);
        for (int tries = 1; ; tries++) {
            Attempt result = attempt(notice.id(), body);
            if (result.delivered()) {
                return;
            }
            // Always pause, even if the server allows an immediate retry.
            Duration wait = pause.plusSeconds(result.retryAfter().orElse(0));
            if (!result.retryable() || tries == MAX_ATTEMPTS || System.nanoTime() + wait.toNanos() >= deadline) {
                throw new NotifyException(
                        REJECTIONS.contains(result.status()),
                        "delivery to %s failed: %s".formatted(name(), result.why()));
            }
            Thread.sleep(wait);
            pause = pause.multipliedBy(2);
        }
    }

    private HttpClient client(Optional<ProxySelector> proxy) {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .connectTimeout(retryPolicy.attemptTimeout())
                .followRedirects(HttpClient.Redirect.NEVER)
                .version(HttpClient.Version.HTTP_1_1);
        trust.ifPresent(builder::sslContext);
        proxy.ifPresent(builder::proxy);
        return builder.build();
    }

    /** Sends a HEAD request, which has no side effects. Any response shows that the server is reachable and trusted. */
    @Override
    public void checkConnection() throws NotifyException, InterruptedException {
        requireSupported();
        Attempt result = execute(
                request().method("HEAD", HttpRequest.BodyPublishers.noBody()).build());
        if (!result.responded()) {
            throw new NotifyException("%s is unreachable: %s", name(), result.why());
        }
    }

    /**
     * The result of one attempt.
     *
     * @param status 0 unless a trusted server responded
     */
    private record Attempt(int status, boolean retryable, OptionalLong retryAfter, String why) {
        static Attempt failed(boolean retryable, String why) {
            return new Attempt(0, retryable, OptionalLong.empty(), why);
        }

        boolean responded() {
            return status != 0;
        }

        boolean delivered() {
            return status / 100 == 2;
        }
    }

    private HttpRequest.Builder request() {
        HttpRequest.Builder request = HttpRequest.newBuilder(address)
                .timeout(retryPolicy.attemptTimeout())
                .header("User-Agent", "holdfast");
        credentials().ifPresent(encoded -> request.header("Authorization", "Basic " + encoded));
        return request;
    }

    private Optional<String> credentials() {
        return Optional.ofNullable(address.getUserInfo())
                .map(login -> login.contains(":") ? login : login + ":")
                .map(login -> Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
    }

    private Attempt attempt(String id, String body) throws InterruptedException {
        HttpRequest.Builder request = request()
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body, StandardCharsets.UTF_8));
        String timestamp = Long.toString(clock.instant().getEpochSecond());
        request.header("webhook-id", id).header("webhook-timestamp", timestamp);
        secret.ifPresent(key -> request.header("webhook-signature", signature(key, id, timestamp, body)));
        return execute(request.build());
    }

    /** The direct route comes first, because a proxy that is set for downloads may not reach an internal server. */
    private Attempt execute(HttpRequest request) throws InterruptedException {
        Attempt direct = execute(request, Optional.empty());
        try {
            Optional<ProxySelector> proxy = direct.responded() ? Optional.empty() : proxies.of(address);
            if (proxy.isEmpty()) {
                return direct;
            }
            Attempt proxied = execute(request, proxy);
            return proxied.responded()
                    ? proxied
                    : Attempt.failed(
                            direct.retryable() || proxied.retryable(),
                            "%s; through https_proxy: %s".formatted(direct.why(), proxied.why()));
        } catch (IOException e) {
            return Attempt.failed(direct.retryable(), direct.why() + "; " + e.getMessage());
        }
    }

    private Attempt execute(HttpRequest request, Optional<ProxySelector> proxy) throws InterruptedException {
        HttpClient client = client(proxy);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        // The request timeout covers only the headers, and a body can be endless.
        CompletableFuture<HttpResponse<Void>> pending = client.sendAsync(
                request,
                HttpResponse.BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(
                        bytes -> body.write(bytes, 0, Math.min(bytes.length, MAX_RESPONSE_BYTES - body.size())))));
        try {
            HttpResponse<Void> response =
                    pending.get(retryPolicy.attemptTimeout().toMillis(), TimeUnit.MILLISECONDS);
            int status = response.statusCode();
            if (status == 407) {
                return Attempt.failed(
                        false, "the proxy requires a login, which is not supported; use a command with curl");
            }
            // RFC 9110: these statuses are temporary, the others are permanent.
            boolean retryable = status == 408 || status == 425 || status == 429 || status / 100 == 5;
            String why = status / 100 == 3
                    ? "the server responded with a redirect (HTTP %d), which holdfast does not follow; use the target URL"
                            .formatted(status)
                    : "the server responded with HTTP status " + status + reason(body.toString(StandardCharsets.UTF_8));
            return new Attempt(status, retryable, retryAfter(response), why);
        } catch (TimeoutException e) {
            return Attempt.failed(true, "timed out waiting for the complete response");
        } catch (ExecutionException e) {
            return failedAttempt(e.getCause() == null ? e : e.getCause());
        } finally {
            pending.cancel(true);
            // close() would wait for a response that may never end.
            client.shutdownNow();
        }
    }

    /** Returns the start of an error response. It can quote the request, so the URL's possible secrets are removed. */
    private String reason(String body) {
        List<String> secrets = Stream.of(
                        address.getRawUserInfo(),
                        address.getUserInfo(),
                        address.getRawPath(),
                        address.getPath(),
                        address.getRawQuery(),
                        address.getQuery(),
                        credentials().orElse(""))
                .filter(Objects::nonNull)
                .flatMap(part -> Stream.of(part.split("[/:&=]", -1)))
                .filter(word -> word.length() > 3)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        String text = body;
        for (String word : secrets) {
            text = text.replace(word, "***");
        }
        return text.isBlank() ? "" : ": " + Clean.line(text.strip().replaceAll("\\s+", " "), TextSize.VALUE);
    }

    private static Attempt failedAttempt(Throwable problem) {
        if (problem instanceof HttpTimeoutException) {
            return Attempt.failed(true, "the server did not respond in time");
        }
        if (problem instanceof SSLException failed) {
            return Attempt.failed(false, TlsTrust.explain(failed, "use its HTTPS port in the URL"));
        }
        return Attempt.failed(
                true,
                Clean.line(
                        problem instanceof ConnectException
                                ? "cannot connect to the server"
                                : problem.getMessage() == null ? "the connection was lost" : problem.getMessage(),
                        TextSize.VALUE));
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
