package holdfast.cli.options;

import holdfast.cli.console.Expected;
import holdfast.cli.settings.Key;
import picocli.CommandLine.ITypeConverter;

/** Parses the value of {@code --forks}. */
public final class Forks implements ITypeConverter<Integer> {

    @Override
    public Integer convert(String value) {
        if (Key.isForks(value)) {
            return Integer.parseInt(value);
        }
        throw new Expected(Key.forks(), value, "");
    }
}
