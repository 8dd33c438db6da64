package holdfast.cli.console;

import picocli.CommandLine.TypeConversionException;

/** An invalid option value. The option's name is prepended when the message is shown. */
public final class InvalidOptionValueException extends TypeConversionException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param what the accepted values, such as {@code 1 to 1000}
     * @param value the given value
     * @param hint an additional hint, or empty
     */
    public InvalidOptionValueException(String what, String value, String hint) {
        super("expects %s, not '%s'%s".formatted(what, value, hint));
    }
}
