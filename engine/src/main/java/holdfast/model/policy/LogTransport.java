package holdfast.model.policy;

import holdfast.base.text.Labelled;
import java.util.Locale;

/** How logs are sent to a collector. */
public enum LogTransport implements Labelled {
    TLS,
    TCP,
    UDP;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
