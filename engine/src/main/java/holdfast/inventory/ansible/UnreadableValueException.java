package holdfast.inventory.ansible;

/** A value cannot be decrypted or evaluated. The message says why and never contains a secret. */
public final class UnreadableValueException extends Exception {

    public UnreadableValueException(String why) {
        super(why, null, false, false);
    }

    /** The reason, phrased to follow the variable's name in a sentence. */
    public String why() {
        return String.valueOf(getMessage());
    }
}
