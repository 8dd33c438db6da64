package holdfast.checks.network;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node's addresses and bonds.
 *
 * @param networks the configured networks by purpose, such as {@code migration} or {@code ceph-public}
 */
record Devices(List<Address> addresses, List<Bond> bonds, Reading<Map<String, List<Cidr>>> networks) {

    /**
     * An address of the node.
     *
     * @param devices the device that has it, and then those below that one
     */
    record Address(Cidr address, int mtu, List<String> devices) {}

    /**
     * A bond of the kernel or of Open vSwitch.
     *
     * @param configured how many members {@code /etc/network/interfaces} names
     * @param mode the kernel's name, {@code 802.3ad/slow} for the slow LACP rate, {@code ovs}, or {@code missing} if the bond does not exist
     * @param members the state of each present member: {@code up}, {@code down} or {@code unaggregated}
     */
    record Bond(String name, int configured, String mode, SortedMap<String, String> members) {

        int expected() {
            return Math.max(configured, members.size());
        }

        int working() {
            return Collections.frequency(members.values(), "up");
        }
    }

    private record AddressRow(
            String address,
            @FieldSyntax("\\d{1,6}") int mtu,
            @FieldSyntax("\\S+(?: \\S+)*+") List<String> devices) {}

    private record BondRow(
            String name,
            @FieldSyntax("\\d{1,4}") int configured,

            @FieldSyntax("balance-(?:rr|xor|tlb|alb)|active-backup|broadcast|802\\.3ad(?:/slow)?|ovs|missing")
            String mode,

            @FieldSyntax("(?:[^\\s=]+=(?:up|down|unaggregated)(?: |$))*+")
            List<String> members) {}

    private record NetworkRow(
            @FieldSyntax("migration|replication|ceph-public|ceph-cluster")
            String purpose,

            @FieldSyntax("\\S+") String network) {}

    static final Probe<Devices> PROBE = Probe.command(
                    "network.devices",
                    Perl.command(PerlScript.beside(Devices.class, "devices.pl")),
                    Duration.ofSeconds(10),
                    output -> parse(output.stdout()))
            .withSources("Interfaces: `/sys/class/net`, `ip addr`, `ovs-appctl`, `/etc/network/interfaces`, and"
                    + " the networks in `datacenter.cfg` and `ceph.conf`");

    static Devices parse(String text) {
        Sections sections = Sections.parse(text).finished();
        return new Devices(
                rows(sections.required("addresses"), AddressRow.class)
                        .map(Devices::address)
                        .toList(),
                rows(sections.required("bonds"), BondRow.class)
                        .map(Devices::bond)
                        .toList(),
                sections.text("networks")
                        .map(lines -> rows(lines, NetworkRow.class)
                                .collect(Collectors.groupingBy(
                                        NetworkRow::purpose,
                                        Collectors.mapping(Devices::network, Collectors.toList())))));
    }

    private static <T extends Record> Stream<T> rows(String text, Class<T> type) {
        return text.lines().map(line -> RowFormat.words(type).parse(line).orElseThrow(() -> unrecognized(line)));
    }

    private static IllegalArgumentException unrecognized(String text) {
        return new IllegalArgumentException("'%s' is not recognized".formatted(Clean.line(text, TextSize.NAME)));
    }

    private static Address address(AddressRow row) {
        return new Address(
                Cidr.parse(row.address()).orElseThrow(() -> unrecognized(row.address())), row.mtu(), row.devices());
    }

    private static Cidr network(NetworkRow row) {
        return Cidr.enclosing(row.network()).orElseThrow(() -> unrecognized(row.network()));
    }

    private static Bond bond(BondRow row) {
        SortedMap<String, String> members = new TreeMap<>();
        row.members().stream().map(member -> member.split("=", 2)).forEach(member -> members.put(member[0], member[1]));
        return new Bond(row.name(), row.configured(), row.mode(), members);
    }

    /** Returns the entry of one of the node's own addresses. */
    Reading<Address> find(String address) {
        return addresses.stream()
                .filter(one -> Cidr.parse(address).equals(Optional.of(one.address())))
                .findFirst()
                .map(Reading::known)
                .orElseGet(() -> Reading.unknown("no interface has the address %s", address));
    }
}
