package holdfast.checks.pveproxy;

import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replaces the cipher suites in {@code /etc/default/pveproxy}. Proxmox VE's default list (pve-http-server,
 * AnyEvent.pm) contains only suites with forward secrecy, and none that TLS 1.1 supports.
 *
 * @param kept the part of the default list that remains; empty for all of it
 */
public record DefaultCiphers(List<String> kept) implements Edit {

    /** pveproxy has no query for this list, so the acceptance suite compares it. */
    public static final List<String> DEFAULTS = Stream.of(
                    "AES256-GCM-SHA384", "CHACHA20-POLY1305", "AES128-GCM-SHA256", "AES256-SHA384", "AES128-SHA256")
            .flatMap(suite -> Stream.of("ECDHE-ECDSA-" + suite, "ECDHE-RSA-" + suite))
            .toList();

    static final DefaultCiphers ALL = new DefaultCiphers(List.of());

    /** Returns the edit that enables no suite besides these; empty if none of them is in the default list. */
    static Optional<DefaultCiphers> within(List<String> enabled) {
        if (enabled.containsAll(DEFAULTS)) {
            return Optional.of(ALL);
        }
        List<String> common = enabled.stream().filter(DEFAULTS::contains).toList();
        return common.isEmpty() ? Optional.empty() : Optional.of(new DefaultCiphers(common));
    }

    private static final Pattern CIPHERS = Pattern.compile("\\s*(?:export\\s+)?CIPHERS=.*");

    /** An assignment that ends on its own line and is followed by nothing but a comment. */
    private static final Pattern SINGLE_ASSIGNMENT =
            Pattern.compile("\\s*(?:export\\s+)?CIPHERS=(?:\"[^\"\\\\]*\"|'[^']*'|[^\\s\"'\\\\;&|]*)\\s*(?:#.*)?");

    @Override
    public String apply(Optional<String> current) throws EditException {
        String text = current.orElse("");
        List<String> assignments =
                text.lines().filter(CIPHERS.asMatchPredicate()).toList();
        if (assignments.isEmpty()) {
            return text;
        }
        if (!assignments.stream().allMatch(SINGLE_ASSIGNMENT.asMatchPredicate())) {
            throw new EditException("the CIPHERS line contains more than one value, or continues on another line");
        }
        String commentedOut = text.lines()
                .map(line -> (CIPHERS.matcher(line).matches() ? "#" + line : line) + "\n")
                .collect(Collectors.joining());
        return kept.isEmpty() ? commentedOut : commentedOut + "CIPHERS=\"%s\"\n".formatted(String.join(":", kept));
    }

    @Override
    public String purpose() {
        return kept.isEmpty()
                ? "comment out the CIPHERS line to use the Proxmox VE default ciphers"
                : "limit CIPHERS to those of its suites that are also Proxmox VE defaults";
    }
}
