package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.FirewallLines.Line;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
record FirewallFile(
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
    record Entry(int line, String text, boolean excluded, Optional<Cidr> network) {}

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
    record Rule(
            String file,
            int line,
            String text,
            String type,
            String action,
            Optional<String> macro,
            Map<String, String> parameters,
            boolean broken,
            Optional<String> group) {
        Rule {
            parameters = Map.copyOf(parameters);
        }

        Optional<String> parameter(String name) {
            return Optional.ofNullable(parameters.get(name));
        }

        String where() {
            return "line %d of %s (%s)".formatted(line, file, text)
                    + group.map(name -> " in the security group '" + name + "'").orElse("");
        }
    }

    private static final Pattern OPTION = Pattern.compile("^([A-Za-z_]+):\\s*(.*?)\\s*$");
    private static final Pattern COMMENT = Pattern.compile("\\s*#.*$", Pattern.DOTALL);
    private static final Pattern ALIAS = Pattern.compile("^(\\S+)\\s(\\S+)$");
    private static final Pattern ENTRY = Pattern.compile("^(!)?\\s*(\\S+)\\s*$");
    private static final Pattern NAME = Pattern.compile("^(?:(dc|guest)/)?([A-Za-z][A-Za-z0-9_-]+)$");
    private static final Pattern SET = Pattern.compile("^\\+(?:(guest|dc|sdn)/)?([A-Za-z][A-Za-z0-9_-]+)$");
    private static final Pattern HEAD = Pattern.compile("^(\\S+)\\s+(\\S+)\\s*");
    private static final Pattern MACRO = Pattern.compile("^(\\S+)\\((ACCEPT|DROP|REJECT)\\)$");
    private static final Pattern INTERFACE = Pattern.compile("^-i (\\S+)\\s*");
    private static final Pattern PARAMETER = Pattern.compile("^(?:(-p|--?proto)|--?(dport|sport|source|dest|icmp-type)"
            + "|--?(log)(?= (?:emerg|alert|crit|err|warning|notice|info|debug|nolog)\\b)) (\\S+)\\s*");

    FirewallFile {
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
                        case OPTIONS -> option(line);
                        case ALIASES -> alias(line);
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

        private void option(Line line) {
            Matcher option = OPTION.matcher(line.text());
            String key = option.matches() ? option.group(1).toLowerCase(Locale.ROOT) : "";
            if (option.matches() && accepted(kind, key, option.group(2))) {
                options.put(key, option.group(2));
            } else {
                ignored.add("line %d: %s".formatted(line.number(), line.text().strip()));
            }
        }

        private void alias(Line line) {
            Matcher alias = ALIAS.matcher(COMMENT.matcher(line.text()).replaceFirst(""));
            if (alias.matches()) {
                Cidr.enclosing(alias.group(2))
                        .ifPresent(network -> aliases.put(alias.group(1).toLowerCase(Locale.ROOT), network));
            }
        }

        private Optional<Entry> entry(Line line) {
            Matcher entry = ENTRY.matcher(COMMENT.matcher(line.text()).replaceFirst(""));
            if (!entry.matches()) {
                return Optional.empty();
            }
            boolean isExcluded = entry.group(1) != null;
            Optional<Cidr> network = named(entry.group(2))
                    .or(() -> Cidr.enclosing(entry.group(2)))
                    .filter(parsed -> parsed.prefix() > 0);
            return Optional.of(new Entry(line.number(), line.text().strip(), isExcluded, network));
        }

        private Optional<Cidr> named(String text) {
            Matcher name = NAME.matcher(text);
            return name.matches()
                    ? Optional.ofNullable(aliases.get(name.group(2).toLowerCase(Locale.ROOT)))
                    : Optional.empty();
        }

        /**
         * Follows parse_fw_rule: exactly one space between a parameter and its value, and any remaining text is an
         * error.
         */
        private Optional<Rule> rule(Line line) {
            String rest = COMMENT.matcher(line.text()).replaceFirst("");
            Matcher head = HEAD.matcher(rest);
            if (rest.startsWith("|") || !head.find()) {
                return Optional.empty();
            }
            String type = head.group(1).toLowerCase(Locale.ROOT);
            String action = head.group(2);
            rest = rest.substring(head.end());
            Optional<String> macro = Optional.empty();
            Matcher call = MACRO.matcher(action);
            if (!type.equals("group") && call.matches()) {
                macro = Optional.of(call.group(1));
                action = call.group(2);
            }
            Map<String, String> parameters = new HashMap<>();
            while (!rest.isEmpty()) {
                Matcher iface = INTERFACE.matcher(rest);
                Matcher parameter = PARAMETER.matcher(rest);
                if (iface.find()) {
                    parameters.put("iface", iface.group(1));
                    rest = rest.substring(iface.end());
                } else if (!type.equals("group") && parameter.find()) {
                    parameters.put(parameterName(parameter), parameter.group(4));
                    rest = rest.substring(parameter.end());
                } else {
                    return Optional.empty();
                }
            }
            return Optional.of(new Rule(
                    kind.file,
                    line.number(),
                    line.text().strip(),
                    type,
                    action,
                    macro,
                    parameters,
                    missing(parameters.get("source")) || missing(parameters.get("dest")),
                    Optional.of(line.name()).filter(name -> !name.isEmpty())));
        }

        private static String parameterName(Matcher parameter) {
            if (parameter.group(1) != null) {
                return "proto";
            }
            return parameter.group(2) != null ? parameter.group(2) : parameter.group(3);
        }

        /**
         * Whether a reference is undefined. References in host.fw point into cluster.fw, so code that has both files
         * resolves them.
         */
        private boolean missing(@Nullable String reference) {
            if (kind == Kind.HOST || reference == null) {
                return false;
            }
            Matcher set = SET.matcher(reference);
            if (set.matches()) {
                return !sets.containsKey(set.group(2));
            }
            Matcher name = NAME.matcher(reference);
            return name.matches() && !aliases.containsKey(name.group(2).toLowerCase(Locale.ROOT));
        }
    }

    private static boolean accepted(Kind kind, String key, String value) {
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
        Matcher name = NAME.matcher(reference);
        return name.matches()
                ? Optional.ofNullable(aliases.get(name.group(2).toLowerCase(Locale.ROOT)))
                : Optional.empty();
    }

    /** Returns the name of the set that {@code +admins} or {@code +dc/admins} refers to, if this file defines it. */
    Optional<String> setName(String reference) {
        Matcher set = SET.matcher(reference);
        return set.matches() && !"sdn".equals(set.group(1)) && sets.containsKey(set.group(2))
                ? Optional.of(set.group(2))
                : Optional.empty();
    }
}
