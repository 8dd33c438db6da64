package holdfast.checks.config;

import holdfast.base.text.Plural;
import holdfast.checks.config.ItemDifference.Rank;
import holdfast.model.access.UserEntry;
import holdfast.model.proxmox.ConfigOrigins;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Splits the change of one item into its differences. A text is null if the item does not exist. */
record ItemChange(
        ConfigItem item, @Nullable String before, @Nullable String after) {

    static final String JOBS = "/etc/pve/jobs.cfg";

    private static final int SHOWN_OPTIONS = 6;

    /** A change that cannot be split is one difference, so that none is lost. */
    List<ItemDifference> differences() {
        List<ItemDifference> parts = switch (item.key()) {
            case ConfigSnapshot.USERS ->
                new UserDifferences(UserEntry.all(text(before)), UserEntry.all(text(after))).all();
            case "/etc/pve/storage.cfg" -> sections("%s storage %s"::formatted);
            case "/etc/pve/domains.cfg" -> sections("%s realm %s"::formatted);
            case JOBS -> sections((type, name) -> (type.equals("vzdump") ? "backup" : type) + " job " + name);
            case "/etc/pve/notifications.cfg" ->
                sections((type, name) ->
                        (type.equals("matcher") ? "notification matcher " : type + " notification target ") + name);
            case "/etc/pve/priv/notifications.cfg" -> sections("secrets of the %s notification target %s"::formatted);
            case "/etc/pve/datacenter.cfg" -> options("", "datacenter options", text(before), text(after));
            case "/etc/pve/priv/tfa.cfg" -> changedLines(lines(before), lines(after), ItemChange::factor);
            default -> ofFile();
        };
        return parts.isEmpty() ? List.of(entire(ItemDifference.verb(before, after))) : parts;
    }

    ItemDifference entire(String what) {
        return difference("", before, after, name() + " " + what);
    }

    ItemDifference ofPackage(String name, String text) {
        return new ItemDifference(item, "", new ItemDifference.OfPackage(name), before, after, rank(""), text);
    }

    private List<ItemDifference> ofFile() {
        if (item.group() == ConfigItem.Group.CERTIFICATE && before != null && after != null) {
            String text = after.strip().equals("in use")
                    ? "pveproxy on %s got a custom certificate"
                    : "pveproxy on %s lost its custom certificate or its key";
            return List.of(difference("", before, after, text.formatted(node())));
        }
        if (item instanceof ConfigItem.Account) {
            return options("", name(), before, after);
        }
        if (path().startsWith("/etc/pve/") && path().endsWith(".fw")) {
            return changedLines(firewall(before), firewall(after), this::inFile);
        }
        if (path().contains("/pam.d/") && before != null && after != null) {
            return changedLines(pamRules(before), pamRules(after), this::inFile);
        }
        if (isSshdSettings()) {
            return changedLines(sshdSettings(before), sshdSettings(after), this::inFile);
        }
        return List.of();
    }

    String key() {
        return item.key();
    }

    String path() {
        return item.path();
    }

    String node() {
        return item.node();
    }

    String name() {
        return switch (item) {
            case ConfigItem.Account account -> "Linux account %s on %s".formatted(account.name(), node());
            case ConfigItem.PackageUnits units -> "systemd files of package %s on %s".formatted(units.name(), node());
            case ConfigItem.Member member -> "member " + member.node();
            case ConfigItem.GuestDevices devices -> "network devices of " + devices.key();
            case ConfigItem.NodeFile file -> file.node() + ":" + file.path();
            default -> key();
        };
    }

    private boolean isSshdSettings() {
        return item.group() == ConfigItem.Group.SSHD
                && !List.of("/etc/default/ssh", "/etc/ssh/sshrc").contains(path());
    }

    /** The settings after a Match line apply only to its connections. */
    private static List<String> sshdSettings(@Nullable String text) {
        List<String> settings = new ArrayList<>();
        String block = "";
        for (String line : lines(text)) {
            boolean isMatch = line.toLowerCase(Locale.ROOT).startsWith("match ");
            settings.add("sshd setting '%s'%s".formatted(line, isMatch ? "" : block));
            block = isMatch ? " under '%s'".formatted(line) : block;
        }
        return settings;
    }

    boolean isPam() {
        return path().matches("/(?:etc|usr/lib|usr/share)/(?:pam|security/).*");
    }

    private Rank rank(String part) {
        if (isPam()
                || item.group() == ConfigItem.Group.SSHD
                || path().matches(
                                "/etc/(?:passwd/|sudoers|nsswitch|pve/(?:domains|priv/(?:tfa|realm))).*|.*/\\.ssh/.*")) {
            return Rank.AUTHENTICATION;
        }
        if (item instanceof ConfigItem.GuestDevices
                || item instanceof ConfigItem.Member
                || path().matches("/etc/pve/.*\\.fw|/etc/(?:network|default)/.*")) {
            return Rank.NETWORK;
        }
        return !node().isEmpty() || part.endsWith(" script") ? Rank.RUNS_AS_ROOT : Rank.OTHER;
    }

    private ItemDifference difference(String part, @Nullable String old, @Nullable String now, String text) {
        return new ItemDifference(item, part, new ItemDifference.Plain(), old, now, rank(part), text);
    }

    /** A snapshot has neither indentation nor empty lines, so a section ends at the next header. */
    private static Map<String, String> byHeader(@Nullable String text) {
        Map<String, String> sections = new LinkedHashMap<>();
        for (String section : ("\n" + text(text)).split("\n(?=[\\w-]+: )", -1)) {
            String[] parts = (section + "\n").split("\n", 2);
            sections.merge(parts[0], parts[1].strip(), (first, second) -> first + "\n" + second);
        }
        return sections;
    }

    private List<ItemDifference> sections(BiFunction<String, String, String> name) {
        Map<String, String> old = byHeader(before);
        Map<String, String> now = byHeader(after);
        return ItemDifference.changedKeys(old, now)
                .flatMap(header -> {
                    String[] words = header.split(": ", 2);
                    return options(
                            header,
                            words.length < 2 ? key() : name.apply(words[0], words[1]),
                            old.get(header),
                            now.get(header))
                            .stream();
                })
                .toList();
    }

    static Map<String, String> values(@Nullable String text) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String line : lines(text)) {
            String[] words = (line.startsWith("(") ? "option " + line : line).split(" ", 2);
            values.merge(words[0], words.length < 2 ? "" : words[1], (first, second) -> first + ", " + second);
        }
        return values;
    }

    private List<ItemDifference> options(String part, String name, @Nullable String oldText, @Nullable String newText) {
        Map<String, String> old = values(oldText);
        Map<String, String> now = values(newText);
        if (oldText == null || newText == null) {
            List<String> set = now.entrySet().stream()
                    .map(option -> (option.getKey()
                                    + (ItemDifference.isHidden(option.getValue()) ? "" : " " + option.getValue()))
                            .strip())
                    .toList();
            String text = name + " " + ItemDifference.verb(oldText, newText)
                    + (set.isEmpty() ? "" : " with " + Plural.list(set, SHOWN_OPTIONS));
            return List.of(
                    new ItemDifference(item, part, new ItemDifference.Section(), oldText, newText, rank(part), text));
        }
        List<ItemDifference> all = new ArrayList<>();
        for (String key : ItemDifference.changedKeys(old, now).toList()) {
            boolean isGuestList =
                    key().equals(JOBS) && List.of("vmid", "exclude").contains(key) && old.containsKey(key);
            List<ItemDifference> guests =
                    isGuestList ? listedGuests(part, name, key, old.get(key), now.get(key)) : List.of();
            all.addAll(guests);
            if (guests.isEmpty()) {
                String text = name + ": " + ItemDifference.ofOption(key, old.get(key), now.get(key));
                all.add(difference(part + " " + key, old.get(key), now.get(key), text));
            }
        }
        return all;
    }

    /** Names only the guests that a list of a backup job has gained or lost. */
    private List<ItemDifference> listedGuests(
            String part, String job, String option, @Nullable String oldList, @Nullable String newList) {
        List<String> old = ids(oldList);
        List<String> now = ids(newList);
        boolean isExclusion = option.equals("exclude");
        List<ItemDifference> all = new ArrayList<>();
        for (String id : new TreeSet<>(Stream.concat(old.stream(), now.stream()).toList())) {
            if (old.contains(id) != now.contains(id)) {
                boolean isAdded = now.contains(id);
                all.add(new ItemDifference(
                        item,
                        String.join(" ", part, option, id),
                        new ItemDifference.ListedGuest(id, isExclusion),
                        isAdded ? null : id,
                        isAdded ? id : null,
                        Rank.OTHER,
                        "guest %s %s %s%s"
                                .formatted(
                                        id,
                                        isAdded ? "added to" : "removed from",
                                        isExclusion ? "the exclusions of " : "",
                                        job)));
            }
        }
        return all;
    }

    static List<String> ids(@Nullable String list) {
        return list == null ? List.of() : List.of(list.split(",", -1));
    }

    private List<ItemDifference> changedLines(
            List<String> old, List<String> now, BiFunction<String, String, String> sentence) {
        Set<String> inOld = Set.copyOf(old);
        Set<String> inNew = Set.copyOf(now);
        List<ItemDifference> all = new ArrayList<>();
        now.stream()
                .filter(line -> !inOld.contains(line))
                .forEach(line -> all.add(difference(line, null, line, sentence.apply(line, "added to"))));
        old.stream()
                .filter(line -> !inNew.contains(line))
                .forEach(line -> all.add(difference(line, line, null, sentence.apply(line, "removed from"))));
        if (!old.stream()
                .filter(inNew::contains)
                .toList()
                .equals(now.stream().filter(inOld::contains).toList())) {
            all.add(entire("has reordered or repeated lines"));
        }
        return all;
    }

    private String inFile(String line, String verb) {
        return "%s %s %s".formatted(line.replaceAll("\\(hidden, \\w+\\)", "..."), verb, name());
    }

    private static String factor(String line, String verb) {
        String[] words = line.split(" ", -1);
        return words.length < 4
                ? "second factors in an unrecognized format changed"
                : "%ssecond factor (%s) %s %s".formatted(words.length > 4 ? "disabled " : "", words[1], verb, words[0]);
    }

    static List<String> pamRules(@Nullable String text) {
        return lines(text).stream()
                .filter(line -> !line.startsWith(ConfigOrigins.LOCAL_CHANGES))
                .map("PAM rule '%s'"::formatted)
                .toList();
    }

    /** Names each line with its section. Only the order of rules matters. */
    private static List<String> firewall(@Nullable String text) {
        List<String> rules = new ArrayList<>();
        List<String> others = new ArrayList<>();
        String section = "no section";
        for (String line : lines(text)) {
            section = line.startsWith("[") ? line : section;
            String kind = section.toLowerCase(Locale.ROOT);
            if (line.startsWith("[")) {
                if (line.contains(" ")) {
                    others.add("firewall section " + line);
                }
            } else if (kind.equals("[rules]") || kind.startsWith("[group ")) {
                rules.add("%sfirewall rule '%s'%s"
                        .formatted(
                                line.startsWith("|") ? "disabled " : "",
                                line.replaceFirst("^\\|", ""),
                                kind.equals("[rules]") ? "" : " of " + section));
            } else {
                others.add(
                        kind.equals("[options]")
                                ? "firewall option '%s'".formatted(line)
                                : "firewall entry '%s' of %s".formatted(line, section));
            }
        }
        return Stream.concat(others.stream().sorted(), rules.stream()).toList();
    }

    private static String text(@Nullable String text) {
        return Objects.requireNonNullElse(text, "");
    }

    static List<String> lines(@Nullable String text) {
        return text(text).lines().toList();
    }
}
