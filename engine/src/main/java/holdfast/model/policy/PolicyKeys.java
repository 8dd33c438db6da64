package holdfast.model.policy;

import static holdfast.model.policy.KeyType.FLAG;
import static holdfast.model.policy.KeyType.integer;
import static holdfast.model.policy.KeyType.listOf;
import static holdfast.model.policy.KeyType.optional;
import static holdfast.model.policy.KeyType.optionalText;
import static holdfast.model.policy.KeyType.texts;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Cidr;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Recipient;
import holdfast.model.access.AccessList;
import holdfast.model.access.Tenant;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All policy keys. The reader, the JSON Schema and the reference page follow from these declarations, and {@code
 * baseline.yml} has each key's default.
 *
 * <p>The order of the declarations is that of the reference page and of a policy's digest. Add a key to its section,
 * and do not move existing ones.
 */
public final class PolicyKeys {
    /** The built-in profiles. */
    public static final List<String> PROFILES = List.of("baseline", "enhanced");

    private static final Map<String, PolicyKey<?>> BY_PATH = new LinkedHashMap<>();

    private static final KeyType<Integer> DAYS = integer(0, 3650);
    private static final KeyType<Integer> MILLISECONDS = integer(1, 3_600_000);
    private static final KeyType<RootLogin> ROOT_LOGIN = KeyType.choice(RootLogin.values(), RootLogin::label);
    private static final KeyType<List<Cidr>> NETWORKS = listOf(ItemFormat.NETWORK, Cidr::parse, Cidr::toString);

    public static final PolicyKey<String> PROFILE = fleetKey(
            "profile", KeyType.choice(PROFILES), "The built-in profile that provides the defaults for all other keys.");

    public static final PolicyKey<String> CHECKS_VERSION = fleetKey(
            "checks_version",
            KeyType.choice(List.of("latest", "1", "2", "3", "4")),
            "The [set of built-in checks](baselines.md#new-checks) that counts. Later checks are shown as new, and affect neither the exit code nor fixes.");

    public static final PolicyKey<RootLogin> SSHD_ROOT_LOGIN = fleetKey(
            "sshd.root_login",
            ROOT_LOGIN,
            "The most permissive SSH root login setting allowed for connections from outside the cluster.");

    public static final PolicyKey<RootLogin> SSHD_ROOT_LOGIN_FROM_PEERS = fleetKey(
            "sshd.root_login_from_peers",
            ROOT_LOGIN,
            "How root may log in from other cluster members. Migration, replication and node shells need key-based login (prohibit-password).");

    public static final PolicyKey<List<Cidr>> SSHD_ROOT_LOGIN_FROM = clusterKey(
            "sshd.root_login_from",
            listOf(ItemFormat.NETWORK, Cidr::parse, Cidr::text),
            "Addresses and networks from which root must be able to log in with a key, such as a backup server or an Ansible controller. The firewall keeps SSH open for them. Their keys still need approval in sshd.authorized_keys.");

    public static final PolicyKey<Boolean> SSHD_PASSWORD_AUTHENTICATION = fleetKey(
            "sshd.password_authentication",
            FLAG,
            "Whether SSH password authentication is allowed. This includes keyboard-interactive authentication through PAM.");

    public static final PolicyKey<List<LoginExceptions.Password>> SSHD_PASSWORD_LOGINS = clusterKey(
            "sshd.password_logins",
            MapLists.PASSWORD_LOGINS,
            "Users that must be able to log in with a password from the listed addresses. The firewall keeps SSH open for those. Root's password needs an entry that names root, which also admits root's keys from there.");

    public static final PolicyKey<Integer> SSHD_MAX_AUTH_TRIES = fleetKey(
            "sshd.max_auth_tries",
            integer(1, 100),
            "The maximum number of authentication attempts per connection. Each key that an SSH agent offers counts as one attempt.");

    public static final PolicyKey<List<String>> SSHD_BREAK_GLASS = fleetKey(
            "sshd.break_glass",
            texts(ItemFormat.USER),
            "Users that must be able to log in with a key and become root. A fix that could cut off access tests these logins after the change; a fix for sshd also tests them beforehand. An empty list means the user that holdfast logs in as.");

