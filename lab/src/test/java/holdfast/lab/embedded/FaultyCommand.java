package holdfast.lab.embedded;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.sshd.server.channel.ChannelSession;

/** A command with the faults that its node has when the command starts. */
final class FaultyCommand extends NodeDirectoryCommand {
    private final SimulatedNode node;

    FaultyCommand(SimulatedNode node, String line) {
        super(node, line);
        this.node = node;
    }

    @Override
    int serve(ChannelSession channel, CommandInput input, OutputStream to, OutputStream stderr)
            throws IOException, InterruptedException {
        List<Fault> faults = node.faults();
        if (faults.stream().anyMatch(Fault.CutOff.class::isInstance)) {
            throw disconnect(channel);
        }
        OutputStream stdout = to;
        int budget = Integer.MAX_VALUE;
        for (Fault fault : faults) {
            switch (fault) {
                case Fault.HangInCommand hang -> TimeUnit.MINUTES.sleep(5);
                case Fault.Slow(var delay) -> TimeUnit.MILLISECONDS.sleep(delay.toMillis());
                case Fault.DropAfter(int bytes) -> budget = bytes;
                case Fault.Noise noise -> {
                    stdout.write(noise.before());
                    stdout.flush();
                }
                case Fault.Endless endless -> {
                    // Ends when the client stops reading.
                    while (channel.isOpen()) {
                        stdout.write(new byte[8192]);
                    }
                }
                case Fault.Trickle(var each) -> stdout = new Trickling(stdout, each);
                default -> {
                    // The other faults take effect at the login, or after the command.
                }
            }
        }
        int status = super.serve(channel, input, new Dropping(stdout, budget, channel), stderr);
        for (Fault fault : faults) {
            if (fault instanceof Fault.Noise noise) {
                stdout.write(noise.after());
                stdout.flush();
            } else if (fault instanceof Fault.ExitStatus(int replaced)) {
                status = replaced;
            }
        }
        return status;
    }

    private static IOException disconnect(ChannelSession channel) {
        channel.getSession().close(true);
        return new IOException("the connection was dropped");
    }

    /** Drops the connection after a number of bytes. */
    private static final class Dropping extends FilterOutputStream {
        private final ChannelSession channel;
        private int budget;

        Dropping(OutputStream to, int budget, ChannelSession channel) {
            super(to);
            this.budget = budget;
            this.channel = channel;
        }

        @Override
        public void write(byte[] bytes, int start, int length) throws IOException {
            int allowed = Math.min(length, budget);
            out.write(bytes, start, allowed);
            budget -= allowed;
            if (budget == 0 && length > 0) {
                out.flush();
                throw disconnect(channel);
            }
        }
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
}
