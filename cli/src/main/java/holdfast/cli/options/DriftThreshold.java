package holdfast.cli.options;

import holdfast.audit.drift.Drift;
import java.util.List;
import java.util.Locale;

/** The drift that causes exit code 1. */
public enum DriftThreshold {
    WORSE,
    ANY;

    public boolean reached(Drift drift) {
        return this == ANY ? drift.any() : drift.worse();
    }

    /** Parses the value of {@code --fail-on-drift}. */
    public static final class OfOption extends Choice<DriftThreshold> {
        OfOption() {
            super(List.of(values()), threshold -> threshold.name().toLowerCase(Locale.ROOT));
        }
    }
}
