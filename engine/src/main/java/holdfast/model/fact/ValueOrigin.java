package holdfast.model.fact;

/** Where an observed value comes from. */
public record ValueOrigin(Kind kind, String text) {
    /** The origins that change how a result is described. */
    public enum Kind {
        /** A line of a file sets the value. */
        SETTING,
        /** No file sets it, and the program's default is known. */
        DEFAULT,
        OTHER
    }

    public static final ValueOrigin NONE = other("");
    public static final ValueOrigin DEFAULT = new ValueOrigin(Kind.DEFAULT, "the default");

    public static ValueOrigin setIn(String place) {
        return new ValueOrigin(Kind.SETTING, "set in " + place);
    }

    public static ValueOrigin other(String text) {
        return new ValueOrigin(Kind.OTHER, text);
    }

    /** Returns it in parentheses and after a space, to end a sentence; empty if there is none. */
    public String remark() {
        return text.isEmpty() ? "" : " (" + text + ")";
    }

    @Override
    public String toString() {
        return text;
    }
}
