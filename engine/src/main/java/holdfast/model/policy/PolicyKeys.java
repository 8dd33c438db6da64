package holdfast.model.policy;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Recipient;
import holdfast.model.access.AccessList;
import holdfast.model.access.Principal;
import holdfast.model.access.Tenant;
import holdfast.model.access.UserConfig;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** All policy keys. The reader, the JSON Schema and the reference page are derived from this table. */
public final class PolicyKeys {

    /** The values that a key accepts. */
    public sealed interface Type {
        /** Describes the valid values. */
        String expected();

        /** One of these words. If they include {@code yes} and {@code no}, YAML booleans are accepted for them. */
        record Choice(List<String> words) implements Type {
            @Override
            public String expected() {
                return String.join(" | ", words);
            }
        }

        /** A boolean. */
        record Flag() implements Type {
            @Override
            public String expected() {
                return "true | false";
            }
        }

        /** An integer from {@code min} to {@code max}. */
        record IntegerRange(int min, int max) implements Type {
            @Override
            public String expected() {
                return "an integer from " + min + " to " + max;
            }
        }

        /** A list without duplicates. */
        record ListOf(Item item) implements Type {
            @Override
            public String expected() {
                return "a list of " + item.plural;
            }
        }

        /** A single string. */
        record One(Item item) implements Type {
            @Override
            public String expected() {
                return item.singular;
            }
        }

        /** A certificate file on the controller; empty for none. */
        record CaFilePath() implements Type {
            @Override
            public String expected() {
                return "the path of a certificate file (PEM)";
            }
        }

        /**
         * A list of maps.
         *
         * @param one what each map represents, with its article
         * @param fields the allowed fields, in reference order
         */
        record Maps(String one, List<Field> fields) implements Type {
            public Maps {
                fields = List.copyOf(fields);
            }

            @Override
            public String expected() {
                return "a list of maps with " + fields.stream().map(Field::name).collect(Collectors.joining(", "));
            }
        }

        /** The variables of check files. */
        record Variables() implements Type {
            @Override
            public String expected() {
                return "a map of names to values or lists of values";
            }
        }

        /** The list of waivers. */
        record Waivers() implements Type {
            @Override
            public String expected() {
                return "a list of maps, each with " + String.join(", ", WAIVER_KEYS) + ", and optionally subjects";
            }
        }
    }

    /**
     * A field of a map in a list.
     *
     * @param required whether the field is mandatory
     */
    public record Field(String name, Type type, boolean required, String doc) {}

    /** The format of a string value or list item. */
    public enum Item {
        USER("a Linux user name such as ops", "Linux user names", "^[a-z_][a-z0-9_-]{0,31}$"),
        ADMIN_USER(
                "a Linux user name other than root, such as ops, or an empty string",
                "Linux user names other than root",
                "^(?!root$)([a-z_][a-z0-9_-]{0,31})?$"),
        PUBLIC_KEY(
                "an SSH public key without options, such as the line in ~/.ssh/id_ed25519.pub",
                "SSH public keys without options",
                PublicKeyLine.SYNTAX),
        SERVER("a host name or address", "host names or addresses", "^[A-Za-z0-9_:][A-Za-z0-9_.:-]*$"),
        ADDRESS("an IP address", "IP addresses", "^[0-9A-Fa-f.:]+$"),
        FINGERPRINT(
                "an SSH key fingerprint such as SHA256:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU, or the word host.admins",
                "SSH key fingerprints as printed by ssh-keygen -l, or the word host.admins",
                "^(SHA256:[A-Za-z0-9+/]{43}|host[.]admins)$"),
        GUEST(
                "a guest ID such as 100, or a pool such as pool:lab",
                "guest IDs such as 100, or pools such as pool:lab",
                "^([1-9][0-9]{2,8}|pool:[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+){0,2})$"),
        BACKUP_KEY(
                "a backup key fingerprint such as 4a:5b:6c:7d:8e:9f:a0:b1",
                "backup key fingerprints as printed by proxmox-backup-client key show",
                "^[0-9a-fA-F]{2}(:[0-9a-fA-F]{2}){7,31}$"),
        PORT("a port such as 443", "ports such as 443", "^[0-9]{1,5}$"),
        PORT_RANGE(
                "a port such as 443, or a range such as '6000:6010'",
                "ports and ranges such as 443, '6000:6010'",
                "^[1-9][0-9]{0,4}(:[1-9][0-9]{0,4})?$"),
        PROTOCOL(
                "tcp, udp, sctp, icmp, ipv6-icmp, gre, esp, ah, ospf, vrrp, or a protocol number",
                "IP protocols",
                "^(tcp|udp|sctp|icmp|ipv6-icmp|gre|esp|ah|ospf|vrrp|[1-9][0-9]?|1[0-9][0-9]|2[0-4][0-9]|25[0-4])$"),
        NETWORK("a network such as 10.0.0.0/24", "networks such as 10.0.0.0/24", "^[0-9A-Fa-f.:]+(/[0-9]{1,3})?$"),
        SUBJECT(
                "a user, group or token such as alice@pve, @ops or ci@pve!deploy",
                "users, groups and tokens such as alice@pve, @ops, ci@pve!deploy",
                "^(@[A-Za-z0-9._-]+|[^\\s:/]+@[A-Za-z][A-Za-z0-9._-]+(![A-Za-z][A-Za-z0-9._-]+)?)$"),
        USER_ID("a user such as alice@pve", "users such as alice@pve", "^[^\\s:/]+@[A-Za-z][A-Za-z0-9._-]+$"),
        TOKEN_ID(
                "a token such as ci@pve!deploy",
                "tokens such as ci@pve!deploy",
                "^[^\\s:/]+@[A-Za-z][A-Za-z0-9._-]+![A-Za-z][A-Za-z0-9._-]+$"),
        FRAMEWORK("a framework such as cis", "frameworks such as cis", "^[a-z][a-z0-9-]{0,39}$"),
        REALM("a realm such as pam", "realms such as pam", "^[A-Za-z][A-Za-z0-9._-]+$"),
        NAME(
                "a name (letters, digits, '.', '_' and '-')",
                "names (letters, digits, '.', '_' and '-')",
                "^[A-Za-z0-9._-]+$"),
        POOL(
                "a pool such as prod or prod/web",
                "pools such as prod or prod/web",
                "^[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+){0,2}$"),
        PATH("an ACL path such as /vms/100", "ACL paths such as /vms/100", "^/[A-Za-z0-9._/-]*$"),
        CLUSTER(
                "a cluster name or the SHA-256 of its CA",
                "cluster names or the SHA-256 of their CAs",
                "^[A-Za-z0-9][A-Za-z0-9:._-]{0,94}$"),
        BACKUP_TARGET(
                "a directory such as /mnt/pve/nas/holdfast or root@backup.example.com:/srv/pve, or an empty string",
                "directories",
                "^(|([A-Za-z0-9_][A-Za-z0-9_.-]*@?[A-Za-z0-9_.-]*:)?(/[A-Za-z0-9_.@+-]+)+)$"),
        RECIPIENT(
                "an age public key (age1…) or a GPG key fingerprint",
                "age public keys (age1…) or GPG key fingerprints",
                "^(age1[a-z0-9]{20,200}|[0-9A-F]{40})$"),
        SUDO_COMMAND(
                "a command with its full path, such as /usr/sbin/smartctl -a /dev/*",
                "commands with their full paths",
                "^(/|\\^|sudoedit )[^\\x00-\\x1f]{1,500}$"),
        CHANNEL("enterprise, no-subscription, or an empty string", "channels", "^(|enterprise|no-subscription)$"),
        COLLECTOR(
                "a host and port such as logs.example.com:6514, or an empty string",
                "hosts and ports",
                "^(|([A-Za-z0-9][A-Za-z0-9.-]{0,252}|\\[[0-9A-Fa-f:.]{2,45}\\]):[1-9][0-9]{0,4})$"),
        COMMAND("a command on one line, or an empty string", "commands", "^[^\\x00-\\x1f]{0,1000}$"),
        LINE("a single line of text", "single lines of text", "^[^\\n\\r]{1,500}$"),
        OPTIONAL_DAY("a date such as 2026-12-31, or an empty string", "dates", "^(|[0-9]{4}-[0-9]{2}-[0-9]{2})$"),
        DAY("a date such as 2026-12-31", "dates such as 2026-12-31", "^[0-9]{4}-[0-9]{2}-[0-9]{2}$");

