package holdfast.inventory;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Scalar;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.inventory.ansible.Jinja;
import holdfast.inventory.ansible.SpecialVariables;
import holdfast.inventory.ansible.UnreadableValueException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads and validates the few variables that holdfast uses. */
final class Variables {

    static final String HOLDFAST = "holdfast";

    private static final List<String> HOST = List.of("ansible_host", "ansible_ssh_host");
    private static final List<String> PORT = List.of("ansible_port", "ansible_ssh_port");
    private static final List<String> USER = List.of("ansible_user", "ansible_ssh_user");
    private static final List<String> KEY = List.of("ansible_ssh_private_key_file", "ansible_private_key_file");
    private static final List<String> BECOME = List.of("ansible_become");
    private static final List<String> BECOME_USER = List.of("ansible_become_user");
    private static final List<String> CONNECTION = List.of("ansible_connection");

    static final String SSH_ARGS = "ansible_ssh_args";
    private static final String PORT_RULE = "a number from 1 to 65535";
    /** In the order in which Ansible passes them to ssh, where the first value wins. */
    static final List<String> SSH_ARGUMENTS = List.of(SSH_ARGS, "ansible_ssh_common_args", "ansible_ssh_extra_args");

    private static final Set<String> READ = Set.of(
            "ansible_host",
            "ansible_ssh_host",
            "ansible_port",
            "ansible_ssh_port",
            "ansible_user",
            "ansible_ssh_user",
            "ansible_ssh_private_key_file",
            "ansible_private_key_file",
            "ansible_become",
            "ansible_become_user",
            "ansible_connection",
            "ansible_ssh_args",
            "ansible_ssh_common_args",
            "ansible_ssh_extra_args",
            InventoryDraft.PRIORITY);

    private static final String PREFIX = "ansible_";
    private static final List<String> READ_ENDS =
            READ.stream().map(name -> name.substring(PREFIX.length())).sorted().toList();