    public static final PolicyKey<List<String>> SSHD_AUTHORIZED_KEYS = clusterKey(
            "sshd.authorized_keys",
            texts(ItemFormat.FINGERPRINT),
            "The approved SSH keys for root and for users that can become root, in addition to one key per cluster member and the key that holdfast uses. The keys in host.admins are approved too, so do not repeat them: the entry host.admins represents them. If the list is empty, other keys are a low-severity finding, and a fix does not remove them.");

    public static final PolicyKey<List<String>> TIME_SERVERS = fleetKey(
            "time.servers",
            texts(ItemFormat.SERVER),
            "The time servers. Each node needs one of them among its sources, and the fix adds them. fix --reconcile replaces those of an earlier fix. An empty list keeps the node's current servers.");

    public static final PolicyKey<Integer> TIME_MAX_OFFSET_MS = fleetKey(
            "time.max_offset_ms",
            MILLISECONDS,
            "The maximum offset between a node's clock and its time source, in milliseconds.");

    public static final PolicyKey<Integer> TIME_MAX_SKEW_MS = fleetKey(
            "time.max_skew_ms", MILLISECONDS, "The maximum clock difference between cluster members, in milliseconds.");

    public static final PolicyKey<Integer> PVEPROXY_PORT =
            fleetKey("pveproxy.port", integer(1, 65535), "The TCP port of the API and web interface.");

    public static final PolicyKey<List<String>> PVEPROXY_ADDRESSES = clusterKey(
            "pveproxy.addresses",
            texts(ItemFormat.ADDRESS),
            "The addresses that pveproxy may listen on. An empty list means all addresses, or the node's LISTEN_IP.");

    public static final PolicyKey<Boolean> FIREWALL_ENABLED = fleetKey(
            "firewall.enabled", FLAG, "Whether the firewall must be enabled for the datacenter and on each node.");

    public static final PolicyKey<InputPolicy> FIREWALL_INPUT_POLICY = fleetKey(
            "firewall.input_policy",
            KeyType.choice(InputPolicy.values(), InputPolicy::name),
            "The action for incoming packets that match no rule. If set to DROP, REJECT is also accepted.");

    public static final PolicyKey<List<Cidr>> FIREWALL_ADMIN_NETWORKS =
            fleetKey("firewall.admin_networks", NETWORKS, "The networks that administrators connect from.");

    public static final PolicyKey<Boolean> FIREWALL_REQUIRE_ADMIN_NETWORKS = fleetKey(
            "firewall.require_admin_networks",
            FLAG,
            "Whether the admin networks must be typed, so that init proposes none. init sets it if you decline its proposal. The firewall fix does not depend on it.");

    public static final PolicyKey<List<Integer>> FIREWALL_PUBLIC_PORTS = clusterKey(
            "firewall.public_ports",
            listOf(ItemFormat.PORT, port -> Optional.of(Integer.valueOf(port)), String::valueOf),
            "The ports of public services, which may be open to any address.");

    public static final PolicyKey<List<PrivateService>> FIREWALL_PRIVATE_SERVICES = clusterKey(
            "firewall.private_services",
            MapLists.PRIVATE_SERVICES,
            "Services that must be reachable from the listed sources, such as monitoring, storage or an API client. A fix writes their firewall rules, and removes those of a deleted entry.");

    public static final PolicyKey<Integer> CERTIFICATES_WARN_DAYS = fleetKey(
            "certificates.warn_days",
            DAYS,
            "A certificate that expires in fewer than this many days is a low-severity finding. Unless you set this key, the limit is at most a quarter of the certificate's lifetime. A certificate that Proxmox VE renews automatically is reported only when its renewal is overdue.");

    public static final PolicyKey<Integer> CERTIFICATES_FAIL_DAYS = fleetKey(
            "certificates.fail_days",
            DAYS,
            "A certificate that expires in fewer than this many days fails with the check's full severity. Unless you set this key, the limit is at most an eighth of the certificate's lifetime, and at most warn_days. Your value must not exceed warn_days.");

    public static final PolicyKey<Boolean> CERTIFICATES_REQUIRE_TRUSTED = fleetKey(
            "certificates.require_trusted",
            FLAG,
            "Whether the API certificate must be issued by a CA other than the cluster's own.");

    public static final PolicyKey<List<String>> CERTIFICATES_NAMES = clusterKey(
            "certificates.names",
            texts(ItemFormat.SERVER),
            "The names and addresses that clients use for the API, in addition to the node's own. The certificate must be valid for all of them.");

