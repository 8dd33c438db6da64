package holdfast.remote.node.ssh.config;

import holdfast.base.text.Cidr;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;

/**
 * Canonicalizes a host as ssh does: normalizes an address, or qualifies a name according to
 * {@code CanonicalizeHostname}.
 */
final class CanonicalNames {

    private final SshConfigValues values;
    private final Lookup lookup;

    CanonicalNames(SshConfigValues values, Lookup lookup) {
        this.values = values;
        this.lookup = lookup;
    }

    /** A DNS lookup. */
    public interface Lookup {

        /** Whether a name with a trailing dot resolves to an address. */
        boolean resolves(String name, LocalEnd.Family family) throws SshConfigException, InterruptedException;
    }

    /** Whether the configuration must be read again for the canonical name. */
    static boolean isEnabled(SshConfigValues values) throws SshConfigException {
        return mode(values) != Mode.NO;
    }

    private enum Mode {
        NO,
        YES,
        ALWAYS
    }

    private static Mode mode(SshConfigValues values) throws SshConfigException {
        SshConfigLine line = values.line("canonicalizehostname");
        if (line == null) {
            return Mode.NO;
        }
        return switch (line.value().toLowerCase(Locale.ROOT)) {
            case "yes", "true" -> Mode.YES;
            case "no", "false" -> Mode.NO;
            case "always" -> Mode.ALWAYS;
            default -> throw line.error("must be yes, no or always, not " + line.value());
        };
    }

    String of(String name) throws SshConfigException, InterruptedException {
        LocalEnd.Family family = HostSettingsReader.family(values);
        Optional<String> address = address(name);
        if (address.isPresent()) {
            return family == LocalEnd.Family.INET && name.indexOf(':') >= 0 ? name : address.get();
        }
        String host = name.toLowerCase(Locale.ROOT);
        Mode mode = mode(values);
        // A name behind a jump host is resolved by the jump host.
        if (mode == Mode.NO || (mode == Mode.YES && !isDirect())) {
            return host;
        }
        if (host.endsWith(".")) {
            return lookup.resolves(host, family) ? host.substring(0, host.length() - 1) : local(host);
        }
        long dots = host.chars().filter(c -> c == '.').count();
        if (dots > values.number("canonicalizemaxdots", 1, 0, 1_000_000)) {
            return host;
        }
        for (String domain : values.words("canonicaldomains")) {
            String full = host + "." + domain.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
            if (lookup.resolves(full + ".", family)) {
                return full;
            }
        }
        return local(host);
    }

    private boolean isDirect() {
        SshConfigLine jump = values.line("proxyjump");
        SshConfigLine command = values.line("proxycommand");
        return (jump == null || SshConfigValues.isNone(jump.rest()))
                && (command == null || SshConfigValues.isNone(command.rest()));
    }

    private String local(String host) throws SshConfigException {
        if (values.flag("canonicalizefallbacklocal", true)) {
            return host;
        }
        throw new SshConfigException(
                "could not resolve host %s in any of the CanonicalDomains, and CanonicalizeFallbackLocal is set to no"
                        .formatted(host));
    }

    /** Returns the normalized address; empty for a host name. */
    private static Optional<String> address(String host) {
        if (host.indexOf(':') < 0) {
            return host.matches("[0-9.]+") ? Optional.of(host) : Optional.empty();
        }
        try {
            // Java treats text with a colon as an address literal and does no lookup.
            return Optional.of(
                    InetAddress.getByName(host) instanceof Inet6Address address
                            ? text(address)
                            : host.toLowerCase(Locale.ROOT));
        } catch (UnknownHostException e) {
            return Optional.of(host);
        }
    }

    private static String text(Inet6Address address) {
        String[] scoped = address.getHostAddress().split("%", 2);
        String text = Cidr.parse(scoped[0]).map(Cidr::shortest).orElse(scoped[0]);
        return scoped.length == 1 ? text : text + "%" + scoped[1];
    }
}
