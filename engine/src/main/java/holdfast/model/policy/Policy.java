package holdfast.model.policy;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Cidr;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Recipient;
import holdfast.base.yaml.YamlWriter;
import holdfast.model.access.AccessList;
import holdfast.model.access.Tenant;
import holdfast.remote.probe.LoginUsed;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The desired state of one node: a profile with the policy files and the inventory's {@code holdfast:} maps merged over
 * it.
 */
public record Policy(
        String profile,
        Sshd sshd,
        Time time,
        Pveproxy pveproxy,
        Firewall firewall,
        Certificates certificates,
        Host host,
        Logging logging,
        Cluster cluster,
        Access access,
        Backup backup,
        List<Waiver> waivers,
        Map<String, List<String>> vars,
        List<String> frameworks,
        Updates updates,
        Guests guests,
        Storage storage,
        boolean acceptsRoutineChanges,
        String checksVersion) {

    public Policy {
        waivers = List.copyOf(waivers);
        vars = Map.copyOf(vars);
        frameworks = List.copyOf(frameworks);
    }

    /** Returns the users whose logins are examined: the break-glass users and the administrators. */
    public List<String> loginUsers() {
        return Stream.concat(
                        sshd.breakGlass().stream(), host.accounts().stream().map(Admin::name))
                .distinct()
                .toList();
    }

    /** Returns a copy with these break-glass users. */
    public Policy withBreakGlass(List<String> users) {
        Sshd other = new Sshd(
                sshd.rootLogin(),
                sshd.rootLoginFromPeers(),
                sshd.passwordAuthentication(),
                sshd.maxAuthTries(),
                users,
                sshd.authorizedKeys(),
                sshd.exceptions());
        return with(other, firewall, host, access);
    }

    /** Returns a copy with which a fix leaves these administrator accounts unchanged. */
    public Policy holding(Set<String> accounts) {
        Host other = new Host(
                host.rootUsers(),
                host.acceptedSudoCommands(),
                host.adminUser(),
                host.adminKeys(),
                host.admins(),
                host.rootPasswordDays(),
                host.fail2ban(),
                accounts);
        return with(sshd, firewall, other, access);
    }

    /** Returns a copy that also allows this run to remove tokens that an access list marks as in use. */
    public Policy revokingInUse() {
        return with(access.revokingInUse());
    }

    /** Returns this policy with other rules for users and tokens. */
    public Policy with(Access other) {
        return other.equals(access) ? this : with(sshd, firewall, host, other);
    }

    Policy with(Sshd sshd, Firewall firewall, Host host, Access access) {
        return new Policy(
                profile,
                sshd,
                time,
                pveproxy,
                firewall,
                certificates,
                host,
                logging,
                cluster,
                access,
                backup,
                waivers,
                vars,
                frameworks,
                updates,
                guests,
                storage,
                acceptsRoutineChanges,
                checksVersion);
    }

    public Policy withoutAdminNetwork(Cidr network) {
        List<Cidr> rest = firewall.adminNetworks().stream()
                .filter(other -> !other.equals(network))
                .toList();
        return with(
                sshd,
                new Firewall(
                        firewall.enabled(),
                        firewall.inputPolicy(),
                        rest,
                        firewall.publicPorts(),
                        firewall.privateServices(),
                        firewall.requiresAdminNetworks()),
                host,
                access);
    }

    /**
     * The SSH server settings.
     *
     * @param rootLogin the most permissive root login allowed from addresses other than cluster members
     * @param rootLoginFromPeers the root login required from the other cluster members
     * @param passwordAuthentication whether password authentication is allowed
     * @param maxAuthTries the maximum number of login attempts per connection
     * @param breakGlass users that must be able to log in with a key and become root
     * @param authorizedKeys the fingerprints of the approved SSH keys
     */
    public record Sshd(
            RootLogin rootLogin,
            RootLogin rootLoginFromPeers,
            boolean passwordAuthentication,
            int maxAuthTries,
            List<String> breakGlass,
            List<String> authorizedKeys,
            LoginExceptions exceptions) {
        public Sshd {
            authorizedKeys = List.copyOf(authorizedKeys);
            breakGlass = List.copyOf(breakGlass);
        }
    }

    /**
     * The time synchronization settings.
     *
     * @param servers the time servers that fixes configure; empty keeps the node's own
     * @param maxOffsetMs the maximum offset from the time source, in milliseconds
     * @param maxSkewMs the maximum clock difference between cluster members, in milliseconds
     */
    public record Time(List<String> servers, int maxOffsetMs, int maxSkewMs) {
        public Time {
            servers = List.copyOf(servers);
        }
    }

    /**
     * The API proxy settings.
     *
     * @param port the API's TCP port
     * @param addresses the addresses it may listen on; empty means all addresses or the node's LISTEN_IP
     */
    public record Pveproxy(int port, List<String> addresses) {
        public Pveproxy {
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * The firewall settings.
     *
     * @param enabled whether the firewall must be enabled
     * @param inputPolicy the action for packets that match no rule; {@code DROP} also allows {@code REJECT}
     * @param adminNetworks the networks that administrators connect from
     * @param publicPorts the ports that may be open to any address
     * @param requiresAdminNetworks whether a fix must not use the controller's address in place of admin networks
     */
    public record Firewall(
            boolean enabled,
            InputPolicy inputPolicy,
            List<Cidr> adminNetworks,
            List<Integer> publicPorts,
            List<PrivateService> privateServices,
            boolean requiresAdminNetworks) {

        public static final String REQUIRE_NETWORKS = "firewall.require_admin_networks";

        public Firewall {
            publicPorts = List.copyOf(publicPorts);
            adminNetworks = List.copyOf(adminNetworks);
        }
    }

    /**
     * The certificate settings.
     *
     * @param warnDays fewer remaining days than this is a finding of low severity
     * @param failDays fewer remaining days than this is a finding of the check's own severity
     * @param requireTrusted whether the certificate on port 8006 must be issued by a CA other than the cluster's own
     * @param names the names and addresses that clients use for the API
     * @param caFile the root CAs that clients trust, in addition to those that the nodes trust
     */
    public record Certificates(int warnDays, int failDays, boolean requireTrusted, List<String> names, CaFile caFile) {
        public Certificates {
            names = List.copyOf(names);
        }
    }

    /**
     * The settings for fail2ban.
     *
     * @param isRequired whether its jails must run without an attack
     * @param exempt the networks that are never banned, in addition to the members and the admin networks
     */
    public record Fail2ban(boolean isRequired, List<Cidr> exempt) {
        public static final String REQUIRED = "host.fail2ban";
        public static final String EXEMPT = "host.fail2ban_exempt";

        public Fail2ban {
            exempt = List.copyOf(exempt);
        }
    }

    /**
     * The host settings.
     *
     * @param rootUsers Linux users that may become root, in addition to root and the break-glass users
     * @param acceptedSudoCommands sudo commands that do not count as root access
     * @param adminUser the administrator account that a fix creates; empty if the policy sets none
     * @param adminKeys its SSH keys
     * @param admins the personal administrator accounts, whose keys a fix keeps current
     * @param rootPasswordDays the maximum age of root's password; 0 for no limit
     * @param held the administrator accounts that this run must not change; no policy file sets them
     */
    public record Host(
            List<String> rootUsers,
            List<String> acceptedSudoCommands,
            Optional<String> adminUser,
            List<PublicKeyLine> adminKeys,
            List<Admin> admins,
            int rootPasswordDays,
            Fail2ban fail2ban,
            Set<String> held) {
        public Host(
                List<String> rootUsers,
                List<String> acceptedSudoCommands,
                Optional<String> adminUser,
                List<PublicKeyLine> adminKeys,
                List<Admin> admins,
                int rootPasswordDays,
                Fail2ban fail2ban) {
            this(rootUsers, acceptedSudoCommands, adminUser, adminKeys, admins, rootPasswordDays, fail2ban, Set.of());
        }

        public Host {
            held = Set.copyOf(held);
            adminKeys = List.copyOf(adminKeys);
            acceptedSudoCommands = List.copyOf(acceptedSudoCommands);
            rootUsers = List.copyOf(rootUsers);
            admins = List.copyOf(admins);
        }

        /** Returns the accounts of {@code admin_user} and {@code admins}. */
        public List<Admin> accounts() {
            return Stream.concat(adminUser.map(user -> new Admin(user, adminKeys)).stream(), admins.stream())
                    .toList();
        }

        /** Returns the keys of all administrator accounts, which count as approved. */
        public List<PublicKeyLine> allAdminKeys() {
            return Stream.concat(adminKeys.stream(), admins.stream().flatMap(admin -> admin.keys().stream()))
                    .toList();
        }

        /** Returns the operator's own account: by the name of this login, by its key, or else {@code admin_user}. */
        public Optional<Admin> accountOf(LoginUsed login) {
            return Stream.of(
                            accounts().stream().filter(admin -> admin.name().equals(login.user())),
                            admins.stream().filter(admin -> login.hasAnyOf(admin.fingerprints())),
                            adminUser.map(user -> new Admin(user, adminKeys)).stream())
                    .flatMap(found -> found)
                    .findFirst();
        }
    }

    /**
     * The logging settings.
     *
     * @param maxFailedLogins the maximum number of failed logins per day for one user or source address
     * @param days how long the journal and the API access log must be kept
     * @param requireForwarding whether a node fails if the policy names no collector
     * @param collector the syslog server as {@code HOST:PORT}; empty if the policy sets none
     * @param transport how the logs are sent to it
     * @param collectorCa the CAs that issue the collector's certificate
     * @param verifyCommand a command on the controller that looks up a marked line; empty if the policy sets none
     */
    public record Logging(
            int maxFailedLogins,
            int days,
            boolean requireForwarding,
            Optional<String> collector,
            LogTransport transport,
            CaFile collectorCa,
            Optional<String> verifyCommand) {}

    /**
     * The update settings.
     *
     * @param channel the Proxmox repository that fixes configure; empty if the policy sets none
     * @param maxDays how long a security update may be pending
     * @param supportedUntil until when the release counts as supported, whatever its end of life
     */
    public record Updates(Optional<String> channel, int maxDays, Optional<LocalDate> supportedUntil) {}

    /**
     * The guest settings.
     *
     * @param unconfined the ids of guests that may have access to the host
     * @param firewall whether every network device must have a firewall
     * @param ipFilter whether every network device must have an IP filter
     * @param withoutFirewall the ids of guests that need neither
     * @param requireTenants whether a cluster with guests fails if the policy names no tenants
     */
    public record Guests(
            List<String> unconfined,
            boolean firewall,
            boolean ipFilter,
            List<String> withoutFirewall,
            boolean requireTenants) {
        public Guests {
            unconfined = List.copyOf(unconfined);
            withoutFirewall = List.copyOf(withoutFirewall);
        }
    }

    /**
     * The cluster settings.
     *
     * @param requireQuorum whether a cluster must be quorate
     * @param minMargin the number of votes that a cluster must be able to lose
     * @param minLinks the number of corosync links that each member must have
     * @param maxLatencyMs the maximum average latency of a corosync link, in milliseconds
     */
    public record Cluster(boolean requireQuorum, int minMargin, int minLinks, int maxLatencyMs) {}

    /**
     * The settings of ZFS and Ceph.
     *
     * @param scrubDays the maximum age of a ZFS pool's last scrub, in days
     * @param cephEncryption whether Ceph's daemons must encrypt their connections
     */
    public record Storage(int scrubDays, boolean cephEncryption) {}

    /**
     * The backup settings.
     *
     * @param to the destination of configuration backups; empty if the policy sets none
     * @param keep the number of backups to retain
     * @param recipients the encryption recipients; empty for unencrypted backups
     * @param maxHours the maximum age of the newest configuration backup, in hours
     * @param guestsDays the maximum age of a guest's newest backup, in days
     * @param guestsWithout the ids of guests that need no backup
     * @param offsite the off-site storages
     * @param keptKeys the fingerprints of backup encryption keys that have a copy stored elsewhere
     */
    public record Backup(
            Optional<BackupTarget> to,
            int keep,
            List<Recipient> recipients,
            int maxHours,
            int guestsDays,
            List<String> guestsWithout,
            List<String> offsite,
            List<String> keptKeys) {
        public Backup {
            recipients = List.copyOf(recipients);
            guestsWithout = List.copyOf(guestsWithout);
            offsite = List.copyOf(offsite);
            keptKeys = List.copyOf(keptKeys);
        }
    }

    /**
     * The access control settings.
     *
     * @param administrators the users ({@code alice@pve}), groups ({@code @admins}) and tokens that may have
     *     administrative privileges on {@code /}; {@code root@pam} always may
     * @param tokenMaxDays the maximum remaining lifetime of a token, in days
     * @param tokenWarnDays a token that expires within this many days is due for rotation
     * @param tokenRotationDays the maximum age of a token's secret, in days
     * @param secondFactor which users must have a second factor
     * @param withoutSecondFactor the exempt users, such as a break-glass user
     * @param enforcedRealms the realms that must require a second factor for all users
     * @param minRecoveryKeys the minimum number of unused recovery keys for an administrator with a second factor
     * @param rootDays the maximum number of days in the access log on which {@code root@pam} was used
     * @param maxDeniedCalls the maximum number of API calls per day that a user or token lacks the permission for
     * @param unusedDays the number of days without use after which a user or token counts as unused
     * @param reviewDays how long an approval counts as a review; 0 for no limit
     * @param requirePools whether every guest must be in a pool
     * @param requireGroups whether people must get their permissions through groups
     * @param singleAdministrator whether one person runs the cluster, and needs no personal account
     * @param createListed whether a fix creates the missing groups and users of the access list
     * @param tenants the tenants and their resources
     * @param lists the desired access configuration, by cluster
     * @param revokeInUse whether this run may remove tokens that a list marks as in use ({@code fix --revoke}); it
     *     cannot be set in a file and is not part of {@link Policies#canonical}
     */
    public record Access(
            List<String> administrators,
            int tokenMaxDays,
            int tokenWarnDays,
            int tokenRotationDays,
            SecondFactorRule secondFactor,
            List<String> withoutSecondFactor,
            List<String> enforcedRealms,
            int minRecoveryKeys,
            int rootDays,
            int maxDeniedCalls,
            int unusedDays,
            int reviewDays,
            boolean requirePools,
            boolean requireGroups,
            boolean singleAdministrator,
            boolean createListed,
            List<Tenant> tenants,
            List<AccessList> lists,
            boolean revokeInUse) {
        public Access {
            administrators = List.copyOf(administrators);
            withoutSecondFactor = List.copyOf(withoutSecondFactor);
            enforcedRealms = List.copyOf(enforcedRealms);
            tenants = List.copyOf(tenants);
            lists = List.copyOf(lists);
        }

        /** Returns the list for a cluster with one of these names, or else the list that applies to all clusters. */
        public Optional<AccessList> list(List<String> names) {
            return lists.stream()
                    .filter(list -> list.cluster().filter(names::contains).isPresent())
                    .findFirst()
                    .or(() -> lists.stream()
                            .filter(list -> list.cluster().isEmpty())
                            .findFirst());
        }

        private Access revokingInUse() {
            return new Access(
                    administrators,
                    tokenMaxDays,
                    tokenWarnDays,
                    tokenRotationDays,
                    secondFactor,
                    withoutSecondFactor,
                    enforcedRealms,
                    minRecoveryKeys,
                    rootDays,
                    maxDeniedCalls,
                    unusedDays,
                    reviewDays,
                    requirePools,
                    requireGroups,
                    singleAdministrator,
                    createListed,
                    tenants,
                    lists,
                    true);
        }
    }

    /** Returns a value as a policy file has it, for advice that proposes an entry. */
    public static String yaml(Object value) {
        return YamlWriter.line(value);
    }
}
