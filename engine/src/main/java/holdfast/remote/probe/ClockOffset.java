package holdfast.remote.probe;

/**
 * The offset of a node's clock from the controller's.
 *
 * @param millis node minus controller, best estimate, in milliseconds
 * @param uncertaintyMillis half the interval in which the reading was taken; the true offset is within {@code millis ±
 *     uncertaintyMillis}
 */
public record ClockOffset(double millis, double uncertaintyMillis) {}
