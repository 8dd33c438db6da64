package holdfast.lab.embedded;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import org.apache.sshd.server.Environment;
import org.apache.sshd.server.ExitCallback;
import org.apache.sshd.server.channel.ChannelSession;
import org.apache.sshd.server.command.Command;
import org.jspecify.annotations.Nullable;

/**
 * Runs a received command line with {@code /bin/sh}, redirected into the node's directory. As on a real server, the
 * command keeps running after the client disconnects, until it prints something.
 */
class NodeDirectoryCommand implements Command {

    private static final int INPUT_LIMIT = 16 * 1024 * 1024;

    /**
     * A scan reports the sizes of its output, which must therefore not be modified. The node's {@code stat} stand-in
     * translates the paths instead.
     */
    private static final String SIZE_REPORT_MARKER = "stat -c '%s %n'";

    private final EmbeddedNode node;
    private final NodeDirectory tree;
    private final String line;
    private @Nullable InputStream in;
    private @Nullable OutputStream out;
    private @Nullable OutputStream err;
    private @Nullable ExitCallback callback;
    private volatile @Nullable Thread thread;

    NodeDirectoryCommand(EmbeddedNode node, String line) {
        this.node = node;
        this.tree = node.tree;
        this.line = line;
    }

    @Override
    public void setInputStream(InputStream stream) {
        in = stream;
    }

    @Override
    public void setOutputStream(OutputStream stream) {
        out = stream;
    }

    @Override
    public void setErrorStream(OutputStream stream) {
        err = stream;
    }

    @Override
    public void setExitCallback(ExitCallback exit) {
        callback = exit;
    }

    @Override
    public void start(ChannelSession channel, Environment env) {

        thread = Thread.ofPlatform().daemon().name("practice-command").start(() -> run(channel));
    }

    private void run(ChannelSession channel) {
        InputStream stdin = in;
        OutputStream stdout = out;
        OutputStream stderr = err;
        ExitCallback exit = callback;
        if (stdin == null || stdout == null || stderr == null || exit == null) {
            return;
        }
        try {
            CommandInput input = new CommandInput(stdin.readNBytes(INPUT_LIMIT));
            EmbeddedNode.Exchange exchange = node.exchange(line, input);
            stdout = exchange.copying(stdout);
            stderr = exchange.copying(stderr);
            exit.onExit(serve(channel, input, stdout, stderr));
        } catch (IOException e) {
            exit.onExit(255, "the command failed on the simulated node");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs the command, and returns its exit status. */
    int serve(ChannelSession channel, CommandInput input, OutputStream stdout, OutputStream stderr)
            throws IOException, InterruptedException {
        Process child = process(channel.getSession().getUsername());
        node.track(child);
        Thread errors = Thread.ofPlatform().daemon().name("practice-stderr").start(() -> {
            try {
                child.getErrorStream().transferTo(stderr);
                stderr.flush();
            } catch (IOException e) {
                // The client disconnected.
            }
        });
        try (OutputStream childIn = child.getOutputStream()) {
            input.write(tree::redirected, childIn);
        } catch (IOException e) {
            // The command may exit without reading all input.
        }
        Sink sink = input.text().contains(SIZE_REPORT_MARKER) ? new Sink(null) : new Sink(tree);
        byte[] buffer = new byte[8192];
        try (InputStream childOut = child.getInputStream()) {
            for (int n = childOut.read(buffer); n >= 0; n = childOut.read(buffer)) {
                stdout.write(sink.add(buffer, n));
                stdout.flush();
            }
        }
        stdout.write(sink.rest());

        stdout.flush();
        errors.join(2000);
        return child.waitFor();
    }

    private Process process(String user) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", tree.redirected(line));
        builder.directory(tree.root().resolve("root").toFile());
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("PATH", tree.path());
        environment.put("HOME", tree.root().resolve("root").toString());
        environment.put("PRACTICE_USER", user);
        environment.put("SSH_CONNECTION", "127.0.0.1 50000 127.0.0.1 22");
        return builder.start();
    }

    /** Passes output through, line by line if redirected paths must be translated back. */
    private static final class Sink {
        private final @Nullable NodeDirectory tree;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();

        Sink(@Nullable NodeDirectory tree) {
            this.tree = tree;
        }

        byte[] add(byte[] bytes, int length) {
            line.write(bytes, 0, length);
            byte[] all = line.toByteArray();
            int end = all.length;
            while (tree != null && end > 0 && all[end - 1] != '\n') {
                end--;
            }
            line.reset();
            line.write(all, end, all.length - end);
            return tree == null ? all : tree.withNodePaths(all, end);
        }

        byte[] rest() {
            byte[] all = line.toByteArray();
            return tree == null ? all : tree.withNodePaths(all, all.length);
        }
    }

    @Override
    public void destroy(ChannelSession channel) {
        Thread running = thread;
        if (running != null) {
            running.interrupt();
        }
    }
}
