package holdfast.checks.updates;

import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Disables the entries for Proxmox's own servers that belong to another channel or to another release of Ceph. The web
 * interface can enable them again.
 *
 * @param channel the channel that stays enabled
 * @param otherCeph the Ceph repositories that are disabled in every channel, such as {@code ceph-reef}
 * @param isDeb822 whether the file consists of stanzas
 */
record DisableChannels(String channel, List<String> otherCeph, boolean isDeb822) implements Edit {

    private static final Pattern OFFICIAL =
            Pattern.compile("https?://(?:\\S*@)?[\\w.-]+\\.proxmox\\.com(?::\\d+)?/debian(?:/(pve|ceph-[a-z]+))?/?");

    @Override
    public String apply(Optional<String> current) throws EditException {
        StringBuilder result = new StringBuilder();
        for (SourceEntry entry : SourceEntry.all(current.orElse(""), isDeb822)) {
            result.append(entry.isEnabled() && isOther(entry.target()) ? entry.disabled() : entry.text());
        }
        return result.toString();
    }

    private boolean isOther(SourceEntry.Target target) throws EditException {
        List<Boolean> answers = target.uris().stream()
                .flatMap(uri -> target.components().stream().map(component -> isOther(uri, component)))
                .distinct()
                .toList();
        if (answers.size() > 1) {
            throw new EditException("an entry combines a repository to disable with one that must stay; split it");
        }
        return answers.contains(true);
    }

    private boolean isOther(String uri, String component) {
        Matcher official = OFFICIAL.matcher(uri);
        if (!official.matches()) {
            return false;
        }
        // The older address of Proxmox VE's repository has no product.
        String product = official.group(1) == null ? "pve" : official.group(1);
        return (official.group(1) != null || component.startsWith("pve"))
                && (otherCeph.contains(product)
                        || !Repository.channel(component).equals(channel));
    }

    @Override
    public String purpose() {
        return "disable %sthe Proxmox repositories of channels other than %s"
                .formatted(otherCeph.isEmpty() ? "" : String.join(", ", otherCeph) + " and ", channel);
    }
}