        private final String singular;
        private final String plural;
        final String pattern;

        Item(String singular, String plural, String pattern) {
            this.singular = singular;
            this.plural = plural;
            this.pattern = pattern;
        }

        /** Returns why {@code text} is not a valid item; empty if it is valid. */
        Optional<String> validationError(String text) {
            boolean valid = switch (this) {
                case USER -> Names.isLinuxUser(text);
                case ADMIN_USER -> text.isEmpty() || (Names.isLinuxUser(text) && !text.equals("root"));
                case PUBLIC_KEY -> PublicKeyLine.parse(text).isPresent();
                case SERVER -> Names.isHost(text);
                case ADDRESS -> Cidr.address(text).isPresent();
                case PORT -> text.matches("[1-9]\\d{0,4}") && Integer.parseInt(text) <= 65_535;
                case PORT_RANGE ->
                    text.matches(pattern)
                            && PrivateService.last(text) <= 65_535
                            && (!text.contains(":") || PrivateService.first(text) < PrivateService.last(text));
                case NETWORK -> Cidr.parse(text).isPresent();
                case SUBJECT -> Principal.parse(text).isPresent();
                case USER_ID -> Principal.isUser(text);
                case TOKEN_ID -> Principal.isToken(text);
                case REALM -> Principal.isRealm(text);
                case PATH -> UserConfig.path(text).filter(text::equals).isPresent();
                case DAY -> isDay(text);
                case OPTIONAL_DAY -> text.isEmpty() || isDay(text);
                case LINE -> !text.isBlank() && text.length() <= 500 && text.equals(Clean.line(text));
                case BACKUP_TARGET -> text.isEmpty() || BackupTarget.parse(text).isPresent();
                case RECIPIENT -> Recipient.parse(text).isPresent();
                case NAME,
                        PROTOCOL,
                        CHANNEL,
                        COLLECTOR,
                        COMMAND,
                        FRAMEWORK,
                        POOL,
                        CLUSTER,
                        FINGERPRINT,
                        GUEST,
                        BACKUP_KEY,
                        SUDO_COMMAND -> text.matches(pattern);
            };
            if (valid) {
                return Optional.empty();
            }
            if (this == RECIPIENT && text.startsWith("AGE-SECRET-KEY")) {
                return Optional.of(
                        "this is a private key, which decrypts all backups and must not be in a policy; get the public key with age-keygen -y");
            }
            if (this == PUBLIC_KEY) {
                // Do not repeat the value, which could be a private key.
                return Optional.of("this item is not " + singular
                        + (text.matches("(?s).*(\\s(ssh|ecdsa|sk)-|-cert-v01@).*")
                                ? "; for a key with options or a certificate, create the account yourself, then list it in host.root_users, and the fingerprint of the key or its CA in sshd.authorized_keys"
                                : ""));
            }
            Optional<Cidr> network = this == NETWORK ? Cidr.enclosing(text) : Optional.empty();
            return Optional.of(network.map(enclosing -> text + " has host bits set: use " + enclosing
                            + " for that entire network, or correct the prefix length")
                    .orElseGet(() -> "\"" + text + "\" is not " + singular));
        }
    }

