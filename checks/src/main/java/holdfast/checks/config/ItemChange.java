package holdfast.checks.config;

import holdfast.base.text.Plural;
import holdfast.checks.config.Difference.Rank;
import holdfast.model.access.UserEntry;
import holdfast.model.proxmox.ConfigOrigins;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Splits the change of one item into its differences. A text is null if the item does not exist. */
record ItemChange(
        String item, @Nullable String before, @Nullable String after) {

    static final String JOBS = "/etc/pve/jobs.cfg";

    private static final int SHOWN_OPTIONS = 6;

    /** A change that cannot be split is one difference, so that none is lost. */
    List<Difference> differences() {
        List<Difference> parts = switch (item) {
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
        return parts.isEmpty() ? List.of(entire(Difference.verb(before, after))) : parts;
    }

    Difference entire(String what) {
        return described(name() + " " + what);
    }

    Difference described(String text) {
        return difference("", before, after, text);
    }

    private List<Difference> ofFile() {
        if (path().startsWith(ConfigSnapshot.ACCOUNT)) {
            return options("", name(), before, after);
        }
        if (path().startsWith("/etc/pve/") && path().endsWith(".fw")) {
            return changedLines(firewall(before), firewall(after), this::inFile);
        }
        if (path().contains("/pam.d/") && before != null && after != null) {
            return changedLines(pamRules(before), pamRules(after), this::inFile);
        }
        return List.of();
    }

    String path() {
        return ConfigSnapshot.pathOf(item);
    }

    String node() {
        return ConfigSnapshot.ownerOf(item).orElse("");
    }

    private String name() {
        String last = path().substring(path().lastIndexOf('/') + 1);
        if (path().startsWith(ConfigSnapshot.ACCOUNT)) {
            return "Linux account %s on %s".formatted(last, node());
        }
        if (path().startsWith(ConfigSnapshot.UNITS_OF)) {
            return "systemd files of package %s on %s".formatted(last, node());
        }
        return item.endsWith(":/") ? "member " + node() : item.contains("/") ? item : "network devices of " + item;
    }

    boolean isPam() {
        return path().matches("/(?:etc|usr/lib|usr/share)/(?:pam|security/).*");
    }

    private Rank rank(String part) {
        if (isPam()
                || path().matches(
                                "/etc/(?:passwd/|sudoers|nsswitch|pve/(?:domains|priv/(?:tfa|realm))).*|.*/\\.ssh/.*")) {
            return Rank.AUTHENTICATION;
        }
        if (path().matches("[^/]*|/|/etc/pve/.*\\.fw|/etc/(?:network|default)/.*")) {
            return Rank.NETWORK;
        }
        return !item.startsWith("/") || part.endsWith(" script") ? Rank.RUNS_AS_ROOT : Rank.OTHER;
    }

    private Difference difference(String part, @Nullable String old, @Nullable String now, String text) {
        return new Difference(item, part, Optional.empty(), old, now, rank(part), text);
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

    private List<Difference> sections(BiFunction<String, String, String> name) {
        Map<String, String> old = byHeader(before);
        Map<String, String> now = byHeader(after);
        return Difference.changedKeys(old, now)
                .flatMap(header -> {
                    String[] words = header.split(": ", 2);
                    return options(
                            header,
                            words.length < 2 ? item : name.apply(words[0], words[1]),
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

    private List<Difference> options(String part, String name, @Nullable String oldText, @Nullable String newText) {
        Map<String, String> old = values(oldText);
        Map<String, String> now = values(newText);
        if (oldText == null || newText == null) {
            List<String> set = now.entrySet().stream()
                    .map(option -> (option.getKey()
                                    + (Difference.isHidden(option.getValue()) ? "" : " " + option.getValue()))
                            .strip())
                    .toList();
            return List.of(difference(
                    part,
                    oldText,
                    newText,
                    name + " " + Difference.verb(oldText, newText)
                            + (set.isEmpty() ? "" : " with " + Plural.list(set, SHOWN_OPTIONS))));
        }
        return Difference.changedKeys(old, now)
                .map(key -> difference(
                        part + " " + key,
                        old.get(key),
                        now.get(key),
                        name + ": " + Difference.ofOption(key, old.get(key), now.get(key))))
                .toList();
    }

    private List<Difference> changedLines(
            List<String> old, List<String> now, BiFunction<String, String, String> sentence) {
        Set<String> inOld = Set.copyOf(old);
        Set<String> inNew = Set.copyOf(now);
        List<Difference> all = new ArrayList<>();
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
        return "%s %s %s".formatted(line.replaceAll("\\(hidden, \\w+\\)", "..."), verb, item);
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
