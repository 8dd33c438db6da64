package holdfast.base.text;

import java.util.List;

/**
 * An algorithm line in sshd_config(5).
 *
 * @param keyword for example {@code Ciphers}
 * @param names the algorithms
 * @param isWithout whether the algorithms are removed from sshd's default list, which improves with new releases,
 *     rather than replacing it
 */
public record AlgorithmSetting(String keyword, List<String> names, boolean isWithout) implements Printable {

    public AlgorithmSetting {
        names = List.copyOf(names);
        if (!keyword.matches("[A-Za-z]{4,40}")
                || names.isEmpty()
                || !names.stream().allMatch(name -> name.matches("[A-Za-z0-9][A-Za-z0-9@.+-]{0,63}"))) {
            throw new IllegalArgumentException("not a valid list of algorithms: %s %s".formatted(keyword, names));
        }
    }

    @Override
    public String text() {
        return "%s %s%s".formatted(keyword, isWithout ? "-" : "", String.join(",", names));
    }
}
