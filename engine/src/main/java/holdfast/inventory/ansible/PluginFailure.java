package holdfast.inventory.ansible;

import holdfast.base.process.Subprocess;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Describes the error output of {@code ansible-inventory} without quoting it: it can contain decrypted secrets. */
public final class PluginFailure {

    /** Patterns for the messages of Ansible and Python, with their causes. The first match applies. */
    private static final List<Map.Entry<String, String>> CAUSES = List.of(
            Map.entry("unknown plugin", "the plugin's collection is not installed for this user"),
            Map.entry("could not be verified by", "the plugin does not accept the file's name"),
            Map.entry("No module named|requires Python|required Python library", "a Python library is missing"),
            Map.entry(
                    "Decryption failed|no vault secrets|undecryptable",
                    "no vault password fits (--vault-password-file, --ask-vault-pass)"),
            Map.entry("CERTIFICATE_VERIFY_FAILED", "the server's certificate is not trusted"),
            Map.entry("40[13] Client Error|HTTP Error 40[13]", "the server rejected the credentials"),
            Map.entry(
                    "Connection refused|No route to host|is unreachable|timed out|Max retries exceeded",
                    "the server is unreachable"),
            Map.entry(
                    "Read-only file system|necessary permissions",
                    "Ansible cannot write to a directory, such as its cache"),
            Map.entry(
                    "No setting was provided|Required config|must specify either",
                    "a required option or environment variable is not set"),
            Map.entry("locale encoding|preferred locale", "Ansible requires a UTF-8 locale"));

    private PluginFailure() {}

    /** Returns the failed source and the cause, as far as they are recognized. */
    public static String describe(Subprocess.Result result, List<String> sources) {
        String errors = unwrapped(new String(result.errors(), StandardCharsets.UTF_8));
        return sources.stream()
                        .filter(source -> errors.contains(unwrapped("failed to parse inventory source " + source)))
                        .max(Comparator.comparingInt(String::length))
                        .map(source -> "failed to read " + source)
                        .orElse("failed with exit status " + result.exitStatus())
                + CAUSES.stream()
                        .filter(cause -> Pattern.compile(unwrapped(cause.getKey()))
                                .matcher(errors)
                                .find())
                        .map(cause -> ": " + cause.getValue())
                        .findFirst()
                        .orElse("");
    }

    /** Ansible wraps its messages, also within words. */
    private static String unwrapped(String text) {
        return text.replaceAll("\\s", "");
    }
}
