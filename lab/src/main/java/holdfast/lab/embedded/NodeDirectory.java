package holdfast.lab.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The private directory of an embedded node, with its files and commands. Paths in scripts sent to the node are
 * redirected into it. Only stand-ins and harmless tools exist there, so a script cannot affect the host.
 */
final class NodeDirectory {

    /** Commands that would expose or modify the host. */
    private static final List<String> STAND_INS = List.of(
            "apt-cache",
            "apt-config",
            "apt-get",
            "bash",
            "chage",
            "chown",
            "chronyc",
            "chronyd",
            "corosync",
            "corosync-cfgtool",
            "corosync-cmapctl",
            "corosync-cpgtool",
            "corosync-qdevice-tool",
            "corosync-quorumtool",
            "date",
            "df",
            "dpkg",
            "dpkg-query",
            "fail2ban-client",
            "getent",
            "id",
            "ip",
            "ipset",
            "iptables",
            "iptables-legacy-save",
            "iptables-nft-save",
            "journalctl",
            "logger",
            "mv",
            "nft",
            "nsenter",
            "openssl",
            "pgrep",
            "pmxcfs",
            "proxmox-boot-tool",
            "pve-firewall",
            "pvecm",
            "rm",
            "rsyslogd",
            "smartctl",
            "ss",
            "ssh",
            "sshd",
            "stat",
            "sudo",
            "stdbuf",
            "sync",
            "systemctl",
            "systemd-analyze",
            "timedatectl",
            "uname",
            "update-grub",
            "useradd",
            "userdel",
            "visudo");

    /** Stand-ins that use the host's perl. They are omitted if perl is not installed. */
    private static final List<String> WITH_PERL = List.of("ceph", "perl", "pveum", "pvesh");

    /** Only used to read public keys. If it is not installed, the node has no keys to read. */
    private static final String KEY_TOOL = "ssh-keygen";

    /** The modules behind the pveum, pvesh and API stand-ins, shared with the container nodes. */
    private static final List<String> MODULES = List.of(
            "HoldfastAccess.pm",
            "HoldfastAccessApi.pm",
            "HoldfastAccessCli.pm",
            "HoldfastLab.pm",
            "HoldfastNodeApi.pm");

    /** Real tools, which only access the files passed to them. */
    private static final List<String> TOOLS = List.of(
            "awk",
            "base64",
            "basename",
            "cat",
            "chmod",
            "cmp",
            "cp",
            "cut",
            "dirname",
            "du",
            "egrep",
            "env",
            "expr",
            "false",
            "fgrep",
            "find",
            "flock",
            "grep",
            "gzip",
            "head",
            "ln",
            "ls",
            "mkdir",
            "mktemp",
            "od",
            "printf",
            "readlink",
            "rmdir",
            "sed",
            "seq",
            "setsid",
            "sh",
            "sha256sum",
            "sleep",
            "sort",
            "tail",
            "tee",
            "test",
            "timeout",
            "touch",
            "tr",
            "true",
            "uniq",
            "wc",
            "xargs");

    private static final List<Path> SEARCH_PATH =
            List.of(Path.of("/usr/bin"), Path.of("/bin"), Path.of("/usr/sbin"), Path.of("/sbin"));

    /**
     * Matches absolute paths of the node's files and commands, except for the three commands that start every command
     * line. /dev (except disks), /tmp, open file descriptors, the processes that a scan starts ("own" in its script)
     * and the uptime that the rollback timer waits for are not redirected. A plus sign before a path is part of a Base64 text, unless it starts a quoted subject. The
     * slash comes first, so that the lookbehinds do not run at every character.
     */
    private static final Pattern ABSOLUTE = Pattern.compile(
            "/(?<![A-Za-z0-9_./*}]/)(?<![^']\\+/)(?!proc/\\$own/|proc/self/fd/|(?<=uptime _ </)proc/)(?:"
                    + "(?<file>(?:etc|proc|sys|var|boot|home|root|opt|srv|mnt|usr/lib|usr/share|usr/local|run/[a-z0-9-]+|dev/disk)(?=[/.\\s'\";)]))"
                    + "|(?:usr/)?s?bin/(?<command>(?!(?:sh|env|true)\\b)[a-z][a-z0-9.-]*))");

    private static final String PATH = "PATH=/usr/sbin:/usr/bin:/sbin:/bin";

    private final Path root;

