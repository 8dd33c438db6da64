package holdfast.checks.firewall;

import holdfast.base.text.Clean;
import holdfast.model.netfilter.FirewallPreview;
import holdfast.model.netfilter.IncomingPaths;
import holdfast.model.proxmox.MemberAddresses;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Compares the node's traffic before and after the planned firewall. Each path keeps working, is named as ending, or
 * refuses the fix.
 *
 * @param steps the fix without the results of the comparison
 * @param access the clients and the files after the fix
 * @param startsGuests whether the guests' own firewalls start to filter
 */
record TrafficComparison(
        Remedy.Steps steps, RequiredAccess access, ReachModel reach, boolean startsGuests, MemberAddresses members)
        implements Function<List<String>, Remedy> {

    private static final String MANUALLY =
            "check that 'pve-firewall compile' and 'iptables-save' work on that node, or enable the firewall manually, as the page of firewall.enabled describes";

    /** Returns the fix with the query that completes it. */
    Remedy.Steps planned(FirewallPreview.Edited cluster, FirewallPreview.Edited host) {
        return steps.given(new Change.Precondition(
                Change.Precondition.Kind.UNUSED,
                FirewallPreview.query(cluster, host),
                "the firewall may block traffic of " + access.node(),
                MANUALLY,
                Optional.of(this)));
    }

    @Override
    public Remedy apply(List<String> output) {
        Sections sections = Sections.parse(String.join("\n", output));
        try {
            return switch (FirewallPreview.of(sections, access.nftables())) {
                case Reading.Unknown<FirewallPreview>(var why) -> unknown(why);
                case Reading.Known<FirewallPreview>(var preview) -> compare(preview, sections);
            };
        } catch (Refusal refusal) {
            return refusal.refused();
        } catch (IllegalArgumentException e) {
            return unknown(String.valueOf(e.getMessage()));
        }
    }

    private Remedy compare(FirewallPreview preview, Sections sections) throws Refusal {
        if (!preview.filter().unrecognized().isEmpty()) {
            return unknown(
                    "unrecognized input: " + preview.filter().unrecognized().getFirst());
        }
        IncomingPaths paths = new IncomingPaths(preview);
        TrafficFindings findings = new TrafficFindings();
        NodeTraffic node = new NodeTraffic(access, reach, preview.filter(), paths, findings);
        node.compare(sections.required("protocols"));
        node.otherNetworks(members);
        for (RequiredPath path : RequiredPath.all(preview.filter())) {
            path.verify(paths, access.node(), findings);
        }
        new GuestTraffic(access, preview, findings).compare(sections, startsGuests);
        if (preview.isExhausted()) {
            return unknown("there are more rules than can be evaluated");
        }
        // After the test above, because observed traffic must not refuse the fix.
        node.observed(new ObservedTraffic(access, sections, findings));
        return findings.addTo(steps);
    }

    private Remedy unknown(String why) {
        return Remedy.refused(
                "the traffic that the firewall would end on %s could not be determined: %s"
                        .formatted(access.node(), Clean.line(why, 300)),
                MANUALLY);
    }
}