    public static final PolicyKey<CaFile> CERTIFICATES_CA_FILE = fleetKey(
            "certificates.ca_file",
            KeyType.CA_FILE,
            "A file on the controller with the root CAs that your browsers and API clients trust, in addition to those that the nodes trust. A relative path is resolved from the file that sets this key.");

    public static final PolicyKey<List<String>> HOST_ROOT_USERS = clusterKey(
            "host.root_users",
            texts(ItemFormat.USER),
            "Linux users that may become root, in addition to root, the users in sshd.break_glass and the user that holdfast logs in as.");

    public static final PolicyKey<List<String>> HOST_ACCEPTED_SUDO_COMMANDS = clusterKey(
            "host.accepted_sudo_commands",
            texts(ItemFormat.SUDO_COMMAND),
            "Commands that any account may run with sudo without being treated as having root access, written as sudo -l prints them. A program listed without arguments matches every rule for that program.");

    public static final PolicyKey<Optional<String>> HOST_ADMIN_USER = fleetKey(
            "host.admin_user",
            optionalText(ItemFormat.ADMIN_USER),
            "The administrator account that a fix creates on each node, with sudo and without a password. holdfast then logs in with it instead of root. An empty string means no such account.");

    public static final PolicyKey<List<PublicKeyLine>> HOST_ADMIN_KEYS = fleetKey(
            "host.admin_keys",
            listOf(ItemFormat.PUBLIC_KEY, PublicKeyLine::parse, PublicKeyLine::text),
            "The SSH public keys of host.admin_user, each given as the line from its .pub file, optionally after restrictions such as from=. They count as approved keys.");

    public static final PolicyKey<List<Admin>> HOST_ADMINS = fleetKey(
            "host.admins",
            MapLists.ADMINS,
            "One account for each administrator, with sudo and without a password. A fix creates the accounts, adds these keys and removes other keys. The keys count as approved keys.");

    public static final PolicyKey<List<String>> HOST_UNRESTRICTED_KEYS = clusterKey(
            "host.unrestricted_keys",
            texts(ItemFormat.FINGERPRINT),
            "The keys that an administrator account may accept with fewer restrictions than they have for root or in the policy. The word host.admins stands for all administrators' keys.");

    public static final PolicyKey<Integer> HOST_ROOT_PASSWORD_DAYS =
            fleetKey("host.root_password_days", DAYS, "The maximum age of root's password, in days. 0 sets no limit.");

    public static final PolicyKey<Boolean> HOST_FAIL2BAN = fleetKey(
            "host.fail2ban",
            FLAG,
            "Whether fail2ban must protect SSH and the API before any attack. The fix of host.brute-force then installs it.");

    public static final PolicyKey<List<Cidr>> HOST_FAIL2BAN_EXEMPT = clusterKey(
            "host.fail2ban_exempt",
            NETWORKS,
            "The addresses that fail2ban never bans, such as a reverse proxy. Members and admin networks are always exempt.");

    public static final PolicyKey<Integer> LOGGING_MAX_FAILED_LOGINS = fleetKey(
            "logging.max_failed_logins",
            integer(1, 1_000_000),
            "The maximum number of failed logins per day for one user or source address. More failures are reported as password guessing.");

    public static final PolicyKey<Integer> LOGGING_DAYS = fleetKey(
            "logging.days",
            integer(1, 3650),
            "How many days the journal and the API access log must be kept on each node.");

    public static final PolicyKey<Boolean> LOGGING_REQUIRE_FORWARDING = fleetKey(
            "logging.require_forwarding",
            FLAG,
            "Whether logs must be forwarded. If false, forwarding is only checked where logging.collector is set.");

    public static final PolicyKey<Optional<String>> LOGGING_COLLECTOR = fleetKey(
            "logging.collector", optionalText(ItemFormat.COLLECTOR), "The syslog server that receives the logs.");

    public static final PolicyKey<LogTransport> LOGGING_TRANSPORT = fleetKey(
            "logging.transport",
            KeyType.choice(LogTransport.values(), LogTransport::label),
            "How the logs are sent to logging.collector. With tcp and udp they are not encrypted, and with udp their delivery cannot be verified.");

