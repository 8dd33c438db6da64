package holdfast.cli.options;

import holdfast.base.yaml.TextFile;
import holdfast.cli.console.UsageError;
import holdfast.remote.node.Secret;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Secrets that systemd or a pod passes to a scan instead of prompts: files in {@code $CREDENTIALS_DIRECTORY} that only that
 * service can read (systemd.exec(5), LoadCredentialEncrypted=).
 *
 * @param directory the credentials directory; empty if the process has none
 */
public record Credentials(Optional<Path> directory) {

    /** The passphrase of a private key. */
    public static final String PASSPHRASE = "holdfast.passphrase";

    /** The password for {@code -K}. */
    public static final String SUDO_PASSWORD = "holdfast.sudo-password";

    /** The password of Ansible Vault. */
    public static final String VAULT_PASSWORD = "holdfast.vault-password";

    private static final long LIMIT = 64 * 1024;

    static Credentials ofProcess() {
        return of(System.getenv());
    }

    static Credentials of(Map<String, String> environment) {
        String named = environment.getOrDefault("CREDENTIALS_DIRECTORY", "");
        try {
            return new Credentials(
                    named.isEmpty() || !Path.of(named).isAbsolute() ? Optional.empty() : Optional.of(Path.of(named)));
        } catch (InvalidPathException e) {
            return new Credentials(Optional.empty());
        }
    }

    /**
     * Returns a secret without its trailing newline.
     *
     * @throws UsageError if it exists but cannot be read
     */
    Optional<Secret> secret(String name) {
        return directory
                .map(where -> where.resolve(name))
                .filter(Files::isRegularFile)
                .map(file -> {
                    try {
                        // The files of a Kubernetes Secret are links into its directory ..data.
                        if (!file.toRealPath()
                                .startsWith(directory.orElseThrow().toRealPath())) {
                            throw new UsageError(
                                    "the credential %s is a link that leaves %s; replace it with the file itself"
                                            .formatted(name, directory.orElseThrow()));
                        }
                        if (Files.size(file) > LIMIT) {
                            throw new UsageError("the credential %s is too large".formatted(name));
                        }
                        StringWriter text = new StringWriter();
                        try (Reader in = TextFile.open(file)) {
                            in.transferTo(text);
                        }
                        return Secret.of(
                                text.toString().replaceFirst("\\R\\z", "").toCharArray());
                    } catch (CharacterCodingException e) {
                        throw new UsageError(
                                "the credential %s is not valid text; save the file as UTF-8".formatted(name));
                    } catch (IOException e) {
                        throw new UsageError("cannot read the credential %s; check that it is loaded for this service"
                                .formatted(name));
                    }
                });
    }

    /** Says that a credential is missing; empty if the process has no credentials directory. */
    Optional<String> missing(String name) {
        return directory.map(where ->
                "the credential %1$s is missing from %2$s; add --credential %1$s=FILE to the schedule, and check that the file reaches that directory"
                        .formatted(name, where));
    }
}
