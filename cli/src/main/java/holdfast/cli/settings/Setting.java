package holdfast.cli.settings;

import holdfast.cli.console.UsageError;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The effective value of a key.
 *
 * @param values the values in option syntax, with resolved paths
 * @param source the file and line, or the variable
 * @param trusted whether the source may cause programs to run
 */
public record Setting(SettingKey key, List<String> values, Level level, String source, boolean trusted) {

    /** The source of a setting, highest precedence first. */
    public enum Level {
        VARIABLE,
        PROJECT,
        USER
    }

    public Setting {
        values = List.copyOf(values);
    }

    /** Returns the single value. */
    public String value() {
        return values.getFirst();
    }

    /** Returns the values as files. */
    public List<Path> files() {
        return values.stream().map(this::existing).toList();
    }

    /** Returns the values as inventory sources. */
    public List<String> sources() {
        values.stream().filter(value -> !value.contains(",")).forEach(this::existing);
        return values;
    }

    /** Returns the referenced files that do not exist. */
    public List<String> missing() {
        return switch (key) {
            case INVENTORY,
                    POLICY,
                    BASELINE,
                    KNOWN_HOSTS,
                    SSH_CONFIG,
                    PRIVATE_KEY,
                    TEMPLATES,
                    CHECKS_DIR,
                    VULNERABILITY_DATA,
                    NOTIFY_PASSWORD,
                    NOTIFY_SECRET,
                    NOTIFY_CA,
                    TRUST ->
                values.stream()
                        .filter(value -> !value.contains(",") && !Files.exists(Path.of(value)))
                        .toList();
            case SERIES,
                    LIMIT,
                    PROJECT_NAME,
                    USER,
                    BECOME,
                    PROXY_JUMP,
                    FORKS,
                    TIME_FACTOR,
                    STORE,
                    VULNERABILITY_DOWNLOAD,
                    NOTIFY,
                    NOTIFY_ON,
                    NOTIFY_SUMMARY,
                    NOTIFY_SMTP,
                    OPERATOR,
                    NOTIFY_FROM -> List.of();
        };
    }

    private Path existing(String value) {
        Path path = Path.of(value);
        if (!Files.exists(path)) {
            throw new UsageError("%1$s does not exist (set as %3$s in %2$s); correct the setting or use %4$s"
                    .formatted(value, source, key.label(), key.option()));
        }
        return path;
    }

    /** Whether a setting that is true or false is true. */
    public boolean isOn() {
        return meansOn(value());
    }

    static boolean meansOn(String value) {
        return value.matches("(?i)true|yes");
    }
}
