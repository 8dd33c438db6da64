package holdfast.lab.embedded;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.sshd.server.Environment;
import org.apache.sshd.server.ExitCallback;
import org.apache.sshd.server.channel.ChannelSession;
import org.apache.sshd.server.command.Command;
import org.jspecify.annotations.Nullable;

/**
 * Runs a received command line with {@code /bin/sh}, redirected into the node's directory. As on a real server, the
 * command keeps running after the client disconnects, until it prints something.
 */
final class NodeDirectoryCommand implements Command {

    private static final int INPUT_LIMIT = 16 * 1024 * 1024;

    /**
     * A scan reports the sizes of its output, which must therefore not be modified. The node's {@code stat} stand-in
     * translates the paths instead.
     */
    private static final String SIZE_REPORT_MARKER = "stat -c '%s %n'";

    private final SimulatedNode node;
    private final NodeDirectory tree;
    private final String line;
    private @Nullable InputStream in;
    private @Nullable OutputStream out;
    private @Nullable OutputStream err;
    private @Nullable ExitCallback callback;
    private volatile @Nullable Thread thread;

    NodeDirectoryCommand(SimulatedNode node, NodeDirectory tree, String line) {
        this.node = node;
        this.tree = tree;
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
        node.received(line);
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
            SimulatedNode.Exchange exchange = node.exchange(line, input);
            stdout = exchange.copying(stdout);
            stderr = exchange.copying(stderr);
            List<Fault> faults = node.faults();
            if (faults.stream().anyMatch(Fault.CutOff.class::isInstance)) {
                channel.getSession().close(true);
                return;
            }
            int status = serve(channel, input, stdout, stderr, faults);
            for (Fault fault : faults) {
                if (fault instanceof Fault.ExitStatus(int replaced)) {
                    status = replaced;
                }
            }
            exit.onExit(status);
        } catch (IOException e) {
            exit.onExit(255, "the command failed on the simulated node");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private int serve(
            ChannelSession channel, CommandInput input, OutputStream to, OutputStream stderr, List<Fault> faults)
            throws IOException, InterruptedException {
        OutputStream stdout = to;
        int budget = Integer.MAX_VALUE;
        byte[] after = new byte[0];
        for (Fault fault : faults) {
            switch (fault) {
                case Fault.HangInCommand hang -> TimeUnit.MINUTES.sleep(5);
                case Fault.Slow(var delay) -> TimeUnit.MILLISECONDS.sleep(delay.toMillis());
                case Fault.DropAfter(int bytes) -> budget = bytes;
                case Fault.Noise(byte[] before, byte[] behind) -> {
                    stdout.write(before);
                    stdout.flush();
                    after = behind;
                }
                case Fault.Endless endless -> {
                    // Ends when the client stops reading.
                    while (channel.isOpen()) {
                        stdout.write(new byte[8192]);
                    }
                }
                case Fault.Trickle(var each) -> stdout = new Trickling(stdout, each);
                // These faults are handled before or after the command.
                case Fault.Unresponsive unresponsive -> {}
                case Fault.HangUp hangUp -> {}
                case Fault.OtherProtocol protocol -> {}
                case Fault.OtherHostKey key -> {}
                case Fault.HangInAuthentication hang -> {}
                case Fault.SlowLogin slow -> {}
                case Fault.RefuseLogins refuse -> {}
                case Fault.CutOff cut -> {}
                case Fault.ExitStatus exit -> {}
                case Fault.While(var file, var other) -> {}
                case Fault.When conditional -> {}
            }
        }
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
                byte[] chunk = sink.add(buffer, n);
                stdout.write(chunk, 0, Math.min(chunk.length, budget));
                stdout.flush();
                budget -= Math.min(chunk.length, budget);
                if (budget == 0) {
                    channel.getSession().close(true);
                    return 255;
                }
            }
        }
        stdout.write(sink.rest());
        stdout.write(after);
        stdout.flush();
        errors.join(2000);
        return child.waitFor();
    }

    /** Delays each byte. */
    private static final class Trickling extends FilterOutputStream {
        private final Duration each;

        Trickling(OutputStream to, Duration each) {
            super(to);
            this.each = each;
        }

        @Override
        public void write(int one) throws IOException {
            try {
                TimeUnit.MILLISECONDS.sleep(each.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
            out.write(one);
            out.flush();
        }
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
