package holdfast.policy;

import holdfast.access.AccessList;
import holdfast.access.Principal;
import holdfast.access.Tenant;
import holdfast.access.UserConfig;
import holdfast.text.BackupTarget;
import holdfast.text.Cidr;
import holdfast.text.Clean;
import holdfast.text.Names;
import holdfast.text.Recipient;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Every key of a policy: the one table from which the reader, the JSON Schema and the reference page are made. */
public final class PolicyKeys {

    /** What values a key takes. */
    public sealed interface Type {
        /** In words: what would be right. */
        String expected();

        /** One of these words; where {@code yes} and {@code no} are among them, YAML's booleans mean them. */
        record Choice(List<String> words) implements Type {
            @Override
            public String expected() {
                return String.join(" | ", words);
            }
        }

        /** True or false. */
        record Flag() implements Type {
            @Override
            public String expected() {
                return "true | false";
            }
        }

        /** A whole number from {@code min} to {@code max}. */
        record Whole(int min, int max) implements Type {
            @Override
            public String expected() {
                return "a whole number from " + min + " to " + max;
            }
        }

        /** A list, each item once. */
        record ListOf(Item item) implements Type {
            @Override
            public String expected() {
                return "a list of " + item.plural;
            }
        }

        /** One text. */
        record One(Item item) implements Type {
            @Override
            public String expected() {
                return item.singular;
            }
        }

        /** A file with certificates, which lies on the controller; empty for none. */
        record Roots() implements Type {
            @Override
            public String expected() {
                return "the path of a file with certificates (PEM)";
            }
        }

        /**
         * A list of maps.
         *
         * @param one what a map stands for, with its article
         * @param fields what it can hold, in the order of the reference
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

        /** The list of accepted failures. */
        record Waivers() implements Type {
            @Override
            public String expected() {
                return "a list of maps, each with " + String.join(", ", WAIVER_KEYS);
            }
        }
    }

    /**
     * What a map of a list can hold.
     *
     * @param required whether it has to be there
     */
    public record Field(String name, Type type, boolean required, String doc) {}

    /** What a list or a text holds. */
    public enum Item {
        USER("a Linux user name such as ops", "Linux user names", "^[a-z_][a-z0-9_-]{0,31}$"),
        SERVER("a host name or address", "host names or addresses", "^[A-Za-z0-9_:][A-Za-z0-9_.:-]*$"),
        ADDRESS("an IP address", "IP addresses", "^[0-9A-Fa-f.:]+$"),
        FINGERPRINT(
                "a key's fingerprint such as SHA256:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU",
                "fingerprints of keys, as ssh-keygen -l tells them",
                "^SHA256:[A-Za-z0-9+/]{43}$"),
        GUEST("a guest's number such as 100", "guests' numbers such as 100", "^[1-9][0-9]{2,8}$"),
        BACKUP_KEY(
                "the fingerprint of a backup key such as 4a:5b:6c:7d:8e:9f:a0:b1",
                "fingerprints of backup keys, as proxmox-backup-client key show tells them",
                "^[0-9a-fA-F]{2}(:[0-9a-fA-F]{2}){7,31}$"),
        PORT("a port such as 443", "ports such as 443", "^[0-9]{1,5}$"),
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
        REALM("a realm such as pam", "realms such as pam", "^[A-Za-z][A-Za-z0-9._-]+$"),
        NAME("a name of letters, digits, . _ -", "names of letters, digits, . _ -", "^[A-Za-z0-9._-]+$"),
        POOL(
                "a pool such as prod or prod/web",
                "pools such as prod or prod/web",
                "^[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+){0,2}$"),
        PATH("an ACL path such as /vms/100", "ACL paths such as /vms/100", "^/[A-Za-z0-9._/-]*$"),
        CLUSTER(
                "a cluster's name or the SHA-256 of its CA",
                "clusters' names or the SHA-256 of their CAs",
                "^[A-Za-z0-9][A-Za-z0-9:._-]{0,94}$"),
        BACKUP_TARGET(
                "a directory such as /mnt/pve/nas/holdfast or root@backup.example.com:/srv/pve, or an empty text",
                "directories",
                "^(|([A-Za-z0-9_][A-Za-z0-9_.-]*@?[A-Za-z0-9_.-]*:)?(/[A-Za-z0-9_.@+-]+)+)$"),
        RECIPIENT(
                "a public key of age (age1…), or the fingerprint of one of gpg",
                "public keys of age (age1…), or fingerprints of keys of gpg",
                "^(age1[a-z0-9]{20,200}|[0-9A-F]{40})$"),
        SUDO_COMMAND(
                "a command with its full path, such as /usr/sbin/smartctl -a /dev/*",
                "commands with their full paths",
                "^(/|\\^|sudoedit )[^\\x00-\\x1f]{1,500}$"),
        LINE("a text on one line", "texts on one line each", "^[^\\n\\r]{1,500}$"),
        DAY("a day such as 2026-12-31", "days such as 2026-12-31", "^[0-9]{4}-[0-9]{2}-[0-9]{2}$");

