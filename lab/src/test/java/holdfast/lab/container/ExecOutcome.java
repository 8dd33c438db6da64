package holdfast.lab.container;

/** The exit code and output of a command on a simulated node. */
public record ExecOutcome(int exit, String out, String err) {}
