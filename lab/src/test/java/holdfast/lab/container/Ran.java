package holdfast.lab.container;

/** The exit code and output of a command on a simulated node. */
public record Ran(int exit, String out, String err) {}
