package holdfast.model.policy;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Cidr;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Recipient;
import holdfast.model.access.AccessList;
import holdfast.model.access.Principal;
import holdfast.model.access.Tenant;
import holdfast.model.policy.ValueSyntax.Field;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** All policy keys. The reader, the JSON Schema and the reference page are derived from this table. */
public final class PolicyKeys {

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
    public record Key(String path, Scope scope, ValueSyntax type, Function<Policy, Object> get, String doc) {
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

    private static final ValueSyntax ROOT_LOGIN = new ValueSyntax.Choice(List.of("no", "prohibit-password", "yes"));
    private static final ValueSyntax FLAG = new ValueSyntax.Flag();
    private static final ValueSyntax DAYS = new ValueSyntax.IntegerRange(0, 3650);
    private static final ValueSyntax LIMIT = new ValueSyntax.IntegerRange(1, 100_000_000);
    private static final ValueSyntax MILLISECONDS = new ValueSyntax.IntegerRange(1, 3_600_000);

    private static Field required(String name, ItemFormat item, String doc) {
        return new Field(name, new ValueSyntax.One(item), true, doc);
    }

    private static Field optional(String name, ItemFormat item, String doc) {
        return new Field(name, new ValueSyntax.One(item), false, doc);
    }

    private static Field listField(String name, ItemFormat item, String doc) {
        return new Field(name, new ValueSyntax.ListOf(item), false, doc);
    }

    private static Field flag(String name, String doc) {
        return new Field(name, FLAG, false, doc);
    }

    private static final ValueSyntax ADMINS = new ValueSyntax.Maps(
            "an administrator",
            List.of(
                    required("name", ItemFormat.USER, "the name of the Linux account"),
                    new Field(
                            "keys",
                            new ValueSyntax.ListOf(ItemFormat.PUBLIC_KEY),
                            true,
                            "its SSH public keys, each as the line from its .pub file")));

    private static final ValueSyntax PASSWORD_LOGINS = new ValueSyntax.Maps(
            "a login",
            List.of(
                    required("user", ItemFormat.USER, "the name of the Linux account"),
                    new Field(
                            "from",
                            new ValueSyntax.ListOf(ItemFormat.NETWORK),
                            true,
                            "the addresses that it logs in from")));

    private static final ValueSyntax PRIVATE_SERVICES = new ValueSyntax.Maps(
            "a service",
            List.of(
                    required("protocol", ItemFormat.PROTOCOL, "the IP protocol"),
                    listField("ports", ItemFormat.PORT_RANGE, "required for tcp, udp and sctp"),
                    new Field(
                            "from", new ValueSyntax.ListOf(ItemFormat.NETWORK), true, "the addresses of its clients")));

    private static final ValueSyntax TENANTS = new ValueSyntax.Maps(
            "a tenant",
            List.of(
                    required("name", ItemFormat.LINE, "the name shown in reports"),
                    new Field(
                            "members",
                            new ValueSyntax.ListOf(ItemFormat.SUBJECT),
                            true,
                            "the tenant's groups, users and tokens"),
                    listField("pools", ItemFormat.POOL, "the tenant's pools, including their members"),
                    listField("storages", ItemFormat.NAME, "the storages that the tenant may use"),
                    listField("paths", ItemFormat.PATH, "additional ACL paths, including everything below them"),
                    new Field("max_memory_gib", LIMIT, false, "the total memory of the guests in its pools, in GiB"),
                    new Field("max_cores", LIMIT, false, "their total number of virtual CPUs"),
                    new Field("max_disk_gib", LIMIT, false, "the total size of their disks, in GiB")));

