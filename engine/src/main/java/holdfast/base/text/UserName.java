package holdfast.base.text;

/**
 * A local user name that is safe to write to a configuration file. Directory service names are rejected, because sshd
 * treats {@code user@host} as a pattern.
 *
 * @param text a value that {@link Names#isLinuxUser} accepts
 */
public record UserName(String text) implements Printable {

    /**
     * Validates the name.
     *
     * @throws IllegalArgumentException if adduser would reject it
     */
    public UserName {
        if (!Names.isLinuxUser(text)) {
            throw new IllegalArgumentException("not a valid Linux user name: " + Clean.line(text, TextSize.NAME));
        }
    }

    @Override
    public String toString() {
        return text;
    }
}
