package holdfast.inventory.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Runs many queries against Ansible's own code in one Python process, using a script from the test resources. */
public final class AnsibleOracle {

    private AnsibleOracle() {}

    /**
     * Runs a script with the Python interpreter that the ansible command uses.
     *
     * @param directory the script's home directory, which contains no Ansible configuration
     * @param script a resource that reads the queries from standard input
     * @return one result per query
     */
    public static List<String> query(
            Path directory, String script, List<String> queries, Map<String, String> environment)
            throws IOException, InterruptedException {
        Path copy = directory.resolve("judge.py");
        try (var source = AnsibleOracle.class.getResourceAsStream(script)) {
            Files.write(copy, Objects.requireNonNull(source, script).readAllBytes());
        }
        Path input = Files.write(directory.resolve("questions"), queries);
        Path errors = directory.resolve("errors");
        ProcessBuilder builder = new ProcessBuilder(
                        "/bin/sh", "-c", "exec $(sed -n '1s/^#! *//p' \"$(command -v ansible)\") " + copy)
                .redirectInput(input.toFile())
                .redirectError(errors.toFile());
        Path settings = Files.writeString(directory.resolve("empty.cfg"), "[defaults]\n");
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("ANSIBLE_CONFIG", settings.toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        List<String> results = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        assertThat(process.waitFor()).as(Files.readString(errors)).isZero();
        assertThat(results).hasSameSizeAs(queries);
        return results;
    }
}