    private static final ValueSyntax LISTS = new ValueSyntax.Maps(
            "an access list",
            List.of(
                    optional(
                            "cluster",
                            ItemFormat.CLUSTER,
                            "the cluster name, the SHA-256 of its CA, or a standalone node's name; if omitted, the list applies to every cluster"),
                    new Field(
                            "users",
                            new ValueSyntax.Maps(
                                    "a user",
                                    List.of(
                                            required("id", ItemFormat.USER_ID, "the user ID"),
                                            flag("enabled", "whether the user may log in (default: true)"),
                                            optional(
                                                    "expires",
                                                    ItemFormat.DAY,
                                                    "the last day on which the user may log in"))),
                            false,
                            "all users"),
                    new Field(
                            "groups",
                            new ValueSyntax.Maps(
                                    "a group",
                                    List.of(
                                            required("name", ItemFormat.NAME, "the name"),
                                            listField("members", ItemFormat.USER_ID, "the users in the group"))),
                            false,
                            "all groups"),
                    new Field(
                            "tokens",
                            new ValueSyntax.Maps(
                                    "a token",
                                    List.of(
                                            required("id", ItemFormat.TOKEN_ID, "the full token ID"),
                                            optional(
                                                    "owner",
                                                    ItemFormat.LINE,
                                                    "the person or team responsible for the token"),
                                            optional("purpose", ItemFormat.LINE, "what the token is used for"),
                                            listField(
                                                    "scope",
                                                    ItemFormat.PATH,
                                                    "the ACL paths that the token is intended for"),
                                            optional(
                                                    "created",
                                                    ItemFormat.DAY,
                                                    "the date on which the token was created"),
                                            optional(
                                                    "rotated",
                                                    ItemFormat.DAY,
                                                    "the date on which the current secret was issued"),
                                            optional(
                                                    "expires",
                                                    ItemFormat.DAY,
                                                    "the last day on which the token may be used"),
                                            flag(
                                                    "privilege_separation",
                                                    "whether privilege separation is enabled (default: true)"),
                                            flag(
                                                    "in_use",
                                                    "whether something depends on the token; if true, a fix removes it only with --revoke"),
                                            listField(
                                                    "from",
                                                    ItemFormat.NETWORK,
                                                    "the networks that the token is used from"),
                                            new Field(
                                                    "rotate_days",
                                                    new ValueSyntax.IntegerRange(1, 3650),
                                                    false,
                                                    "the maximum age of the secret in days, also for the token's successors (default: access.token_rotation_days)"))),
                            false,
                            "all API tokens"),
                    new Field(
                            "roles",
                            new ValueSyntax.Maps(
                                    "a role",
                                    List.of(
                                            required("name", ItemFormat.NAME, "the name"),
                                            listField("privileges", ItemFormat.NAME, "the role's privileges"))),
                            false,
                            "all custom roles"),
                    new Field(
                            "acl",
                            new ValueSyntax.Maps(
                                    "an ACL entry",
                                    List.of(
                                            required("path", ItemFormat.PATH, "the ACL path"),
                                            required("subject", ItemFormat.SUBJECT, "the user, group or token"),
                                            required("role", ItemFormat.NAME, "the role granted"),
                                            flag(
                                                    "propagate",
                                                    "whether the entry also applies below the path (default: true)"))),
                            false,
                            "all ACL entries")));

