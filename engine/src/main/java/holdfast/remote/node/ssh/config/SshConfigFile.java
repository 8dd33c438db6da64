package holdfast.remote.node.ssh.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An SSH configuration file and the files it includes, read once.
 *
 * @param items its settings in order
 */
record SshConfigFile(Path path, List<Item> items) {

    private static final int DEPTH_LIMIT = 16;
    private static final long SIZE_LIMIT = 4 << 20;

    SshConfigFile {
        items = List.copyOf(items);
    }

    /** A setting, or the files of an {@code Include}. */
    sealed interface Item {}

    record Setting(SshConfigLine line) implements Item {}

    record Included(List<SshConfigFile> files) implements Item {
        Included {
            files = List.copyOf(files);
        }
    }

    List<Path> withIncluded() {
        List<Path> all = new ArrayList<>(List.of(path));
        for (Item item : items) {
            if (item instanceof Included included) {
                included.files().forEach(file -> all.addAll(file.withIncluded()));
            }
        }
        return all;
    }

    /** Reads a file; a missing file is treated as empty. */
    static SshConfigFile read(Path file, boolean ofUser, SshEnvironment environment) throws SshConfigException {
        // As in ssh, an explicitly named file may be group-writable, which is common in repository checkouts.
        boolean own = file.equals(environment.sshDirectory().resolve("config"));
        return read(file, ofUser, own, environment, 0);
    }

    private static SshConfigFile read(
            Path file, boolean ofUser, boolean checkPermissions, SshEnvironment environment, int depth)
            throws SshConfigException {
        if (depth > DEPTH_LIMIT) {
            throw new SshConfigException("%s: Include is nested more than %d levels deep".formatted(file, DEPTH_LIMIT));
        }
        List<Item> items = new ArrayList<>();
        int number = 0;
        for (String text : lines(file, checkPermissions)) {
            SshConfigLine line = SshConfigLine.parse(text, file + ":" + ++number);
            if (line == null) {
                continue;
            }
            if (!line.keyword().equals("include")) {
                items.add(new Setting(line));
                continue;
            }
            line.value();
            List<SshConfigFile> files = new ArrayList<>();
            for (String pattern : line.words()) {
                for (Path found : included(pattern, line, ofUser, environment)) {
                    files.add(read(found, ofUser, true, environment, depth + 1));
                }
            }
            items.add(new Included(files));
        }
        return new SshConfigFile(file, items);
    }

    private static List<String> lines(Path file, boolean checkPermissions) throws SshConfigException {
        try {
            if (Files.isDirectory(file)) {
                return List.of();
            }
            if (checkPermissions) {
                Set<PosixFilePermission> modes = Files.getPosixFilePermissions(file);
                if (modes.contains(PosixFilePermission.GROUP_WRITE)
                        || modes.contains(PosixFilePermission.OTHERS_WRITE)) {
                    throw new SshConfigException(
                            "bad permissions on %s: the file is writable by group or others; run: chmod go-w %s"
                                    .formatted(file, file));
                }
            }
            if (Files.size(file) > SIZE_LIMIT) {
                throw new SshConfigException("%s: the file is larger than 4 MiB".formatted(file));
            }
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw new SshConfigException("cannot read %s: %s".formatted(file, e.getMessage()));
        }
    }

    private static List<Path> included(String pattern, SshConfigLine line, boolean ofUser, SshEnvironment environment)
            throws SshConfigException {
        Path path;
        if (pattern.startsWith("~/")) {
            if (!ofUser) {
                throw line.error("cannot refer to a home directory in a system-wide file: " + pattern);
            }
            path = environment.home().resolve(pattern.substring(2));
        } else if (pattern.startsWith("/")) {
            path = Path.of(pattern);
        } else {
            path = (ofUser ? environment.sshDirectory() : Path.of("/etc/ssh")).resolve(pattern);
        }
        List<Path> found = List.of(path.getRoot());
        for (Path name : path) {
            List<Path> next = new ArrayList<>();
            for (Path directory : found) {
                expand(directory, name.toString(), next);
            }
            found = next;
        }
        return found;
    }

    private static void expand(Path directory, String name, List<Path> into) {
        if (!name.matches(".*[*?\\[].*")) {
            Path path = directory.resolve(name);
            if (Files.exists(path)) {
                into.add(path);
            }
            return;
        }
        PathMatcher matcher = directory.getFileSystem().getPathMatcher("glob:" + name.replaceAll("[{}]", "\\\\$0"));
        try (Stream<Path> entries = Files.list(directory)) {
            entries.filter(entry -> name.startsWith(".")
                            || !entry.getFileName().toString().startsWith("."))
                    .filter(entry -> matcher.matches(entry.getFileName()))
                    .sorted()
                    .forEach(into::add);
        } catch (IOException e) {
            // As with a shell glob, a directory that cannot be listed has no matches.
        }
    }
}