    private static final Pattern SECRET = Pattern.compile(
            "pass(?!ive)|pwd|secret|token|credential|(private|api|access|encryption|ssh|host|signing)_?key(?!_checking)|keytab|vault",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern PATH_NAME = Pattern.compile(".*_(file|path|dir)", Pattern.CASE_INSENSITIVE);

    private static final Set<String> FILE_OPTIONS = Set.of("-F", "-i");

    /** The SSH arguments, with their values, that only specify how to address a host. */
    private static final Pattern ADDRESS_OPTION = Pattern.compile(
            "-J ?.+|-p ?.+|-l ?.+|-[46C]|-o ?(?i:ProxyJump|HostName|Port|User|AddressFamily|ConnectTimeout)\\s*[= ].+");

    private final HostVariables vars;
    private final Path home;
    private final AnsibleConfig ansible;
    private final Optional<Path> project;
    private final boolean trusted;
    private final Problems errors;
    private final Problems connectionErrors;
    /** The primary names of the settings whose values must never be displayed. */
    private final Set<String> secret = new HashSet<>();

    private boolean foreign;

    private Variables(HostVariables vars, InventoryContext context, Problems errors, Problems connectionErrors) {
        this.vars = vars;
        this.home = context.home();
        this.ansible = context.ansible();
        this.project = context.project();
        this.trusted = context.trusted();
        this.errors = errors;
        this.connectionErrors = connectionErrors;
    }

    /**
     * Reads a host's connection settings.
     *
     * @param errors receives errors that must be fixed before this host is used
     * @param connectionErrors receives settings that may be valid but are unusable here: another connection type, or values that
     *     cannot be decrypted or evaluated
     */
    static HostConnection read(
            HostVariables vars, InventoryContext context, Problems errors, Problems connectionErrors) {
        return new Variables(vars, context, errors, connectionErrors).access();
    }

    /** Whether a variable determines which host is contacted and how, so that two values for it conflict. */
    static boolean affectsConnection(String name) {
        return READ.contains(name) || name.equals(HOLDFAST);
    }

    /** Whether holdfast uses a variable, and its value has no room for a password. */
    static boolean isDisplayed(String name) {
        return READ.contains(name) && !SSH_ARGUMENTS.contains(name);
    }

    /** Whether this is an Ansible variable that holdfast ignores, including a supported one in the wrong case. */
    static boolean isIgnored(String name) {
        return name.toLowerCase(Locale.ROOT).startsWith(PREFIX) && !READ.contains(name);
    }

    /** Suggests the supported variable for an unrecognized name that may be a typo. */
    static Optional<String> suggestion(String name) {
        return SpecialVariables.isSetting(name)
                ? Optional.empty()
                // The common prefix would make all names look similar.
                : Problems.didYouMean(name.substring(PREFIX.length()), READ_ENDS)
                        .map(PREFIX::concat);
    }

    /**
     * Returns the pairs of synonymous variables with different values. holdfast uses the first, and Ansible the second.
     */
    static List<String> conflicts(Map<String, Value> vars) {
        return Stream.of(HOST, PORT, USER)
                .filter(names -> vars.get(names.getFirst()) instanceof Scalar one
                        && vars.get(names.getLast()) instanceof Scalar other
                        && !one.isNull()
                        && !other.isNull()
                        && !one.text().equals(other.text()))
                .map(names -> String.join(" and ", names))
                .toList();
    }

    /** Whether a variable's name indicates a secret. */
    static boolean isSecret(String name) {
        return SECRET.matcher(name).find() && !PATH_NAME.matcher(name).matches();
    }

    private HostConnection access() {
        becomeUser();
        Optional<String> ownArguments = arguments(SSH_ARGS);
        ForcedLogin forced = forced(ownArguments);
        return new HostConnection(
                text(HOST, Names::isHost, InventoryDraft.HOST_RULE),
                setting(PORT, forced.port(), Variables::isPort, PORT_RULE)
                        .map(text -> OptionalInt.of(Integer.parseInt(text)))
                        .orElse(OptionalInt.empty()),
                setting(USER, forced.user(), Names::isLogin, AnsibleConfig.LOGIN_RULE),
                text(KEY, this::isPath, "a file path (no leading \"-\", no control characters, no ~user/ prefix)")
                        .map(this::expand),
                become(),
                local(),
                sshArguments(ownArguments),
                forced,
                foreign,
                secret,
                SudoVariable.read(vars));
    }

    private ForcedLogin forced(Optional<String> ownArguments) {
        return ownArguments
                .map(text -> ForcedLogin.of(
                        text,
                        SSH_ARGS + " in "
                                + Objects.requireNonNull(vars.written(SSH_ARGS)).where()))
                .orElseGet(() -> ForcedLogin.of(ansible));
    }

    /** Returns the user or the port: the value that {@code ssh_args} forces, or else that of these variables. */
    private Optional<String> setting(
            List<String> names, Optional<String> forced, Predicate<String> valid, String rule) {
        Optional<String> own = text(names, valid, rule);
        if (forced.isEmpty()) {
            return own;
        }
        if (secret.contains(SSH_ARGS)) {
            secret.add(names.getFirst());
        }
        if (!valid.test(forced.get())) {
            connectionErrors.add(
                    Optional.ofNullable(vars.written(SSH_ARGS))
                            .map(Value::where)
                            .orElse(SourceLocation.in(ansible.source())),
                    "the %s in ssh_args must be %s".formatted(names.getFirst().substring(PREFIX.length()), rule));
        }
        return forced.filter(valid);
    }

    private List<String> sshArguments(Optional<String> ownArguments) {
        AnsibleConfig.SshArgs configured = ansible.sshArgs();
        List<String> words = new ArrayList<>();
        addWords(SSH_ARGS, ownArguments.or(configured::args), words);
        addWords(SSH_ARGUMENTS.get(1), arguments(SSH_ARGUMENTS.get(1)).or(configured::common), words);
        addWords(SSH_ARGUMENTS.get(2), arguments(SSH_ARGUMENTS.get(2)).or(configured::extra), words);
        // Ansible runs ssh in the playbook directory, but a timer or an undo runs elsewhere.
        for (int i = 1; i < words.size(); i++) {
            String file = words.get(i);
            if (project.isPresent() && FILE_OPTIONS.contains(words.get(i - 1)) && file.matches("[^~/%$].*")) {
                words.set(i, project.get().resolve(file).toString());
            }
        }
        return words;
    }

    private Optional<String> arguments(String name) {
        return text(
                        List.of(name),
                        text -> split(text).isPresent(),
                        "SSH arguments with balanced quotes",
                        // A multi-line YAML value is a single line for ssh.
                        text -> text.strip().replaceAll("\\s+", " "))
                .filter(text -> trusted || hasOnlyAddressOptions(name, text));
    }

    private void addWords(String name, Optional<String> arguments, List<String> words) {
        arguments.ifPresent(text -> split(text)
                .ifPresentOrElse(
                        words::addAll,
                        () -> errors.add(
                                SourceLocation.in(ansible.source()),
                                "%s has an unclosed quote".formatted(name.substring(PREFIX.length())))));
    }

    /** Other SSH arguments could run commands or disable host key checking. */
    private boolean hasOnlyAddressOptions(String name, String text) {
        List<String> words = split(text).orElseThrow();
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            String argument = word.matches("-[Jplo]") && i + 1 < words.size() ? word + " " + words.get(++i) : word;
            if (!ADDRESS_OPTION.matcher(argument).matches()) {
                connectionErrors.add(
                        Objects.requireNonNull(vars.written(name)).where(),
                        name
                                + " contains SSH options that are not allowed in an inventory from an untrusted holdfast.yml: specify the inventory with -i, or trust the directory with holdfast config --trust");
                return false;
            }
        }
        return true;
    }

