package holdfast.checks.guest;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.Tenant;
import holdfast.model.access.UserConfig;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.GuestSettings;
import holdfast.remote.probe.Probe;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Checks that tenants' guests share no network without a firewall, and stay within the tenants' limits. */
@CheckInfo(
        id = "guest.tenant-separation",
        since = 2,
        title = "Tenants' guests are separated and within their limits",
        problem = "Tenants are not defined, share a network without a firewall, or exceed their limits",
        severity = Severity.HIGH,
        tags = {"guests", "tenants"},
        references = {"Proxmox VE Administration Guide, Network Configuration, VLAN 802.1Q", "policy access.tenants"},
        headlines = {
            @Headline(subject = "shared-network", text = "Tenants share a network without a firewall"),
            @Headline(subject = "limit|unlimited-cores", text = "A tenant exceeds its limits"),
            @Headline(subject = "no-tenants", text = "The policy defines no tenants")
        })
public final class TenantSeparation implements Check.OfCluster<TenantSeparation.Facts> {

    /**
     * What one member reports.
     *
     * @param all the guests of the entire cluster
     */
    record Facts(List<Guest> all, UserConfig users, GuestFilters own) {}

    private record Owned(Tenant tenant, GuestSettings guest, GuestFilters node) {}

    private record Port(Owned owner, GuestSettings.Nic nic, Segment segment) {}

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                AccessFiles.PROBE,
                policy.get(PolicyKeys.ACCESS_TENANTS).isEmpty() ? GuestFilters.NOT_READ : GuestFilters.PROBE,
                (files, own) -> new Facts(files.guests().orThrow(), files.config(), own));
    }

    @Override
    public boolean appliesToStandalone() {
        return true;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        List<Tenant> tenants = policy.get(PolicyKeys.ACCESS_TENANTS);
        if (tenants.isEmpty() && !policy.get(PolicyKeys.GUESTS_REQUIRE_TENANTS)) {
            return Verdict.notConfigured("not required: define access.tenants in the policy");
        }
        SequencedMap<String, Facts> read = Member.known(members);
        if (read.isEmpty()) {
            return Member.unread(members).orElseThrow();
        }
        Facts first = read.firstEntry().getValue();
        if (first.all().isEmpty()) {
            return Verdict.nothingToExamine("there are no guests");
        }
        Faults faults = new Faults();
        if (tenants.isEmpty()) {
            faults.add(
                    FaultId.of("no-tenants"),
                    "the policy does not say which guests belong to which tenant",
                    "define access.tenants in the policy, or set guests.require_tenants to false if all guests belong to one party");
        }
        List<Owned> owned = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (Facts member : read.values()) {
            for (GuestSettings guest : member.own().guests()) {
                if (seen.add(guest.name())) {
                    tenants.stream()
                            .filter(tenant -> tenant.owns(Integer.parseInt(guest.id()), first.users()))
                            .forEach(tenant -> owned.add(new Owned(tenant, guest, member.own())));
                }
            }
        }
        sharedNetworks(owned, faults);
        tenants.forEach(tenant -> limits(
                tenant,
                owned.stream()
                        .filter(one -> one.tenant().equals(tenant))
                        .map(Owned::guest)
                        .toList(),
                faults));
        List<String> unseen = first.all().stream()
                .filter(guest -> !seen.contains(guest.serviceId()))
                .filter(guest -> tenants.stream().anyMatch(tenant -> tenant.owns(guest.id(), first.users())))
                .map(Guest::serviceId)
                .toList();
        return faults.failure("a separate network or a firewall for each tenant's guests, within the tenant's limits")
                .orElseGet(() -> {
                    if (!unseen.isEmpty()) {
                        return Verdict.unknown(
                                "these guests are on members that were not read: %s", Plural.list(unseen, 6));
                    }
                    return owned.isEmpty()
                            ? Verdict.nothingToExamine("none of the policy's tenants has guests in this cluster")
                            : Verdict.pass(
                                            "%s of tenants: separated and within the limits",
                                            Plural.count(owned.size(), "guest"))
                                    .evidence(
                                            "networks",
                                            owned.stream()
                                                    .flatMap(one -> one.guest().nics().stream()
                                                            .map(nic -> "%s of %s on %s%s"
                                                                    .formatted(
                                                                            one.guest()
                                                                                    .name(),
                                                                            one.tenant()
                                                                                    .name(),
                                                                            nic.option("bridge")
                                                                                    .orElse("no bridge"),
                                                                            nic.option("tag")
                                                                                    .map(" tag "::concat)
                                                                                    .orElse(""))))
                                                    .toList(),
                                            "qm config ID; pct config ID");
                });
    }

    private static void sharedNetworks(List<Owned> owned, Faults faults) {
        List<Port> ports = new ArrayList<>();
        // For each bridge, the VLANs of each tenant.
        Map<String, Map<String, BitSet>> used = new HashMap<>();
        for (Owned one : owned) {
            for (GuestSettings.Nic nic : one.guest().template()
                    ? List.<GuestSettings.Nic>of()
                    : one.guest().nics()) {
                Segment.of(nic).ifPresent(segment -> {
                    ports.add(new Port(one, nic, segment));
                    used.computeIfAbsent(segment.bridge(), bridge -> new TreeMap<>())
                            .computeIfAbsent(one.tenant().name(), name -> new BitSet())
                            .or(segment.vlans());
                });
            }
        }
        for (Port port : ports) {
            Owned owner = port.owner();
            if (owner.node().level(owner.guest(), port.nic()) != GuestFilters.Level.NONE) {
                continue;
            }
            used.getOrDefault(port.segment().bridge(), Map.of())
                    .forEach(
                            (other, vlans) -> port.segment()
                                    .shared(vlans)
                                    .filter(network ->
                                            !other.equals(owner.tenant().name()))
                                    .ifPresent(
                                            network -> faults.add(
                                                    FaultId.of(
                                                            "shared-network",
                                                            owner.guest().name(),
                                                            port.nic().name(),
                                                            other),
                                                    "%s of %s (%s) shares %s with %s and has no firewall"
                                                            .formatted(
                                                                    port.nic().name(),
                                                                    owner.guest()
                                                                            .name(),
                                                                    owner.tenant()
                                                                            .name(),
                                                                    network,
                                                                    other),
                                                    "give each tenant its own VLAN tag or SDN network, or enable the guests' firewalls")));
        }
    }

    private static void limits(Tenant tenant, List<GuestSettings> guests, Faults faults) {
        List<GuestSettings> runnable =
                guests.stream().filter(guest -> !guest.template()).toList();
        Tenant.Limits limits = tenant.limits();
        String advice = "reduce the tenant's guests, or raise its limit under access.tenants in the policy";
        BiConsumer<String, String> exceeded = (resource, text) ->
                faults.add(FaultId.of("limit", tenant.name(), resource), tenant.name() + " " + text, advice);
        long memory = Math.ceilDiv(
                runnable.stream().mapToLong(GuestSettings::memoryMib).sum(), 1024);
        long disk =
                Math.ceilDiv(guests.stream().mapToLong(GuestSettings::diskMib).sum(), 1024);
        long cores = runnable.stream().mapToLong(GuestSettings::cores).sum();
        limits.memoryGib()
                .filter(limit -> memory > limit)
                .ifPresent(limit ->
                        exceeded.accept("memory", "has %d GiB of memory (limit: %d)".formatted(memory, limit)));
        limits.diskGib()
                .filter(limit -> disk > limit)
                .ifPresent(limit -> exceeded.accept("disk", "has %d GiB of disks (limit: %d)".formatted(disk, limit)));
        limits.cores()
                .filter(limit -> cores > limit)
                .ifPresent(
                        limit -> exceeded.accept("cores", "has %d virtual CPUs (limit: %d)".formatted(cores, limit)));
        runnable.stream()
                .filter(guest -> guest.cores() == 0 && limits.cores().isPresent())
                .forEach(guest -> faults.add(
                        FaultId.of("unlimited-cores", guest.name()),
                        "%s (%s) can use all cores of its node".formatted(guest.name(), tenant.name()),
                        "set the container's number of cores under Resources"));
    }
}
