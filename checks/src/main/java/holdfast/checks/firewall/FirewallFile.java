package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.FirewallLines.Line;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * cluster.fw or host.fw as Proxmox VE parses it (pve-firewall, Firewall.pm). An invalid value causes a warning and is
 * ignored, so {@code enable: yes} has no effect.
 *
 * @param kind which of the two files
 * @param options the accepted options, with keys in lower case
 * @param ignored the option lines that the parser skips, with their line numbers
 * @param aliases by lower-case name
 * @param sets the IP sets by lower-case name; the last definition of a set counts
 * @param rules the rules of the file, in order
 * @param groups the rules of the security groups, by lower-case group name
 */
public record FirewallFile(
        Kind kind,
        Map<String, String> options,
        List<String> ignored,
        Map<String, Cidr> aliases,
        Map<String, List<Entry>> sets,
        List<Rule> rules,
        Map<String, List<Rule>> groups) {

    /**
     * A line of an IP set.
     *
     * @param line its line number
     * @param text as written in the file
     * @param excluded whether it excludes its network from the set, as in {@code !10.0.0.5}
     * @param network empty for an entry that Proxmox VE skips: an invalid network, an unknown alias or a prefix of zero
     */
    public record Entry(int line, String text, boolean excluded, Optional<Cidr> network) {}

    /**
     * An enabled rule.
     *
     * @param file the file's name
     * @param line its line number
     * @param text as written in the file
     * @param type {@code in}, {@code out}, {@code forward} or {@code group}
     * @param action {@code ACCEPT}, {@code DROP}, {@code REJECT} or a group's name
     * @param macro the macro's name, if there is one
     * @param parameters the values of {@code iface}, {@code proto}, {@code dport}, {@code sport}, {@code source},
     *     {@code dest} and {@code icmp-type}
     * @param broken whether it refers to an alias or set that is not defined above it, so that Proxmox VE skips it
     * @param group the security group that contains it
     */
    public record Rule(
            String file,
            int line,
            String text,
            String type,
            String action,
            Optional<String> macro,
            Map<String, String> parameters,
            boolean broken,
            Optional<String> group) {
        public Rule {
            parameters = Map.copyOf(parameters);
        }

        Optional<String> parameter(String name) {
            return Optional.ofNullable(parameters.get(name));
        }

        boolean has(String parameter) {
            return parameters.containsKey(parameter);
        }

        boolean isIncoming() {
            return type.equals("in");
        }

        /** Whether it runs the rules of the security group that its action names. */
        boolean refersToGroup() {
            return type.equals("group");
        }

        boolean accepts() {
            return action.equals("ACCEPT");
        }

        boolean blocks() {
            return action.equals("DROP") || action.equals("REJECT");
        }

        String where() {
            return "line %d of %s (%s)".formatted(line, file, text)
                    + group.map(name -> " in the security group '" + name + "'").orElse("");
        }
    }

    private static final Pattern OPTION = Pattern.compile("^(?<key>[A-Za-z_]+):\\s*(?<value>.*?)\\s*$");
    private static final Pattern COMMENT = Pattern.compile("\\s*#.*$", Pattern.DOTALL);
    private static final Pattern ALIAS = Pattern.compile("^(?<name>\\S+)\\s(?<network>\\S+)$");
    private static final Pattern ENTRY = Pattern.compile("^(?<excluded>!)?\\s*(?<network>\\S+)\\s*$");
    private static final Pattern NAME = Pattern.compile("^(?:(?:dc|guest)/)?(?<name>[A-Za-z][A-Za-z0-9_-]+)$");
    private static final Pattern SET =
            Pattern.compile("^\\+(?:(?<scope>guest|dc|sdn)/)?(?<name>[A-Za-z][A-Za-z0-9_-]+)$");
    private static final Pattern HEAD = Pattern.compile("^(?<type>\\S+)\\s+(?<action>\\S+)\\s*");
    private static final Pattern MACRO = Pattern.compile("^(?<macro>\\S+)\\((?<action>ACCEPT|DROP|REJECT)\\)$");
    private static final Pattern INTERFACE = Pattern.compile("^-i (?<name>\\S+)\\s*");
    private static final Pattern PARAMETER = Pattern.compile("^(?:-p|--?(?<name>proto|dport|sport|source|dest|icmp-type"
            + "|log(?= (?:emerg|alert|crit|err|warning|notice|info|debug|nolog)\\b))) (?<value>\\S+)\\s*");

    public FirewallFile {
        options = Map.copyOf(options);
        ignored = List.copyOf(ignored);
        aliases = Map.copyOf(aliases);
        sets = Map.copyOf(sets);
        rules = List.copyOf(rules);
        groups = Map.copyOf(groups);
    }

    /** Returns the defaults, which apply if the file does not exist. */
    static FirewallFile empty(Kind kind) {
        return new FirewallFile(kind, Map.of(), List.of(), Map.of(), Map.of(), List.of(), Map.of());
    }

    public static FirewallFile ofCluster(String text) {
        return parse(Kind.CLUSTER, text);
    }

    public static FirewallFile ofHost(String text) {
        return parse(Kind.HOST, text);
    }

    static FirewallFile parse(Kind kind, String text) {
        return new Reader(kind).read(FirewallLines.of(kind, text));
    }

    /** The parser's state. A name refers to what is defined above the current line. */
    private static final class Reader {
        private final Kind kind;
        private final Map<String, String> options = new HashMap<>();
        private final List<String> ignored = new ArrayList<>();
        private final Map<String, Cidr> aliases = new HashMap<>();
        private final Map<String, List<Entry>> sets = new HashMap<>();
        private final List<Rule> rules = new ArrayList<>();
        private final Map<String, List<Rule>> groups = new HashMap<>();

        Reader(Kind kind) {
            this.kind = kind;
        }

        FirewallFile read(FirewallLines lines) {
            for (Line line : lines.all()) {
                if (line.header()) {
                    switch (line.section()) {
                        case IPSET -> sets.put(line.name(), new ArrayList<>());
                        case GROUP -> groups.put(line.name(), new ArrayList<>());
                        case NONE, OPTIONS, ALIASES, RULES -> {}
                    }
                } else if (line.body()) {
                    switch (line.section()) {
                        case NONE -> {}
                        case OPTIONS -> addOption(line);
                        case ALIASES -> addAlias(line);
                        case IPSET -> add(sets, line, this::entry);
                        case RULES -> rule(line).ifPresent(rules::add);
                        case GROUP -> add(groups, line, this::rule);
                    }
                }
            }
            return new FirewallFile(kind, options, ignored, aliases, frozen(sets), rules, frozen(groups));
        }

        private static <T> void add(Map<String, List<T>> to, Line line, Function<Line, Optional<T>> read) {
            read.apply(line)
                    .ifPresent(item -> to.computeIfAbsent(line.name(), _ -> new ArrayList<>())
                            .add(item));
        }

        private static <T> Map<String, List<T>> frozen(Map<String, List<T>> lists) {
            Map<String, List<T>> copies = new HashMap<>();
            lists.forEach((name, list) -> copies.put(name, List.copyOf(list)));
            return copies;
        }

        private void addOption(Line line) {
            Matcher option = OPTION.matcher(line.text());
            if (option.matches() && isValidOption(kind, lowerCase(option.group("key")), option.group("value"))) {
                options.put(lowerCase(option.group("key")), option.group("value"));
            } else {
                ignored.add("line %d: %s".formatted(line.number(), line.text().strip()));
            }
        }

        private void addAlias(Line line) {
            Matcher alias = ALIAS.matcher(withoutComment(line));
            if (alias.matches()) {
                Cidr.enclosing(alias.group("network"))
                        .ifPresent(network -> aliases.put(lowerCase(alias.group("name")), network));
            }
        }

        private Optional<Entry> entry(Line line) {
            Matcher entry = ENTRY.matcher(withoutComment(line));
            if (!entry.matches()) {
                return Optional.empty();
            }
            boolean isExcluded = entry.group("excluded") != null;
            String written = entry.group("network");
            Optional<Cidr> network =
                    alias(aliases, written).or(() -> Cidr.enclosing(written)).filter(parsed -> parsed.prefix() > 0);
            return Optional.of(new Entry(line.number(), line.text().strip(), isExcluded, network));
        }

        private static String withoutComment(Line line) {
            return COMMENT.matcher(line.text()).replaceFirst("");
        }

        /**
         * Follows parse_fw_rule: exactly one space between a parameter and its value, and any remaining text is an
         * error.
         */
        private Optional<Rule> rule(Line line) {
            String text = withoutComment(line);
            Matcher head = HEAD.matcher(text);
            boolean isDisabled = text.startsWith("|");
            if (isDisabled || !head.find()) {
                return Optional.empty();
            }
            String type = lowerCase(head.group("type"));
            Optional<Map<String, String>> parsed = parameters(type, text.substring(head.end()));
            if (parsed.isEmpty()) {
                return Optional.empty();
            }
            Map<String, String> parameters = parsed.get();
            Matcher macro = MACRO.matcher(head.group("action"));
            boolean hasMacro = !type.equals("group") && macro.matches();
            return Optional.of(new Rule(
                    kind.file,
                    line.number(),
                    line.text().strip(),
                    type,
                    hasMacro ? macro.group("action") : head.group("action"),
                    hasMacro ? Optional.of(macro.group("macro")) : Optional.empty(),
                    parameters,
                    isUndefined(parameters.get("source")) || isUndefined(parameters.get("dest")),
                    Optional.of(line.name()).filter(name -> !name.isEmpty())));
        }

        /** Parses the text after the action; empty if it is invalid. A reference to a group can have only an interface. */
        private static Optional<Map<String, String>> parameters(String type, String text) {
            Map<String, String> parameters = new HashMap<>();
            String rest = text;
            while (!rest.isEmpty()) {
                Matcher iface = INTERFACE.matcher(rest);
                Matcher parameter = PARAMETER.matcher(rest);
                if (iface.find()) {
                    parameters.put("iface", iface.group("name"));
                    rest = rest.substring(iface.end());
                } else if (!type.equals("group") && parameter.find()) {
                    // Only -p has no long name.
                    parameters.put(
                            Objects.requireNonNullElse(parameter.group("name"), "proto"), parameter.group("value"));
                    rest = rest.substring(parameter.end());
                } else {
                    return Optional.empty();
                }
            }
            return Optional.of(parameters);
        }

        /**
         * Whether a reference is undefined. References in host.fw point into cluster.fw, so code that has both files
         * resolves them.
         */
        private boolean isUndefined(@Nullable String reference) {
            if (kind == Kind.HOST || reference == null) {
                return false;
            }
            Matcher set = SET.matcher(reference);
            if (set.matches()) {
                return !sets.containsKey(set.group("name"));
            }
            Matcher name = NAME.matcher(reference);
            return name.matches() && !aliases.containsKey(lowerCase(name.group("name")));
        }
    }

    private static String lowerCase(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    private static boolean isValidOption(Kind kind, String key, String value) {
        return switch (key) {
            case "enable" -> value.matches(kind == Kind.CLUSTER ? "\\d{1,12}" : "[01]");
            case "nftables" -> value.matches("[01]");
            case "policy_in", "policy_out" -> value.toUpperCase(Locale.ROOT).matches("ACCEPT|DROP|REJECT");
            // The other options do not affect whether the firewall is enabled.
            default -> true;
        };
    }

    FirewallFile withFirstRules(List<String> lines) {
        return withRulesAt(0, lines);
    }

    FirewallFile withLastRules(List<String> lines) {
        return withRulesAt(rules.size(), lines);
    }

    private FirewallFile withRulesAt(int index, List<String> lines) {
        List<Rule> all = new ArrayList<>(rules);
        all.addAll(index, parse(kind, "[RULES]\n" + String.join("\n", lines)).rules());
        return new FirewallFile(kind, options, ignored, aliases, sets, all, groups);
    }

    FirewallFile without(Predicate<Rule> removed) {
        Map<String, List<Rule>> kept = new HashMap<>(groups);
        kept.replaceAll((_, inner) -> inner.stream().filter(removed.negate()).toList());
        return new FirewallFile(
                kind,
                options,
                ignored,
                aliases,
                sets,
                rules.stream().filter(removed.negate()).toList(),
                kept);
    }

    FirewallFile withAlias(String name, Cidr network) {
        Map<String, Cidr> all = new HashMap<>(aliases);
        all.put(name, network);
        return new FirewallFile(kind, options, ignored, all, sets, rules, groups);
    }

    Optional<Long> number(String key) {
        return Optional.ofNullable(options.get(key)).map(Long::parseLong);
    }

    /**
     * Returns the entry that excludes all or part of a network from a set. Empty if a narrower entry includes it again,
     * because the most specific match decides (ipset(8), nomatch).
     */
    static Optional<Entry> exclusion(List<Entry> set, Cidr network) {
        return set.stream()
                .filter(Entry::excluded)
                .filter(entry -> entry.network().filter(network::overlaps).isPresent())
                .filter(entry -> !isIncludedAgain(set, network, entry.network().orElseThrow()))
                .findFirst();
    }

    private static boolean isIncludedAgain(List<Entry> set, Cidr network, Cidr excluded) {
        return set.stream()
                .filter(entry -> !entry.excluded())
                .flatMap(entry -> entry.network().stream())
                .anyMatch(included -> included.covers(network) && included.prefix() > excluded.prefix());
    }

    /** Returns the network of an alias such as {@code admins} or {@code dc/admins}. */
    Optional<Cidr> alias(String reference) {
        return alias(aliases, reference);
    }

    private static Optional<Cidr> alias(Map<String, Cidr> aliases, String reference) {
        Matcher name = NAME.matcher(reference);
        return name.matches() ? Optional.ofNullable(aliases.get(lowerCase(name.group("name")))) : Optional.empty();
    }

    /** Returns the name of the set that {@code +admins} or {@code +dc/admins} refers to, if this file defines it. */
    Optional<String> setName(String reference) {
        Matcher set = SET.matcher(reference);
        return set.matches() && !"sdn".equals(set.group("scope")) && sets.containsKey(set.group("name"))
                ? Optional.of(set.group("name"))
                : Optional.empty();
    }
}
