package holdfast.model.proxmox;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The addresses of a cluster's members in any network. No file of the cluster has them, so each member reports its own.
 *
 * @param read the members that this run has read, including the evaluated node
 */
public record MemberAddresses(List<Member> read) {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_NAME_LENGTH = 64;

    public static final MemberAddresses NONE = new MemberAddresses(List.of());

    private static final String ADDRESS = "[0-9a-fA-F.:]+(/\\d{1,3})?";

    private static final Probe<Sections> OWN = Probe.command(
                    "network.addresses",
                    Perl.command(PerlScript.beside(MemberAddresses.class, "member-addresses.pl")),
                    Duration.ofSeconds(10),
                    output -> Sections.parse(output.stdout()).finished())
            .withSources("Each member's addresses: `ip addr` and `/etc/network/interfaces`");

    public static final Probe<List<Member>> PROBE = new Probe.Members<>(Probe.both(
            Membership.PROBE,
            OWN,
            (membership, own) -> new Member(membership, addresses(own, "configured"), addresses(own, "present"))));

    /**
     * One member.
     *
     * @param configured the addresses in /etc/network/interfaces
     * @param present the primary addresses in the kernel, those of the widest subnet first
     */
    public record Member(Membership membership, List<Cidr> configured, List<Cidr> present) {

        /**
         * Omits floating addresses, which are not configured. If DHCP or a routing daemon assigns the member's own, it is
         * the first.
         */
        Stream<Cidr> within(Cidr network) {
            return configured.stream().anyMatch(network::covers)
                    ? configured.stream().filter(network::covers)
                    : present.stream().filter(network::covers).limit(1);
        }
    }

    public MemberAddresses {
        read = read.stream()
                .sorted(Comparator.comparing(member -> member.membership().nodeName()))
                .toList();
    }

    private static List<Cidr> addresses(Sections sections, String name) {
        return sections.lines(name, ADDRESS).stream()
                .map(address -> (address + "/128").split("/"))
                .sorted(Comparator.comparingInt(parts -> Integer.parseInt(parts[1])))
                .flatMap(parts -> Cidr.parse(parts[0]).stream())
                .toList();
    }

    /** Returns the addresses of the members that were read. */
    public List<Cidr> within(List<Cidr> networks) {
        return networks.stream()
                .flatMap(network -> read.stream().flatMap(member -> member.within(network)))
                .distinct()
                .toList();
    }

    /** Returns the members other than the one that has one of these addresses. */
    public MemberAddresses without(List<Cidr> own) {
        return new MemberAddresses(read.stream()
                .filter(member -> own.stream().flatMap(member::within).findAny().isEmpty())
                .toList());
    }

    /** Names the members whose addresses were not read, if there are any. */
    public Optional<String> unread() {
        if (read.isEmpty()) {
            return Optional.of("the members");
        }
        List<String> known =
                read.stream().map(member -> member.membership().nodeName()).toList();
        return Optional.of(read.stream()
                        .flatMap(member -> member.membership().memberNames().stream())
                        .distinct()
                        .filter(name -> !known.contains(name))
                        .map(name -> Clean.line(name, SAVED_PLAN_NAME_LENGTH))
                        .toList())
                .filter(names -> !names.isEmpty())
                .map(names -> Plural.list(names, 5));
    }

    /** Whether a member's main address is unknown too: pmxcfs has none for a member that has been down since it started. */
    public boolean lacksMainAddress() {
        return read.stream()
                .flatMap(member -> member.membership().members().stream())
                .flatMap(members -> members.nodes().values().stream())
                .anyMatch(node -> node.ip().isEmpty());
    }
}
