package holdfast.model.policy;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.TextFile;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Kind;
import holdfast.base.yaml.Value.Scalar;
import holdfast.base.yaml.Yaml;
import holdfast.format.PolicyDigestKeys;
import holdfast.model.policy.PolicyReader.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A profile with the policy files merged over it. The inventory's {@code holdfast:} maps refine it per host. */
public final class Policies {

    /** The key of a policy file that has settings for single groups and hosts. */
    public static final String OVERRIDES = "overrides";

    /** The optional key with the version of a policy file's format. */
    public static final String FORMAT = "format";

    private static final String DEFAULT_PROFILE = "baseline";
    private static final Map<String, Map<String, Setting>> PROFILES =
            PolicyKeys.PROFILES.stream().collect(Collectors.toUnmodifiableMap(name -> name, Policies::profile));

    private final List<PolicyLayer> layers;

    /** The positions of the layers that name a host or group. Those for all hosts are under the empty name. */
    private final Map<String, List<Integer>> positions;

    /** The layers that are merged into {@link #file}. */
    private final List<PolicyLayer> applied = new ArrayList<>();

    private final Map<String, Setting> file = new LinkedHashMap<>();
    private final Map<Applicable, Policies> byOverrides = new ConcurrentHashMap<>();
    private final List<String> notices = new ArrayList<>();

    /** Caches policies by their inventory settings, since thousands of hosts share a few. */
    private final Map<Map<String, Setting>, Policy> cache = new ConcurrentHashMap<>();

    /** The positions of the overrides that name a host, and of those that name its groups. */
    private record Applicable(List<Integer> ofHost, Set<Integer> ofGroups) {}

    private Policies(List<PolicyLayer> layers) {
        this(layers, positionsOf(layers), new Applicable(List.of(), Set.of()));
    }

    private Policies(List<PolicyLayer> layers, Map<String, List<Integer>> positions, Applicable overrides) {
        this.layers = layers;
        this.positions = positions;
        Set<Integer> ordered = new TreeSet<>(positions.getOrDefault("", List.of()));
        ordered.addAll(overrides.ofHost());
        ordered.addAll(overrides.ofGroups());
        Set<Setting> ofHost = new HashSet<>();
        for (int position : ordered) {
            PolicyLayer layer = layers.get(position);
            applied.add(layer);
            if (overrides.ofHost().contains(position)) {
                ofHost.addAll(layer.settings().values());
            }
            layer.settings()
                    .forEach((key, own) ->
                            file.merge(key, own, (lower, same) -> merged(layer, key, lower, own, ofHost)));
        }
    }

    private static Map<String, List<Integer>> positionsOf(List<PolicyLayer> layers) {
        Map<String, List<Integer>> positions = new HashMap<>();
        for (int i = 0; i < layers.size(); i++) {
            List<String> names = layers.get(i).names();
            // An override with an empty name applies to no host.
            for (String name : names.isEmpty()
                    ? List.of("")
                    : names.stream().filter(one -> !one.isEmpty()).toList()) {
                positions.computeIfAbsent(name, _ -> new ArrayList<>()).add(i);
            }
        }
        return positions;
    }

    /** As in Ansible, a host's value beats a group's, wherever they are in the files. */
    private Setting merged(PolicyLayer layer, String key, Setting lower, Setting own, Set<Setting> ofHost) {
        boolean differs = !lower.value().equals(own.value());
        if (layer.extendsList(key)) {
            if (differs && own.value().equals(List.of())) {
                notices.add(Clean.line(
                        "%s: the empty list removes nothing from %s, because an override extends a list; to replace it, use a holdfast: map in the inventory"
                                .formatted(own.where(), key),
                        TextSize.MESSAGE));
            }
        } else if (!layer.names().isEmpty() && ofHost.contains(lower) && !ofHost.contains(own)) {
            if (differs) {
                notices.add(Clean.line(
                        "%s: the host's %s takes precedence over the group's at %s; to confirm that, move the host's override below the group's"
                                .formatted(lower.where(), key, own.where()),
                        TextSize.MESSAGE));
            }
            return lower;
        }
        return layer.over(key, lower, own);
    }

    /** Returns the baseline profile without overrides. */
    public static Policies builtIn() {
        return new Policies(List.of());
    }

