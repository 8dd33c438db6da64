package holdfast.checks.firewall;

import holdfast.model.netfilter.ProxmoxChains;
import holdfast.model.policy.InputPolicy;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds out why a node's firewall does not filter, for the check {@link Enabled}. */
final class FirewallFaults {

    private FirewallFaults() {}

    /** Returns all faults as one. The state of the kernel is examined only if the files enable the firewall. */
    static Optional<FirewallFault> find(Enabled.Facts facts, InputPolicy required) {
        Optional<FirewallFault> notFiltering =
                disabled(facts).or(() -> both(notLoaded(facts), inputPolicy(facts, required)));
        return both(rejected(facts), notFiltering);
    }

    private static Optional<FirewallFault> rejected(Enabled.Facts facts) {
        return facts.rejection()
                .map(error -> facts.usesNftables()
                        ? new FirewallFault.RejectedByProxmoxFirewall(error, facts.nftables())
                        : new FirewallFault.RejectedByPveFirewall(error));
    }

    private static Optional<FirewallFault> disabled(Enabled.Facts facts) {
        if (facts.enable() > 1) {
            return Optional.of(new FirewallFault.Trial(facts.enable(), facts.trialSecondsLeft()));
        }
        if (facts.enable() == 0) {
            return Optional.of(new FirewallFault.DatacenterDisabled(facts.cluster()));
        }
        return facts.isHostDisabled() ? Optional.of(new FirewallFault.NodeDisabled()) : Optional.empty();
    }

    private static Optional<FirewallFault> notLoaded(Enabled.Facts facts) {
        if (facts.usesNftables()) {
            return inNftables(facts);
        }
        if (!facts.isPveFirewallActive()) {
            return Optional.of(new FirewallFault.ServiceInactive("pve-firewall", facts.pveFirewall(), facts.ipv4()));
        }
        return both(inIptables("IPv4", facts.ipv4()), facts.ipv6().flatMap(ipv6 -> inIptables("IPv6", ipv6)));
    }

    private static Optional<FirewallFault> inNftables(Enabled.Facts facts) {
        if (!facts.isProxmoxFirewallActive()) {
            return Optional.of(
                    new FirewallFault.ServiceInactive("proxmox-firewall", facts.proxmoxFirewall(), facts.nftables()));
        }
        if (facts.nftables() instanceof Reading.Unknown(var why)) {
            return Optional.of(new FirewallFault.UnreadableRules("nftables", why));
        }
        ProxmoxChains table = facts.nftables().orThrow();
        if (!table.hooked()) {
            return Optional.of(new FirewallFault.TableMissing());
        }
        if (!table.hostChain()) {
            return Optional.of(new FirewallFault.NftablesRulesMissing());
        }
        return table.open().stream()
                .<FirewallFault>map(rule -> new FirewallFault.AcceptAllRule("nftables", rule))
                .reduce(FirewallFault.Both::new);
    }

    private static Optional<FirewallFault> inIptables(String family, Reading<ProxmoxChains> reading) {
        if (reading instanceof Reading.Unknown(var why)) {
            return Optional.of(new FirewallFault.UnreadableRules(family, why));
        }
        ProxmoxChains kernel = reading.orThrow();
        List<FirewallFault> faults = new ArrayList<>();
        if (kernel.hooked()) {
            kernel.bypass().forEach(rule -> faults.add(new FirewallFault.BypassRule(family, rule)));
        }
        if (!kernel.hooked() || !kernel.hostChain()) {
            faults.add(new FirewallFault.IptablesRulesMissing(family, kernel));
        }
        kernel.open().forEach(rule -> faults.add(new FirewallFault.AcceptAllRule(family, rule)));
        return faults.stream().reduce(FirewallFault.Both::new);
    }

    private static Optional<FirewallFault> inputPolicy(Enabled.Facts facts, InputPolicy required) {
        InputPolicy effective = facts.inputPolicy();
        for (Reading<ProxmoxChains> reading : facts.kernel()) {
            Optional<InputPolicy> loaded = reading.toOptional().flatMap(ProxmoxChains::policy);
            if (loaded.isEmpty()) {
                String chain = facts.usesNftables() ? "cluster-in" : "PVEFW-HOST-IN";
                return Optional.of(new FirewallFault.UnknownInputPolicy(chain));
            }
            if (loaded.get() == InputPolicy.ACCEPT) {
                effective = InputPolicy.ACCEPT;
            }
        }
        return Enabled.isWeaker(effective, required)
                ? Optional.of(new FirewallFault.WeakInputPolicy(effective, required))
                : Optional.empty();
    }

    private static Optional<FirewallFault> both(Optional<FirewallFault> first, Optional<FirewallFault> further) {
        return Stream.concat(first.stream(), further.stream()).reduce(FirewallFault.Both::new);
    }
}
