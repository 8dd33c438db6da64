package holdfast.lab.embedded;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A connection or command fault of an embedded node, independent of the contents of its files. */
public sealed interface Fault {

    /** Connections are accepted but get no response, as on a machine that is out of memory. */
    record Unresponsive() implements Fault {}

    /** Connections are accepted and closed before the banner, as when {@code MaxStartups} is exceeded. */
    record HangUp() implements Fault {}

    /** The server on the port is not an SSH server. */
    record OtherProtocol() implements Fault {}

    /** The node presents a key other than {@link SimulatedNode#hostKey}, as after a reinstallation. */
    record OtherHostKey() implements Fault {}

    /** Authentication never completes, as with a hung {@code /etc/pve}. */
    record HangInAuthentication() implements Fault {}

    /** Each login takes two seconds longer, as on a slow link. */
    record SlowLogin() implements Fault {}

    /** New logins are rejected; existing sessions continue. */
    record RefuseLogins() implements Fault {}

    /** The command starts but never responds. */
    record HangInCommand() implements Fault {}

    /** The connection drops after this many bytes of output; the command keeps running on the node. */
    record DropAfter(int bytes) implements Fault {}

    /** Every login and command is disconnected before it starts; running processes on the node continue. */
    record CutOff() implements Fault {}

    /** Extra bytes before and after the command's output, as printed by a noisy login shell. */
    record Noise(byte[] before, byte[] after) implements Fault {}

    /** The command produces endless output. */
    record Endless() implements Fault {}

    /** The command's output arrives one byte at a time, with this delay between bytes. */
    record Trickle(Duration each) implements Fault {}

    /** The command starts after a delay. */
    record Slow(Duration delay) implements Fault {}

    /** The command's exit status is replaced. */
    record ExitStatus(int status) implements Fault {}

    /**
     * Applies another fault only while a file exists, to simulate a failure in the middle of a change.
     *
     * @param file the path on the node; {@code *} matches any part of one name
     */
    record While(String file, Fault fault) implements Fault {}

    /** Applies another fault only while a condition holds. The node evaluates it for each login and command. */
    record When(BooleanSupplier condition, Fault fault) implements Fault {}
}