    /** A built-in profile, one of {@link PolicyKeys#PROFILES}. */
    public static Policies builtIn(String profile) {
        return new Policies(List.of(PolicyLayer.common(
                SourceLocation.in("built-in"),
                Map.of("profile", new Setting(profile, SourceLocation.in("built-in"))))));
    }

    /**
     * Reads the files given with {@code --policy}. Later files override earlier ones key by key. Errors are added to
     * {@code problems}.
     */
    public static Policies read(List<Path> files, Problems problems) {
        List<Value> layers = new ArrayList<>();
        List<String> notices = new ArrayList<>();
        for (Path file : files) {
            Optional<Value> layer = TextFile.read(file, problems).flatMap(text -> TextFile.parse(file, text, problems));
            // A failed export leaves an empty file. Warn, so that the bare profile is not mistaken for a custom policy.
            layer.filter(Value::isNull)
                    .ifPresent(
                            nothing -> notices.add(Clean.line(file.toString()) + " is empty and sets no policy keys"));
            layer.ifPresent(layers::add);
        }
        Policies read = of(layers, problems);
        read.notices.addAll(notices);
        return read;
    }

    /** Returns warnings about the files, which are safe to print. */
    public List<String> notices() {
        return List.copyOf(notices);
    }

    /** Creates an instance from an already parsed policy. */
    public static Policies of(Value policy, Problems problems) {
        return of(List.of(policy), problems);
    }

    /** Creates an instance from already parsed files. */
    public static Policies of(List<Value> layers, Problems problems) {
        Policies read = new Policies(layers.stream()
                .flatMap(layer -> PolicyLayer.read(layer, problems).stream())
                .toList());
        if (!layers.isEmpty()) {
            read.merge(new Scalar(layers.get(layers.size() - 1).where(), "", Kind.NULL), problems);
        }
        return read;
    }

    /** Returns these policies with the overrides that name a host or one of its groups. */
    public Policies forHost(String host, List<String> groups) {
        Set<Integer> ofGroups = new HashSet<>();
        groups.forEach(group -> ofGroups.addAll(positions.getOrDefault(group, List.of())));
        return byOverrides.computeIfAbsent(
                new Applicable(positions.getOrDefault(host, List.of()), ofGroups),
                overrides -> new Policies(layers, positions, overrides));
    }

    /** Returns the groups and hosts that overrides name. */
    public List<String> overridden() {
        return layers.stream()
                .flatMap(layer -> layer.names().stream())
                .distinct()
                .toList();
    }

    /** Returns the entries of all {@code overrides}, in order. */
    public List<PolicyOverride> overrides() {
        Policy.Values common = base().accessRules();
        return IntStream.range(0, layers.size())
                .filter(position -> !layers.get(position).names().isEmpty())
                .mapToObj(position -> describe(position, common))
                .toList();
    }

    private PolicyOverride describe(int position, Policy.Values common) {
        PolicyLayer override = layers.get(position);
        Policies withCommon = new Policies(layers, positions, new Applicable(List.of(position), Set.of()));
        return new PolicyOverride(
                override.key(),
                override.names(),
                override.where(),
                ApprovedAccess.of(applyToProfile(override.settings())),
                Optional.of(withCommon.base().accessRules()).filter(rules -> !rules.equals(common)));
    }

    /** Whether one of the overrides that {@link #forHost} has applied sets a key at this place. */
    public boolean isOverride(SourceLocation place) {
        return applied.stream()
                .filter(layer -> !layer.names().isEmpty())
                .flatMap(layer -> layer.settings().values().stream())
                .anyMatch(setting -> setting.where().equals(place));
    }

    /** Returns the policy without inventory overrides. */
    public Policy base() {
        return merge(new Scalar(SourceLocation.in("built-in"), "", Kind.NULL), new Problems());
    }

    /** Returns where the policy files set a key for a host, lowest precedence first. */
    public Stream<SourceLocation> origins(PolicyKey<?> key, String host, List<String> groups) {
        Policies own = forHost(host, groups);
        Map<String, Setting> effective = own.file;
        String prefix = key.path() + ".";
        return own.applied.stream()
                .flatMap(layer -> layer.settings().entrySet().stream())
                .filter(entry ->
                        entry.getKey().equals(key.path()) || entry.getKey().startsWith(prefix))
                .sorted(Comparator.comparing(entry -> entry.getValue()
                        .where()
                        .equals(effective
                                .getOrDefault(entry.getKey(), entry.getValue())
                                .where())))
                .map(entry -> entry.getValue().where())
                .distinct();
    }

