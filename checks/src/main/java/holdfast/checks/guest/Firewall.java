package holdfast.checks.guest;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.access.GuestPools;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.GuestSettings;
import holdfast.remote.probe.Probe;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks that the kernel filters every network device of every guest, where the policy requires it. */
@CheckInfo(
        id = "guest.firewall",
        since = 2,
        title = "Guests have the required firewall and IP filter",
        problem = "A guest's network device has no firewall or no IP filter",
        severity = Severity.MEDIUM,
        tags = {"guests", "firewall"},
        references = {
            "Proxmox VE Administration Guide, Firewall, VM/Container Configuration",
            "pve-firewall src/PVE/Firewall.pm, generate_tap_rules_direction"
        },
        headlines = {
            @Headline(subject = "unfiltered .* NONE", text = "A guest's network device has no firewall"),
            @Headline(subject = "unfiltered", text = "A guest's network device has no IP filter")
        })
public final class Firewall implements Check.OfNode<Firewall.Facts> {

    record Facts(GuestFilters node, GuestPools pools) {}

    @Override
    public Probe<Facts> probe(Policy policy) {
        return wanted(policy) == GuestFilters.Level.NONE
                ? Probe.both(GuestFilters.NOT_READ, GuestPools.probe(List.of()), Facts::new)
                : Probe.both(
                        GuestFilters.PROBE,
                        GuestPools.probe(policy.get(PolicyKeys.GUESTS_WITHOUT_FIREWALL)),
                        Facts::new);
    }

    private static GuestFilters.Level wanted(Policy policy) {
        return policy.get(PolicyKeys.GUESTS_IP_FILTER)
                ? GuestFilters.Level.IP_FILTER
                : policy.get(PolicyKeys.GUESTS_FIREWALL) ? GuestFilters.Level.FIREWALL : GuestFilters.Level.NONE;
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        GuestFilters node = facts.node();
        GuestFilters.Level wanted = wanted(policy);
        if (wanted == GuestFilters.Level.NONE) {
            return Verdict.notConfigured("not required: set guests.firewall or guests.ip_filter in the policy");
        }
        Faults faults = new Faults();
        Set<String> exempted = new LinkedHashSet<>();
        List<String> filtered = new ArrayList<>();
        for (GuestSettings guest : node.guests()) {
            Optional<String> exemption =
                    facts.pools().exemption(policy.get(PolicyKeys.GUESTS_WITHOUT_FIREWALL), guest.id());
            for (GuestSettings.Nic nic : guest.template() ? List.<GuestSettings.Nic>of() : guest.nics()) {
                GuestFilters.Level level = node.level(guest, nic);
                if (level.compareTo(wanted) >= 0) {
                    filtered.add(nic.name() + " of " + guest.name());
                } else if (exemption.isPresent()) {
                    exempted.add(exemption.get());
                } else {
                    faults.add(
                            FaultId.of("unfiltered", guest.name(), nic.name(), level),
                            "%s of %s has no %s"
                                    .formatted(
                                            nic.name(),
                                            guest.name(),
                                            level == GuestFilters.Level.NONE ? "firewall" : "IP filter"),
                            node.advice(guest, nic, wanted));
                }
            }
        }
        String filter = wanted == GuestFilters.Level.FIREWALL ? "a firewall" : "a firewall and an IP filter";
        Verdict otherwise = (filtered.isEmpty()
                        ? Verdict.pass("no guest on this node has a network device that needs a firewall")
                                .withReason(SkipReason.NOTHING_TO_EXAMINE)
                        : Verdict.pass("%s with %s", Plural.count(filtered.size(), "network device"), filter))
                .evidence("devices with " + filter, filtered, "qm config ID; pct config ID; /etc/pve/firewall/ID.fw");
        return faults.failure(filter + " on every network device")
                .orElse(otherwise.exempting(PolicyKeys.GUESTS_WITHOUT_FIREWALL, exempted));
    }
}