    private static boolean isDay(String text) {
        try {
            return text.length() == 10 && LocalDate.parse(text).getYear() > 0;
        } catch (DateTimeException e) {
            return false;
        }
    }

    /** Whether a value also suits a cluster that is added to the fleet. */
    public enum Scope {
        /** A requirement, or a fact about the team. */
        FLEET,
        /** An approval, an exemption, or a name or address of one cluster. Its default is empty. */
        CLUSTER
    }

    /**
     * A policy key.
     *
     * @param path the key as {@code section.key}
     * @param get returns the key's value in a merged policy: a string, number, boolean or list of these
     * @param doc the description, in one or two sentences
     */
    public record Key(String path, Scope scope, Type type, Function<Policy, Object> get, String doc) {
        String section() {
            return path.contains(".") ? path.substring(0, path.indexOf('.')) : "";
        }

        String name() {
            return path.substring(path.indexOf('.') + 1);
        }
    }

    /** The built-in profiles. */
    public static final List<String> PROFILES = List.of("baseline", "enhanced");

    private static final List<String> CHECKS_VERSIONS = List.of("latest", "1", "2", "3", "4");

    static final List<String> WAIVER_KEYS = List.of("check", "nodes", "reason", "owner", "expires");

    private static final Type ROOT_LOGIN = new Type.Choice(List.of("no", "prohibit-password", "yes"));
    private static final Type FLAG = new Type.Flag();
    private static final Type DAYS = new Type.IntegerRange(0, 3650);
    private static final Type LIMIT = new Type.IntegerRange(1, 100_000_000);
    private static final Type MILLISECONDS = new Type.IntegerRange(1, 3_600_000);

    private static Field required(String name, Item item, String doc) {
        return new Field(name, new Type.One(item), true, doc);
    }

    private static Field optional(String name, Item item, String doc) {
        return new Field(name, new Type.One(item), false, doc);
    }

    private static Field listField(String name, Item item, String doc) {
        return new Field(name, new Type.ListOf(item), false, doc);
    }

    private static Field flag(String name, String doc) {
        return new Field(name, FLAG, false, doc);
    }

    private static final Type ADMINS = new Type.Maps(
            "an administrator",
            List.of(
                    required("name", Item.USER, "the name of the Linux account"),
                    new Field(
                            "keys",
                            new Type.ListOf(Item.PUBLIC_KEY),
                            true,
                            "its SSH public keys, each as the line from its .pub file")));

    private static final Type PASSWORD_LOGINS = new Type.Maps(
            "a login",
            List.of(
                    required("user", Item.USER, "the name of the Linux account"),
                    new Field("from", new Type.ListOf(Item.NETWORK), true, "the addresses that it logs in from")));

    private static final Type PRIVATE_SERVICES = new Type.Maps(
            "a service",
            List.of(
                    required("protocol", Item.PROTOCOL, "the IP protocol"),
                    listField("ports", Item.PORT_RANGE, "required for tcp, udp and sctp"),
                    new Field("from", new Type.ListOf(Item.NETWORK), true, "the addresses of its clients")));

    private static final Type TENANTS = new Type.Maps(
            "a tenant",
            List.of(
                    required("name", Item.LINE, "the name shown in reports"),
                    new Field("members", new Type.ListOf(Item.SUBJECT), true, "the tenant's groups, users and tokens"),
                    listField("pools", Item.POOL, "the tenant's pools, including their members"),
                    listField("storages", Item.NAME, "the storages that the tenant may use"),
                    listField("paths", Item.PATH, "additional ACL paths, including everything below them"),
                    new Field("max_memory_gib", LIMIT, false, "the total memory of the guests in its pools, in GiB"),
                    new Field("max_cores", LIMIT, false, "their total number of virtual CPUs"),
                    new Field("max_disk_gib", LIMIT, false, "the total size of their disks, in GiB")));

    private static final Type LISTS = new Type.Maps(
            "an access list",
            List.of(
                    optional(
                            "cluster",
                            Item.CLUSTER,
                            "the cluster name, the SHA-256 of its CA, or a standalone node's name; if omitted, the list applies to every cluster"),
                    new Field(
                            "users",
                            new Type.Maps(
                                    "a user",
                                    List.of(
                                            required("id", Item.USER_ID, "the user ID"),
                                            flag("enabled", "whether the user may log in (default: true)"),
                                            optional(
                                                    "expires", Item.DAY, "the last day on which the user may log in"))),
                            false,
                            "all users"),
                    new Field(
                            "groups",
                            new Type.Maps(
                                    "a group",
                                    List.of(
                                            required("name", Item.NAME, "the name"),
                                            listField("members", Item.USER_ID, "the users in the group"))),
                            false,
                            "all groups"),
                    new Field(
                            "tokens",
                            new Type.Maps(
                                    "a token",
                                    List.of(
                                            required("id", Item.TOKEN_ID, "the full token ID"),
                                            optional(
                                                    "owner", Item.LINE, "the person or team responsible for the token"),
                                            optional("purpose", Item.LINE, "what the token is used for"),
                                            listField(
                                                    "scope", Item.PATH, "the ACL paths that the token is intended for"),
                                            optional("created", Item.DAY, "the date on which the token was created"),
                                            optional(
                                                    "rotated",
                                                    Item.DAY,
                                                    "the date on which the current secret was issued"),
                                            optional(
                                                    "expires", Item.DAY, "the last day on which the token may be used"),
                                            flag(
                                                    "privilege_separation",
                                                    "whether privilege separation is enabled (default: true)"),
                                            flag(
                                                    "in_use",
                                                    "whether something depends on the token; if true, a fix removes it only with --revoke"),
                                            listField("from", Item.NETWORK, "the networks that the token is used from"),
                                            new Field(
                                                    "rotate_days",
                                                    new Type.IntegerRange(1, 3650),
                                                    false,
                                                    "the maximum age of the secret in days, also for the token's successors (default: access.token_rotation_days)"))),
                            false,
                            "all API tokens"),
                    new Field(
                            "roles",
                            new Type.Maps(
                                    "a role",
                                    List.of(
                                            required("name", Item.NAME, "the name"),
                                            listField("privileges", Item.NAME, "the role's privileges"))),
                            false,
                            "all custom roles"),
                    new Field(
                            "acl",
                            new Type.Maps(
                                    "an ACL entry",
                                    List.of(
                                            required("path", Item.PATH, "the ACL path"),
                                            required("subject", Item.SUBJECT, "the user, group or token"),
                                            required("role", Item.NAME, "the role granted"),
                                            flag(
                                                    "propagate",
                                                    "whether the entry also applies below the path (default: true)"))),
                            false,
                            "all ACL entries")));

