package holdfast.testkit;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Runs a probe's commands on this machine, with {@code /etc}, {@code /run} and {@code /root} in a directory, and with stand-ins for programs. */
public final class ScriptNode {

    private final Path root;
    private final Map<String, String> environment = new HashMap<>();
    private String directories = "etc|run|root";

    public ScriptNode(Path root) {
        this.root = root;
    }

    /** Writes a file. {@code @ROOT@} in the text is replaced with the directory. */
    public ScriptNode file(String path, String text) {
        try {
            Path file = Path.of(root + path);
            Files.createDirectories(file.getParent());
            Files.writeString(file, text.replace("@ROOT@", root.toString()));
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public ScriptNode program(String name, String script) {
        file("/bin/" + name, "#!/bin/sh\n" + script + "\n");
        if (!root.resolve("bin/" + name).toFile().setExecutable(true)) {
            throw new IllegalStateException("cannot make %s executable".formatted(name));
        }
        return this;
    }

    /** Also moves these top-level directories, such as {@code boot|proc}, into the directory. */
    public ScriptNode moving(String more) {
        directories += "|" + more;
        return this;
    }

    public ScriptNode variable(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /** Returns the output of all commands of a probe. */
    public FakeSource read(Probe<?> probe) {
        FakeSource source = new FakeSource();
        probe.commands().distinct().forEach(command -> source.gives(command.name(), run(command)));
        return source;
    }

    public Output run(ProbeCommand command) {
        try {
            Path out = root.resolve("out");
            Path err = root.resolve("err");
            String text = command.command().replaceAll("(?<=[\"'])/(?=(" + directories + ")[/\"])", root + "/");
            ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", text)
                    .redirectOutput(out.toFile())
                    .redirectError(err.toFile());
            builder.environment().clear();
            builder.environment().putAll(environment);
            builder.environment().put("PATH", root + "/bin:/usr/bin:/bin");
            return Output.of(builder.start().waitFor(), Files.readAllBytes(out), Files.readAllBytes(err), false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
