package holdfast.inventory;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.process.Subprocess;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Json;
import holdfast.base.yaml.TextFile;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Yaml;
import holdfast.inventory.ansible.UnreadableValueException;
import holdfast.inventory.ansible.Vault;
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

/** Reads inventory files in all formats, and finds the inventories among a directory's files. */
final class InventoryFiles {

    private static final Pattern SSH_BLOCK = Pattern.compile("(?i)(?:Host|Match|Include)[ \\t][^=]*");

    private static final Pattern PRIVATE_KEY = Pattern.compile("\\s*-----BEGIN [A-Z ]*PRIVATE KEY-----");

    private static final Pattern IGNORED = Pattern.compile(
            "\\..*|group_vars|host_vars|vars_plugins|checks\\.d|.*(~|\\.(orig|cfg|retry|bak|pyc|pyo|swp|rpm|md|txt|rst|known_hosts|py\\.lock))");
    private static final Pattern YAML_START = Pattern.compile("---.*|\\{.*|[\"']?[\\w.-]+[\"']?:(\\s.*)?");
    private static final Pattern TOML_HOSTS =
            Pattern.compile("(?m)^[ \\t]*+\\[.*\\.(hosts|vars)\\b|^[ \\t]*+(hosts|children)\\s*=");
    /** The usual plugins' files, which are often encrypted because they have a token. */
    private static final Pattern PLUGIN_NAME = Pattern.compile("(proxmox|netbox)\\.ya?ml$");

    private static final int MAX_FILES = 1000;
    static final int MAX_DEPTH = 8;

    private final InventoryDraft draft;
    private final Problems problems;

    InventoryFiles(InventoryDraft draft) {
        this.draft = draft;
        this.problems = draft.problems;
    }

    /** Reads a file specified by the user. */
    void file(Path file) {
        file(file, false);
    }

    /** Reads a directory specified by the user. */
    void directory(Path directory) {
        directory(directory, 0);
    }

