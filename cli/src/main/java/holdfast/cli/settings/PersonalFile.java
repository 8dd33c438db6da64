package holdfast.cli.settings;

import holdfast.base.yaml.YamlWriter;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.OutputFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Writes one user's settings for a project, next to its {@code holdfast.yml}. */
public record PersonalFile(Path file) {

    private static final String HEADER = "# Your own settings for this project. Do not commit this file.\n";

    public static PersonalFile of(Path project) {
        return new PersonalFile(project.resolveSibling(Settings.PERSONAL));
    }

    /** Sets these keys, and keeps the other lines. */
    public void set(Map<SettingKey, String> settings) throws IOException {
        Optional<EditedFile> before = Files.exists(file) ? Optional.of(EditedFile.read(file)) : Optional.empty();
        String text = before.map(EditedFile::text).orElse(HEADER);
        for (Map.Entry<SettingKey, String> setting : settings.entrySet()) {
            String label = setting.getKey().label();
            text = text.replaceAll("(?m)^['\"]?%s['\"]?[ \\t]*:.*\\R?".formatted(label), "");
            text += (text.isEmpty() || text.endsWith("\n") ? "" : "\n")
                    + "%s: %s\n".formatted(label, YamlWriter.line(setting.getValue()));
        }
        new OutputFile("personal settings", file).editOrCreate(before, text);
    }
}
