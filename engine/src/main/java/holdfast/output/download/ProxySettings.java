package holdfast.output.download;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The proxy that {@code https_proxy}, {@code http_proxy} and {@code no_proxy} select. */
public record ProxySettings(Map<String, String> variables) {

    private static final Pattern PROXY =
            Pattern.compile("(?:http://)?([\\w.-]+|\\[[\\p{XDigit}:]+])(?::([1-5]?\\d{1,4}|6[0-4]\\d{3}))?/?");

    /**
     * Returns the proxy for an address, if there is one.
     *
     * @throws IOException if its variable is invalid
     */
    public Optional<ProxySelector> of(URI address) throws IOException {
        String name = address.getScheme().toLowerCase(Locale.ROOT) + "_proxy";
        String value = variable(name);
        if (value.isEmpty()
                || Stream.of(variable("no_proxy").split("[, ]+", -1))
                        .anyMatch(entry -> isExempt(address.getHost(), entry))) {
            return Optional.empty();
        }
        Matcher proxy = PROXY.matcher(value);
        if (!proxy.matches()) {
            throw new IOException(
                    "%s must have the form http://HOST:PORT; a proxy with a login is not supported".formatted(name));
        }
        int port = proxy.group(2) == null ? 80 : Integer.parseInt(proxy.group(2));
        return Optional.of(ProxySelector.of(new InetSocketAddress(proxy.group(1), port)));
    }

    private String variable(String name) {
        return variables.getOrDefault(name, variables.getOrDefault(name.toUpperCase(Locale.ROOT), ""));
    }

    private static boolean isExempt(String host, String entry) {
        return entry.equals("*") || ("." + host).endsWith("." + entry.replaceFirst("^\\*?\\.", ""));
    }
}
