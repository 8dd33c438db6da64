package holdfast.operation.fix.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Hides the values in lines that holdfast has not written, because they can be passwords. Only the keyword remains,
 * unless the line is known to name users, public keys, addresses, ports or limits.
 */
public final class LineMask {

    private static final String HIDDEN = "***";

    /** The settings that decide access or retention, and those of a package source. */
    private static final String PUBLIC_KEYWORDS = String.join(
            "|",
            "Match|(?:Allow|Deny)(?:Users|Groups)|Port|ListenAddress|PermitRootLogin|AuthenticationMethods|Include",
            "MaxAuthTries|Ciphers|MACs|KexAlgorithms|ignoreip|holdfast_exempt|ALLOW_FROM|DENY_FROM",
            "MaxRetentionSec|SystemMaxUse|SystemMaxFiles|Types:|Suites:|Components:|Signed-By:");

    private static final Pattern PUBLIC = Pattern.compile(String.join(
            "|",
            "[{}]?;?",
            "\\[\\w[\\w .-]*]",
            "(?i:%s)[\\s=][\\w\\s=\"@.,:/*?!%%()+^-]*".formatted(PUBLIC_KEYWORDS),
            "[A-Za-z][\\w-]*:?[\\s=]+(?:yes|no|true|false)",
            "(?:keep=|rotate )\\d+",
            "/var/log/[\\w./*-]+ \\{|daily|weekly|monthly|missingok|(?:delay)?compress|notifempty",
            "(?:to|recipients)='[\\w@.:/ -]*'",
            "(?:server|pool) [\\w.:-]+(?: iburst)?",
            "(?:deb|URIs:) https?://(?:enterprise|download)\\.proxmox\\.com/[\\w/ -]*"));

    private static final Pattern FIREWALL_FILE = Pattern.compile("/etc/pve/.*\\.fw");
    private static final Pattern COMMENT = Pattern.compile("(?s)(?:^|(?<=\\s))(#|;|//).*");
    private static final Pattern FIREWALL_COMMENT = Pattern.compile("(?s)(#).*");
    private static final Pattern OWN_HEADER = Pattern.compile("# Written by holdfast for the check [a-z.-]+");

    private static final Pattern PUBLIC_KEY = Pattern.compile("(?:^|\\s)(?:ssh|ecdsa|sk)-[\\w@.-]+ AAAA");
    private static final Pattern KEY_OPTION =
            Pattern.compile("(?i)\\b(command|environment)=\"(?:[^\"\\\\]|\\\\.)*+\"?");

    /** A word is a keyword only if a value follows it. A word that stands alone can itself be a password. */
    private static final Pattern KEYWORD = Pattern.compile(
            "\\s*(?:[A-Za-z_][\\w.-]{0,59}\\s*=\\s*(?=[^=\\s])|[A-Za-z](?:[A-Za-z_.-]|::){0,59}+(?::?\\s+(?=\\S)|\\())");

    private LineMask() {}

    /** Masks consecutive lines of a file. */
    public static List<String> apply(String path, List<String> lines) {
        List<String> masked = new ArrayList<>();
        boolean continuesValue = false;
        for (String line : lines) {
            masked.add(continuesValue ? indentation(line) + HIDDEN : apply(path, line));
            continuesValue = line.stripTrailing().endsWith("\\");
        }
        return masked;
    }

    /** Masks a line that does not continue another one. */
    public static String apply(String path, String line) {
        if (OWN_HEADER.matcher(line).matches()) {
            return line;
        }
        if (isKeyFile(path)
                && !line.strip().startsWith("#")
                && PUBLIC_KEY.matcher(line).find()) {
            return KEY_OPTION.matcher(line).replaceAll("$1=\"" + HIDDEN + "\"");
        }
        boolean isFirewall = FIREWALL_FILE.matcher(path).matches();
        Matcher comment = (isFirewall ? FIREWALL_COMMENT : COMMENT).matcher(line);
        boolean hasComment = comment.find();
        String setting = hasComment ? line.substring(0, comment.start()) : line;
        if (isFirewall || PUBLIC.matcher(setting.strip()).matches()) {
            boolean hasText = hasComment && !comment.group().strip().equals(comment.group(1));
            return hasText ? setting + comment.group(1) + " " + HIDDEN : line;
        }
        // fail2ban continues a value on indented lines.
        boolean continuesValue =
                path.startsWith("/etc/fail2ban/") && !indentation(line).isEmpty();
        Matcher keyword = KEYWORD.matcher(setting);
        return (!continuesValue && keyword.lookingAt() ? keyword.group() : indentation(line)) + HIDDEN;
    }

    static boolean isKeyFile(String path) {
        return path.contains("authorized_keys");
    }

    private static String indentation(String line) {
        return line.substring(0, line.length() - line.stripLeading().length());
    }
}
