package holdfast.policy;

import holdfast.access.AccessList;
import holdfast.access.Tenant;
import holdfast.text.BackupTarget;
import holdfast.text.Cidr;
import holdfast.text.Recipient;
import java.util.List;
import java.util.Optional;

/**
 * What "right" means for one node: a profile with the policy file and the inventory's {@code holdfast:}
 * maps merged over it.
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
        List<Waiver> waivers) {

    public Policy {
        waivers = List.copyOf(waivers);
    }

    /** The same policy, under which this run may also remove tokens that an access list marks as in use. */
    public Policy revokingInUse() {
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
                access.revokingInUse(),
                backup,
                waivers);
    }

    /**
     * @param rootLogin the most that root may do from anywhere but cluster peers
     * @param rootLoginFromPeers what root must be able to do from the other members of its cluster
     * @param passwordAuthentication whether passwords may be used at all
     * @param maxAuthTries how many login attempts a connection may have
     * @param breakGlass users that must be able to log in by key and become root
     * @param authorizedKeys the fingerprints of keys that may open a door
     */
    public record Sshd(
            RootLogin rootLogin,
            RootLogin rootLoginFromPeers,
            boolean passwordAuthentication,
            int maxAuthTries,
            List<String> breakGlass,
            List<String> authorizedKeys) {
        public Sshd {
            authorizedKeys = List.copyOf(authorizedKeys);
            breakGlass = List.copyOf(breakGlass);
        }
    }

    /**
     * @param servers time servers that fixes write; empty leaves the node's own
     * @param maxOffsetMs how far a node may be from its time source, in milliseconds
     * @param maxSkewMs how far the members of a cluster may be apart, in milliseconds
     */
    public record Time(List<String> servers, int maxOffsetMs, int maxSkewMs) {
        public Time {
            servers = List.copyOf(servers);
        }
    }

    /**
     * @param port the API's TCP port
     * @param addresses the addresses it may listen on; empty means all addresses or the node's LISTEN_IP
     */
    public record Pveproxy(int port, List<String> addresses) {
        public Pveproxy {
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * @param enabled whether the firewall is to be on
     * @param inputPolicy what happens to packets that no rule names: {@code DROP} also accepts {@code REJECT}
     * @param adminNetworks the networks that administrators come from
     * @param publicPorts ports that anybody may reach
     */
    public record Firewall(
            boolean enabled, InputPolicy inputPolicy, List<Cidr> adminNetworks, List<Integer> publicPorts) {
        public Firewall {
            publicPorts = List.copyOf(publicPorts);
            adminNetworks = List.copyOf(adminNetworks);
        }
    }

    /**
     * @param warnDays fewer days left than this is a finding of low severity
     * @param failDays fewer days left than this is a finding of the check's own severity
     * @param requireTrusted whether the certificate on 8006 must come from another CA than the cluster's own
     * @param names names and addresses that people and programs call the API by
     * @param caFile the roots that they trust, beside those that the nodes trust
     */
    public record Certificates(int warnDays, int failDays, boolean requireTrusted, List<String> names, CaFile caFile) {
        public Certificates {
            names = List.copyOf(names);
        }
    }

    /**
     * @param rootUsers Linux users that may become root, in addition to root and the break-glass users
     * @param acceptedSudoCommands sudo commands that do not count as root access
     */
    public record Host(List<String> rootUsers, List<String> acceptedSudoCommands) {
        public Host {
            acceptedSudoCommands = List.copyOf(acceptedSudoCommands);
            rootUsers = List.copyOf(rootUsers);
        }
    }

    /** @param maxFailedLogins how many logins may fail in a day, for one user or from one address */
    public record Logging(int maxFailedLogins) {}

    /**
     * @param requireQuorum whether a cluster must be quorate
     * @param minMargin how many more votes a cluster must be able to lose
     * @param minLinks how many corosync links each member must have
     */
    public record Cluster(boolean requireQuorum, int minMargin, int minLinks) {}

    /**
     * @param to where copies of a node's configuration go; empty where the policy names no place
     * @param keep how many of them are kept there
     * @param recipients whose keys open them; empty for copies that are not encrypted
     * @param maxHours how old the newest one may be, in hours
     * @param guestsDays how old a guest's newest backup may be, in days
     * @param guestsWithout the numbers of guests that need none
     * @param offsite storages that are outside of the house
     * @param keptKeys the fingerprints of keys for backups that somebody has a copy of elsewhere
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
     * @param administrators users ({@code alice@pve}), groups ({@code @admins}) and tokens that may hold administrative
     *     rights on {@code /}; {@code root@pam} always may
     * @param tokenMaxDays how far ahead a token's expiry may lie, in days
     * @param tokenWarnDays a token that expires within so many days should be rotated now
     * @param tokenRotationDays how old a token's secret may be, in days
     * @param secondFactor who must have a second factor
     * @param withoutSecondFactor users that need none, such as a break-glass account
     * @param enforcedRealms realms that must demand a second factor of everybody
     * @param minRecoveryKeys recovery keys that an administrator with a second factor must have left
     * @param rootDays on how many days of the access log {@code root@pam} may have been used
     * @param unusedDays a user or token that nobody used for so many days counts as unused
     * @param tenants who shares the cluster, and what is theirs
     * @param lists who should have access, by cluster
     * @param revokeInUse whether this run may remove tokens that a list marks as in use: {@code fix --revoke}. No file can
     *     say so, and it is no part of what {@link Policies#canonical} tells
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
            int unusedDays,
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

        /** The list for a cluster, by one of the names that it goes by; one that names no cluster is for all. */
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
                    unusedDays,
                    tenants,
                    lists,
                    true);
        }
    }
}
