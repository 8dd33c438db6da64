package holdfast.checks.firewall;

import holdfast.audit.check.FaultId;
import holdfast.base.text.Cidr;

/** A required client that the firewall blocks: a fault of the check {@link AdminNetworks}. */
sealed interface BlockedClient {

    FaultId id();

    /** Completes the sentence "the firewall blocks". */
    String text();

    /** An admin network of the policy. */
    record AdminNetwork(Cidr network) implements BlockedClient {
        @Override
        public FaultId id() {
            return FaultId.of("blocked-network", network.shortest());
        }

        @Override
        public String text() {
            return "SSH from %s, which firewall.admin_networks lists".formatted(network.shortest());
        }
    }

    /** A private service, or the source of a login, that the policy approves. */
    record ApprovedService(Opening opening) implements BlockedClient {
        @Override
        public FaultId id() {
            return FaultId.of("blocked-service", opening);
        }

        @Override
        public String text() {
            return opening + ", which the policy approves";
        }
    }

    /** The members in a migration or replication network. */
    record ClusterNetwork(Cidr network) implements BlockedClient {
        @Override
        public FaultId id() {
            return FaultId.of("blocked-members", network.shortest());
        }

        @Override
        public String text() {
            return "SSH from the members in %s, which breaks migration or replication".formatted(network.shortest());
        }
    }

    /** A member that is not in the IP set 'management'. */
    record Member(Cidr address) implements BlockedClient {
        @Override
        public FaultId id() {
            return FaultId.of("blocked-member", address.shortest());
        }

        @Override
        public String text() {
            return "SSH and the API from the member at " + address.shortest();
        }
    }

    /** A service that some members have a rule for, but not this one. */
    record MemberService(Opening opening) implements BlockedClient {
        @Override
        public FaultId id() {
            return FaultId.of("blocked-member-service", opening);
        }

        @Override
        public String text() {
            return opening + ", which the other members may use";
        }
    }

    /** A client without a rule for a port of sshd other than 22. */
    record SshPort(Opening opening) implements BlockedClient {
        @Override
        public FaultId id() {
            return FaultId.of("blocked-ssh-port", opening);
        }

        @Override
        public String text() {
            return "SSH on " + opening;
        }
    }

    /** A client without a rule for ping. */
    record Ping(Cidr source) implements BlockedClient {
        @Override
        public FaultId id() {
            return FaultId.of("blocked-ping", source.shortest());
        }

        @Override
        public String text() {
            return "ping from " + source.shortest();
        }
    }
}
