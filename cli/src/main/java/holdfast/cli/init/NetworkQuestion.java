package holdfast.cli.init;

import holdfast.base.text.Cidr;
import holdfast.cli.console.Prompts;
import holdfast.model.policy.ApprovedAccess;
import holdfast.model.policy.Policy;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides the admin networks, or records that the operator declined them.
 *
 * @param given the values of {@code --admin-network}
 * @param approvesAccess whether {@code --approve-access} was given
 */
record NetworkQuestion(PolicyDraft draft, Prompts prompts, List<String> given, boolean approvesAccess) {

    /** Decides for the clusters that have no admin network, or for all if the option names some. */
    void decide(Survey found, Predicate<Survey> isCommon) {
        Optional<Survey> open = draft.lacking(
                found,
                policy -> given.isEmpty() && !policy.firewall().adminNetworks().isEmpty());
        if (open.isEmpty()) {
            return;
        }
        Survey part = open.get();
        boolean wasDeclined = draft.has(part, policy -> policy.firewall().requiresAdminNetworks());
        List<String> networks = networks(part, wasDeclined);
        draft.add(part, ApprovedAccess.NETWORKS, networks, isCommon.test(part));
        if (networks.isEmpty() && prompts.enabled()) {
            say(
                    "Until the policy lists an admin network, holdfast fix does not enable a firewall that would limit SSH to this machine's address.");
            if (!wasDeclined) {
                draft.add(part, Policy.Firewall.REQUIRE_NETWORKS, true, isCommon.test(part));
            }
        }
    }

    private List<String> networks(Survey part, boolean wasDeclined) {
        if (given.isEmpty() && prompts.enabled()) {
            return prompt(part, wasDeclined);
        }
        if (!given.isEmpty() || !approvesAccess || wasDeclined) {
            return given;
        }
        part.clients().forEach(network -> say("  admin network  %s (this machine)".formatted(network)));
        warnOfSingleAddress(part.clients());
        return part.clients();
    }

    private List<String> prompt(Survey part, boolean wasDeclined) {
        Optional<String> own = Optional.of(String.join(", ", part.clients())).filter(text -> !text.isEmpty());
        own.ifPresent(address -> println("This machine connects from %s.".formatted(address)));
        for (Cidr subnet : part.subnets()) {
            println("Proxmox VE also lets the node's own subnet %s reach SSH and the API."
                    .formatted(subnet.shortest()));
            if (!subnet.isPrivate()) {
                println("That subnet is public. List it only if you trust every host in it.");
            }
        }
        warnOfSingleAddress(part.clients());
        println("Include the networks of all other administrators too, separated by commas.");
        return prompts.optional(
                        "Admin networks, such as 203.0.113.0/24",
                        wasDeclined ? Optional.empty() : own,
                        answer -> PolicyOptions.words(answer).stream()
                                .map(word -> PolicyOptions.network("", word))
                                .toList())
                .orElse(List.of());
    }

    private void warnOfSingleAddress(List<String> proposed) {
        if (proposed.size() == 1) {
            println("warning: %s is a single address. If it changes, the firewall can lock you out."
                    .formatted(proposed.getFirst()));
            println("Prefer the network of your LAN or VPN; see docs/guides/one-server.md.");
        }
    }

    private void say(String sentence) {
        prompts.terminal().say(sentence);
    }

    private void println(String line) {
        prompts.terminal().out().println(line);
    }
}
