package holdfast.checks.firewall;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.checks.firewall.FirewallObstacles.Harm;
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
import java.util.stream.Stream;

/**
 * Compares the node's traffic before and after the planned firewall. Each path keeps working, is named as ending, or
 * refuses the fix.
 *
 * @param steps the fix without the results of the comparison
 * @param access the clients and the files after the fix
 * @param reach the firewall with the rules of the operator and of the policy alone
 * @param earlier the reasons against the fix that are known already
 * @param startsGuests whether the guests' own firewalls start to filter
 */
record TrafficComparison(
        Remedy.Steps steps,
        RequiredAccess access,
        ReachModel reach,
        boolean startsGuests,
        MemberAddresses members,
        FirewallObstacles earlier)
        implements Function<List<String>, Remedy> {

    private static final String MANUALLY =
            "check that 'pve-firewall compile' and 'iptables-save' work on that node, or enable the firewall manually, as the page of firewall.enabled describes";

    /** Returns the fix with the query that completes it. */
    Remedy.Steps planned(FirewallPreview.Edited cluster, FirewallPreview.Edited host) {
        StringBuilder script = new StringBuilder(Sections.SHELL);
        sideEffects().forEach(query -> script.append(section(query.why(), query.command())));
        script.append(section(PossibleClients.SECTION, KnownClient.QUERY));
        script.append("(%s) && %s".formatted(Tunnels.QUERY, FirewallPreview.query(cluster, host)));
        String why = "the firewall may block traffic of " + access.node();
        return steps.given(new Change.Precondition(
                Change.Precondition.Kind.UNUSED, script.toString(), why, MANUALLY, Optional.of(this)));
    }

    private static String section(String name, String command) {
        return "section %s sh -c %s\n".formatted(Shell.quote(name), Shell.quote(command));
    }

    /** These queries would run only after the comparison, so their reasons would need a further round. */
    private List<Change.Precondition> sideEffects() {
        return steps.changes().stream()
                .flatMap(change -> change instanceof Change.Precondition query ? Stream.of(query) : Stream.empty())
                .filter(query -> query.kind() == Change.Precondition.Kind.UNUSED)
                .toList();
    }

    @Override
    public Remedy apply(List<String> output) {
        Sections sections = Sections.parse(String.join("\n", output));
        try {
            return switch (FirewallPreview.of(sections, access.nftables())) {
                case Reading.Unknown(var why) -> unknown(why);
                case Reading.Known(var preview) -> compare(preview, sections);
            };
        } catch (FirewallRefusal refusal) {
            return refused(refusal);
        } catch (IllegalArgumentException e) {
            return unknown(String.valueOf(e.getMessage()));
        }
    }

    private Remedy compare(FirewallPreview preview, Sections sections) throws FirewallRefusal {
        if (!preview.filter().unrecognized().isEmpty()) {
            return unknown(
                    "unrecognized input: " + preview.filter().unrecognized().getFirst());
        }
        IncomingPaths paths = new IncomingPaths(preview);
        TrafficFindings findings = new TrafficFindings(access);
        findings.obstacles().addAll(earlier);
        for (Change.Precondition query : sideEffects()) {
            List<String> users = sections.text(query.why()).orElse("").lines().toList();
            if (!users.isEmpty()) {
                findings.refuse(Change.Precondition.naming(query.why(), users), List.of(query.instead()));
            }
        }
        NodeTraffic node = new NodeTraffic(access, reach, preview.filter(), paths, findings);
        LossText.Sentence standard = node.compare(
                sections, new Tunnels(access, reach, Tunnels.Routes.of(preview.filter()), findings.obstacles()));
        node.reportOtherMemberNetworks(members);
        for (RequiredPath path : RequiredPath.all(preview.filter())) {
            path.verify(paths, access.node(), findings);
        }
        new GuestTraffic(access, preview, findings).compare(sections, startsGuests);
        if (preview.isExhausted()) {
            return unknown("there are more rules than can be evaluated");
        }
        // After the test above, because observed traffic must not refuse the fix.
        node.reportObserved(new ObservedTraffic(access, sections, findings));
        findings.addLoss(standard.text(), standard.identity());
        return findings.addTo(steps);
    }

    private Remedy unknown(String why) {
        return refused(new FirewallRefusal(
                "the traffic that the firewall would end on %s could not be determined: %s"
                        .formatted(access.node(), Clean.line(why, TextSize.VALUE)),
                MANUALLY));
    }

    private Remedy refused(FirewallRefusal last) {
        FirewallObstacles all = new FirewallObstacles(access);
        all.addAll(earlier);
        all.add(Harm.LOCKOUT, last);
        return all.refusal();
    }
}