    public static final PolicyKey<CaFile> LOGGING_COLLECTOR_CA = fleetKey(
            "logging.collector_ca",
            KeyType.CA_FILE,
            "A file on the controller with the CAs that issue the collector's certificate. If empty, the CAs that the node trusts are used.");

    public static final PolicyKey<Optional<String>> LOGGING_VERIFY_COMMAND = fleetKey(
            "logging.verify_command",
            optionalText(ItemFormat.COMMAND),
            "A shell command on the controller that exits with 0 if the collector has received the line in $HOLDFAST_MARKER, and with 1 if not.");

    public static final PolicyKey<Optional<String>> UPDATES_CHANNEL = clusterKey(
            "updates.channel",
            optionalText(ItemFormat.CHANNEL),
            "The Proxmox repository that a fix configures. If empty, repositories are only checked.");

    public static final PolicyKey<Integer> UPDATES_MAX_DAYS = fleetKey(
            "updates.max_days", DAYS, "How many days an update from a security or Proxmox repository may be pending.");

    public static final PolicyKey<Optional<LocalDate>> UPDATES_SUPPORTED_UNTIL = fleetKey(
            "updates.supported_until",
            optional(ItemFormat.OPTIONAL_DAY, day -> Optional.of(LocalDate.parse(day)), LocalDate::toString),
            "The date until which the installed release counts as supported, for an extended support contract or a release whose end of life holdfast does not know.");

    public static final PolicyKey<List<String>> GUESTS_UNCONFINED = clusterKey(
            "guests.unconfined",
            texts(ItemFormat.GUEST),
            "The guests that may be privileged or unconfined, or have host directories, devices or raw QEMU arguments.");

    public static final PolicyKey<Boolean> GUESTS_FIREWALL =
            fleetKey("guests.firewall", FLAG, "Whether every network device of a guest must have a firewall.");

    public static final PolicyKey<Boolean> GUESTS_IP_FILTER = fleetKey(
            "guests.ip_filter",
            FLAG,
            "Whether every network device of a guest must have an IP filter, which prevents address spoofing.");

    public static final PolicyKey<List<String>> GUESTS_WITHOUT_FIREWALL = clusterKey(
            "guests.without_firewall",
            texts(ItemFormat.GUEST),
            "The guests that need neither a firewall nor an IP filter, such as routers.");

    public static final PolicyKey<Boolean> GUESTS_REQUIRE_TENANTS = fleetKey(
            "guests.require_tenants",
            FLAG,
            "Whether a cluster with guests needs access.tenants. Set it to false if all guests belong to one party.");

    public static final PolicyKey<Boolean> CLUSTER_REQUIRE_QUORUM =
            fleetKey("cluster.require_quorum", FLAG, "Whether a cluster must be quorate.");

    public static final PolicyKey<Integer> CLUSTER_MIN_MARGIN = fleetKey(
            "cluster.min_margin",
            integer(0, 31),
            "The number of votes that a cluster must be able to lose without losing quorum.");

    public static final PolicyKey<Integer> CLUSTER_MIN_LINKS = fleetKey(
            "cluster.min_links",
            integer(1, 8),
            "The minimum number of corosync links per member. Two independent networks are recommended.");

    public static final PolicyKey<Integer> CLUSTER_MAX_LATENCY_MS = fleetKey(
            "cluster.max_latency_ms",
            integer(1, 60_000),
            "The maximum average latency of a corosync link, in milliseconds. Proxmox VE requires less than 5.");

    public static final PolicyKey<Integer> STORAGE_SCRUB_DAYS = fleetKey(
            "storage.scrub_days", integer(1, 3650), "The maximum number of days since the last scrub of a ZFS pool.");

    public static final PolicyKey<Boolean> STORAGE_CEPH_ENCRYPTION = fleetKey(
            "storage.ceph_encryption",
            FLAG,
            "Whether Ceph's daemons must use the secure mode of msgr2, which encrypts their connections.");

    public static final PolicyKey<RoutineChangeRule> CONFIG_ROUTINE_CHANGES = fleetKey(
            "config.routine_changes",
            KeyType.choice(RoutineChangeRule.values(), RoutineChangeRule::label),
            "Whether routine changes, such as a new guest on an approved network, fail config.drift (report) or are only listed (accept).");

