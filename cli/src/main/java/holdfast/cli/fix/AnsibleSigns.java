package holdfast.cli.fix;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Looks for signs that Ansible uses an inventory. Its format is none, because holdfast has the same. */
final class AnsibleSigns {
    private static final Pattern PLAY =
            Pattern.compile("(?m)^(- +(hosts|(ansible\\.builtin\\.)?import_playbook)| {2}(tasks|roles)):");

    private final Map<File, Boolean> directories = new HashMap<>();

    boolean existFor(AnsibleLogin login) {
        File inventory = new File(login.host().where().file()).getAbsoluteFile();
        return login.config().file().isPresent()
                || login.config().remoteUser().isPresent()
                || !login.passwordSettings().isEmpty()
                || login.host().vars().containsKey("ansible_python_interpreter")
                || (inventory.isFile()
                        && Stream.of(
                                        String.valueOf(inventory.getParent()),
                                        inventory.getPath().replaceFirst("/inventor(y|ies)/.*", ""))
                                .anyMatch(
                                        name -> directories.computeIfAbsent(new File(name), AnsibleSigns::isProject)));
    }

    private static boolean isProject(File directory) {
        return Stream.ofNullable(directory.listFiles())
                .flatMap(Stream::of)
                .anyMatch(file -> file.getName().matches("ansible\\.cfg|roles|playbooks")
                        || (file.getName().matches(".*\\.ya?ml") && file.isFile() && isPlaybook(file)));
    }

    private static boolean isPlaybook(File file) {
        try (InputStream in = Files.newInputStream(file.toPath())) {
            String start = new String(in.readNBytes(16_384), StandardCharsets.UTF_8);
            return start.lines().anyMatch(line -> line.startsWith("- "))
                    && PLAY.matcher(start).find();
        } catch (IOException unreadable) {
            return false;
        }
    }
}