        private final String singular;
        private final String plural;
        final String pattern;

        Item(String singular, String plural, String pattern) {
            this.singular = singular;
            this.plural = plural;
            this.pattern = pattern;
        }

        /** What is wrong with {@code text} as such an item, or empty. */
        Optional<String> wrong(String text) {
            boolean right = switch (this) {
                case USER -> Names.isLinuxUser(text);
                case SERVER -> Names.isHost(text);
                case ADDRESS -> Cidr.address(text).isPresent();
                case PORT -> text.matches("[1-9]\\d{0,4}") && Integer.parseInt(text) <= 65_535;
                case NETWORK -> Cidr.parse(text).isPresent();
                case SUBJECT -> Principal.parse(text).isPresent();
                case USER_ID -> Principal.isUser(text);
                case TOKEN_ID -> Principal.isToken(text);
                case REALM -> Principal.isRealm(text);
                case PATH -> UserConfig.path(text).filter(text::equals).isPresent();
                case DAY -> isDay(text);
                case LINE -> !text.isBlank() && text.length() <= 500 && text.equals(Clean.line(text));
                case BACKUP_TARGET -> text.isEmpty() || BackupTarget.parse(text).isPresent();
                case RECIPIENT -> Recipient.parse(text).isPresent();
                case NAME, POOL, CLUSTER, FINGERPRINT, GUEST, BACKUP_KEY, SUDO_COMMAND -> text.matches(pattern);
            };
            if (right) {
                return Optional.empty();
            }
            if (this == RECIPIENT && text.startsWith("AGE-SECRET-KEY")) {
                return Optional.of(
                        "this is a private key, which opens all copies: it belongs in no policy; age-keygen -y tells the public one");
            }
            Optional<Cidr> network = this == NETWORK ? Cidr.enclosing(text) : Optional.empty();
            return Optional.of(network.map(right2 -> text + " has host bits set: write " + right2)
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

    /**
     * @param path as {@code section.key}
     * @param get the key's value in a merged policy, as text, number, boolean or list of these
     * @param doc what it means, in a sentence or two
     */
    public record Key(String path, Type type, Function<Policy, Object> get, String doc) {
        String section() {
            return path.contains(".") ? path.substring(0, path.indexOf('.')) : "";
        }

        String name() {
            return path.substring(path.indexOf('.') + 1);
        }
    }

    /** The profiles that the program knows. */
    public static final List<String> PROFILES = List.of("baseline", "enhanced");

    static final List<String> WAIVER_KEYS = List.of("check", "nodes", "reason", "owner", "expires");

    private static final Type ROOT_LOGIN = new Type.Choice(List.of("no", "prohibit-password", "yes"));
    private static final Type FLAG = new Type.Flag();
    private static final Type DAYS = new Type.Whole(0, 3650);
    private static final Type MILLISECONDS = new Type.Whole(1, 3_600_000);

    private static Field required(String name, Item item, String doc) {
        return new Field(name, new Type.One(item), true, doc);
    }

    private static Field optional(String name, Item item, String doc) {
        return new Field(name, new Type.One(item), false, doc);
    }

    private static Field several(String name, Item item, String doc) {
        return new Field(name, new Type.ListOf(item), false, doc);
    }

    private static Field flag(String name, String doc) {
        return new Field(name, FLAG, false, doc);
    }

    private static final Type TENANTS = new Type.Maps(
            "a tenant",
            List.of(
                    required("name", Item.LINE, "what reports call it"),
                    new Field("members", new Type.ListOf(Item.SUBJECT), true, "its groups, users and tokens"),
                    several("pools", Item.POOL, "pools with all that is in them"),
                    several("storages", Item.NAME, "storages that it may use"),
                    several("paths", Item.PATH, "further ACL paths, with all below them")));

    private static final Type LISTS = new Type.Maps(
            "an access list",
            List.of(
                    optional(
                            "cluster",
                            Item.CLUSTER,
                            "the cluster's name or the SHA-256 of its CA, or a standalone node's name; without it the list is for every cluster"),
                    new Field(
                            "users",
                            new Type.Maps(
                                    "a user",
                                    List.of(
                                            required("id", Item.USER_ID, "its id"),
                                            flag("enabled", "whether it may log in; true without it"),
                                            optional("expires", Item.DAY, "the last day on which it may"))),
                            false,
                            "all users"),
                    new Field(
                            "groups",
                            new Type.Maps(
                                    "a group",
                                    List.of(
                                            required("name", Item.NAME, "its name"),
                                            several("members", Item.USER_ID, "the users in it"))),
                            false,
                            "all groups"),
                    new Field(
                            "tokens",
                            new Type.Maps(
                                    "a token",
                                    List.of(
                                            required("id", Item.TOKEN_ID, "its full id"),
                                            optional("owner", Item.LINE, "who answers for it"),
                                            optional("purpose", Item.LINE, "what it is for"),
                                            several("scope", Item.PATH, "the paths that it is meant for"),
                                            optional("created", Item.DAY, "when it was first made"),
                                            optional("rotated", Item.DAY, "when it got the secret that it has"),
                                            optional("expires", Item.DAY, "the last day on which it may be used"),
                                            flag("privilege_separation", "true without it"),
                                            flag(
                                                    "in_use",
                                                    "something depends on it: no fix removes it without --revoke"),
                                            several("from", Item.NETWORK, "the networks that it is used from"))),
                            false,
                            "all API tokens"),
                    new Field(
                            "roles",
                            new Type.Maps(
                                    "a role",
                                    List.of(
                                            required("name", Item.NAME, "its name"),
                                            several("privileges", Item.NAME, "what it holds"))),
                            false,
                            "the roles that do not come with Proxmox VE"),
                    new Field(
                            "acl",
                            new Type.Maps(
                                    "an ACL entry",
                                    List.of(
                                            required("path", Item.PATH, "where it holds"),
                                            required("subject", Item.SUBJECT, "for whom"),
                                            required("role", Item.NAME, "what it gives"),
                                            flag("propagate", "whether it counts below the path; true without it"))),
                            false,
                            "all ACL entries")));

    private static final List<Key> ALL = List.of(
            new Key(
                    "profile",
                    new Type.Choice(PROFILES),
                    Policy::profile,
                    "The built-in profile that everything else is merged over."),
            new Key(
                    "sshd.root_login",
                    ROOT_LOGIN,
                    p -> p.sshd().rootLogin().label(),
                    "The most that root may do over SSH from anywhere but the other members of its cluster."),
            new Key(
                    "sshd.root_login_from_peers",
                    ROOT_LOGIN,
                    p -> p.sshd().rootLoginFromPeers().label(),
                    "How root may come in from the other members of its cluster."
                            + " Proxmox VE needs at least prohibit-password: migration, replication and shells use it."),
            new Key(
                    "sshd.password_authentication",
                    FLAG,
                    p -> p.sshd().passwordAuthentication(),
                    "Whether anybody may log in with a password; keyboard-interactive through PAM counts as one."),
            new Key(
                    "sshd.max_auth_tries",
                    new Type.Whole(1, 100),
                    p -> p.sshd().maxAuthTries(),
                    "How many login attempts a connection may have. Each key that an ssh agent offers is one."),
            new Key(
                    "sshd.break_glass",
                    new Type.ListOf(Item.USER),
                    p -> p.sshd().breakGlass(),
                    "Users that must be able to log in by key and become root. A fix that can cut off access proves it, before where sshd is concerned, and after."
                            + " An empty list means the user that holdfast logs in as."),
            new Key(
                    "sshd.authorized_keys",
                    new Type.ListOf(Item.FINGERPRINT),
                    p -> p.sshd().authorizedKeys(),
                    "The keys that may open the door of root and of whoever can become root, beside one for each member of the cluster and"
                            + " the one that holdfast uses. While the list is empty, others are a finding of low severity."),
            new Key(
                    "time.servers",
                    new Type.ListOf(Item.SERVER),
                    p -> p.time().servers(),
                    "Time servers that fixes write; an empty list leaves the node's own."),
            new Key(
                    "time.max_offset_ms",
                    MILLISECONDS,
                    p -> p.time().maxOffsetMs(),
                    "How far a node's clock may be from its time source, in milliseconds."),
            new Key(
                    "time.max_skew_ms",
                    MILLISECONDS,
                    p -> p.time().maxSkewMs(),
                    "How far the clocks of a cluster's members may be apart, in milliseconds."),
            new Key(
                    "pveproxy.port",
                    new Type.Whole(1, 65535),
                    p -> p.pveproxy().port(),
                    "The TCP port of the API and web interface."),
            new Key(
                    "pveproxy.addresses",
                    new Type.ListOf(Item.ADDRESS),
                    p -> p.pveproxy().addresses(),
                    "The addresses that pveproxy may listen on; an empty list means all, or the node's own LISTEN_IP."),
            new Key(
                    "firewall.enabled",
                    FLAG,
                    p -> p.firewall().enabled(),
                    "Whether the firewall is to be on, for the datacenter and on each node."),
            new Key(
                    "firewall.input_policy",
                    new Type.Choice(List.of("ACCEPT", "REJECT", "DROP")),
                    p -> p.firewall().inputPolicy().name(),
                    "What happens to incoming packets that no rule names; with DROP, REJECT is right too."),
            new Key(
                    "firewall.admin_networks",
                    new Type.ListOf(Item.NETWORK),
                    p -> p.firewall().adminNetworks().stream()
                            .map(Cidr::toString)
                            .toList(),
                    "The networks that administrators come from."),
            new Key(
                    "firewall.public_ports",
                    new Type.ListOf(Item.PORT),
                    p -> p.firewall().publicPorts().stream()
                            .map(String::valueOf)
                            .toList(),
                    "Ports that anybody may reach: those of services that are meant for everybody."),
            new Key(
                    "certificates.warn_days",
                    DAYS,
                    p -> p.certificates().warnDays(),
                    "A certificate with fewer days left is a finding of low severity; one that Proxmox VE renews by itself,"
                            + " when it should have done so."),
            new Key(
                    "certificates.fail_days",
                    DAYS,
                    p -> p.certificates().failDays(),
                    "A certificate with fewer days left is a finding of the check's own severity;"
                            + " at most warn_days."),
            new Key(
                    "certificates.require_trusted",
                    FLAG,
                    p -> p.certificates().requireTrusted(),
                    "Whether the certificate on the API's port must come from another CA than the cluster's own."),
            new Key(
                    "certificates.names",
                    new Type.ListOf(Item.SERVER),
                    p -> p.certificates().names(),
                    "Names and addresses that people and programs call the API by, beside the node's own: its certificate has to be valid for them."),
            new Key(
                    "certificates.ca_file",
                    new Type.Roots(),
                    p -> p.certificates().caFile().path(),
                    "A file on the controller with the roots that your browsers and programs trust, beside those that the nodes"
                            + " trust; a relative path starts at the file that names it."),
            new Key(
                    "host.root_users",
                    new Type.ListOf(Item.USER),
                    p -> p.host().rootUsers(),
                    "Linux users that may become root, beside root, those of sshd.break_glass, and the user that holdfast logs in as."),
            new Key(
                    "host.accepted_sudo_commands",
                    new Type.ListOf(Item.SUDO_COMMAND),
                    p -> p.host().acceptedSudoCommands(),
                    "Commands that any account may run with sudo without counting as root, written as sudo -l prints them. A program without arguments accepts every rule for that program."),
            new Key(
                    "logging.max_failed_logins",
                    new Type.Whole(1, 1_000_000),
                    p -> p.logging().maxFailedLogins(),
                    "How many logins may fail in a day, for one user or from one address, before it counts as guessing."),
            new Key(
                    "cluster.require_quorum",
                    FLAG,
                    p -> p.cluster().requireQuorum(),
                    "Whether a cluster must be quorate."),
            new Key(
                    "cluster.min_margin",
                    new Type.Whole(0, 31),
                    p -> p.cluster().minMargin(),
                    "How many more votes a cluster must be able to lose."),
            new Key(
                    "cluster.min_links",
                    new Type.Whole(1, 8),
                    p -> p.cluster().minLinks(),
                    "How many corosync links each member must have. Two networks are better than one."),
            new Key(
                    "access.administrators",
                    new Type.ListOf(Item.SUBJECT),
                    p -> p.access().administrators(),
                    "Who may hold administrative rights on /, beside root@pam: the role Administrator, or any with"
                            + " Permissions.Modify, Sys.Modify or Realm.Allocate. A group stands for its members."),
            new Key(
                    "access.token_max_days",
                    DAYS,
                    p -> p.access().tokenMaxDays(),
                    "How many days ahead a token's expiry may lie; a token without expiry is a finding always."),
            new Key(
                    "access.token_warn_days",
                    DAYS,
                    p -> p.access().tokenWarnDays(),
                    "A token that expires within so many days should be rotated now."),
            new Key(
                    "access.token_rotation_days",
                    DAYS,
                    p -> p.access().tokenRotationDays(),
                    "How many days a token's secret may be old. Proxmox VE does not keep its age: it comes from the"
                            + " access list, or from created= and rotated= in the token's comment."),
            new Key(
                    "access.second_factor",
                    new Type.Choice(List.of("nobody", "administrators", "everybody")),
                    p -> p.access().secondFactor().label(),
                    "Who must have a second factor, of those who can log in with a password."),
            new Key(
                    "access.without_second_factor",
                    new Type.ListOf(Item.USER_ID),
                    p -> p.access().withoutSecondFactor(),
                    "Users that need none, such as a root@pam that is kept for emergencies."),
            new Key(
                    "access.enforced_realms",
                    new Type.ListOf(Item.REALM),
                    p -> p.access().enforcedRealms(),
                    "Realms that must demand a second factor of everybody. Such a realm takes TOTP or recovery keys,"
                            + " or Yubico's, and refuses WebAuthn."),
            new Key(
                    "access.min_recovery_keys",
                    new Type.Whole(0, 10),
                    p -> p.access().minRecoveryKeys(),
                    "How many recovery keys an administrator with a second factor must have left."),
            new Key(
                    "access.root_days",
                    DAYS,
                    p -> p.access().rootDays(),
                    "On how many days of the access log root@pam may have been used; Proxmox VE keeps about a week."),
            new Key(
                    "access.unused_days",
                    DAYS,
                    p -> p.access().unusedDays(),
                    "A user or token that nobody used for so many days counts as unused; until the members' logs and stored"
                            + " scans reach back as far, it cannot be told."),
            new Key(
                    "access.tenants",
                    TENANTS,
                    p -> p.access().tenants().stream().map(PolicyKeys::plain).toList(),
                    "Who shares the cluster, and what is theirs: a right that reaches further is a finding."),
            new Key(
                    "access.lists",
                    LISTS,
                    p -> p.access().lists().stream().map(PolicyKeys::plain).toList(),
                    "Who should have access; holdfast access export writes it."),
            new Key(
                    "backup.to",
                    new Type.One(Item.BACKUP_TARGET),
                    p -> p.backup().to().map(BackupTarget::text).orElse(""),
                    "Where a fix has each node copy its configuration to, once a day: a directory on another disk or a mounted storage,"
                            + " or one on another machine that root can log in to by key. An empty text names none."),
            new Key(
                    "backup.keep",
                    new Type.Whole(1, 1000),
                    p -> p.backup().keep(),
                    "How many copies of its configuration a node keeps there."),
            new Key(
                    "backup.recipients",
                    new Type.ListOf(Item.RECIPIENT),
                    p -> p.backup().recipients().stream().map(Recipient::text).toList(),
                    "Whose keys open these copies, all of age or all of gpg, whose keys are in root's keyring. They hold passwords and"
                            + " private keys; an empty list leaves them readable for whoever can read the files."),
            new Key(
                    "backup.max_hours",
                    new Type.Whole(1, 8760),
                    p -> p.backup().maxHours(),
                    "How old the newest copy of a node's configuration may be, in hours."),
            new Key(
                    "backup.guests_days",
                    new Type.Whole(1, 3650),
                    p -> p.backup().guestsDays(),
                    "How old the newest backup of a guest may be, in days."),
            new Key(
                    "backup.guests_without",
                    new Type.ListOf(Item.GUEST),
                    p -> p.backup().guestsWithout(),
                    "Guests that need no backup."),
            new Key(
                    "backup.offsite",
                    new Type.ListOf(Item.NAME),
                    p -> p.backup().offsite(),
                    "Storages for backups that others run, or that are outside of your house; those with a public address are known as such."),
            new Key(
                    "backup.kept_keys",
                    new Type.ListOf(Item.BACKUP_KEY),
                    p -> p.backup().keptKeys(),
                    "Fingerprints of keys for backups that you have a copy of outside of the cluster, such as on paper."),
            new Key(
                    "waivers",
                    new Type.Waivers(),
                    p -> p.waivers().stream().map(PolicyKeys::plain).toList(),
                    "Failures that somebody has accepted until a date; the real verdict stays visible."));

    private PolicyKeys() {}

    /** All keys, in the order of the reference. */
    public static List<Key> all() {
        return ALL;
    }

    /** The map that a policy has for a tenant. */
    public static Map<String, Object> plain(Tenant tenant) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("name", tenant.name());
        map.put("members", tenant.members().stream().map(Principal::toString).toList());
        map.put("pools", tenant.pools());
        map.put("storages", tenant.storages());
        map.put("paths", tenant.paths());
        return map;
    }

    /** The map that a policy has for an access list: what is not there, or as it is without being said, is left out. */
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
        map.put(
                "tokens",
                list.tokens().stream()
                        .map(token -> {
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
                            if (token.inUse()) {
                                entry.put("in_use", true);
                            }
                            if (!token.from().isEmpty()) {
                                entry.put(
                                        "from",
                                        token.from().stream()
                                                .map(Cidr::toString)
                                                .toList());
                            }
                            return entry;
                        })
                        .toList());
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

    private static Map<String, Object> plain(Waiver waiver) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("check", waiver.check());
        map.put("nodes", waiver.nodes());
        map.put("reason", waiver.reason());
        map.put("owner", waiver.owner());
        map.put("expires", waiver.expires().toString());
        return map;
    }
}
