package holdfast.inventory;

import holdfast.ansible.NotOpened;
import holdfast.ansible.Vault;
import holdfast.problem.Problems;
import holdfast.problem.Where;
import holdfast.text.Clean;
import holdfast.yaml.Confusables;
import holdfast.yaml.Json;
import holdfast.yaml.TextFile;
import holdfast.yaml.Value;
import holdfast.yaml.Yaml;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/** Reads inventory files of every kind, and what is one among the files of a directory. */
final class InventoryFiles {

    private static final Pattern SSH_BLOCK = Pattern.compile("(?i)(?:Host|Match|Include)[ \\t][^=]*");

    private static final Pattern PRIVATE_KEY = Pattern.compile("\\s*-----BEGIN [A-Z ]*PRIVATE KEY-----");

    private static final Pattern IGNORED = Pattern.compile(
            "\\..*|group_vars|host_vars|vars_plugins|.*(~|\\.(orig|cfg|retry|bak|pyc|pyo|swp|rpm|md|txt|rst|known_hosts|py\\.lock))");
    private static final Pattern YAML_START = Pattern.compile("---.*|\\{.*|[\"']?[\\w.-]+[\"']?:(\\s.*)?");
    private static final Pattern TOML_HOSTS =
            Pattern.compile("(?m)^[ \\t]*+\\[.*\\.(hosts|vars)\\b|^[ \\t]*+(hosts|children)\\s*=");
    private static final int MAX_FILES = 1000;
    static final int MAX_DEPTH = 8;

    private final Draft draft;
    private final Problems problems;

    InventoryFiles(Draft draft) {
        this.draft = draft;
        this.problems = draft.problems;
    }

    /** Reads a file that the user names. */
    void file(Path file) {
        file(file, false);
    }

    /** Reads a directory that the user names. */
    void directory(Path directory) {
        directory(directory, 0);
    }

    /**
     * Reads what is an inventory among a directory's files, as Ansible does, and says of each other one that it is left
     * out.
     *
     * @return whether there was any
     */
    private boolean directory(Path directory, int depth) {
        if (depth > MAX_DEPTH) {
            draft.notices.add(Clean.line(directory.toString()) + " is not read: it lies too deep");
            return false;
        }
        Map<Path, String> unrelated = new LinkedHashMap<>();
        boolean any = false;
        for (Path entry : list(directory, problems, problems)) {
            if (isIgnored(name(entry)) || draft.ignored.test(name(entry))) {
                continue;
            }
            if (Files.isDirectory(entry)) {
                any |= directory(entry, depth + 1);
                continue;
            }
            Optional<String> why = Unrelated.byName(name(entry)).or(() -> file(entry, true));
            if (why.isPresent()) {
                unrelated.put(entry, why.get());
            } else {
                any = true;
            }
        }
        if (!any && depth == 0) {
            unrelated.forEach((file, why) -> problems.add(
                    Where.in(file.toString()), "no inventory: " + why + "; nothing in this directory is one"));
        } else if (!any && unrelated.size() > 1) {
            draft.notices.add("nothing in %s is an inventory: %d files are not read"
                    .formatted(Clean.line(directory.toString()), unrelated.size()));
        } else {
            unrelated.forEach((file, why) -> draft.notices.add("%s is no inventory and not read: %s"
                    .formatted(Clean.line(file.toString()), Clean.line(why, 300))));
        }
        return any;
    }

    static boolean isIgnored(String name) {
        return IGNORED.matcher(name).matches();
    }

