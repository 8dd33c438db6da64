package holdfast.inventory.ansible;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.TextFile;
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
 * The connection settings from {@code ansible.cfg} and the {@code ANSIBLE_…} environment variables. As in Ansible, a
 * variable overrides the file.
 *
 * @param file the file that was found
 * @param inventory the sources to read if the command line specifies none
 * @param remoteUser the login user
 * @param remotePort the SSH port
 * @param privateKey the key to log in with
 * @param become whether to become root after the login
 * @param sshArgs {@code ssh_args}, {@code ssh_common_args} and {@code ssh_extra_args}
 * @param vaultIds the sources of vault passwords
 * @param vaultIdentity the label of a password file that has none
 * @param uncheckedHostKeys the setting that would disable host key checking
 * @param otherBecome the setting that selects a become user other than root or a method other than sudo
 * @param ignoredFiles regular expressions for the names to skip in an inventory directory
 * @param replacesInvalidGroupNames whether {@code force_valid_group_names} turns {@code a-b} into {@code a_b}
 * @param mergesHashes whether {@code hash_behaviour} is {@code merge}
 * @param hasPassword whether Ansible prompts for the SSH password, or reads it from a file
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
        String vaultIdentity,
        Optional<String> uncheckedHostKeys,
        Optional<String> otherBecome,
        List<String> ignoredFiles,
        boolean replacesInvalidGroupNames,
        boolean mergesHashes,
        boolean hasPassword,
        boolean hasBecomePasswordFile) {

    /** Nothing is configured. */
    public static final AnsibleConfig NONE = new AnsibleConfig(
            Optional.empty(),
            List.of(),
            Optional.empty(),
            OptionalInt.empty(),
            Optional.empty(),
            false,
            new SshArgs(Optional.empty(), Optional.empty(), Optional.empty(), ""),
            List.of(),
            VaultPassword.DEFAULT_LABEL,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            false,
            false,
            false,
            false);

    /** A file or program with a vault password, and the label that a client script is called with. */
    public record VaultId(String label, Path file) {

        /** The source that {@code --ask-vault-pass} selects. */
        public static final VaultId PROMPT = new VaultId(VaultPassword.DEFAULT_LABEL, Path.of("prompt"));

        /** Parses {@code [LABEL@]SOURCE}. */
        public static VaultId parse(String text, Function<String, Path> resolve) {
            int at = text.indexOf('@');
            String source = text.substring(at + 1).strip();
            return new VaultId(
                    at < 0 ? PROMPT.label : text.substring(0, at).strip(),
                    source.matches("prompt(_ask_vault_pass)?") ? PROMPT.file : resolve.apply(source));
        }

        public boolean isPrompt() {
            return file.equals(PROMPT.file);
        }
    }

    /**
     * The command-line arguments for ssh as Ansible stores them: three strings, not yet split into words.
     *
     * @param placeOfArgs the setting that supplies {@code args}, for messages; empty without them
     */
    public record SshArgs(Optional<String> args, Optional<String> common, Optional<String> extra, String placeOfArgs) {}

    /** Selects an empty configuration file and stops the search; environment variables still apply. */
    public static final Path NO_FILE = Path.of("/dev/null");

    /** Describes what {@link Names#isLogin} accepts, for messages. */
    public static final String LOGIN_RULE =
            "a user name (letters, digits, \".\", \"_\", \"-\", \"@\" and \"+\", not starting with \"-\")";

    private static final Pattern SECTION = Pattern.compile("\\[([^]]+)].*");
    private static final Pattern SETTING = Pattern.compile("([^=:]+?)\\s*[=:]\\s*(.*)");
    private static final Pattern QUOTED = Pattern.compile("['\"]([^'\"]*)['\"]");
    private static final Pattern VARIABLE = Pattern.compile("\\$(?:\\{(\\w+)}|(\\w+))");

    public AnsibleConfig {
        inventory = List.copyOf(inventory);
        vaultIds = List.copyOf(vaultIds);
        ignoredFiles = List.copyOf(ignoredFiles);
    }

    /** Whether there are no connection settings. */
    public boolean hasNoConnectionSettings() {
        return equals(new AnsibleConfig(
                file,
                List.of(),
                Optional.empty(),
                OptionalInt.empty(),
                Optional.empty(),
                false,
                NONE.sshArgs,
                List.of(),
                NONE.vaultIdentity,
                uncheckedHostKeys,
                otherBecome,
                ignoredFiles,
                false,
                mergesHashes,
                hasPassword,
                hasBecomePasswordFile));
    }

    /** Whether Ansible skips an inventory directory entry with this name. */
    public boolean ignores(String name) {
        return ignoredFiles.stream()
                .anyMatch(pattern -> Pattern.compile(pattern).matcher(name).find());
    }

    /** The origin of this configuration, for messages. */
    public String source() {
        return file.map(Path::toString).orElse("the environment (ANSIBLE_…)");
    }

    /**
     * Returns the file that Ansible would use: {@code ANSIBLE_CONFIG}, {@code ./ansible.cfg}, {@code ~/.ansible.cfg},
     * {@code /etc/ansible/ansible.cfg}.
     *
     * @param skipped receives the directory's file if it is skipped, because the directory is world-writable
     */
    public static Optional<Path> find(
            Path directory, Path home, Function<String, Optional<String>> environment, Consumer<Path> skipped) {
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
            skipped.accept(here);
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

    /** Reads the file, if any, and applies the environment variables over it. */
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
                reader.isEnabled("ANSIBLE_BECOME", "privilege_escalation.become"),
                new SshArgs(
                        reader.text("ANSIBLE_SSH_ARGS", "ssh_connection.ssh_args"),
                        reader.text("ANSIBLE_SSH_COMMON_ARGS", "ssh_connection.ssh_common_args"),
                        reader.text("ANSIBLE_SSH_EXTRA_ARGS", "ssh_connection.ssh_extra_args"),
                        reader.text("ANSIBLE_SSH_ARGS", "ssh_connection.ssh_args")
                                .map(text -> reader.origin("ANSIBLE_SSH_ARGS", "ssh_connection.ssh_args"))
                                .orElse("")),
                reader.vaultIds(),
                reader.vaultIdentity(),
                reader.disabledBy("ANSIBLE_HOST_KEY_CHECKING", "defaults.host_key_checking")
                        .or(() ->
                                reader.disabledBy("ANSIBLE_SSH_HOST_KEY_CHECKING", "ssh_connection.host_key_checking")),
                reader.text("ANSIBLE_BECOME_METHOD", "privilege_escalation.become_method")
                        .filter(method -> !method.endsWith("sudo"))
                        .map(method -> "become_method = " + method)
                        .or(() -> reader.text("ANSIBLE_BECOME_USER", "privilege_escalation.become_user")
                                .filter(user -> !user.equals("root"))
                                .map(user -> "become_user = " + user)),
                reader.ignoredFiles(),
                reader.text("ANSIBLE_TRANSFORM_INVALID_GROUP_CHARS", "defaults.force_valid_group_names")
                        .filter(choice -> !choice.equals("never") && !choice.equals("ignore"))
                        .isPresent(),
                reader.text("ANSIBLE_HASH_BEHAVIOUR", "defaults.hash_behaviour")
                        .filter("merge"::equals)
                        .isPresent(),
                reader.isEnabled("ANSIBLE_ASK_PASS", "defaults.ask_pass")
                        || reader.text("ANSIBLE_CONNECTION_PASSWORD_FILE", "defaults.connection_password_file")
                                .isPresent(),
                reader.text("ANSIBLE_BECOME_PASSWORD_FILE", "defaults.become_password_file")
                        .isPresent());
    }

    /** Parses the file like Python's configparser, including the inline comments that Ansible allows. */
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
                // Ansible also refuses to start with such a file.
                problems.add(
                        new SourceLocation(file, number, 1),
                        "\"%s\" is not a valid setting: use key = value, or ignore this file with --no-ansible-config"
                                .formatted(Clean.line(line.strip(), TextSize.NAME)));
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

        /** Returns a setting's origin: the environment variable if it is set, otherwise the file. */
        private String place(String variable) {
            return file.filter(path -> environment.apply(variable).isEmpty())
                    .map(Path::toString)
                    .orElse(variable);
        }

        /** Returns a validated login setting. If it is invalid, adds a problem at its origin and returns empty. */
        Optional<String> checked(String variable, String key, Predicate<String> valid, String rule) {
            Optional<String> text = text(variable, key);
            text.filter(valid.negate())
                    .ifPresent(wrong -> problems.add(
                            SourceLocation.in(place(variable)),
                            "%s must be %s, not \"%s\""
                                    .formatted(
                                            key.substring(key.indexOf('.') + 1),
                                            rule,
                                            Clean.line(wrong, TextSize.NAME))));
            return text.filter(valid);
        }

        boolean isEnabled(String variable, String key) {
            return text(variable, key)
                    .filter(text -> List.of("true", "yes", "on", "1", "y", "t").contains(text.toLowerCase(Locale.ROOT)))
                    .isPresent();
        }

        /** Returns the origin of a setting that is disabled, for messages. */
        Optional<String> disabledBy(String variable, String key) {
            return text(variable, key)
                    .filter(text ->
                            List.of("false", "no", "off", "0", "n", "f").contains(text.toLowerCase(Locale.ROOT)))
                    .map(text -> origin(variable, key));
        }

        /** Returns the environment variable if it is set, otherwise the key and its file. */
        String origin(String variable, String key) {
            return place(variable).equals(variable)
                    ? variable
                    : "%s in %s".formatted(key.substring(key.indexOf('.') + 1), place(variable));
        }

        private static String unquoted(String text) {
            boolean quoted = text.length() > 1
                    && (text.startsWith("\"") || text.startsWith("'"))
                    && text.charAt(0) == text.charAt(text.length() - 1);
            return quoted ? text.substring(1, text.length() - 1) : text;
        }

        /** A path in the file is relative to that file; a path in a variable is relative to the working directory. */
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

        String vaultIdentity() {
            return text("ANSIBLE_VAULT_IDENTITY", "defaults.vault_identity").orElse(VaultPassword.DEFAULT_LABEL);
        }

        /** Every password is tried, regardless of its label. */
        List<VaultId> vaultIds() {
            List<VaultId> files = new ArrayList<>();
            path("ANSIBLE_VAULT_PASSWORD_FILE", "defaults.vault_password_file")
                    .ifPresent(path -> files.add(new VaultId(vaultIdentity(), path)));
            boolean fromVariable =
                    environment.apply("ANSIBLE_VAULT_IDENTITY_LIST").isPresent();
            for (String item : text("ANSIBLE_VAULT_IDENTITY_LIST", "defaults.vault_identity_list")
                    .map(text -> text.split(",", -1))
                    .orElse(new String[0])) {
                if (!item.substring(item.indexOf('@') + 1).isBlank()) {
                    files.add(VaultId.parse(item, file -> resolve(file, fromVariable)));
                }
            }
            if (isEnabled("ANSIBLE_ASK_VAULT_PASS", "defaults.ask_vault_pass")) {
                files.add(VaultId.PROMPT);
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
                            SourceLocation.in(place(variable)),
                            "ignore_patterns contains the invalid or unsupported regular expression \"%s\" (%s): rewrite it"
                                    .formatted(Clean.line(pattern, TextSize.NAME), e.getDescription()));
                }
            }
            list("ANSIBLE_INVENTORY_IGNORE", "inventory.ignore_extensions", "defaults.inventory_ignore_extensions")
                    .forEach(extension -> patterns.add(Pattern.quote(extension) + "$"));
            return patterns;
        }

        /**
         * Reads a comma-separated list. For a template, as written by {@code ansible-config init}, uses the quoted
         * items.
         */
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
