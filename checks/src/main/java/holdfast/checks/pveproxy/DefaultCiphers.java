package holdfast.checks.pveproxy;

import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Comments out the cipher suites in {@code /etc/default/pveproxy}. Proxmox VE's default list (pve-http-server,
 * AnyEvent.pm) contains only suites with forward secrecy, and none that TLS 1.1 supports.
 */
record DefaultCiphers() implements Edit {

    private static final Pattern CIPHERS = Pattern.compile("\\s*(?:export\\s+)?CIPHERS=.*");

    /** An assignment that ends on its own line and is followed by nothing but a comment. */
    private static final Pattern SINGLE_ASSIGNMENT =
            Pattern.compile("\\s*(?:export\\s+)?CIPHERS=(?:\"[^\"\\\\]*\"|'[^']*'|[^\\s\"'\\\\;&|]*)\\s*(?:#.*)?");

    @Override
    public String apply(Optional<String> current) throws EditException {
        String text = current.orElse("");
        if (text.lines()
                .anyMatch(line -> CIPHERS.matcher(line).matches()
                        && !SINGLE_ASSIGNMENT.matcher(line).matches())) {
            throw new EditException("the CIPHERS line contains more than one value, or continues on another line");
        }
        return text.lines().noneMatch(line -> CIPHERS.matcher(line).matches())
                ? text
                : text.lines()
                        .map(line -> (CIPHERS.matcher(line).matches() ? "#" + line : line) + "\n")
                        .collect(Collectors.joining());
    }

    @Override
    public String purpose() {
        return "comment out the CIPHERS line to use the Proxmox VE default ciphers";
    }
}
