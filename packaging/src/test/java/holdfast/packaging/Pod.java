package holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Yaml;
import holdfast.base.yaml.YamlEditor;
import holdfast.lab.container.ExecOutcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Runs the container of a printed CronJob with Docker, with its command, user, mounts and read-only root. */
final class Pod {

    private static final Pattern FROM_FILE = Pattern.compile("--from-file=([^=]+)='([^']+)'");

    private final String manifest;
    private final Value spec;
    private final Value container;
    private final Path volumes;

    /** Creates the volumes in a directory as the kubelet would. Needs root. */
    Pod(String manifest, Path volumes) throws IOException {
        this.manifest = manifest;
        this.volumes = volumes;
        Value job = Yaml.read("job", manifest.substring(manifest.indexOf("\n---\n")), new Problems())
                .orElseThrow();
        spec = at(job, "spec.jobTemplate.spec.template.spec");
        container = items(spec, "containers").getFirst();
        for (Value volume : items(spec, "volumes")) {
            Path directory = Files.createDirectories(volume(text(volume, "name")));
            if (YamlEditor.find(volume, List.of("secret")).isPresent()) {
                writeSecret(directory, text(volume, "secret.secretName"));
            }
            share(directory, "rwxrwxr-x");
        }
    }

    Path volume(String name) {
        return volumes.resolve(name);
    }

    /** Each key is a link into {@code ..data}, which is itself a link. */
    private void writeSecret(Path directory, String name) throws IOException {
        Path data = Files.createDirectory(directory.resolve("..2027_01_01"));
        Files.createSymbolicLink(directory.resolve("..data"), data.getFileName());
        String command = manifest.lines()
                .filter(line -> line.contains(" generic " + name + " "))
                .findFirst()
                .orElseThrow();
        for (MatchResult file : FROM_FILE.matcher(command).results().toList()) {
            share(Files.copy(Path.of(file.group(2)), data.resolve(file.group(1))), "r--r-----");
            Files.createSymbolicLink(directory.resolve(file.group(1)), Path.of("..data", file.group(1)));
        }
    }

    private void share(Path path, String mode) throws IOException {
        Files.setAttribute(path, "unix:gid", Integer.parseInt(text(spec, "securityContext.fsGroup")));
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    /** Runs the manifest's own arguments, with further options for Docker. */
    ExecOutcome scan(String... options) throws IOException, InterruptedException {
        return run(List.of(options), words("args"));
    }

    /** Runs other arguments, as the jobs in the manual do. */
    ExecOutcome run(List<String> options, List<String> arguments) throws IOException, InterruptedException {
        assertThat(text(container, "securityContext.readOnlyRootFilesystem")).isEqualTo("true");
        List<String> docker = new ArrayList<>(List.of(
                "docker",
                "run",
                "--rm",
                "--network=host",
                "--read-only",
                "--cap-drop=ALL",
                "--security-opt=no-new-privileges"));
        docker.add("--user=%s:%s"
                .formatted(text(spec, "securityContext.runAsUser"), text(spec, "securityContext.runAsGroup")));
        for (Value variable : items(container, "env")) {
            docker.add("--env=%s=%s".formatted(text(variable, "name"), text(variable, "value")));
        }
        for (Value mount : items(container, "volumeMounts")) {
            String mode = YamlEditor.find(mount, List.of("readOnly")).isPresent() ? "ro" : "rw";
            docker.add("--volume=%s:%s:%s".formatted(volume(text(mount, "name")), text(mount, "mountPath"), mode));
        }
        docker.addAll(options);
        List<String> command = words("command");
        docker.addAll(List.of("--entrypoint=" + command.getFirst(), text(container, "image")));
        docker.addAll(command.subList(1, command.size()));
        docker.addAll(arguments);
        Process process = new ProcessBuilder(docker).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new ExecOutcome(process.waitFor(), output, "");
    }

    /** Kubernetes turns two dollar signs into one. */
    private List<String> words(String field) {
        return items(container, field).stream()
                .map(word -> ((Value.Scalar) word).text().replace("$$", "$"))
                .toList();
    }

    private static Value at(Value value, String path) {
        return YamlEditor.find(value, List.of(path.split("\\."))).orElseThrow();
    }

    private static List<Value> items(Value value, String path) {
        return ((Value.Sequence) at(value, path)).items();
    }

    private static String text(Value value, String path) {
        return ((Value.Scalar) at(value, path)).text();
    }
}
