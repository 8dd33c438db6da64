package holdfast.remote.node.local;

import holdfast.base.process.UserLocale;
import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Connector;
import holdfast.remote.node.Execution;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Runs commands on this machine with {@code /bin/sh -c}, for {@code ansible_connection: local}. */
public final class LocalConnector implements Connector {

    private static final int ERROR_LIMIT = 64 << 10;

    @Override
    public Connection open(Target target, Consumer<Phase> progress) {
        progress.accept(Phase.CONNECT);
        return new LocalConnection();
    }

    @Override
    public void close() {
        // No resources outlive a command.
    }

    private static final class LocalConnection implements Connection {

        @Override
        public Execution execute(Command command) throws NodeException {
            long end = System.nanoTime() + command.deadline().toNanos();
            Process process;
            try {
                process = UserLocale.start(new ProcessBuilder("/bin/sh", "-c", command.line()));
            } catch (IOException e) {
                throw new NodeException(e, Phase.PROBE, "cannot start /bin/sh: %s", String.valueOf(e.getMessage()));
            }
            CountDownLatch limitExceeded = new CountDownLatch(1);
            CountDownLatch drained = new CountDownLatch(2);
            Drain out = new Drain(
                    process.getInputStream(),
                    command.outputLimit(),
                    command.marker(),
                    command.onMarker(),
                    limitExceeded,
                    drained);
            Drain err = new Drain(
                    process.getErrorStream(), ERROR_LIMIT, new byte[0], () -> {}, new CountDownLatch(1), drained);
            AtomicLong sentAt = new AtomicLong();
            Thread.ofPlatform().daemon().name("local-out").start(out);
            Thread.ofPlatform().daemon().name("local-err").start(err);
            Thread.ofPlatform().daemon().name("local-in").start(() -> {
                try (OutputStream in = process.getOutputStream()) {
                    for (byte[] part : command.input()) {
                        in.write(part);
                    }
                } catch (IOException e) {
                    // A command may end without reading all of its input.
                }
                sentAt.set(System.nanoTime());
            });
            String ended = null;
            try {
                while (drained.getCount() > 0 && ended == null) {
                    if (limitExceeded.getCount() == 0) {
                        ended = "the command's output exceeded %d bytes".formatted(command.outputLimit());
                    } else if (System.nanoTime() - end >= 0) {
                        ended = "the command timed out after %d s"
                                .formatted(command.deadline().toSeconds());
                    } else {
                        drained.await(Math.min(20_000_000, Math.max(1, end - System.nanoTime())), TimeUnit.NANOSECONDS);
                    }
                }
                if (ended == null && limitExceeded.getCount() == 0) {
                    ended = "the command's output exceeded %d bytes".formatted(command.outputLimit());
                } else if (ended == null
                        && !process.waitFor(Math.max(1, end - System.nanoTime()), TimeUnit.NANOSECONDS)) {
                    ended = "the command timed out after %d s"
                            .formatted(command.deadline().toSeconds());
                }
            } catch (InterruptedException e) {
                ended = "interrupted";
                Thread.currentThread().interrupt();
            }
            OptionalInt exit = OptionalInt.empty();
            if (ended == null) {
                int status = process.exitValue();
                // Like a shell, Java reports termination by a signal as 128 + signal.
                exit = OptionalInt.of(status);
            } else {
                end(process);
            }
            return new Execution(
                    exit,
                    out.bytes(),
                    err.bytes(),
                    limitExceeded.getCount() == 0,
                    ended,
                    sentAt.get() == 0 ? System.nanoTime() : sentAt.get(),
                    out.markerAt());
        }

        private static void end(Process process) {
            List<ProcessHandle> processTree =
                    new ArrayList<>(process.descendants().toList());
            processTree.add(process.toHandle());
            processTree.forEach(ProcessHandle::destroy);
            processTree.stream().filter(ProcessHandle::isAlive).forEach(ProcessHandle::destroyForcibly);
        }

        @Override
        public String address() {
            return "local";
        }

        @Override
        public String user() {
            return System.getProperty("user.name", "");
        }

        @Override
        public boolean byKey() {
            return true;
        }

        @Override
        public Optional<HostKey> hostKey() {
            return Optional.empty();
        }

        @Override
        public void close() {
            // Nothing is held open between commands.
        }
    }

    /** Reads a stream to its end, retains the beginning, and records when the marker arrives. */
    private static final class Drain implements Runnable {

        private final InputStream in;
        private final long limit;
        private final byte[] marker;
        private final Runnable onMarker;
        private final CountDownLatch limitExceeded;
        private final CountDownLatch done;
        private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
        private OptionalLong markerAt = OptionalLong.empty();

        Drain(
                InputStream in,
                long limit,
                byte[] marker,
                Runnable onMarker,
                CountDownLatch limitExceeded,
                CountDownLatch done) {
            this.in = in;
            this.limit = limit;
            this.marker = marker;
            this.onMarker = onMarker;
            this.limitExceeded = limitExceeded;
            this.done = done;
        }

        @Override
        public void run() {
            byte[] buffer = new byte[32 << 10];
            try (in) {
                for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                    take(buffer, n);
                }
            } catch (IOException e) {
                // The process has exited.
            } finally {
                done.countDown();
            }
        }

        private synchronized void take(byte[] buffer, int n) {
            int room = (int) Math.min(n, limit - kept.size());
            int from = Math.max(0, kept.size() - marker.length + 1);
            kept.write(buffer, 0, room);
            if (room < n) {
                limitExceeded.countDown();
            }
            if (marker.length > 0 && markerAt.isEmpty() && contains(kept.toByteArray(), from)) {
                markerAt = OptionalLong.of(System.nanoTime());
                onMarker.run();
            }
        }

        private boolean contains(byte[] bytes, int from) {
            for (int i = from; i <= bytes.length - marker.length; i++) {
                if (java.util.Arrays.equals(bytes, i, i + marker.length, marker, 0, marker.length)) {
                    return true;
                }
            }
            return false;
        }

        synchronized byte[] bytes() {
            return kept.toByteArray();
        }

        synchronized OptionalLong markerAt() {
            return markerAt;
        }
    }
}
