package holdfast.cli.options;

import holdfast.cli.console.InvalidOptionValueException;
import holdfast.cli.settings.SettingKey;
import picocli.CommandLine.ITypeConverter;

/** Parses the value of {@code --forks}. */
public final class Forks implements ITypeConverter<Integer> {

    @Override
    public Integer convert(String value) {
        if (SettingKey.isForks(value)) {
            return Integer.parseInt(value);
        }
        throw new InvalidOptionValueException(SettingKey.forks(), value, "");
    }
}