    /**
     * The entries of a directory, sorted by name; none where there are too many.
     *
     * @param unreadable told why the directory cannot be listed
     * @param tooMany told that it has too many files
     */
    static List<Path> list(Path directory, Problems unreadable, Problems tooMany) {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            List<Path> found = StreamSupport.stream(entries.spliterator(), false)
                    .limit(MAX_FILES + 1)
                    .sorted()
                    .collect(Collectors.toList());
            if (found.size() > MAX_FILES) {
                tooMany.add(Where.in(directory.toString()), "more than " + MAX_FILES + " files");
                return List.of();
            }
            return found;
        } catch (IOException e) {
            unreadable.add(Where.in(directory.toString()), "cannot be listed: " + e.getMessage());
            return List.of();
        }
    }

    static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    /**
     * Reads one file.
     *
     * @param listed whether it was found in a directory, and not named by the user
     * @return why it is no inventory at all; only for a listed one, since a named one is meant as one
     */
    private Optional<String> file(Path file, boolean listed) {
        String name = file.toString();
        if (InventoryProgram.isProgram(file)) {
            return program(file, listed);
        }
        Problems found = new Problems();
        Optional<String> read = TextFile.read(file, found);
        if (read.isEmpty()) {
            return refused(found, listed && Files.isReadable(file));
        }
        String text = read.get();
        if (PRIVATE_KEY.matcher(text).lookingAt()) {
            // ssh's -i names a key.
            found.add(Where.in(name), "is a private key, and -i names an inventory; a key is named with --private-key");
            return refused(found, listed);
        }
        if (isSshConfiguration(text)) {
            found.add(Where.in(name), "is a configuration of ssh, and -i names an inventory; it is named with -F");
            return refused(found, listed);
        }
        if (Vault.isSealed(text)) {
            try {
                text = draft.open(name, text);
            } catch (NotOpened e) {
                found.add(Where.in(name), e.why());
                return refused(found, listed);
            }
        }
        if (text.startsWith("#!")) {
            found.add(new Where(name, 1, 1), "this is a program, but not executable: chmod +x it");
            return refused(found, listed && !Unrelated.isInventoryProgram(text));
        }
        String extension = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        if (extension.equals("toml")) {
            found.add(Where.in(name), "TOML inventories are not read: write YAML or INI");
            return refused(found, listed && !TOML_HOSTS.matcher(text).find());
        }
        boolean json = extension.equals("json");
        if (json || isYaml(extension, text)) {
            Optional<Value> document =
                    json ? Json.read(name, text, found) : Yaml.read(name, text, found, draft.repeated::put);
            Optional<String> unrelated =
                    listed ? Unrelated.document(document, text, draft.told(found)) : Optional.empty();
            if (unrelated.isEmpty()) {
                problems.addAll(found);
                document.ifPresent(value -> YamlInventory.read(value, draft));
            }
            return unrelated;
        }
        Optional<String> unrelated = listed ? Unrelated.lines(name(file), text) : Optional.empty();
        if (unrelated.isEmpty()) {
            ini(name, text);
            if (listed && extension.equals("ini")) {
                draft.notices.add(Clean.line(name)
                        + " is read, as Ansible does since ansible-core 2.19; before, it ignores .ini files in"
                        + " directories");
            }
        }
        return unrelated;
    }

    private void ini(String name, String text) {
        Problems found = new Problems();
        int number = 0;
        for (String line : text.split("\n", -1)) {
            Where where = new Where(name, ++number, 1);
            if (!line.startsWith("#") && !line.startsWith(";")) {
                Confusables.inIni(line)
                        .ifPresent(confusable -> found.add(where.right(confusable.column()), confusable.message()));
            }
        }
        if (found.isEmpty()) {
            IniInventory.read(name, text, draft, found);
        }
        problems.addAll(found);
    }

    /** Tells what is wrong with a file, or gives it back as the reason why the file is none. */
    private Optional<String> refused(Problems found, boolean unrelated) {
        if (unrelated) {
            return found.list().stream().findFirst().map(Unrelated::told);
        }
        problems.addAll(found);
        return Optional.empty();
    }

    private Optional<String> program(Path file, boolean listed) {
        Problems found = new Problems();
        if (!draft.trusted) {
            found.add(
                    Where.in(file.toString()),
                    "this is a program, and a holdfast.yml that is not trusted may run none: name it with -i, or trust the directory in config.yml");
            return refused(found, false);
        }
        Optional<Value> answer = InventoryProgram.list(file, found);
        if (answer.isPresent()) {
            InventoryProgram.read(file, answer.get(), draft);
            return Optional.empty();
        }
        return refused(found, listed && !InventoryProgram.isMeant(file));
    }

    private static boolean isYaml(String extension, String text) {
        if (extension.equals("yml") || extension.equals("yaml")) {
            return true;
        }
        return !extension.equals("ini")
                && text.lines()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty() && !line.startsWith("#") && !line.startsWith(";"))
                        .findFirst()
                        .filter(line -> YAML_START.matcher(line).matches())
                        .isPresent();
    }

    /** The first line that says anything begins a block, or reads another file. */
    private static boolean isSshConfiguration(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .findFirst()
                .filter(line -> SSH_BLOCK.matcher(line).matches())
                .isPresent();
    }
}
