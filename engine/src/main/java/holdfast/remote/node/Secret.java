package holdfast.remote.node;

import java.util.Arrays;

/** A password or passphrase. {@code toString} hides the value so that it cannot be logged by accident. */
public final class Secret {

    private final char[] value;

    private Secret(char[] value) {
        this.value = value;
    }

    /** Copies the value; the caller wipes its own array. */
    public static Secret of(char[] value) {
        return new Secret(value.clone());
    }

    /** Returns the plain text, only for the code that passes it on. */
    public String reveal() {
        return new String(value);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Secret secret && Arrays.equals(value, secret.value);
    }

    @Override
    public int hashCode() {
        return 0;
    }

    @Override
    public String toString() {
        return "(secret)";
    }
}
