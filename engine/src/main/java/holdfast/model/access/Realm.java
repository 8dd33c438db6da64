package holdfast.model.access;

import holdfast.model.proxmox.SectionConfig;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An authentication realm from {@code /etc/pve/domains.cfg} (pve-access-control, Auth/*.pm; pve-common,
 * SectionConfig.pm).
 *
 * @param name such as {@code pam}
 * @param type {@code pam}, {@code pve}, {@code ldap}, {@code ad} or {@code openid}
 * @param options the non-secret options, as written in the file
 */
public record Realm(String name, String type, Map<String, String> options) {

    /**
     * The only options that may leave the node: {@code client-key} is a secret, and future options may be too. Of
     * {@code tfa}, only the type is collected; the rest is a Yubico API key and URL.
     */
    static final List<String> COLLECTED_OPTIONS = List.of(
            "autocreate",
            "capath",
            "case-sensitive",
            "comment",
            "default",
            "domain",
            "issuer-url",
            "mode",
            "port",
            "secure",
            "server1",
            "server2",
            "sslversion",
            "tfa",
            "username-claim",
            "verify");

    /** The types that Proxmox VE supports. It skips sections of any other type. */
    static final List<String> TYPES = List.of("ad", "ldap", "openid", "pam", "pve");

    private static final Set<String> BOOLEAN_OPTIONS =
            Set.of("autocreate", "case-sensitive", "default", "secure", "verify");
    private static final Set<String> FACTORS = Set.of("oath", "yubico");
    private static final Set<String> MODES = Set.of("ldap", "ldaps", "ldap+starttls");

    public Realm {
        options = Collections.unmodifiableMap(new TreeMap<>(options));
    }

    /** Parses all realms, by name. {@code pam} and {@code pve} exist even without a section. */
    public static Map<String, Realm> parse(String text) {
        Map<String, Realm> realms = new TreeMap<>();
        for (SectionConfig.Section section : SectionConfig.parse(text)) {
            if (TYPES.contains(section.type()) && Principal.isRealm(section.name())) {
                Map<String, String> options = new TreeMap<>();
                section.options().forEach(option -> option(option.key(), option.value(), options));
                realms.put(section.name(), new Realm(section.name(), section.type(), options));
            }
        }
        // Their types are fixed, regardless of the file.
        for (String always : List.of("pam", "pve")) {
            realms.merge(
                    always,
                    new Realm(always, always, Map.of()),
                    (own, plain) -> new Realm(always, always, own.options()));
        }
        return Collections.unmodifiableMap(realms);
    }

    /**
     * The first valid value applies. Proxmox VE rejects {@code verify yes}, and ignores repetitions after a valid
     * value.
     */
    private static void option(String key, String given, Map<String, String> options) {
        boolean isBoolean = BOOLEAN_OPTIONS.contains(key);
        String value = given.isEmpty() && isBoolean ? "1" : given;
        boolean valid = switch (key) {
            case "mode" -> MODES.contains(value);
            case "tfa" -> factor(value).filter(FACTORS::contains).isPresent();
            default -> isBoolean ? value.equals("0") || value.equals("1") : !value.isEmpty();
        };
        if (valid) {
            options.putIfAbsent(key, value);
        }
    }

    private static Optional<String> factor(String tfa) {
        return Stream.of(tfa.split(","))
                .map(String::strip)
                .filter(part -> part.startsWith("type="))
                .map(part -> part.substring(5))
                .findFirst();
    }

    public Optional<String> option(String key) {
        return Optional.ofNullable(options.get(key));
    }

    /** Whether an option is enabled. */
    public boolean flag(String key) {
        return option(key).filter(value -> value.equals("1")).isPresent();
    }

    /** The type of second factor that the realm enforces: {@code oath} or {@code yubico}. */
    public Optional<String> requiredFactor() {
        return option("tfa").flatMap(Realm::factor);
    }

    /** Whether passwords are checked by a directory server. */
    public boolean isDirectory() {
        return type.equals("ldap") || type.equals("ad");
    }

    /**
     * The connection mode for the directory server: {@code ldap} (unencrypted, the default), {@code ldaps} or
     * {@code ldap+starttls}.
     */
    public String mode() {
        return option("mode").orElseGet(() -> flag("secure") ? "ldaps" : "ldap");
    }
}