    private static final List<Key> ALL = List.of(
            new Key(
                    "profile",
                    Scope.FLEET,
                    new Type.Choice(PROFILES),
                    Policy::profile,
                    "The built-in profile that provides the defaults for all other keys."),
            new Key(
                    "checks_version",
                    Scope.FLEET,
                    new Type.Choice(CHECKS_VERSIONS),
                    Policy::checksVersion,
                    "The [set of built-in checks](baselines.md#new-checks) that counts. Later checks are shown as new, and affect neither the exit code nor fixes."),
            new Key(
                    "sshd.root_login",
                    Scope.FLEET,
                    ROOT_LOGIN,
                    p -> p.sshd().rootLogin().label(),
                    "The most permissive SSH root login setting allowed for connections from outside the cluster."),
            new Key(
                    "sshd.root_login_from_peers",
                    Scope.FLEET,
                    ROOT_LOGIN,
                    p -> p.sshd().rootLoginFromPeers().label(),
                    "How root may log in from other cluster members. Migration, replication and node shells need key-based login (prohibit-password)."),
            new Key(
                    LoginExceptions.ROOT_KEY,
                    Scope.CLUSTER,
                    new Type.ListOf(Item.NETWORK),
                    p -> texts(p.sshd().exceptions().rootFrom()),
                    "Addresses and networks from which root must be able to log in with a key, such as a backup server or an Ansible controller. The firewall keeps SSH open for them. Their keys still need approval in sshd.authorized_keys."),
            new Key(
                    "sshd.password_authentication",
                    Scope.FLEET,
                    FLAG,
                    p -> p.sshd().passwordAuthentication(),
                    "Whether SSH password authentication is allowed. This includes keyboard-interactive authentication through PAM."),
            new Key(
                    LoginExceptions.PASSWORD_KEY,
                    Scope.CLUSTER,
                    PASSWORD_LOGINS,
                    p -> p.sshd().exceptions().passwords().stream()
                            .map(entry -> new TreeMap<>(Map.of("user", entry.user(), "from", texts(entry.from()))))
                            .toList(),
                    "Users that must be able to log in with a password from the listed addresses. The firewall keeps SSH open for those. Root's password needs an entry that names root, which also admits root's keys from there."),
            new Key(
                    "sshd.max_auth_tries",
                    Scope.FLEET,
                    new Type.IntegerRange(1, 100),
                    p -> p.sshd().maxAuthTries(),
                    "The maximum number of authentication attempts per connection. Each key that an SSH agent offers counts as one attempt."),
            new Key(
                    "sshd.break_glass",
                    Scope.FLEET,
                    new Type.ListOf(Item.USER),
                    p -> p.sshd().breakGlass(),
                    "Users that must be able to log in with a key and become root. A fix that could cut off access tests these logins after the change; a fix for sshd also tests them beforehand. An empty list means the user that holdfast logs in as."),
            new Key(
                    "sshd.authorized_keys",
                    Scope.CLUSTER,
                    new Type.ListOf(Item.FINGERPRINT),
                    p -> p.sshd().authorizedKeys(),
                    "The approved SSH keys for root and for users that can become root, in addition to one key per cluster member and the key that holdfast uses. The keys in host.admins are approved too, so do not repeat them: the entry host.admins represents them. If the list is empty, other keys are a low-severity finding, and a fix does not remove them."),
            new Key(
                    "time.servers",
                    Scope.FLEET,
                    new Type.ListOf(Item.SERVER),
                    p -> p.time().servers(),
                    "The time servers to configure when applying a fix. fix --reconcile replaces those of an earlier fix. An empty list keeps the node's current servers."),
            new Key(
                    "time.max_offset_ms",
                    Scope.FLEET,
                    MILLISECONDS,
                    p -> p.time().maxOffsetMs(),
                    "The maximum offset between a node's clock and its time source, in milliseconds."),
            new Key(
                    "time.max_skew_ms",
                    Scope.FLEET,
                    MILLISECONDS,
                    p -> p.time().maxSkewMs(),
                    "The maximum clock difference between cluster members, in milliseconds."),
            new Key(
                    "pveproxy.port",
                    Scope.FLEET,
                    new Type.IntegerRange(1, 65535),
                    p -> p.pveproxy().port(),
                    "The TCP port of the API and web interface."),
            new Key(
                    "pveproxy.addresses",
                    Scope.CLUSTER,
                    new Type.ListOf(Item.ADDRESS),
                    p -> p.pveproxy().addresses(),
                    "The addresses that pveproxy may listen on. An empty list means all addresses, or the node's LISTEN_IP."),
            new Key(
                    "firewall.enabled",
                    Scope.FLEET,
                    FLAG,
                    p -> p.firewall().enabled(),
                    "Whether the firewall must be enabled for the datacenter and on each node."),
            new Key(
                    "firewall.input_policy",
                    Scope.FLEET,
                    new Type.Choice(List.of("ACCEPT", "REJECT", "DROP")),
                    p -> p.firewall().inputPolicy().name(),
                    "The action for incoming packets that match no rule. If set to DROP, REJECT is also accepted."),
            new Key(
                    "firewall.admin_networks",
                    Scope.FLEET,
                    new Type.ListOf(Item.NETWORK),
                    p -> p.firewall().adminNetworks().stream()
                            .map(Cidr::toString)
                            .toList(),
                    "The networks that administrators connect from."),
            new Key(
                    Policy.Firewall.REQUIRE_NETWORKS,
                    Scope.FLEET,
                    new Type.Flag(),
                    p -> p.firewall().requiresAdminNetworks(),
                    "Whether the firewall fix is refused while admin_networks is empty, if it would limit SSH to the address that holdfast runs from. init sets it if you decline the admin networks."),
            new Key(
                    "firewall.public_ports",
                    Scope.CLUSTER,
                    new Type.ListOf(Item.PORT),
                    p -> p.firewall().publicPorts().stream()
                            .map(String::valueOf)
                            .toList(),
                    "The ports of public services, which may be open to any address."),
            new Key(
                    PrivateService.KEY,
                    Scope.CLUSTER,
                    PRIVATE_SERVICES,
                    p -> p.firewall().privateServices().stream()
                            .map(entry -> new TreeMap<>(Map.of(
                                    "protocol",
                                    PrivateService.name(entry.protocol()),
                                    "ports",
                                    entry.ports(),
                                    "from",
                                    texts(entry.from()))))
                            .toList(),
                    "Services that must be reachable from the listed sources, such as monitoring, storage or an API client. A fix writes their firewall rules, and removes those of a deleted entry."),
            new Key(
                    "certificates.warn_days",
                    Scope.FLEET,
                    DAYS,
                    p -> p.certificates().warnDays(),
                    "A certificate that expires in fewer than this many days is a low-severity finding. A certificate that Proxmox VE renews automatically is reported only when its renewal is overdue."),
            new Key(
                    "certificates.fail_days",
                    Scope.FLEET,
                    DAYS,
                    p -> p.certificates().failDays(),
                    "A certificate that expires in fewer than this many days fails with the check's full severity. Must not exceed warn_days."),
            new Key(
                    "certificates.require_trusted",
                    Scope.FLEET,
                    FLAG,
                    p -> p.certificates().requireTrusted(),
                    "Whether the API certificate must be issued by a CA other than the cluster's own."),
            new Key(
                    "certificates.names",
                    Scope.CLUSTER,
                    new Type.ListOf(Item.SERVER),
                    p -> p.certificates().names(),
                    "The names and addresses that clients use for the API, in addition to the node's own. The certificate must be valid for all of them."),
            new Key(
                    "certificates.ca_file",
                    Scope.FLEET,
                    new Type.CaFilePath(),
                    p -> p.certificates().caFile().path(),
                    "A file on the controller with the root CAs that your browsers and API clients trust, in addition to those that the nodes trust. A relative path is resolved from the file that sets this key."),
            new Key(
                    "host.root_users",
                    Scope.CLUSTER,
                    new Type.ListOf(Item.USER),
                    p -> p.host().rootUsers(),
                    "Linux users that may become root, in addition to root, the users in sshd.break_glass and the user that holdfast logs in as."),
            new Key(
                    "host.accepted_sudo_commands",
                    Scope.CLUSTER,
                    new Type.ListOf(Item.SUDO_COMMAND),
                    p -> p.host().acceptedSudoCommands(),
                    "Commands that any account may run with sudo without being treated as having root access, written as sudo -l prints them. A program listed without arguments matches every rule for that program."),
            new Key(
                    "host.admin_user",
                    Scope.FLEET,
                    new Type.One(Item.ADMIN_USER),
                    p -> p.host().adminUser().orElse(""),
                    "The administrator account that a fix creates on each node, with sudo and without a password. holdfast then logs in with it instead of root. An empty string means no such account."),
            new Key(
                    "host.admin_keys",
                    Scope.FLEET,
                    new Type.ListOf(Item.PUBLIC_KEY),
                    p -> p.host().adminKeys().stream().map(PublicKeyLine::text).toList(),
                    "The SSH public keys of host.admin_user, each given as the line from its .pub file. They count as approved keys."),
            new Key(
                    "host.admins",
                    Scope.FLEET,
                    ADMINS,
                    p -> p.host().admins().stream().map(PolicyKeys::plain).toList(),
                    "One account for each administrator, with sudo and without a password. A fix creates the accounts, adds these keys and removes other keys. The keys count as approved keys."),
            new Key(
                    "host.root_password_days",
                    Scope.FLEET,
                    DAYS,
                    p -> p.host().rootPasswordDays(),
                    "The maximum age of root's password, in days. 0 sets no limit."),
            new Key(
                    Policy.Fail2ban.REQUIRED,
                    Scope.FLEET,
                    new Type.Flag(),
                    p -> p.host().fail2ban().isRequired(),
                    "Whether fail2ban must protect SSH and the API before any attack. The fix of host.brute-force then installs it."),
            new Key(
                    Policy.Fail2ban.EXEMPT,
                    Scope.CLUSTER,
                    new Type.ListOf(Item.NETWORK),
                    p -> p.host().fail2ban().exempt().stream()
                            .map(Cidr::toString)
                            .toList(),
                    "The addresses that fail2ban never bans, such as a reverse proxy. Members and admin networks are always exempt."),
            new Key(
                    "logging.max_failed_logins",
                    Scope.FLEET,
                    new Type.IntegerRange(1, 1_000_000),
                    p -> p.logging().maxFailedLogins(),
                    "The maximum number of failed logins per day for one user or source address. More failures are reported as password guessing."),
            new Key(
                    "logging.days",
                    Scope.FLEET,
                    new Type.IntegerRange(1, 3650),
                    p -> p.logging().days(),
                    "How many days the journal and the API access log must be kept on each node."),
            new Key(
                    "logging.require_forwarding",
                    Scope.FLEET,
                    FLAG,
                    p -> p.logging().requireForwarding(),
                    "Whether logs must be forwarded. If false, forwarding is only checked where logging.collector is set."),
            new Key(
                    "logging.collector",
                    Scope.FLEET,
                    new Type.One(Item.COLLECTOR),
                    p -> p.logging().collector().orElse(""),
                    "The syslog server that receives the logs."),
            new Key(
                    "logging.transport",
                    Scope.FLEET,
                    new Type.Choice(List.of("tls", "tcp", "udp")),
                    p -> p.logging().transport().label(),
                    "How the logs are sent to logging.collector. With tcp and udp they are not encrypted, and with udp their delivery cannot be verified."),
            new Key(
                    "logging.collector_ca",
                    Scope.FLEET,
                    new Type.CaFilePath(),
                    p -> p.logging().collectorCa().path(),
                    "A file on the controller with the CAs that issue the collector's certificate. If empty, the CAs that the node trusts are used."),
            new Key(
                    "logging.verify_command",
                    Scope.FLEET,
                    new Type.One(Item.COMMAND),
                    p -> p.logging().verifyCommand().orElse(""),
                    "A shell command on the controller that exits with 0 if the collector has received the line in $HOLDFAST_MARKER, and with 1 if not."),
            new Key(
                    "updates.channel",
                    Scope.CLUSTER,
                    new Type.One(Item.CHANNEL),
                    p -> p.updates().channel().orElse(""),
                    "The Proxmox repository that a fix configures. If empty, repositories are only checked."),
            new Key(
                    "updates.max_days",
                    Scope.FLEET,
                    DAYS,
                    p -> p.updates().maxDays(),
                    "How many days an update from a security or Proxmox repository may be pending."),
            new Key(
                    "updates.supported_until",
                    Scope.FLEET,
                    new Type.One(Item.OPTIONAL_DAY),
                    p -> p.updates().supportedUntil().map(LocalDate::toString).orElse(""),
                    "The date until which the installed release counts as supported, for an extended support contract or a release whose end of life holdfast does not know."),
            new Key(
                    "guests.unconfined",
                    Scope.CLUSTER,
                    new Type.ListOf(Item.GUEST),
                    p -> p.guests().unconfined(),
                    "The guests that may be privileged or unconfined, or have host directories, devices or raw QEMU arguments."),
            new Key(
                    "guests.firewall",
                    Scope.FLEET,
                    FLAG,
                    p -> p.guests().firewall(),
                    "Whether every network device of a guest must have a firewall."),
            new Key(
                    "guests.ip_filter",
                    Scope.FLEET,
                    FLAG,
                    p -> p.guests().ipFilter(),
                    "Whether every network device of a guest must have an IP filter, which prevents address spoofing."),
            new Key(
                    "guests.without_firewall",
                    Scope.CLUSTER,
                    new Type.ListOf(Item.GUEST),
                    p -> p.guests().withoutFirewall(),
                    "The guests that need neither a firewall nor an IP filter, such as routers."),
            new Key(
                    "guests.require_tenants",
                    Scope.FLEET,
                    FLAG,
                    p -> p.guests().requireTenants(),
                    "Whether a cluster with guests needs access.tenants. Set it to false if all guests belong to one party."),
            new Key(
                    "cluster.require_quorum",
                    Scope.FLEET,
                    FLAG,
                    p -> p.cluster().requireQuorum(),
                    "Whether a cluster must be quorate."),
            new Key(
                    "cluster.min_margin",
                    Scope.FLEET,
                    new Type.IntegerRange(0, 31),
                    p -> p.cluster().minMargin(),
                    "The number of votes that a cluster must be able to lose without losing quorum."),
            new Key(
                    "cluster.min_links",
                    Scope.FLEET,
                    new Type.IntegerRange(1, 8),
                    p -> p.cluster().minLinks(),
                    "The minimum number of corosync links per member. Two independent networks are recommended."),
            new Key(
                    "cluster.max_latency_ms",
                    Scope.FLEET,
                    new Type.IntegerRange(1, 60_000),
                    p -> p.cluster().maxLatencyMs(),
                    "The maximum average latency of a corosync link, in milliseconds. Proxmox VE requires less than 5."),
            new Key(
                    "storage.scrub_days",
                    Scope.FLEET,
                    new Type.IntegerRange(1, 3650),
                    p -> p.storage().scrubDays(),
                    "The maximum number of days since the last scrub of a ZFS pool."),
            new Key(
                    "storage.ceph_encryption",
                    Scope.FLEET,
                    FLAG,
                    p -> p.storage().cephEncryption(),
                    "Whether Ceph's daemons must use the secure mode of msgr2, which encrypts their connections."),
            new Key(
                    "config.routine_changes",
                    Scope.FLEET,
                    new Type.Choice(List.of("report", "accept")),
                    p -> p.acceptsRoutineChanges() ? "accept" : "report",
                    "Whether routine changes, such as a new guest on an approved network, fail config.drift (report) or are only listed (accept)."),
            new Key(
                    "access.administrators",
                    Scope.CLUSTER,
                    new Type.ListOf(Item.SUBJECT),
                    p -> p.access().administrators(),
                    "The users, groups and tokens that may have administrative privileges on /, in addition to root@pam. This means the Administrator role or any role with Permissions.Modify, Sys.Modify or Realm.Allocate. A group includes its members."),
            new Key(
                    "access.token_max_days",
                    Scope.FLEET,
                    DAYS,
                    p -> p.access().tokenMaxDays(),
                    "The maximum remaining lifetime of a token, in days. A token without an expiry date is always a finding."),
            new Key(
                    "access.token_warn_days",
                    Scope.FLEET,
                    DAYS,
                    p -> p.access().tokenWarnDays(),
                    "A token that expires within this many days is due for rotation."),
            new Key(
                    "access.token_rotation_days",
                    Scope.FLEET,
                    DAYS,
                    p -> p.access().tokenRotationDays(),
                    "The maximum age of a token's secret, in days. Proxmox VE does not record the age, so it is taken from the access list or from created= and rotated= in the token's comment."),
            new Key(
                    "access.second_factor",
                    Scope.FLEET,
                    new Type.Choice(List.of("nobody", "administrators", "everybody")),
                    p -> p.access().secondFactor().label(),
                    "Which users with a password login must have a second factor."),
            new Key(
                    "access.without_second_factor",
                    Scope.CLUSTER,
                    new Type.ListOf(Item.USER_ID),
                    p -> p.access().withoutSecondFactor(),
                    "Users that are exempt from two-factor authentication, such as a root@pam account reserved for emergencies, or the account of a tool. They do not count as named administrators."),
            new Key(
                    "access.single_administrator",
                    Scope.CLUSTER,
                    new Type.Flag(),
                    p -> p.access().singleAdministrator(),
                    "Whether one person runs the cluster. This exempts it from access.named-administrators."),
            new Key(
                    "access.create_listed",
                    Scope.FLEET,
                    new Type.Flag(),
                    p -> p.access().createListed(),
                    "Whether the fix of access.approved-list creates the listed groups, and the listed users of the pve realm with their memberships. It sets no password."),
            new Key(
                    "access.enforced_realms",
                    Scope.FLEET,
                    new Type.ListOf(Item.REALM),
                    p -> p.access().enforcedRealms(),
                    "Realms that must require a second factor for all users. Such a realm accepts TOTP and recovery keys, or Yubico OTP, and rejects WebAuthn."),
            new Key(
                    "access.min_recovery_keys",
                    Scope.FLEET,
                    new Type.IntegerRange(0, 10),
                    p -> p.access().minRecoveryKeys(),
                    "The minimum number of unused recovery keys for an administrator with a second factor."),
            new Key(
                    "access.root_days",
                    Scope.FLEET,
                    DAYS,
                    p -> p.access().rootDays(),
                    "The maximum number of days on which root@pam may appear in the access log. Proxmox VE retains about a week of this log."),
            new Key(
                    "access.max_denied_calls",
                    Scope.FLEET,
                    LIMIT,
                    p -> p.access().maxDeniedCalls(),
                    "The maximum number of API calls per day that are denied to one user or token for lack of permissions."),
            new Key(
                    "access.unused_days",
                    Scope.FLEET,
                    DAYS,
                    p -> p.access().unusedDays(),
                    "A user or token that has not been used for this many days counts as unused. The checks are skipped until the logs and stored scans cover that period. 0 exempts all accounts."),
            new Key(
                    "access.review_days",
                    Scope.FLEET,
                    DAYS,
                    p -> p.access().reviewDays(),
                    "The maximum age of the last approval, in days. With 0, only an approval with --for expires."),
            new Key(
                    "access.require_pools",
                    Scope.FLEET,
                    FLAG,
                    p -> p.access().requirePools(),
                    "Whether every guest must be in a pool."),
            new Key(
                    "access.require_groups",
                    Scope.FLEET,
                    FLAG,
                    p -> p.access().requireGroups(),
                    "Whether users who can log in must get their permissions through groups."),
            new Key(
                    "access.tenants",
                    Scope.CLUSTER,
                    TENANTS,
                    p -> p.access().tenants().stream().map(PolicyKeys::plain).toList(),
                    "The tenants that share the cluster, and their resources. Permissions beyond a tenant's resources are a finding."),
            new Key(
                    "access.lists",
                    Scope.FLEET,
                    LISTS,
                    p -> p.access().lists().stream().map(PolicyKeys::plain).toList(),
                    "The desired users, groups, tokens, roles and permissions. Generate this list with holdfast access export."),
            new Key(
                    "backup.to",
                    Scope.CLUSTER,
                    new Type.One(Item.BACKUP_TARGET),
                    p -> p.backup().to().map(BackupTarget::text).orElse(""),
                    "Where each node stores the daily configuration backup that a fix sets up: a directory on another disk, on mounted storage, or on another machine that root can log in to with a key. An empty string means no destination."),
            new Key(
                    "backup.keep",
                    Scope.FLEET,
                    new Type.IntegerRange(1, 1000),
                    p -> p.backup().keep(),
                    "The number of configuration backups that each node retains at the destination."),
            new Key(
                    "backup.recipients",
                    Scope.FLEET,
                    new Type.ListOf(Item.RECIPIENT),
                    p -> p.backup().recipients().stream().map(Recipient::text).toList(),
                    "The public keys that configuration backups are encrypted to: either all age keys, or all GPG keys from root's keyring. Backups contain passwords and private keys; an empty list leaves them unencrypted."),
            new Key(
                    "backup.max_hours",
                    Scope.FLEET,
                    new Type.IntegerRange(1, 8760),
                    p -> p.backup().maxHours(),
                    "The maximum age of a node's newest configuration backup, in hours."),
            new Key(
                    "backup.guests_days",
                    Scope.FLEET,
                    new Type.IntegerRange(1, 3650),
                    p -> p.backup().guestsDays(),
                    "The maximum age of a guest's newest backup, in days."),
            new Key(
                    "backup.guests_without",
                    Scope.CLUSTER,
                    new Type.ListOf(Item.GUEST),
                    p -> p.backup().guestsWithout(),
                    "Guests that do not need a backup."),
            new Key(
                    "backup.offsite",
                    Scope.CLUSTER,
                    new Type.ListOf(Item.NAME),
                    p -> p.backup().offsite(),
                    "Backup storages that are off-site or operated by a third party. Storages with a public address count as off-site automatically."),
            new Key(
                    "backup.kept_keys",
                    Scope.FLEET,
                    new Type.ListOf(Item.BACKUP_KEY),
                    p -> p.backup().keptKeys(),
                    "The fingerprints of the backup encryption keys that you have also stored outside the cluster, for example on paper."),
            new Key(
                    "frameworks",
                    Scope.FLEET,
                    new Type.ListOf(Item.FRAMEWORK),
                    Policy::frameworks,
                    "The [frameworks](frameworks.md) whose checks are added and whose controls are reported. The node's Debian release selects the version."),
            new Key(
                    "vars",
                    Scope.FLEET,
                    new Type.Variables(),
                    p -> new TreeMap<>(p.vars()),
                    "Values for the variables of custom checks. Each one overrides the default in the check file. They appear in reports, so do not use them for secrets."),
            new Key(
                    "waivers",
                    Scope.FLEET,
                    new Type.Waivers(),
                    p -> p.waivers().stream().map(PolicyKeys::plain).toList(),
                    "Failures that are accepted until an expiry date. With subjects, only those faults are accepted. The actual result remains visible in reports."));

