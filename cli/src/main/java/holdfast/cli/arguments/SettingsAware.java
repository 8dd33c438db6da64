package holdfast.cli.arguments;

import java.util.Map;
import java.util.Optional;

/** A group of options whose values can also come from the settings or from Ansible's configuration. */
public interface SettingsAware {
    /** Returns the values that are in effect, by the option's name. A journal records them in place of the fields. */
    Map<String, Optional<?>> valuesInEffect();

    /** Announces that a journal's values are about to be restored. They take precedence over the present settings. */
    default void beforeRestore() {}
}