    /** Returns the setting of the files that takes effect without the inventory's maps. */
    Optional<Setting> setting(String key) {
        return Optional.ofNullable(file.get(key));
    }

    /** Returns its place. */
    public Optional<SourceLocation> placeOf(String key) {
        return setting(key).map(Setting::where);
    }

    /** Returns the waiver of one item under {@code waivers:}; empty if it is invalid. */
    public static Optional<Waiver> waiver(Value.Mapping item) {
        return PolicyReader.waiverOf(item);
    }

    /** Reports the errors in one {@code holdfast:} map, even if another map overrides it. */
    public void check(Value holdfast, Problems problems) {
        PolicyReader.read(holdfast, "holdfast.", problems);
    }

    /** Returns the policy with the merged {@code holdfast:} maps applied. Invalid settings are reported and ignored. */
    public Policy merge(Value holdfast, Problems problems) {
        Map<String, Setting> over = PolicyReader.read(holdfast, "holdfast.", problems);
        Map<String, Setting> merged = new LinkedHashMap<>(file);
        merged.putAll(over);
        Policy policy = cache.computeIfAbsent(over, first -> applyToProfile(merged));
        int warn = policy.get(PolicyKeys.CERTIFICATES_WARN_DAYS);
        int fail = policy.get(PolicyKeys.CERTIFICATES_FAIL_DAYS);
        Setting violation = merged.get(PolicyKeys.CERTIFICATES_FAIL_DAYS.path());
        if (violation != null && fail > warn) {
            problems.add(
                    violation.where(),
                    "certificates.fail_days (%d) must not exceed certificates.warn_days (%d)".formatted(fail, warn));
        }
        Setting admin = merged.get(PolicyKeys.HOST_ADMIN_USER.path());
        if (admin != null
                && policy.get(PolicyKeys.HOST_ADMIN_USER).isPresent()
                && policy.get(PolicyKeys.HOST_ADMIN_KEYS).isEmpty()) {
            problems.add(
                    admin.where(),
                    "host.admin_user needs at least one key in host.admin_keys: add the line from your .pub file");
        }
        Setting admins = merged.get(PolicyKeys.HOST_ADMINS.path());
        if (admins != null) {
            checkAdmins(policy, admins.where(), problems);
        }
        Setting exceptions = merged.getOrDefault(
                PolicyKeys.SSHD_PASSWORD_LOGINS.path(), merged.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM.path()));
        if (exceptions != null) {
            checkExceptions(policy.loginExceptions(), exceptions.where(), problems);
        }
        Setting services = merged.get(PolicyKeys.FIREWALL_PRIVATE_SERVICES.path());
        if (services != null) {
            for (PrivateService service : policy.get(PolicyKeys.FIREWALL_PRIVATE_SERVICES)) {
                service.problem()
                        .ifPresent(problem -> problems.add(
                                services.where(),
                                "%s: the entry for %s %s"
                                        .formatted(
                                                PolicyKeys.FIREWALL_PRIVATE_SERVICES,
                                                PrivateService.name(service.protocol()),
                                                problem)));
            }
        }
        return policy;
    }

    private static void checkExceptions(LoginExceptions exceptions, SourceLocation where, Problems problems) {
        for (boolean ipv6 : List.of(false, true)) {
            if (Cidr.coverAll(exceptions.sources(), ipv6)) {
                problems.add(
                        where,
                        "the sources in sshd.root_login_from and sshd.password_logins cover every %s address: list only the clients' addresses; to allow any address, set 'sshd.root_login: prohibit-password' or 'sshd.password_authentication: true'"
                                .formatted(ipv6 ? "IPv6" : "IPv4"));
            }
        }
        for (LoginExceptions.Password entry : exceptions.passwords()) {
            if (entry.from().isEmpty()) {
                problems.add(
                        where,
                        "sshd.password_logins: %s has no source: add an address to 'from', or remove the entry"
                                .formatted(entry.user()));
            }
        }
    }

    private static void checkAdmins(Policy policy, SourceLocation where, Problems problems) {
        Set<String> names =
                new HashSet<>(policy.get(PolicyKeys.HOST_ADMIN_USER).stream().toList());
        for (Admin admin : policy.get(PolicyKeys.HOST_ADMINS)) {
            if (admin.name().equals("root")) {
                problems.add(where, "host.admins cannot list root: choose a personal name");
            } else if (!names.add(admin.name())) {
                problems.add(
                        where, "host.admins: %s is listed twice, or is also host.admin_user".formatted(admin.name()));
            } else if (admin.keys().isEmpty()) {
                problems.add(
                        where,
                        "host.admins: %s needs at least one key: add the line from the .pub file"
                                .formatted(admin.name()));
            }
        }
    }

    private Policy applyToProfile(Map<String, Setting> settings) {
        Setting named = settings.get("profile");
        String profile = named == null ? DEFAULT_PROFILE : (String) named.value();
        Map<String, Setting> all = new LinkedHashMap<>(PROFILES.getOrDefault(profile, Map.of()));
        all.putAll(settings);
        Set<PolicyKey<?>> pinned = Stream.of(PolicyKeys.CERTIFICATES_WARN_DAYS, PolicyKeys.CERTIFICATES_FAIL_DAYS)
                .filter(key -> settings.containsKey(key.path()))
                .collect(Collectors.toSet());
        return PolicyReader.policy(all).pinning(pinned);
    }

    /** Returns one line per policy key, in reference order. Equal policies produce equal lines. */
    public static List<String> canonical(Policy policy) {
        return PolicyKeys.all().stream()
                .map(key -> key.path() + ": " + quoted(key.plain(policy)))
                .toList();
    }

    /** Returns the hexadecimal SHA-256 of the canonical form of these per-node policies, as stored in reports. */
    public static String digest(Map<String, Policy> byNode) {
        MessageDigest digest = Digests.newSha256();
        IdentityHashMap<Policy, byte[]> texts = new IdentityHashMap<>();
        new TreeMap<>(byNode).forEach((node, policy) -> {
            digest.update((quoted(node) + "\n").getBytes(StandardCharsets.UTF_8));
            digest.update(texts.computeIfAbsent(policy, first -> digested(first).getBytes(StandardCharsets.UTF_8)));
        });
        return HexFormat.of().formatHex(digest.digest());
    }

    /** A short digest of everything but the waivers, which cannot make a check pass. */
    static String requirementsDigest(Policy policy) {
        return Digests.sha256(digested(policy).replaceFirst("(?m)^waivers:.*", ""))
                .substring(0, 16);
    }

    /** Omits the later keys that have their default, so that a policy written before they existed keeps its digest. */
    private static String digested(Policy policy) {
        List<String> defaults =
                canonical(builtIn(policy.get(PolicyKeys.PROFILE)).base());
        return canonical(policy).stream()
                .filter(line -> !defaults.contains(line) || PolicyDigestKeys.isAlwaysDigested(line.split(":", 2)[0]))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static String quoted(Object value) {
        return switch (value) {
            case String text ->
                "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"";
            case Collection<?> items ->
                items.stream().map(Policies::quoted).toList().toString();
            case Map<?, ?> map -> {
                Map<String, String> fields = new LinkedHashMap<>();
                map.forEach((key, field) -> fields.put(String.valueOf(key), quoted(field)));
                yield fields.toString();
            }
            default -> value.toString();
        };
    }

    /** The default profile has every key. Another profile has only the keys in which it differs. */
    private static Map<String, Setting> profile(String name) {
        try (InputStream in = Policies.class.getResourceAsStream(name + ".yml")) {
            if (in == null) {
                throw new IllegalStateException("profile " + name + " is missing from the class path");
            }
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            Problems problems = new Problems();
            Map<String, Setting> settings =
                    name.equals(DEFAULT_PROFILE) ? new LinkedHashMap<>() : profile(DEFAULT_PROFILE);
            settings.put("profile", new Setting(name, SourceLocation.in(name)));
            Yaml.read(name + ".yml", text, problems)
                    .ifPresent(value -> settings.putAll(PolicyReader.read(value, "", problems)));
            problems.throwIfAny();
            return settings;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