    public static final PolicyKey<List<String>> ACCESS_ADMINISTRATORS = clusterKey(
            "access.administrators",
            texts(ItemFormat.SUBJECT),
            "The users, groups and tokens that may have administrative privileges on /, in addition to root@pam. This means the Administrator role or any role with Permissions.Modify, Sys.Modify or Realm.Allocate. A group includes its members.");

    public static final PolicyKey<Integer> ACCESS_TOKEN_MAX_DAYS = fleetKey(
            "access.token_max_days",
            DAYS,
            "The maximum remaining lifetime of a token, in days. A token without an expiry date is always a finding.");

    public static final PolicyKey<Integer> ACCESS_TOKEN_WARN_DAYS =
            fleetKey("access.token_warn_days", DAYS, "A token that expires within this many days is due for rotation.");

    public static final PolicyKey<Integer> ACCESS_TOKEN_ROTATION_DAYS = fleetKey(
            "access.token_rotation_days",
            DAYS,
            "The maximum age of a token's secret, in days. Proxmox VE does not record the age, so it is taken from the access list or from created= and rotated= in the token's comment.");

    public static final PolicyKey<SecondFactorRule> ACCESS_SECOND_FACTOR = fleetKey(
            "access.second_factor",
            KeyType.choice(SecondFactorRule.values(), SecondFactorRule::label),
            "Which users with a password login must have a second factor.");

    public static final PolicyKey<List<String>> ACCESS_WITHOUT_SECOND_FACTOR = clusterKey(
            "access.without_second_factor",
            texts(ItemFormat.USER_ID),
            "Users that are exempt from two-factor authentication, such as a root@pam account reserved for emergencies, or the account of a tool. They do not count as named administrators.");

    public static final PolicyKey<Boolean> ACCESS_SINGLE_ADMINISTRATOR = clusterKey(
            "access.single_administrator",
            FLAG,
            "Whether one person runs the cluster. This exempts it from access.named-administrators.");

    public static final PolicyKey<Boolean> ACCESS_CREATE_LISTED = fleetKey(
            "access.create_listed",
            FLAG,
            "Whether the fix of access.approved-list creates the listed groups, and the listed users of the pve realm with their memberships. It sets no password.");

    public static final PolicyKey<List<String>> ACCESS_ENFORCED_REALMS = fleetKey(
            "access.enforced_realms",
            texts(ItemFormat.REALM),
            "Realms that must require a second factor for all users. Such a realm accepts TOTP and recovery keys, or Yubico OTP, and rejects WebAuthn.");

    public static final PolicyKey<Integer> ACCESS_MIN_RECOVERY_KEYS = fleetKey(
            "access.min_recovery_keys",
            integer(0, 10),
            "The minimum number of unused recovery keys for an administrator with a second factor.");

    public static final PolicyKey<Integer> ACCESS_ROOT_DAYS = fleetKey(
            "access.root_days",
            DAYS,
            "The maximum number of days on which root@pam may appear in the access log. Proxmox VE retains about a week of this log.");

    public static final PolicyKey<Integer> ACCESS_MAX_DENIED_CALLS = fleetKey(
            "access.max_denied_calls",
            integer(1, 100_000_000),
            "The maximum number of API calls per day that are denied to one user or token for lack of permissions.");

    public static final PolicyKey<Integer> ACCESS_UNUSED_DAYS = fleetKey(
            "access.unused_days",
            DAYS,
            "A user or token that has not been used for this many days counts as unused. The checks are skipped until the logs and stored scans cover that period. 0 exempts all accounts.");

    public static final PolicyKey<Integer> ACCESS_REVIEW_DAYS = fleetKey(
            "access.review_days",
            DAYS,
            "The maximum age of the last approval, in days. With 0, only an approval with --for expires.");

    public static final PolicyKey<Boolean> ACCESS_REQUIRE_POOLS =
            fleetKey("access.require_pools", FLAG, "Whether every guest must be in a pool.");

    public static final PolicyKey<Boolean> ACCESS_REQUIRE_GROUPS = fleetKey(
            "access.require_groups", FLAG, "Whether users who can log in must get their permissions through groups.");

    public static final PolicyKey<List<Tenant>> ACCESS_TENANTS = clusterKey(
            "access.tenants",
            MapLists.TENANTS,
            "The tenants that share the cluster, and their resources. Permissions beyond a tenant's resources are a finding.");

