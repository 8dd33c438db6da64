package holdfast.inventory.ansible;

import holdfast.base.process.Subprocess;
import holdfast.base.text.Shell;
import holdfast.remote.node.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A call of {@code ansible-inventory --list}.
 *
 * @param project the playbook directory
 * @param readsVariableFiles whether Ansible also reads and decrypts {@code group_vars} and {@code host_vars}
 */
public record AnsibleInventory(
        Path program,
        Optional<Path> config,
        Optional<Path> project,
        List<String> sources,
        List<String> extraVars,
        boolean readsVariableFiles) {

    public static final String NAME = "ansible-inventory";

    /** Each password has its own pipe, and a POSIX shell has the descriptors 3 to 9. */
    public static final int MAX_PASSWORDS = 7;

    private static final int FIRST_PIPE = 3;

    private static final Map<String, String> SETTINGS = Map.of(
            // By default, Ansible omits the hosts of a failed source and exits with 0.
            "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED", "true",
            // The log would receive the entire output.
            "ANSIBLE_LOG_PATH", "/dev/null",
            "ANSIBLE_VERBOSITY", "0",
            "ANSIBLE_DEBUG", "false",
            "ANSIBLE_FORCE_COLOR", "false",
            "ANSIBLE_ASK_VAULT_PASS", "false",
            // Ansible takes any other text for true.
            "ANSIBLE_VAULT_ID_MATCH", "");

    /** Searches the absolute directories of this process's PATH. */
    public static Optional<Path> find() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
                .filter(directory -> directory.startsWith("/"))
                .map(directory -> Path.of(directory, NAME))
                .filter(Subprocess::isProgram)
                .findFirst();
    }

    /** Returns a command that shows the user Ansible's own errors, and no variables. */
    public String diagnosticCommand(List<String> vaultOptions) {
        return config.map(file -> "ANSIBLE_CONFIG=" + Shell.word(file.toString()) + " ")
                        .map("env "::concat)
                        .orElse("")
                + NAME + " --graph"
                + sources.stream().map(source -> " -i " + Shell.word(source)).collect(Collectors.joining())
                + vaultOptions.stream().map(word -> " " + Shell.word(word)).collect(Collectors.joining());
    }

    /** Runs the program. Both outputs can contain decrypted secrets. */
    public Subprocess.Result run(List<Secret> passwords, Duration limit, int maxOutput, int maxErrors)
            throws IOException, InterruptedException, TimeoutException {
        List<String> lines = new ArrayList<>();
        passwords.forEach(
                password -> lines.add(password.reveal().replace("\\", "\\\\").replace("\n", "\\n")));
        // Ansible's two vault settings could prompt again, and can be replaced but not unset.
        while (lines.size() < 2) {
            lines.add("unused");
        }
        ProcessBuilder builder = new ProcessBuilder(command(lines.size()));
        project.ifPresent(directory -> builder.directory(directory.toFile()));
        Map<String, String> environment = builder.environment();
        environment.putAll(SETTINGS);
        environment.put("ANSIBLE_VAULT_PASSWORD_FILE", "/dev/fd/" + FIRST_PIPE);
        environment.put(
                "ANSIBLE_VAULT_IDENTITY_LIST",
                IntStream.range(1, lines.size())
                        .mapToObj(i -> "/dev/fd/" + (FIRST_PIPE + i))
                        .collect(Collectors.joining(",")));
        if (!readsVariableFiles) {
            // Not every version accepts an empty list.
            environment.put("ANSIBLE_VARS_ENABLED", "none");
        }
        // Ansible does not start without a temporary directory, and a timer's home directory is read-only.
        Path temporary = Files.createTempDirectory("holdfast-ansible");
        try {
            environment.put("ANSIBLE_LOCAL_TEMP", temporary.toString());
            Path file = config.isPresent() ? config.get() : Files.createFile(temporary.resolve("empty.cfg"));
            environment.put("ANSIBLE_CONFIG", file.toAbsolutePath().toString());
            return Subprocess.run(builder, String.join("\n", lines) + "\n", limit, maxOutput, maxErrors);
        } finally {
            try (Stream<Path> files = Files.walk(temporary)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    /** A shell moves each line of its input to a pipe, so that no password is in a file, argument or environment. */
    private List<String> command(int passwords) {
        StringBuilder reads = new StringBuilder();
        String script = "exec \"$@\" </dev/null";
        for (int pipe = FIRST_PIPE; pipe < FIRST_PIPE + passwords; pipe++) {
            reads.append("IFS= read -r holdfast_line%d; ".formatted(pipe));
            script = "printf %%b \"$holdfast_line%1$d\" | { exec %1$d<&0; %2$s; }".formatted(pipe, script);
        }
        // --export leaves a group's variables with the group, which keeps their precedence.
        List<String> words = new ArrayList<>(List.of(
                "/bin/sh", "-c", reads + script, "sh", program.toAbsolutePath().toString(), "--list", "--export"));
        sources.forEach(source -> words.add("--inventory=" + source));
        extraVars.forEach(extra -> words.add("--extra-vars=" + extra));
        project.ifPresent(directory -> words.add("--playbook-dir=" + directory));
        return words;
    }
}