    NodeDirectory(Path directory) throws IOException {
        Files.createDirectories(directory);
        root = directory.toRealPath();
        Path bin = Files.createDirectories(root.resolve("bin"));
        for (String name : TOOLS) {
            Files.createSymbolicLink(bin.resolve(name), realProgram(name));
        }
        for (String name : STAND_INS) {
            standIn(bin, name);
        }
        Optional<Path> keyTool = found(KEY_TOOL);
        if (keyTool.isPresent()) {
            Files.createSymbolicLink(bin.resolve(KEY_TOOL), keyTool.get());
        }
        if (found("perl").isPresent()) {
            for (String name : WITH_PERL) {
                standIn(bin, name);
            }
            Path modules = Files.createDirectories(bin.resolve("perl5"));
            for (String name : MODULES) {
                Files.writeString(modules.resolve(name), resource("perl5/" + name));
            }
        }
        for (String name : List.of("state", "root", "etc/sudoers.d", "var/lib")) {
            Files.createDirectories(root.resolve(name));
        }
    }

    private void standIn(Path bin, String name) throws IOException {
        String text = resource("bin/" + name).replace("@TREE@", root.toString());
        if (text.contains("@REAL@")) {
            text = text.replace("@REAL@", realProgram(name).toString());
        }
        if (text.contains("@PERL@")) {
            text = text.replace("@PERL@", realProgram("perl").toString());
        }
        Path file = bin.resolve(name);
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = NodeDirectory.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException("the stand-in " + name + " is missing from the jar");
            }
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private static Optional<Path> found(String name) {
        return SEARCH_PATH.stream()
                .map(place -> place.resolve(name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Returns the command prefix that runs the host's perl with the stand-in modules. */
    List<String> perl() throws IOException {
        return List.of(realProgram("perl").toString(), "-I" + root.resolve("bin/perl5"));
    }

    static Path realProgram(String name) throws IOException {
        return found(name)
                .orElseThrow(() -> new IOException(
                        "simulated nodes require %s, which is not installed on this machine".formatted(name)));
    }

    Path root() {
        return root;
    }

    /** Returns the only directory on the node's PATH. */
    String path() {
        return root.resolve("bin").toString();
    }

    void write(String path, String content) throws IOException {
        Path file = at(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
        if (path.startsWith("/etc/pve/priv/")) {
            // pmxcfs enforces this mode regardless of the writer.
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
    }

    /** Creates a relative link, as pmxcfs does. Files written through it end up at the target. */
    void link(String path, String target) throws IOException {
        Path link = at(path);
        Files.createDirectories(link.resolveSibling(target));
        Files.createSymbolicLink(link, Path.of(target));
    }

    static void removeAll(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    void delete(String path) throws IOException {
        Files.deleteIfExists(at(path));
    }

    Path at(String path) {
        return root.resolve(path.replaceFirst("^/+", ""));
    }

    /** Returns the paths on the node that match a pattern with {@code *} wildcards. */
    List<String> matching(String pattern) {
        List<Path> found = List.of(root);
        for (String name : pattern.replaceFirst("^/+", "").split("/")) {
            List<Path> deeper = new ArrayList<>();
            for (Path directory : found) {
                try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, name)) {
                    entries.forEach(deeper::add);
                } catch (IOException e) {
                    // The directory does not exist or was just deleted: no match.
                }
            }
            found = deeper;
        }
        return found.stream().map(path -> "/" + root.relativize(path)).sorted().toList();
    }

    /** Returns every file and link in the directories that a run may write to. */
    List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(path -> !Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))
                    .filter(path -> !path.startsWith(root.resolve("bin")))
                    .sorted()
                    .toList();
        }
    }

    /** Redirects the node's paths in a script or command line into this directory. */
    String redirected(String text) {
        String moved = ABSOLUTE.matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(root + "/"
                        + (match.group("file") != null ? match.group("file") : "bin/" + match.group("command"))));
        // A simulated /etc/pve is no mount, and the host's mounts must not change.
        return moved.replace(PATH, "PATH=" + path())
                .replace("unshare --mount --propagation slave ", "")
                .replace("mount -n --rbind ", "true ");
    }

    /** Translates redirected paths in command output back to the node's paths. */
    byte[] withNodePaths(byte[] output, int length) {
        String text = new String(output, 0, length, ISO_8859_1);
        // The root path as bytes, one character per byte.
        String own = new String(root.toString().getBytes(UTF_8), ISO_8859_1) + "/";
        return text.replace(own, "/").getBytes(ISO_8859_1);
    }

    void remove() {
        // A running command may still be writing. Retry, then leave the cleanup to the system.
        for (int attempt = 0; attempt < 3 && Files.exists(root); attempt++) {
            try (Stream<Path> all = Files.walk(root)) {
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(path);
                }
            } catch (IOException | java.io.UncheckedIOException e) {
                // A leftover in the system's temporary directory should not fail a demo.
            }
        }
    }
}