    public static final PolicyKey<List<AccessList>> ACCESS_LISTS = fleetKey(
            "access.lists",
            AccessListFormat.TYPE,
            "The desired users, groups, tokens, roles and permissions. Generate this list with holdfast access export.");

    public static final PolicyKey<Optional<BackupTarget>> BACKUP_TO = clusterKey(
            "backup.to",
            optional(ItemFormat.BACKUP_TARGET, BackupTarget::parse, BackupTarget::text),
            "Where each node stores the daily configuration backup that a fix sets up: a directory on another disk, on mounted storage, or on another machine that root can log in to with a key. An empty string means no destination.");

    public static final PolicyKey<Integer> BACKUP_KEEP = fleetKey(
            "backup.keep",
            integer(1, 1000),
            "The number of configuration backups that each node retains at the destination.");

    public static final PolicyKey<List<Recipient>> BACKUP_RECIPIENTS = fleetKey(
            "backup.recipients",
            listOf(ItemFormat.RECIPIENT, Recipient::parse, Recipient::text),
            "The public keys that configuration backups are encrypted to: either all age keys, or all GPG keys from root's keyring. Backups contain passwords and private keys; an empty list leaves them unencrypted.");

    public static final PolicyKey<Integer> BACKUP_MAX_HOURS = fleetKey(
            "backup.max_hours", integer(1, 8760), "The maximum age of a node's newest configuration backup, in hours.");

    public static final PolicyKey<Integer> BACKUP_GUESTS_DAYS =
            fleetKey("backup.guests_days", integer(1, 3650), "The maximum age of a guest's newest backup, in days.");

    public static final PolicyKey<List<String>> BACKUP_GUESTS_WITHOUT =
            clusterKey("backup.guests_without", texts(ItemFormat.GUEST), "Guests that do not need a backup.");

    public static final PolicyKey<List<String>> BACKUP_OFFSITE = clusterKey(
            "backup.offsite",
            texts(ItemFormat.NAME),
            "Backup storages that are off-site or operated by a third party. Storages with a public address count as off-site automatically.");

    public static final PolicyKey<List<String>> BACKUP_KEPT_KEYS = fleetKey(
            "backup.kept_keys",
            texts(ItemFormat.BACKUP_KEY),
            "The fingerprints of the backup encryption keys that you have also stored outside the cluster, for example on paper.");

    public static final PolicyKey<List<String>> FRAMEWORKS = fleetKey(
            "frameworks",
            texts(ItemFormat.FRAMEWORK),
            "The [frameworks](frameworks.md) whose checks are added and whose controls are reported. The node's Debian release selects the version.");

    public static final PolicyKey<Map<String, List<String>>> VARS = fleetKey(
            "vars",
            KeyType.VARIABLES,
            "Values for the variables of custom checks. Each one overrides the default in the check file. They appear in reports, so do not use them for secrets.");

    public static final PolicyKey<List<Waiver>> WAIVERS = fleetKey(
            "waivers",
            KeyType.WAIVERS,
            "Failures that are accepted until an expiry date. With subjects, only those faults are accepted. The actual result remains visible in reports.");

    private PolicyKeys() {}

    /** Declares a requirement, or a fact about the team. It also applies to a cluster that is added later. */
    private static <T> PolicyKey<T> fleetKey(String path, KeyType<T> type, String doc) {
        return declare(new PolicyKey<>(path, PolicyKey.Scope.FLEET, type, doc));
    }

    /** Declares an approval, an exemption or an address, which a cluster that is added later must not inherit. */
    private static <T> PolicyKey<T> clusterKey(String path, KeyType<T> type, String doc) {
        return declare(new PolicyKey<>(path, PolicyKey.Scope.CLUSTER, type, doc));
    }

    private static <T> PolicyKey<T> declare(PolicyKey<T> key) {
        if (BY_PATH.put(key.path(), key) != null) {
            throw new IllegalStateException("the policy key %s is declared twice".formatted(key));
        }
        return key;
    }

    /** Returns all keys, in the order of their declarations. */
    public static List<PolicyKey<?>> all() {
        return List.copyOf(BY_PATH.values());
    }

    public static Optional<PolicyKey<?>> find(String path) {
        return Optional.ofNullable(BY_PATH.get(path));
    }
}
