package holdfast.cli.init;

import holdfast.base.yaml.YamlEditor;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.UsageError;
import holdfast.inventory.discovery.Discovered;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A discovered cluster or standalone node, as it is added to the inventory that {@code init} wrote.
 *
 * @param name its group, or the host's name
 * @param inventory the text of the extended inventory
 */
record ClusterEntry(String name, String inventory) {

    /**
     * Adds the content of another inventory. Names that are taken get a number, because many nodes are named pve.
     *
     * @param discovered as {@code inventory discover} prints it
     * @param user the login user, if the project's setting names another one
     */
    static ClusterEntry of(EditedFile file, Set<String> taken, String discovered, Optional<String> user) {
        List<String> lines = discovered.lines().toList();
        int start = lines.indexOf("all:");
        String section = lines.get(start + 1).strip().replace(":", "");
        String hostIndent = section.equals("hosts") ? "" : "    ";
        List<String> block = new ArrayList<>(lines.subList(0, start));
        List<String> names = new ArrayList<>();
        for (String line : lines.subList(start + 2, lines.size())) {
            Matcher key = Pattern.compile("( {4}|)'?([^\\s#']+)'?:").matcher(line.substring(4));
            if (!key.matches()) {
                block.add(line.substring(4));
                continue;
            }
            boolean isHost = key.group(1).equals(hostIndent);
            String name = key.group(2);
            for (int number = 2; taken.contains(name) || names.contains(name); number++) {
                name = key.group(2) + (isHost ? "-" : "_") + number;
            }
            names.add(name);
            block.add(key.group(1) + Discovered.scalar(name) + ":");
            user.filter(login -> isHost)
                    .ifPresent(login -> block.add(hostIndent + "  ansible_user: " + Discovered.scalar(login)));
        }
        return new ClusterEntry(
                names.getFirst(),
                YamlEditor.add(file.text(), List.of("all", section), String.join("\n", block))
                        .orElseThrow(() -> new UsageError(
                                "cannot edit %s safely; add the output of 'holdfast inventory discover HOST' to it, then run: holdfast init"
                                        .formatted(file.path()))));
    }
}
