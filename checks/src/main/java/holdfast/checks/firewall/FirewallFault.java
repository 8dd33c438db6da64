package holdfast.checks.firewall;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.netfilter.ProxmoxChains;
import holdfast.model.policy.InputPolicy;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A reason why a node's firewall does not filter, or is not known to. {@link FirewallFaults} finds them. */
sealed interface FirewallFault {

    /** Returns the failure with this evidence, or the unknown result. */
    Verdict verdict(List<String> evidence);

    /** The result shows only the first fault. It also records the further one, so that a waiver does not cover that. */
    record Both(FirewallFault first, FirewallFault further) implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            return FaultId.withFurther(first.verdict(evidence), further.verdict(evidence));
        }
    }

    /** The iptables back end rejects the firewall's files. */
    record RejectedByPveFirewall(String error) implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            return fail(
                            "pve-firewall cannot load its rules, so edits have no effect and a reboot removes all rules: %s",
                            error)
                    .comparedOn("configuration-rejected")
                    .expected("no error in journalctl -u pve-firewall")
                    .actual(error)
                    .evidence(evidence);
        }
    }

    /** The nftables back end rejects the firewall's files. */
    record RejectedByProxmoxFirewall(String error, Reading<ProxmoxChains> kernel) implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            return fail("proxmox-firewall rejects its configuration, so %s: %s", consequence(), error)
                    .comparedOn("configuration-rejected")
                    .expected("no error in journalctl -u proxmox-firewall")
                    .actual(error)
                    .evidence(evidence);
        }

        private String consequence() {
            return kernel.matches(chains -> !chains.hostChain())
                    ? "no rules are loaded"
                    : "edits have no effect and a restart or reboot removes all rules";
        }
    }

    /**
     * The option {@code enable} has the start time of a trial.
     *
     * @param secondsLeft zero or negative if the trial has ended
     */
    record Trial(long start, long secondsLeft) implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            String seconds = Plural.count(Math.abs(secondsLeft), "second");
            Verdict.Fail failure = secondsLeft > 0
                    ? fail("the firewall is enabled only for a trial, which ends in %s", seconds)
                            .comparedOn("trial-running")
                    : fail("the firewall is disabled: its trial ended %s ago", seconds)
                            .comparedOn("trial-ended");
            return failure.expected("enable: 1 in cluster.fw")
                    .actual("enable: " + start)
                    .evidence(evidence);
        }
    }

    /** The file cluster.fw is missing, or does not enable the firewall. */
    record DatacenterDisabled(Optional<FirewallFile> cluster) implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            return fail("the firewall is disabled for the datacenter: %s", cause())
                    .comparedOn("datacenter-disabled")
                    .expected("enable: 1 in cluster.fw")
                    .actual(cluster.isEmpty() ? "no cluster.fw" : "disabled")
                    .evidence(evidence);
        }

        private String cause() {
            if (cluster.isEmpty()) {
                return "cluster.fw does not exist";
            }
            return cluster.get().ignored().stream()
                    .filter(line -> line.toLowerCase(Locale.ROOT).contains("enable"))
                    .findFirst()
                    .map("Proxmox VE ignores an invalid value in cluster.fw (%s): use 0 or 1"::formatted)
                    .orElse("cluster.fw does not set enable: 1");
        }
    }

    /** The file host.fw disables the firewall. */
    record NodeDisabled() implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            return fail("the firewall is disabled on this node: host.fw sets enable: 0")
                    .comparedOn("node-disabled")
                    .expected("enable: 1, or no such line in host.fw")
                    .actual("enable: 0")
                    .evidence(evidence);
        }
    }

    /** The daemon of the back end is not running. */
    record ServiceInactive(String unit, String state, Reading<ProxmoxChains> kernel) implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            String shownState = state.isEmpty() ? "missing" : state;
            return fail("the firewall is enabled, but %s is %s, so %s", unit, shownState, consequence())
                    .comparedOn("service-inactive", unit)
                    .expected(unit + " active")
                    .actual(state)
                    .evidence(evidence);
        }

        private String consequence() {
            return kernel.matches(chains -> !chains.hooked() || !chains.hostChain())
                    ? "no rules are active"
                    : "its rules are no longer updated";
        }
    }

    /** The kernel lacks the nftables table. */
    record TableMissing() implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            return fail("the firewall is enabled, but the nftables table inet proxmox-firewall is not loaded")
                    .comparedOn("table-missing")
                    .expected("the table is loaded in the kernel")
                    .actual("no such table")
                    .evidence(evidence);
        }
    }

    /** The nftables table lacks the datacenter's rules. */
    record NftablesRulesMissing() implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            return fail("the firewall is enabled, but its nftables rules are not loaded (cluster-in is empty)")
                    .comparedOn("rules-not-loaded", "nftables")
                    .expected("rules in the chain cluster-in")
                    .actual("missing")
                    .evidence(evidence);
        }
    }

    /** The packets of an address family do not reach the host's iptables rules. */
    record IptablesRulesMissing(String family, ProxmoxChains kernel) implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            String cause = kernel.hooked() ? "PVEFW-HOST-IN is not reached" : "INPUT does not jump to PVEFW-INPUT";
            return fail("the firewall is enabled, but its %s rules are not loaded (%s)", family, cause)
                    .comparedOn("rules-not-loaded", family)
                    .expected("PVEFW-INPUT and PVEFW-HOST-IN in the kernel")
                    .actual("missing")
                    .evidence(evidence);
        }
    }

    /** Another program's rule accepts traffic before the firewall sees it. */
    record BypassRule(String family, String rule) implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            return fail("a rule before the Proxmox VE chains accepts traffic from any address (%s): %s", family, rule)
                    .comparedOn("bypass-rule", family, rule)
                    .expected("INPUT begins with PVEFW-INPUT")
                    .actual(rule)
                    .evidence(evidence);
        }
    }

    /** One of the firewall's own rules accepts all traffic. */
    record AcceptAllRule(String family, String rule) implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            String shownRule = rule.equals("accept") ? "IN ACCEPT in host.fw or cluster.fw" : rule;
            return fail("a firewall rule opens every port to any address (%s): %s", family, shownRule)
                    .comparedOn("accept-all-rule", family, rule)
                    .expected("rules that specify a source or a port")
                    .actual(rule)
                    .evidence(evidence);
        }
    }

    /** The input policy allows more than holdfast's policy does. */
    record WeakInputPolicy(InputPolicy effective, InputPolicy required) implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            return fail("traffic that matches no rule is allowed: the input policy is %s", effective)
                    .comparedOn("input-policy", effective.name())
                    .comparedOn("required-input-policy", required.name())
                    .expected(required.toString())
                    .actual(effective.toString())
                    .evidence(evidence);
        }
    }

    /** The kernel's rules could not be read. */
    record UnreadableRules(String family, String why) implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            return unknown("the %s rules could not be read: %s", family, why);
        }
    }

    /** The chain does not end with a known input policy. */
    record UnknownInputPolicy(String chain) implements FirewallFault {
        @Override
        public Verdict verdict(List<String> evidence) {
            return unknown("the last rule of %s is not recognized, so the effective input policy is unknown", chain);
        }
    }
}
