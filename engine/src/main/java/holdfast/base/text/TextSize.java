package holdfast.base.text;

/**
 * The lengths at which {@link Clean} cuts text that people read.
 *
 * <p>These sizes may change. If the cut text is compared or identifies something, as in a fingerprint, a waiver's
 * subject or a saved plan, its class declares a limit of its own that never changes.
 */
public final class TextSize {

    /** The name of a node, user, check or device, or another single word. */
    public static final int NAME = 100;

    /** A path, a setting, or one line of a program's output. */
    public static final int VALUE = 300;

    /** A reason or a short list, which can contain a value. */
    public static final int SENTENCE = 500;

    /** The complete message of a result or an error. */
    public static final int MESSAGE = 1000;

    /** Several messages, or a long list. */
    public static final int PARAGRAPH = 4000;

    private TextSize() {}
}