    private static final List<Key> ALL = List.of(
            new Key(
                    "profile",
                    Scope.FLEET,
                    new ValueSyntax.Choice(PROFILES),
                    Policy::profile,
                    "The built-in profile that provides the defaults for all other keys."),
            new Key(
                    "checks_version",
                    Scope.FLEET,
                    new ValueSyntax.Choice(CHECKS_VERSIONS),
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
                    new ValueSyntax.ListOf(ItemFormat.NETWORK),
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
                    new ValueSyntax.IntegerRange(1, 100),
                    p -> p.sshd().maxAuthTries(),
                    "The maximum number of authentication attempts per connection. Each key that an SSH agent offers counts as one attempt."),
            new Key(
                    "sshd.break_glass",
                    Scope.FLEET,
                    new ValueSyntax.ListOf(ItemFormat.USER),
                    p -> p.sshd().breakGlass(),
                    "Users that must be able to log in with a key and become root. A fix that could cut off access tests these logins after the change; a fix for sshd also tests them beforehand. An empty list means the user that holdfast logs in as."),
            new Key(
                    "sshd.authorized_keys",
                    Scope.CLUSTER,
                    new ValueSyntax.ListOf(ItemFormat.FINGERPRINT),
                    p -> p.sshd().authorizedKeys(),
                    "The approved SSH keys for root and for users that can become root, in addition to one key per cluster member and the key that holdfast uses. The keys in host.admins are approved too, so do not repeat them: the entry host.admins represents them. If the list is empty, other keys are a low-severity finding, and a fix does not remove them."),
            new Key(
                    "time.servers",
                    Scope.FLEET,
                    new ValueSyntax.ListOf(ItemFormat.SERVER),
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
                    new ValueSyntax.IntegerRange(1, 65535),
                    p -> p.pveproxy().port(),
                    "The TCP port of the API and web interface."),
            new Key(
                    "pveproxy.addresses",
                    Scope.CLUSTER,
                    new ValueSyntax.ListOf(ItemFormat.ADDRESS),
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
                    new ValueSyntax.Choice(List.of("ACCEPT", "REJECT", "DROP")),
                    p -> p.firewall().inputPolicy().name(),
                    "The action for incoming packets that match no rule. If set to DROP, REJECT is also accepted."),
            new Key(
                    "firewall.admin_networks",
                    Scope.FLEET,
                    new ValueSyntax.ListOf(ItemFormat.NETWORK),
                    p -> p.firewall().adminNetworks().stream()
                            .map(Cidr::toString)
                            .toList(),
                    "The networks that administrators connect from."),
            new Key(
                    Policy.Firewall.REQUIRE_NETWORKS,
                    Scope.FLEET,
                    new ValueSyntax.Flag(),
                    p -> p.firewall().requiresAdminNetworks(),
                    "Whether the firewall fix is refused while admin_networks is empty, if it would limit SSH to the address that holdfast runs from. init sets it if you decline the admin networks."),
            new Key(
                    "firewall.public_ports",
                    Scope.CLUSTER,
                    new ValueSyntax.ListOf(ItemFormat.PORT),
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
                    new ValueSyntax.ListOf(ItemFormat.SERVER),
                    p -> p.certificates().names(),
                    "The names and addresses that clients use for the API, in addition to the node's own. The certificate must be valid for all of them."),
            new Key(
                    "certificates.ca_file",
                    Scope.FLEET,
                    new ValueSyntax.CaFilePath(),
                    p -> p.certificates().caFile().path(),
                    "A file on the controller with the root CAs that your browsers and API clients trust, in addition to those that the nodes trust. A relative path is resolved from the file that sets this key."),
            new Key(
                    "host.root_users",
                    Scope.CLUSTER,
                    new ValueSyntax.ListOf(ItemFormat.USER),
                    p -> p.host().rootUsers(),
                    "Linux users that may become root, in addition to root, the users in sshd.break_glass and the user that holdfast logs in as."),
            new Key(
                    "host.accepted_sudo_commands",
                    Scope.CLUSTER,
                    new ValueSyntax.ListOf(ItemFormat.SUDO_COMMAND),
                    p -> p.host().acceptedSudoCommands(),
                    "Commands that any account may run with sudo without being treated as having root access, written as sudo -l prints them. A program listed without arguments matches every rule for that program."),
            new Key(
                    "host.admin_user",
                    Scope.FLEET,
                    new ValueSyntax.One(ItemFormat.ADMIN_USER),
                    p -> p.host().adminUser().orElse(""),
                    "The administrator account that a fix creates on each node, with sudo and without a password. holdfast then logs in with it instead of root. An empty string means no such account."),
            new Key(
                    "host.admin_keys",
                    Scope.FLEET,
                    new ValueSyntax.ListOf(ItemFormat.PUBLIC_KEY),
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
                    new ValueSyntax.Flag(),
                    p -> p.host().fail2ban().isRequired(),
                    "Whether fail2ban must protect SSH and the API before any attack. The fix of host.brute-force then installs it."),
            new Key(
                    Policy.Fail2ban.EXEMPT,
                    Scope.CLUSTER,
                    new ValueSyntax.ListOf(ItemFormat.NETWORK),
                    p -> p.host().fail2ban().exempt().stream()
                            .map(Cidr::toString)
                            .toList(),
                    "The addresses that fail2ban never bans, such as a reverse proxy. Members and admin networks are always exempt."),
            new Key(
                    "logging.max_failed_logins",
                    Scope.FLEET,
                    new ValueSyntax.IntegerRange(1, 1_000_000),
                    p -> p.logging().maxFailedLogins(),
                    "The maximum number of failed logins per day for one user or source address. More failures are reported as password guessing."),
            new Key(
                    "logging.days",
                    Scope.FLEET,
                    new ValueSyntax.IntegerRange(1, 3650),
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
                    new ValueSyntax.One(ItemFormat.COLLECTOR),
                    p -> p.logging().collector().orElse(""),
                    "The syslog server that receives the logs."),
            new Key(
                    "logging.transport",
                    Scope.FLEET,
                    new ValueSyntax.Choice(List.of("tls", "tcp", "udp")),
                    p -> p.logging().transport().label(),
                    "How the logs are sent to logging.collector. With tcp and udp they are not encrypted, and with udp their delivery cannot be verified."),
            new Key(
                    "logging.collector_ca",
                    Scope.FLEET,
                    new ValueSyntax.CaFilePath(),
                    p -> p.logging().collectorCa().path(),
                    "A file on the controller with the CAs that issue the collector's certificate. If empty, the CAs that the node trusts are used."),
            new Key(
                    "logging.verify_command",
                    Scope.FLEET,
                    new ValueSyntax.One(ItemFormat.COMMAND),
                    p -> p.logging().verifyCommand().orElse(""),
                    "A shell command on the controller that exits with 0 if the collector has received the line in $HOLDFAST_MARKER, and with 1 if not."),
            new Key(
                    "updates.channel",
                    Scope.CLUSTER,
                    new ValueSyntax.One(ItemFormat.CHANNEL),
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
                    new ValueSyntax.One(ItemFormat.OPTIONAL_DAY),
                    p -> p.updates().supportedUntil().map(LocalDate::toString).orElse(""),
                    "The date until which the installed release counts as supported, for an extended support contract or a release whose end of life holdfast does not know."),
            new Key(
                    "guests.unconfined",
                    Scope.CLUSTER,
                    new ValueSyntax.ListOf(ItemFormat.GUEST),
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
                    new ValueSyntax.ListOf(ItemFormat.GUEST),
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
                    new ValueSyntax.IntegerRange(0, 31),
                    p -> p.cluster().minMargin(),
                    "The number of votes that a cluster must be able to lose without losing quorum."),
            new Key(
                    "cluster.min_links",
                    Scope.FLEET,
                    new ValueSyntax.IntegerRange(1, 8),
                    p -> p.cluster().minLinks(),
                    "The minimum number of corosync links per member. Two independent networks are recommended."),
            new Key(
                    "cluster.max_latency_ms",
                    Scope.FLEET,
                    new ValueSyntax.IntegerRange(1, 60_000),
                    p -> p.cluster().maxLatencyMs(),
                    "The maximum average latency of a corosync link, in milliseconds. Proxmox VE requires less than 5."),
            new Key(
                    "storage.scrub_days",
                    Scope.FLEET,
                    new ValueSyntax.IntegerRange(1, 3650),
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
                    new ValueSyntax.Choice(List.of("report", "accept")),
                    p -> p.acceptsRoutineChanges() ? "accept" : "report",
                    "Whether routine changes, such as a new guest on an approved network, fail config.drift (report) or are only listed (accept)."),
            new Key(
                    "access.administrators",
                    Scope.CLUSTER,
                    new ValueSyntax.ListOf(ItemFormat.SUBJECT),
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
                    new ValueSyntax.Choice(List.of("nobody", "administrators", "everybody")),
                    p -> p.access().secondFactor().label(),
                    "Which users with a password login must have a second factor."),
            new Key(
                    "access.without_second_factor",
                    Scope.CLUSTER,
                    new ValueSyntax.ListOf(ItemFormat.USER_ID),
                    p -> p.access().withoutSecondFactor(),
                    "Users that are exempt from two-factor authentication, such as a root@pam account reserved for emergencies, or the account of a tool. They do not count as named administrators."),
            new Key(
                    "access.single_administrator",
                    Scope.CLUSTER,
                    new ValueSyntax.Flag(),
                    p -> p.access().singleAdministrator(),
                    "Whether one person runs the cluster. This exempts it from access.named-administrators."),
            new Key(
                    "access.create_listed",
                    Scope.FLEET,
                    new ValueSyntax.Flag(),
                    p -> p.access().createListed(),
                    "Whether the fix of access.approved-list creates the listed groups, and the listed users of the pve realm with their memberships. It sets no password."),
            new Key(
                    "access.enforced_realms",
                    Scope.FLEET,
                    new ValueSyntax.ListOf(ItemFormat.REALM),
                    p -> p.access().enforcedRealms(),
                    "Realms that must require a second factor for all users. Such a realm accepts TOTP and recovery keys, or Yubico OTP, and rejects WebAuthn."),
            new Key(
                    "access.min_recovery_keys",
                    Scope.FLEET,
                    new ValueSyntax.IntegerRange(0, 10),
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
                    new ValueSyntax.One(ItemFormat.BACKUP_TARGET),
                    p -> p.backup().to().map(BackupTarget::text).orElse(""),
                    "Where each node stores the daily configuration backup that a fix sets up: a directory on another disk, on mounted storage, or on another machine that root can log in to with a key. An empty string means no destination."),
            new Key(
                    "backup.keep",
                    Scope.FLEET,
                    new ValueSyntax.IntegerRange(1, 1000),
                    p -> p.backup().keep(),
                    "The number of configuration backups that each node retains at the destination."),
            new Key(
                    "backup.recipients",
                    Scope.FLEET,
                    new ValueSyntax.ListOf(ItemFormat.RECIPIENT),
                    p -> p.backup().recipients().stream().map(Recipient::text).toList(),
                    "The public keys that configuration backups are encrypted to: either all age keys, or all GPG keys from root's keyring. Backups contain passwords and private keys; an empty list leaves them unencrypted."),
            new Key(
                    "backup.max_hours",
                    Scope.FLEET,
                    new ValueSyntax.IntegerRange(1, 8760),
                    p -> p.backup().maxHours(),
                    "The maximum age of a node's newest configuration backup, in hours."),
            new Key(
                    "backup.guests_days",
                    Scope.FLEET,
                    new ValueSyntax.IntegerRange(1, 3650),
                    p -> p.backup().guestsDays(),
                    "The maximum age of a guest's newest backup, in days."),
            new Key(
                    "backup.guests_without",
                    Scope.CLUSTER,
                    new ValueSyntax.ListOf(ItemFormat.GUEST),
                    p -> p.backup().guestsWithout(),
                    "Guests that do not need a backup."),
            new Key(
                    "backup.offsite",
                    Scope.CLUSTER,
                    new ValueSyntax.ListOf(ItemFormat.NAME),
                    p -> p.backup().offsite(),
                    "Backup storages that are off-site or operated by a third party. Storages with a public address count as off-site automatically."),
            new Key(
                    "backup.kept_keys",
                    Scope.FLEET,
                    new ValueSyntax.ListOf(ItemFormat.BACKUP_KEY),
                    p -> p.backup().keptKeys(),
                    "The fingerprints of the backup encryption keys that you have also stored outside the cluster, for example on paper."),
            new Key(
                    "frameworks",
                    Scope.FLEET,
                    new ValueSyntax.ListOf(ItemFormat.FRAMEWORK),
                    Policy::frameworks,
                    "The [frameworks](frameworks.md) whose checks are added and whose controls are reported. The node's Debian release selects the version."),
            new Key(
                    "vars",
                    Scope.FLEET,
                    new ValueSyntax.Variables(),
                    p -> new TreeMap<>(p.vars()),
                    "Values for the variables of custom checks. Each one overrides the default in the check file. They appear in reports, so do not use them for secrets."),
            new Key(
                    "waivers",
                    Scope.FLEET,
                    new ValueSyntax.Waivers(),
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
