package holdfast.checks.updates;

import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Disables the entries for Proxmox's own servers that belong to another channel (sources.list(5)). The web interface
 * can enable them again.
 *
 * @param channel the channel that stays enabled
 * @param isDeb822 whether the file consists of stanzas
 */
record DisableChannels(String channel, boolean isDeb822) implements Edit {

    private static final Pattern OFFICIAL =
            Pattern.compile("https?://(?:\\S*@)?[\\w.-]+\\.proxmox\\.com(?::\\d+)?/debian/(?:pve|ceph-[a-z]+)/?");
    private static final Pattern LINE = Pattern.compile("\\s*deb\\s+(?:\\[[^]]*]\\s*)?(\\S+)\\s+\\S+\\s+([^#]*).*\\s*");

    @Override
    public String apply(Optional<String> current) throws EditException {
        StringBuilder result = new StringBuilder();
        for (String entry : current.orElse("").split(isDeb822 ? "(?<=\n\n|\n\r\n)" : "(?<=\n)", -1)) {
            result.append(isDeb822 ? stanza(entry) : line(entry));
        }
        return result.toString();
    }

    private String line(String text) throws EditException {
        Matcher line = LINE.matcher(text);
        return line.matches() && isOther(List.of(line.group(1)), words(line.group(2))) ? "# " + text : text;
    }

    private String stanza(String text) throws EditException {
        boolean isDisabled = field(text, "Enabled").stream().anyMatch(value -> value.matches("(?i)no|false|off|0"));
        if (isDisabled || !isOther(field(text, "URIs"), field(text, "Components"))) {
            return text;
        }
        String body = text.stripTrailing();
        return field(text, "Enabled").isEmpty()
                ? body + "\nEnabled: no" + text.substring(body.length())
                : text.replaceAll("(?im)^Enabled:.*", "Enabled: no");
    }

    private boolean isOther(List<String> uris, List<String> components) throws EditException {
        long official = uris.stream().filter(OFFICIAL.asMatchPredicate()).count();
        long other = components.stream()
                .filter(component -> !Repository.channel(component).equals(channel))
                .count();
        if (official > 0 && other > 0 && (official < uris.size() || other < components.size())) {
            throw new EditException("an entry combines another channel with a repository that must stay; split it");
        }
        return official > 0 && other > 0;
    }

    /** Returns the words of a field, including those on its continuation lines. */
    private static List<String> field(String stanza, String name) {
        List<String> values = new ArrayList<>();
        boolean isInside = false;
        for (String line : stanza.lines().filter(one -> !one.startsWith("#")).toList()) {
            boolean starts = line.regionMatches(true, 0, name + ":", 0, name.length() + 1);
            isInside = starts || (isInside && (line.startsWith(" ") || line.startsWith("\t")));
            if (isInside) {
                values.addAll(words(starts ? line.substring(name.length() + 1) : line));
            }
        }
        return values;
    }

    private static List<String> words(String text) {
        return Stream.of(text.split("\\s+")).filter(word -> !word.isEmpty()).toList();
    }

    @Override
    public String purpose() {
        return "disable the Proxmox repositories of channels other than " + channel;
    }
}
