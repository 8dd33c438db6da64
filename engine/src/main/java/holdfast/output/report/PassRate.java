package holdfast.output.report;

import java.util.Locale;

/** Formats the share of passed checks. */
public final class PassRate {

    private PassRate() {}

    /** Rounds down, so that it never shows a false 100%. */
    public static String text(double share) {
        return String.format(Locale.ROOT, "%.1f%%", Math.floor(share * 1000) / 10);
    }
}