    /**
     * Reads the inventories in a directory, as Ansible does, and warns about each skipped file.
     *
     * @return whether there was any inventory
     */
    private boolean directory(Path directory, int depth) {
        if (depth > MAX_DEPTH) {
            draft.notices.add(Clean.line(directory.toString()) + " was skipped: the directory is nested too deeply");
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
                    SourceLocation.in(file.toString()),
                    "not an inventory: " + why + "; this directory contains no inventory"));
        } else if (!any && unrelated.size() > 1) {
            draft.notices.add("no inventory found in %s: skipped %s"
                    .formatted(Clean.line(directory.toString()), Plural.count(unrelated.size(), "file")));
        } else {
            unrelated.forEach((file, why) -> draft.notices.add("skipped %s, which is not an inventory: %s"
                    .formatted(Clean.line(file.toString()), Clean.line(why, TextSize.VALUE))));
        }
        return any;
    }

    static boolean isIgnored(String name) {
        return IGNORED.matcher(name).matches();
    }

    /**
     * Returns a directory's entries sorted by name; empty if there are too many.
     *
     * @param unreadable receives the error if the directory cannot be listed
     * @param tooMany receives the error if it has too many files
     */
    static List<Path> list(Path directory, Problems unreadable, Problems tooMany) {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            List<Path> found = StreamSupport.stream(entries.spliterator(), false)
                    .limit(MAX_FILES + 1)
                    .sorted()
                    .collect(Collectors.toList());
            if (found.size() > MAX_FILES) {
                tooMany.add(
                        SourceLocation.in(directory.toString()),
                        "the directory contains more than " + MAX_FILES + " files");
                return List.of();
            }
            return found;
        } catch (IOException e) {
            unreadable.add(SourceLocation.in(directory.toString()), "cannot list the directory: " + e.getMessage());
            return List.of();
        }
    }

    static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    /**
     * Reads one file.
     *
     * @param listed whether it was found in a directory rather than specified by the user
     * @return why it is not an inventory; only for a listed file, since an explicitly specified one is meant to be an
     *     inventory
     */
    private Optional<String> file(Path file, boolean listed) {
        String name = file.toString();
        if (Subprocess.isProgram(file)) {
            return program(file, listed);
        }
        Problems found = new Problems();
        Optional<String> read = TextFile.read(file, found);
        if (read.isEmpty()) {
            return refused(found, listed && Files.isReadable(file));
        }
        String text = read.get();
        if (PRIVATE_KEY.matcher(text).lookingAt()) {
            // For ssh, -i specifies a key.
            found.add(
                    SourceLocation.in(name),
                    "this is a private key, but -i expects an inventory: use --private-key for keys");
            return refused(found, listed);
        }
        if (isSshConfiguration(text)) {
            found.add(
                    SourceLocation.in(name),
                    "this is an SSH configuration file, but -i expects an inventory: use -F instead");
            return refused(found, listed);
        }
        if (Vault.isEncrypted(text) && draft.isOffline) {
            draft.skipSource(name, "the file is encrypted with ansible-vault");
            return Optional.empty();
        }
        if (Vault.isEncrypted(text)) {
            try {
                text = draft.open(name, text);
            } catch (UnreadableValueException e) {
                found.add(SourceLocation.in(name), "the file " + e.why());
                draft.undecrypted.addAll(found);
                return refused(found, listed && !PLUGIN_NAME.matcher(name).find());
            }
        }
        if (text.startsWith("#!")) {
            found.add(new SourceLocation(name, 1, 1), "this script is not executable: run chmod +x on it");
            return refused(found, listed && !Unrelated.isInventoryProgram(text));
        }
        String extension = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        if (extension.equals("toml")) {
            found.add(SourceLocation.in(name), "TOML inventories are not supported: use YAML or INI");
            return refused(found, listed && !TOML_HOSTS.matcher(text).find());
        }
        boolean json = extension.equals("json");
        if (json || isYaml(extension, text)) {
            Optional<Value> document =
                    json ? Json.read(name, text, found) : Yaml.read(name, text, found, draft.repeated::put);
            Optional<String> unrelated =
                    listed ? Unrelated.document(document, text, draft.redacted(found)) : Optional.empty();
            if (unrelated.isEmpty()) {
                problems.addAll(found);
                document.ifPresent(value -> YamlInventory.read(value, draft));
                if (document.orElse(null) instanceof Value.Mapping map
                        && !map.entries().isEmpty()) {
                    addSource(file);
                }
            }
            return unrelated;
        }
        Optional<String> unrelated = listed ? Unrelated.lines(name(file), text) : Optional.empty();
        if (unrelated.isEmpty()) {
            ini(name, text);
            addSource(file);
            if (listed && extension.equals("ini")) {
                draft.notices.add(
                        Clean.line(name)
                                + " was read, as ansible-core 2.19 and later would do; older Ansible versions ignore .ini files in inventory directories");
            }
        }
        return unrelated;
    }

    private void addSource(Path file) {
        // A pipe cannot be read again.
        if (Files.isRegularFile(file)) {
            draft.sources.add(file.toAbsolutePath().normalize().toString());
        }
    }

    private void ini(String name, String text) {
        Problems found = new Problems();
        IniInventory.read(name, text, draft, found);
        problems.addAll(found);
    }

    /** Reports a file's errors or, for an unrelated file, returns the first as the reason for skipping it. */
    private Optional<String> refused(Problems found, boolean unrelated) {
        if (unrelated) {
            return found.list().stream().findFirst().map(Unrelated::describe);
        }
        problems.addAll(found);
        return Optional.empty();
    }

    private Optional<String> program(Path file, boolean listed) {
        if (draft.isOffline) {
            draft.skipSource(file.toString(), "the inventory script was not run");
            return Optional.empty();
        }
        Problems found = new Problems();
        if (!draft.trusted) {
            found.add(
                    SourceLocation.in(file.toString()),
                    "an untrusted holdfast.yml cannot run this inventory script: specify it with -i, or trust the directory with holdfast config --trust");
            return refused(found, false);
        }
        Optional<Value> output = InventoryProgram.list(file, found);
        if (output.isPresent()) {
            InventoryProgram.read(file, output.get(), draft);
            addSource(file);
            return Optional.empty();
        }
        return refused(found, listed && !InventoryProgram.looksLikeInventory(file));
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

    /** Whether the first significant line starts a block or includes another file. */
    private static boolean isSshConfiguration(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .findFirst()
                .filter(line -> SSH_BLOCK.matcher(line).matches())
                .isPresent();
    }
}
