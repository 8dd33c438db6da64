package holdfast.lab.embedded;

import java.time.Duration;

/** What an embedded node does wrong on the way, beside what its files say. */
public sealed interface Fault {

    /** Connections are taken and nothing is said, as by a machine that has run out of memory. */
    record Silent() implements Fault {}

    /** Connections are taken and closed again before a word, as with too many {@code MaxStartups}. */
    record HangUp() implements Fault {}

    /** Something else than an SSH server answers. */
    record OtherProtocol() implements Fault {}

    /** Another host key than {@link PracticeNode#hostKey} is shown, as after an installation anew. */
    record OtherHostKey() implements Fault {}

    /** Login never ends, as with a hung {@code /etc/pve}. */
    record HangInAuthentication() implements Fault {}

    /** Each login takes two seconds more, as over a long line. */
    record SlowLogin() implements Fault {}

    /** Nobody is let in any more; who is in stays in. */
    record RefuseLogins() implements Fault {}

    /** The command starts and nothing comes back. */
    record HangInCommand() implements Fault {}

    /** The connection breaks after so many bytes of output; what runs on the node goes on. */
    record DropAfter(int bytes) implements Fault {}

    /** Every login and every command is cut off before it begins; what runs on the node goes on. */
    record CutOff() implements Fault {}

    /** Bytes around the command's output, as a chatty login shell prints them. */
    record Noise(byte[] before, byte[] after) implements Fault {}

    /** The command prints without end. */
    record Endless() implements Fault {}

    /** The command's output comes byte by byte, each so much later than the one before. */
    record Trickle(Duration each) implements Fault {}

    /** The command waits before it starts. */
    record Slow(Duration delay) implements Fault {}

    /** The command's exit status is replaced. */
    record ExitStatus(int status) implements Fault {}

    /**
     * Another fault, only while a file is there: how something goes wrong in the middle of a change.
     *
     * @param file its path on the node; {@code *} stands for any part of one name
     */
    record While(String file, Fault fault) implements Fault {}
}
