package holdfast.checks.updates;

import holdfast.remote.remedy.Edit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds the component non-free-firmware to the entries of a file that have Debian's component main.
 *
 * @param sources the host and the suite of each entry, separated by a space
 * @param isDeb822 whether the file consists of stanzas
 */
record AddFirmwareComponent(List<String> sources, boolean isDeb822) implements Edit {

    static final String COMPONENT = "non-free-firmware";

    private static final Pattern HOST = Pattern.compile("[\\w+]+://(?:[^/]*@)?([\\w.-]+)(?::\\d+)?(?:/.*)?");

    /** Identifies an entry as the probe does, which prints no path because that can contain a token. */
    static String source(String host, String suite) {
        return host + " " + suite;
    }

    @Override
    public String apply(Optional<String> current) {
        StringBuilder result = new StringBuilder();
        for (SourceEntry entry : SourceEntry.all(current.orElse(""), isDeb822)) {
            List<String> components = entry.target().components();
            boolean lacksIt = components.contains("main") && !components.contains(COMPONENT);
            result.append(
                    entry.isEnabled() && lacksIt && isListed(entry.target())
                            ? entry.withComponent(COMPONENT)
                            : entry.text());
        }
        return result.toString();
    }

    private boolean isListed(SourceEntry.Target target) {
        for (String uri : target.uris()) {
            Matcher address = HOST.matcher(uri);
            String host = address.matches() ? address.group(1) : "-";
            if (target.suites().stream().anyMatch(suite -> sources.contains(source(host, suite)))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String purpose() {
        return "add the component %s to Debian's repositories".formatted(COMPONENT);
    }
}
