package holdfast.ansible;

import holdfast.problem.Problems;
import holdfast.problem.Where;
import holdfast.text.Clean;
import holdfast.text.Names;
import holdfast.yaml.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * What {@code ansible.cfg} and the {@code ANSIBLE_…} variables say about getting into hosts; a variable outranks the
 * file, as with Ansible.
 *
 * @param file the file that was found
 * @param inventory what to read where the command line names nothing
 * @param remoteUser who logs in
 * @param remotePort where sshd listens
 * @param privateKey the key to log in with
 * @param become whether to become root after the login
 * @param sshArgs {@code ssh_args}, {@code ssh_common_args} and {@code ssh_extra_args}
 * @param vaultIds where the vault's passwords are
 * @param uncheckedHostKeys what would have host keys not checked
 * @param otherBecome how the file would have somebody become another user than root, or by another way than sudo
 * @param ignoredFiles regular expressions for the names in an inventory directory that are not read
 * @param mergesHashes whether {@code hash_behaviour} is {@code merge}
 */
public record AnsibleConfig(
        Optional<Path> file,
        List<String> inventory,
        Optional<String> remoteUser,
        OptionalInt remotePort,
        Optional<Path> privateKey,
        boolean become,
        SshArgs sshArgs,
        List<VaultId> vaultIds,
        Optional<String> uncheckedHostKeys,
        Optional<String> otherBecome,
        List<String> ignoredFiles,
        boolean mergesHashes) {

    /** Nothing is configured. */
    public static final AnsibleConfig NONE = new AnsibleConfig(
            Optional.empty(),
            List.of(),
            Optional.empty(),
            OptionalInt.empty(),
            Optional.empty(),
            false,
            new SshArgs(Optional.empty(), Optional.empty(), Optional.empty()),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            false);

    /** A file or program with a vault password, and the label that a client script is called with. */
    public record VaultId(String label, Path file) {}

    /** What ssh gets on its command line, as Ansible keeps it: three texts that a shell would split. */
    public record SshArgs(Optional<String> args, Optional<String> common, Optional<String> extra) {}

    /** As a file, it says nothing, and no other one is looked for; the variables still count. */
    public static final Path NO_FILE = Path.of("/dev/null");

    /** What {@link Names#isLogin} takes, for messages. */
    public static final String LOGIN_RULE =
            "a user's name (letters, digits, \".\", \"_\", \"-\", \"@\" and \"+\", not \"-\" first)";

    private static final Pattern SECTION = Pattern.compile("\\[([^]]+)].*");
    private static final Pattern SETTING = Pattern.compile("([^=:]+?)\\s*[=:]\\s*(.*)");
    private static final Pattern QUOTED = Pattern.compile("['\"]([^'\"]*)['\"]");
    private static final Pattern VARIABLE = Pattern.compile("\\$(?:\\{(\\w+)}|(\\w+))");

    public AnsibleConfig {
        inventory = List.copyOf(inventory);
        vaultIds = List.copyOf(vaultIds);
        ignoredFiles = List.copyOf(ignoredFiles);
    }

    /** Whether it says nothing about getting into hosts. */
    public boolean isSilent() {
        return equals(new AnsibleConfig(
                file,
                List.of(),
                Optional.empty(),
                OptionalInt.empty(),
                Optional.empty(),
                false,
                NONE.sshArgs,
                List.of(),
                uncheckedHostKeys,
                otherBecome,
                ignoredFiles,
                mergesHashes));
    }

    /** Whether Ansible leaves out the entry of an inventory directory with this name. */
    public boolean ignores(String name) {
        return ignoredFiles.stream()
                .anyMatch(pattern -> Pattern.compile(pattern).matcher(name).find());
    }

    /** What says all this, for a message. */
    public String source() {
        return file.map(Path::toString).orElse("the environment (ANSIBLE_…)");
    }

    /**
     * The file that Ansible would use: {@code ANSIBLE_CONFIG}, {@code ./ansible.cfg}, {@code ~/.ansible.cfg},
     * {@code /etc/ansible/ansible.cfg}.
     *
     * @param notices told why a file is passed over
     */
    public static Optional<Path> find(
            Path directory, Path home, Function<String, Optional<String>> environment, Consumer<String> notices) {
        Optional<Path> named = environment
                .apply("ANSIBLE_CONFIG")
                .filter(text -> !text.isBlank())
                .map(text -> directory.resolve(expanded(text, home, environment)))
                .map(path -> Files.isDirectory(path) ? path.resolve("ansible.cfg") : path);
        if (named.isPresent() && Files.isReadable(named.get())) {
            return named.filter(path -> !path.equals(NO_FILE));
        }
        Path here = directory.resolve("ansible.cfg");
        boolean open = Files.exists(here) && isWorldWritable(directory);
        if (open) {
            notices.accept(
                    "%s is not used, as with Ansible: anybody may write to this directory; name it in ANSIBLE_CONFIG"
                            .formatted(here));
        }
        return Stream.of(
                        open ? Stream.<Path>empty() : Stream.of(here),
                        Stream.of(home.resolve(".ansible.cfg"), Path.of("/etc/ansible/ansible.cfg")))
                .flatMap(paths -> paths)
                .filter(Files::isReadable)
                .filter(path -> !Files.isDirectory(path))
                .findFirst();
    }

    private static boolean isWorldWritable(Path directory) {
        try {
            return Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE);
        } catch (IOException | UnsupportedOperationException e) {
            return true;
        }
    }

    /** Reads the file, if there is one, and the variables over it. */
    public static AnsibleConfig read(
            Optional<Path> file,
            Path directory,
            Path home,
            Function<String, Optional<String>> environment,
            Problems problems) {
        Map<String, String> settings = new LinkedHashMap<>();
        file.ifPresent(path -> TextFile.read(path, problems)
                .ifPresent(text -> settings.putAll(settings(path.toString(), text, problems))));
        Path base = file.map(Path::toAbsolutePath).map(Path::getParent).orElse(directory);
        Reader reader = new Reader(settings, file, base, directory, home, environment, problems);
        return new AnsibleConfig(
                file,
                reader.inventory(),
                reader.checked("ANSIBLE_REMOTE_USER", "defaults.remote_user", Names::isLogin, LOGIN_RULE),
                reader.checked(
                                "ANSIBLE_REMOTE_PORT",
                                "defaults.remote_port",
                                text -> text.matches("[1-9]\\d{0,4}") && Integer.parseInt(text) <= 65535,
                                "a number from 1 to 65535")
                        .map(text -> OptionalInt.of(Integer.parseInt(text)))
                        .orElse(OptionalInt.empty()),
                reader.path("ANSIBLE_PRIVATE_KEY_FILE", "defaults.private_key_file"),
                reader.text("ANSIBLE_BECOME", "privilege_escalation.become")
                        .filter(text ->
                                List.of("true", "yes", "on", "1", "y", "t").contains(text.toLowerCase(Locale.ROOT)))
                        .isPresent(),
                new SshArgs(
                        reader.text("ANSIBLE_SSH_ARGS", "ssh_connection.ssh_args"),
                        reader.text("ANSIBLE_SSH_COMMON_ARGS", "ssh_connection.ssh_common_args"),
                        reader.text("ANSIBLE_SSH_EXTRA_ARGS", "ssh_connection.ssh_extra_args")),
                reader.vaultIds(),
                reader.switchedOff("ANSIBLE_HOST_KEY_CHECKING", "defaults.host_key_checking")
                        .or(() -> reader.switchedOff(
                                "ANSIBLE_SSH_HOST_KEY_CHECKING", "ssh_connection.host_key_checking")),
                reader.text("ANSIBLE_BECOME_METHOD", "privilege_escalation.become_method")
                        .filter(method -> !method.endsWith("sudo"))
                        .map(method -> "become_method = " + method)
                        .or(() -> reader.text("ANSIBLE_BECOME_USER", "privilege_escalation.become_user")
                                .filter(user -> !user.equals("root"))
                                .map(user -> "become_user = " + user)),
                reader.ignoredFiles(),
                reader.text("ANSIBLE_HASH_BEHAVIOUR", "defaults.hash_behaviour")
                        .filter("merge"::equals)
                        .isPresent());
    }

    /** As Python's configparser reads it, with the comments that Ansible allows behind a value. */
    private static Map<String, String> settings(String file, String text, Problems problems) {
        Map<String, String> settings = new LinkedHashMap<>();
        String section = "";
        String last = "";
        Set<String> sections = new LinkedHashSet<>();
        int indent = 0;
        int number = 0;
        for (String raw : text.lines().toList()) {
            number++;
            String line = raw.replaceFirst("(^|\\s);.*", "").stripTrailing();
            if (line.isBlank() || line.strip().startsWith("#")) {
                continue;
            }
            int depth = line.length() - line.stripLeading().length();
            if (depth > indent && !last.isEmpty()) {
                settings.merge(last, line.strip(), (before, more) -> (before + "\n" + more).strip());
                continue;
            }
            indent = depth;
            Matcher header = SECTION.matcher(line.strip());
            Matcher setting = SETTING.matcher(line.strip());
            if (header.matches()) {
                section = header.group(1);
                sections.add(section);
                last = "";
            } else if (setting.matches()) {
                last = section + "." + setting.group(1).toLowerCase(Locale.ROOT);
                settings.put(last, setting.group(2));
            } else {
                // Ansible does not start with such a file either.
                problems.add(
                        new Where(file, number, 1),
                        "\"%s\" is no setting: write key = value; --no-ansible-config does without this file"
                                .formatted(Clean.line(line.strip(), 60)));
            }
        }
        // Every section that exists inherits from [DEFAULT].
        Map.copyOf(settings).forEach((key, value) -> {
            if (key.startsWith("DEFAULT.")) {
                sections.forEach(name -> settings.putIfAbsent(name + key.substring("DEFAULT".length()), value));
            }
        });
        return settings;
    }

    private static String expanded(String text, Path home, Function<String, Optional<String>> environment) {
        String path = VARIABLE.matcher(text).replaceAll(match -> {
            String name = match.group(1) == null ? match.group(2) : match.group(1);
            return Matcher.quoteReplacement(environment.apply(name).orElse(match.group()));
        });
        return path.equals("~") || path.startsWith("~/") ? home + path.substring(1) : path;
    }

    private record Reader(
            Map<String, String> settings,
            Optional<Path> file,
            Path base,
            Path directory,
            Path home,
            Function<String, Optional<String>> environment,
            Problems problems) {

        Optional<String> text(String variable, String key) {
            return environment
                    .apply(variable)
                    .or(() -> Optional.ofNullable(settings.get(key)).map(Reader::unquoted))
                    .map(String::strip)
                    .filter(text -> !text.isEmpty());
        }

        /** What says something: the variable where it is set, else the file. */
        private String place(String variable) {
            return file.filter(path -> environment.apply(variable).isEmpty())
                    .map(Path::toString)
                    .orElse(variable);
        }

        /** A value that goes into a login, or none with a problem added at its place. */
        Optional<String> checked(String variable, String key, Predicate<String> right, String rule) {
            Optional<String> text = text(variable, key);
            text.filter(right.negate())
                    .ifPresent(wrong -> problems.add(
                            Where.in(place(variable)),
                            "%s must be %s, not \"%s\""
                                    .formatted(key.substring(key.indexOf('.') + 1), rule, Clean.line(wrong, 80))));
            return text.filter(right);
        }

        /** What says no to a setting, for a message. */
        Optional<String> switchedOff(String variable, String key) {
            return text(variable, key)
                    .filter(text ->
                            List.of("false", "no", "off", "0", "n", "f").contains(text.toLowerCase(Locale.ROOT)))
                    .map(text -> place(variable).equals(variable)
                            ? variable
                            : "%s of %s".formatted(key.substring(key.indexOf('.') + 1), place(variable)));
        }

        private static String unquoted(String text) {
            boolean quoted = text.length() > 1
                    && (text.startsWith("\"") || text.startsWith("'"))
                    && text.charAt(0) == text.charAt(text.length() - 1);
            return quoted ? text.substring(1, text.length() - 1) : text;
        }

        /** A path is relative to the file that names it; one in a variable, to the working directory. */
        Optional<Path> path(String variable, String key) {
            return text(variable, key)
                    .map(text -> resolve(text, environment.apply(variable).isPresent()));
        }

        private Path resolve(String text, boolean fromVariable) {
            String path = expanded(text.replace("{{CWD}}", directory.toString()), home, environment);
            try {
                return (fromVariable ? directory : base).resolve(path).normalize();
            } catch (InvalidPathException e) {
                return Path.of("/nonexistent");
            }
        }

        /** Every password is tried, whatever its label. */
        List<VaultId> vaultIds() {
            List<VaultId> files = new ArrayList<>();
            path("ANSIBLE_VAULT_PASSWORD_FILE", "defaults.vault_password_file")
                    .ifPresent(path -> files.add(new VaultId(VaultPassword.DEFAULT_LABEL, path)));
            boolean fromVariable =
                    environment.apply("ANSIBLE_VAULT_IDENTITY_LIST").isPresent();
            for (String item : text("ANSIBLE_VAULT_IDENTITY_LIST", "defaults.vault_identity_list")
                    .map(text -> text.split(",", -1))
                    .orElse(new String[0])) {
                String file = item.substring(item.indexOf('@') + 1).strip();
                if (!file.isEmpty() && !file.startsWith("prompt")) {
                    String label = item.contains("@")
                            ? item.substring(0, item.indexOf('@')).strip()
                            : VaultPassword.DEFAULT_LABEL;
                    files.add(new VaultId(label, resolve(file, fromVariable)));
                }
            }
            return files;
        }

        List<String> ignoredFiles() {
            List<String> patterns = new ArrayList<>();
            String variable = "ANSIBLE_INVENTORY_IGNORE_REGEX";
            for (String pattern : list(variable, "inventory.ignore_patterns", "defaults.inventory_ignore_patterns")) {
                try {
                    patterns.add(Pattern.compile(pattern).pattern());
                } catch (PatternSyntaxException e) {
                    problems.add(
                            Where.in(place(variable)),
                            "ignore_patterns has \"%s\", which is not a regular expression that holdfast supports (%s): rewrite it"
                                    .formatted(Clean.line(pattern, 80), e.getDescription()));
                }
            }
            list("ANSIBLE_INVENTORY_IGNORE", "inventory.ignore_extensions", "defaults.inventory_ignore_extensions")
                    .forEach(extension -> patterns.add(Pattern.quote(extension) + "$"));
            return patterns;
        }

        /** A comma-separated list. Of a template, as {@code ansible-config init} writes it, the quoted items count. */
        private List<String> list(String variable, String key, String olderKey) {
            String text = text(variable, key).or(() -> text(variable, olderKey)).orElse("");
            Stream<String> items = text.startsWith("{{")
                    ? QUOTED.matcher(text).results().map(match -> match.group(1))
                    : Stream.of(text.split(",")).map(item -> unquoted(item.strip()));
            return items.filter(item -> !item.isEmpty()).toList();
        }

        List<String> inventory() {
            boolean fromVariable = environment.apply("ANSIBLE_INVENTORY").isPresent();
            List<String> sources = new ArrayList<>();
            for (String item : text("ANSIBLE_INVENTORY", "defaults.inventory")
                    .map(text -> text.split(",", -1))
                    .orElse(new String[0])) {
                if (!item.isBlank()) {
                    sources.add(resolve(item.strip(), fromVariable).toString());
                }
            }
            return sources;
        }
    }
}
