package holdfast.cli.console;

import java.util.List;

/** Renders numbers as bars, one character each. */
public final class Sparkline {

    private static final String BARS = "▁▂▃▄▅▆▇█";
    private static final String ASCII = "_.:-=+*#";

    private Sparkline() {}

    /**
     * Renders the values.
     *
     * @param lowest the value of the lowest bar
     * @param highest the value of the highest bar; if it does not exceed {@code lowest}, all bars are the lowest
     */
    public static String of(List<Double> values, double lowest, double highest, boolean unicode) {
        String bars = unicode ? BARS : ASCII;
        StringBuilder line = new StringBuilder();
        for (double value : values) {
            double share = highest > lowest ? (value - lowest) / (highest - lowest) : 0;
            int bar = (int) Math.round(share * (bars.length() - 1));
            line.append(bars.charAt(Math.max(0, Math.min(bars.length() - 1, bar))));
        }
        return line.toString();
    }
}