    private PolicyKeys() {}

    /** Returns all keys, in reference order. */
    public static List<Key> all() {
        return ALL;
    }

    /** Converts a tenant to its policy representation. */
    public static Map<String, Object> plain(Tenant tenant) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("name", tenant.name());
        map.put("members", tenant.members().stream().map(Principal::toString).toList());
        map.put("pools", tenant.pools());
        map.put("storages", tenant.storages());
        map.put("paths", tenant.paths());
        tenant.limits().memoryGib().ifPresent(limit -> map.put("max_memory_gib", limit));
        tenant.limits().cores().ifPresent(limit -> map.put("max_cores", limit));
        tenant.limits().diskGib().ifPresent(limit -> map.put("max_disk_gib", limit));
        return map;
    }

    /** Converts an access list to its policy representation, omitting absent and default values. */
    public static Map<String, Object> plain(AccessList list) {
        Map<String, Object> map = new LinkedHashMap<>();
        list.cluster().ifPresent(cluster -> map.put("cluster", cluster));
        map.put(
                "users",
                list.users().stream()
                        .map(user -> {
                            Map<String, Object> entry = new LinkedHashMap<>();
                            entry.put("id", user.id());
                            if (!user.enabled()) {
                                entry.put("enabled", false);
                            }
                            user.expires().ifPresent(day -> entry.put("expires", day.toString()));
                            return entry;
                        })
                        .toList());
        map.put(
                "groups",
                list.groups().stream()
                        .map(group -> {
                            Map<String, Object> entry = new LinkedHashMap<>();
                            entry.put("name", group.name());
                            entry.put("members", group.members());
                            return entry;
                        })
                        .toList());
        map.put("tokens", list.tokens().stream().map(PolicyKeys::plainToken).toList());
        map.put(
                "roles",
                list.roles().stream()
                        .map(role -> {
                            Map<String, Object> entry = new LinkedHashMap<>();
                            entry.put("name", role.name());
                            entry.put("privileges", role.privileges());
                            return entry;
                        })
                        .toList());
        map.put(
                "acl",
                list.acl().stream()
                        .map(acl -> {
                            Map<String, Object> entry = new LinkedHashMap<>();
                            entry.put("path", acl.path());
                            entry.put("subject", acl.subject().toString());
                            entry.put("role", acl.role());
                            if (!acl.propagate()) {
                                entry.put("propagate", false);
                            }
                            return entry;
                        })
                        .toList());
        return map;
    }

    static Map<String, Object> plain(Waiver waiver) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("check", waiver.check());
        map.put("nodes", waiver.nodes());
        if (!waiver.subjects().isEmpty()) {
            map.put("subjects", waiver.subjects());
        }
        map.put("reason", waiver.reason());
        map.put("owner", waiver.owner());
        map.put("expires", waiver.expires().toString());
        return map;
    }

    private static Map<String, Object> plainToken(AccessList.TokenEntry token) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("id", token.id());
        token.owner().ifPresent(owner -> entry.put("owner", owner));
        token.purpose().ifPresent(purpose -> entry.put("purpose", purpose));
        if (!token.scope().isEmpty()) {
            entry.put("scope", token.scope());
        }
        token.created().ifPresent(day -> entry.put("created", day.toString()));
        token.rotated().ifPresent(day -> entry.put("rotated", day.toString()));
        token.expires().ifPresent(day -> entry.put("expires", day.toString()));
        if (!token.separated()) {
            entry.put("privilege_separation", false);
        }
        token.rotateDays().ifPresent(days -> entry.put("rotate_days", days));
        if (token.inUse()) {
            entry.put("in_use", true);
        }
        if (!token.from().isEmpty()) {
            entry.put("from", token.from().stream().map(Cidr::toString).toList());
        }
        return entry;
    }

    private static List<String> texts(List<Cidr> networks) {
        return networks.stream().map(Cidr::text).toList();
    }

    private static Map<String, Object> plain(Admin admin) {
        return new TreeMap<>(Map.of(
                "name",
                admin.name(),
                "keys",
                admin.keys().stream().map(PublicKeyLine::text).toList()));
    }
}
