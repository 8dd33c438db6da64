package holdfast.remote.node.ssh;

import holdfast.base.text.Clean;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.channel.IoWriteFutureImpl;
import org.apache.sshd.common.io.IoWriteFuture;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;

/** The standard input and output of a {@code ProxyCommand}. Pipes block their threads, so these are platform threads. */
final class CommandWire extends Wire {

    private static final int ERROR_TAIL = 500;
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final Process process;
    private final ConnectionContext context;
    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(threads().factory());
    private volatile String errors = "";

    CommandWire(SshTransport transport, ConnectionContext context, Process process) {
        super(transport, context);
        this.context = context;
        this.process = process;
    }

    private static Thread.Builder threads() {
        return Thread.ofPlatform().daemon().name("proxy-command");
    }

    @Override
    ClientSession startSession() throws Exception {
        context.proxyErrors = () -> Clean.line(errors.strip().replaceAll("\\s*\\R\\s*", "; "));
        ClientSession session = super.startSession();
        Thread errorReader = threads().start(() -> copy(process.getErrorStream(), this::keepErrors));
        threads().start(() -> {
            copy(process.getInputStream(), this::receive);
            try {
                if (!isClosing() && hasEnded()) {
                    errorReader.join(GRACE);
                    context.lost("the ProxyCommand exited with status " + process.exitValue());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            close(true);
        });
        return session;
    }

    private void keepErrors(byte[] bytes) {
        String all = errors + new String(bytes, StandardCharsets.UTF_8);
        errors = all.substring(Math.max(0, all.length() - ERROR_TAIL));
    }

    private void copy(InputStream in, Consumer<byte[]> to) {
        byte[] buffer = new byte[32 * 1024];
        try (in) {
            for (int count = in.read(buffer); count >= 0 && !isClosed(); count = in.read(buffer)) {
                to.accept(Arrays.copyOf(buffer, count));
            }
        } catch (IOException e) {
            context.lost(Failures.reason(e));
        }
    }

    @Override
    IoWriteFuture send(byte[] bytes) throws IOException {
        IoWriteFutureImpl written = new IoWriteFutureImpl(getId(), new ByteArrayBuffer(bytes));
        try {
            writer.execute(() -> {
                try {
                    process.getOutputStream().write(bytes);
                    process.getOutputStream().flush();
                    written.setValue(true);
                } catch (IOException e) {
                    written.setValue(e);
                }
            });
        } catch (RejectedExecutionException e) {
            throw new IOException("the connection was closed", e);
        }
        return written;
    }

    @Override
    void release() {
        writer.shutdown();
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        all.forEach(ProcessHandle::destroy);
        CompletableFuture.delayedExecutor(GRACE.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> all.forEach(ProcessHandle::destroyForcibly));
    }

    private boolean hasEnded() throws InterruptedException {
        return process.waitFor(GRACE.toMillis(), TimeUnit.MILLISECONDS);
    }
}
