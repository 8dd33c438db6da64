package holdfast.model.access;

import holdfast.model.proxmox.Guest;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One member's access configuration in {@code /etc/pve}. Secrets are removed on the node.
 *
 * @param config users, tokens, groups, pools, roles and ACLs
 * @param realms the authentication realms
 * @param factors second factors
 * @param secrets the ids of the tokens that have a secret in {@code priv/token.cfg}
 * @param passwords the ids of the {@code pve} users that have a password
 * @param withoutLinuxAccount the ids of the {@code pam} users that have no Linux account on this node
 * @param withoutLinuxPassword the ids of the {@code pam} users for which this node is known to accept no password
 * @param guests all guests of the cluster
 * @param storages the names in {@code storage.cfg}
 * @param backupStorages the backup storages and their types
 * @param disks by storage, the guests that have a disk on it; read only if an account may have {@code Datastore.Allocate}
 * @param resources the ACL paths of existing mapped devices and SDN zones
 * @param webauthn the {@code webauthn} property of {@code datacenter.cfg}, by key; empty if it is not set
 * @param tokenPolicy the {@code token-policy} property of {@code datacenter.cfg}
 * @param digests the SHA-256 of each file that must be identical on all members, or {@code absent}, by name
 */
public record AccessFiles(
        UserConfig config,
        Map<String, Realm> realms,
        Reading<SecondFactors> factors,
        Reading<SortedSet<String>> secrets,
        Reading<SortedSet<String>> passwords,
        Reading<SortedSet<String>> withoutLinuxAccount,
        Reading<SortedSet<String>> withoutLinuxPassword,
        Reading<List<Guest>> guests,
        Reading<SortedSet<String>> storages,
        Reading<SortedMap<String, String>> backupStorages,
        Map<String, Set<Integer>> disks,
        Reading<SortedSet<String>> resources,
        Reading<Map<String, String>> webauthn,
        Reading<TokenPolicy> tokenPolicy,
        Map<String, String> digests) {

    /** Returns the same files with a different user.cfg. The digests remain those of the original files. */
    public AccessFiles with(UserConfig other) {
        return new AccessFiles(
                other,
                realms,
                factors,
                secrets,
                passwords,
                withoutLinuxAccount,
                withoutLinuxPassword,
                guests,
                storages,
                backupStorages,
                disks,
                resources,
                webauthn,
                tokenPolicy,
                digests);
    }

    /** Takes milliseconds on a healthy node. A hung pmxcfs blocks it until the timeout. */
    public static final Probe<AccessFiles> PROBE = Probe.any(
                    "access.files",
                    Perl.command(
                            PerlScript.beside(AccessFiles.class, "files.pl"),
                            String.join(" ", Realm.COLLECTED_OPTIONS),
                            String.join(" ", Realm.TYPES)),
                    Duration.ofSeconds(8),
                    output -> output.ok()
                            ? of(Sections.parse(output.stdout()).finished())
                            : Reading.unknown("/etc/pve: %s", output.errorMessage()))
            .withSources("Users and permissions: `user.cfg`, `domains.cfg`, `datacenter.cfg`, `storage.cfg` and"
                    + " `.vmlist` in `/etc/pve`, and `tfa.cfg`, `token.cfg` and `shadow.cfg` in `/etc/pve/priv`"
                    + " without their secrets");

    private static final Pattern DIGEST = Pattern.compile("([0-9a-f]{64}|absent)\\s+(\\S+)");

    /** The expected lines of the sections that most checks depend on. */
    public static final Map<String, String> LINES = Map.of(
            "realms",
                    "(?:%s)(?:\\s.*)?|(?:%s): \\S+"
                            .formatted(String.join("|", Realm.COLLECTED_OPTIONS), String.join("|", Realm.TYPES)),
            "backups", "\\S+\\t\\S+",
            "digests", "(?:[0-9a-f]{64}|absent) +(?:user|domains|datacenter)\\.cfg");

    public AccessFiles {
        realms = Collections.unmodifiableMap(new TreeMap<>(realms));
        digests = Collections.unmodifiableMap(new TreeMap<>(digests));
    }

    static Reading<AccessFiles> of(Sections sections) {
        return sections.text("version")
                .then(version -> sections.file("users")
                        .then(users -> sections.file("realms")
                                .then(realms -> sections.text("digests")
                                        .map(digests -> of(
                                                sections,
                                                release(version),
                                                users.orElse(""),
                                                Realm.parse(realms.orElse("")),
                                                digests(digests))))));
    }

    private static AccessFiles of(
            Sections sections,
            Privileges release,
            String users,
            Map<String, Realm> realms,
            Map<String, String> digests) {
        Spelling spelling = new Spelling(users);
        return new AccessFiles(
                UserConfig.parse(users, release),
                realms,
                sections.file("factors")
                        .then(text -> tryParse(
                                () -> SecondFactors.parse(text.orElse("")).withNames(spelling::readable))),
                names(sections, "secrets", spelling::readable),
                names(sections, "passwords", name -> spelling.readable(name + "@pve")),
                names(sections, "strangers", name -> name + "@pam"),
                names(sections, "passwordless", name -> name + "@pam"),
                sections.text("guests").then(text -> tryParse(() -> Guest.list(text))),
                names(sections, "storages", name -> name).then(AccessFiles::withLocal),
                sections.file("backups").map(text -> types(text.orElse("local\tdir\n"))),
                disks(sections),
                names(sections, "resources", path -> path),
                sections.file("webauthn").map(text -> properties(text.orElse(""))),
                sections.file("token-policy").then(text -> TokenPolicy.of(properties(text.orElse("")))),
                digests);
    }

    private record Disk(
            @FieldSyntax("\\S+") String storage,
            @FieldSyntax("\\d{1,9}") int guest) {}

    private record StorageType(String storage, String type) {}

    private static Map<String, Set<Integer>> disks(Sections sections) {
        Map<String, Set<Integer>> disks = new TreeMap<>();
        if (sections.section("disks").isPresent()) {
            for (Disk disk : sections.rows("disks", Disk.class)) {
                disks.computeIfAbsent(disk.storage(), storage -> new TreeSet<>())
                        .add(disk.guest());
            }
        }
        return disks;
    }

    private static Privileges release(String packages) {
        return packages.lines()
                .map(line -> line.strip().split(" "))
                .filter(words ->
                        words.length == 3 && words[0].equals("libpve-access-control") && words[2].equals("installed"))
                .findFirst()
                .map(words -> Privileges.of(words[1]))
                .orElseThrow(() -> new IllegalArgumentException("libpve-access-control is not installed"));
    }

    private static Reading<SortedSet<String>> names(
            Sections sections, String section, UnaryOperator<String> normalize) {
        return sections.file(section).then(text -> {
            SortedSet<String> names = new TreeSet<>();
            text.orElse("")
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .forEach(line -> names.add(normalize.apply(line)));
            return Reading.known(names);
        });
    }

    /**
     * The storage {@code local} exists even without a section (pve-storage, Storage/Plugin.pm, {@code parse_config}).
     */
    private static Reading<SortedSet<String>> withLocal(SortedSet<String> storages) {
        SortedSet<String> all = new TreeSet<>(storages);
        all.add("local");
        return Reading.known(all);
    }

    private static SortedMap<String, String> types(String text) {
        SortedMap<String, String> types = new TreeMap<>();
        RowFormat.tabs(StorageType.class).recognized(text).forEach(row -> types.put(row.storage(), row.type()));
        return Collections.unmodifiableSortedMap(types);
    }

    /** Parses a property string such as {@code id=example.com,origin=https://example.com,rp=Example}. */
    private static Map<String, String> properties(String line) {
        Map<String, String> properties = new LinkedHashMap<>();
        for (String part : line.lines().findFirst().orElse("").split(",")) {
            int equals = part.indexOf('=');
            if (equals > 0) {
                properties.put(
                        part.substring(0, equals).strip(),
                        part.substring(equals + 1).strip());
            }
        }
        return properties;
    }

    private static Map<String, String> digests(String text) {
        Map<String, String> digests = new TreeMap<>();
        for (String line : text.split("\n", -1)) {
            Matcher matcher = DIGEST.matcher(line.strip());
            if (matcher.matches()) {
                digests.put(matcher.group(2), matcher.group(1));
            }
        }
        if (digests.isEmpty()) {
            throw new IllegalArgumentException("the checksums of the access files are missing");
        }
        return digests;
    }

    private static <T> Reading<T> tryParse(java.util.function.Supplier<T> parser) {
        try {
            return Reading.known(parser.get());
        } catch (IllegalArgumentException e) {
            return new Reading.Unknown<>(String.valueOf(e.getMessage()));
        }
    }

    /** Whether the guest with this ID exists, or its existence is unknown. */
    public boolean mayHaveGuest(int number) {
        return !(guests instanceof Reading.Known<List<Guest>>(var known))
                || known.stream().anyMatch(guest -> guest.id() == number);
    }

    /** The token policy; none if it could not be read, which leaves the decision to Proxmox VE. */
    public TokenPolicy knownTokenPolicy() {
        return tokenPolicy.orElse(TokenPolicy.NONE);
    }

    /** Looks up a realm by name. */
    public Optional<Realm> realm(String name) {
        return Optional.ofNullable(realms.get(name));
    }
}
