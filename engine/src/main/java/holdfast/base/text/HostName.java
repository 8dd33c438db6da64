package holdfast.base.text;

/**
 * A host name or IP address that is safe to write to a configuration file.
 *
 * @param text a value that {@link Names#isHost} accepts
 */
public record HostName(String text) implements Printable {

    /**
     * Validates the text.
     *
     * @throws IllegalArgumentException if it is not a host name or IP address
     */
    public HostName {
        if (!Names.isHost(text)) {
            throw new IllegalArgumentException(
                    "not a valid host name or IP address: " + Clean.line(text, TextSize.NAME));
        }
    }

    @Override
    public String toString() {
        return text;
    }
}