    static Optional<List<String>> split(String text) {
        try {
            return Optional.of(Words.arguments(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static boolean isPort(String text) {
        return text.matches("[1-9]\\d{0,4}") && Integer.parseInt(text) <= 65535;
    }

    private Optional<Boolean> become() {
        return text(BECOME, text -> flag(text).isPresent(), "true or false").flatMap(Variables::flag);
    }

    static Optional<Boolean> flag(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1", "y", "t" -> Optional.of(true);
            case "false", "no", "off", "0", "n", "f" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /** Another user, such as a database account, is valid for Ansible, but holdfast requires root. */
    private void becomeUser() {
        evaluated(BECOME_USER, text -> true, "root", UnaryOperator.identity())
                .filter(text -> !text.value().equals("root"))
                .ifPresent(text -> connectionErrors.add(
                        Objects.requireNonNull(vars.written("ansible_become_user"))
                                .where(),
                        "ansible_become_user must be root (the only user holdfast supports), not " + shown(text)));
    }

    private Optional<Boolean> local() {
        Set<String> known = Set.of(
                "ssh",
                "local",
                "smart",
                "paramiko",
                "paramiko_ssh",
                "ansible.builtin.ssh",
                "ansible.builtin.local",
                "ansible.builtin.paramiko_ssh");
        Optional<HostVariables.Text> connection =
                evaluated(CONNECTION, text -> text.matches("[\\w.]+"), "ssh or local", UnaryOperator.identity());
        connection.filter(text -> !known.contains(text.value())).ifPresent(text -> {
            foreign = true;
            connectionErrors.add(
                    Objects.requireNonNull(vars.written("ansible_connection")).where(),
                    "ansible_connection must be ssh or local, not " + shown(text));
        });
        return connection.map(text -> text.value().endsWith("local"));
    }

    private boolean isPath(String text) {
        return !text.isBlank()
                && !text.startsWith("-")
                && text.length() <= 4096
                && (!text.startsWith("~") || text.equals("~") || text.startsWith("~/"));
    }

    private Path expand(String text) {
        return text.equals("~") ? home : text.startsWith("~/") ? home.resolve(text.substring(2)) : Path.of(text);
    }

    /**
     * Returns the value of the first of these variables that is set. If it is invalid, adds a problem and returns
     * empty.
     */
    private Optional<String> text(List<String> names, Predicate<String> valid, String rule) {
        return text(names, valid, rule, UnaryOperator.identity());
    }

    private Optional<String> text(
            List<String> names, Predicate<String> valid, String rule, UnaryOperator<String> tidy) {
        return evaluated(names, valid, rule, tidy).map(HostVariables.Text::value);
    }

    /** Formats a value for a message. */
    private static String shown(HostVariables.Text text) {
        return text.secret()
                ? "the configured value (hidden because it is secret)"
                : "\"" + Clean.line(text.value(), TextSize.NAME) + "\"";
    }

    private Optional<HostVariables.Text> evaluated(
            List<String> names, Predicate<String> valid, String rule, UnaryOperator<String> tidy) {
        for (String name : names) {
            Value value = vars.written(name);
            if (value == null) {
                continue;
            }
            if (!(value instanceof Scalar scalar)) {
                errors.add(value.where(), "%s must be %s, not %s".formatted(name, rule, value.what()));
                return Optional.empty();
            }
            try {
                HostVariables.Text written = vars.text(scalar);
                String text = tidy.apply(written.value());
                boolean isValid = text.equals(Clean.line(text)) && valid.test(text);
                // A plugin can compose a value from secrets, such as a ProxyCommand with a password.
                HostVariables.Text tidied = new HostVariables.Text(
                        text, written.secret() || ((!isValid || !isDisplayed(name)) && vars.usesPluginOutput(scalar)));
                if (text.isEmpty() && Jinja.isTemplate(scalar.text()) && !valid.test(text)) {
                    // As in Ansible, an unset environment variable leaves the setting unset.
                    continue;
                }
                if (isValid) {
                    if (tidied.secret()) {
                        secret.add(names.getFirst());
                    }
                    return Optional.of(tidied);
                }
                errors.add(scalar.where(), "%s must be %s, not %s".formatted(name, rule, shown(tidied)));
            } catch (UnreadableValueException e) {
                connectionErrors.add(scalar.where(), name + " " + e.why());
            }
            return Optional.empty();
        }
        return Optional.empty();
    }
}
