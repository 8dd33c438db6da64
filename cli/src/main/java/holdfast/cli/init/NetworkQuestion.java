package holdfast.cli.init;

import holdfast.base.text.Cidr;
import holdfast.base.text.Manual;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.operator.LocalRun;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides the admin networks, or records that the operator declined them.
 *
 * @param given the values of {@code --admin-network}
 * @param approvesAccess whether {@code --approve-access} was given
 * @param operator present if holdfast runs on a node, whose address is not the operator's
 */
record NetworkQuestion(
        PolicyDraft draft,
        Prompts prompts,
        List<String> given,
        boolean approvesAccess,
        Optional<OperatorSurvey> operator) {

    /** Decides for the clusters that have no admin network, or for all if the option names some. */
    void decide(Survey found, Predicate<Survey> isCommon) {
        Optional<Survey> open = draft.lacking(
                found, policy -> given.isEmpty() && isDecided(policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)));
        if (open.isEmpty()) {
            return;
        }
        Survey part = open.get();
        boolean wasDeclined = draft.has(part, policy -> policy.get(PolicyKeys.FIREWALL_REQUIRE_ADMIN_NETWORKS));
        List<String> networks = networks(part, wasDeclined);
        draft.add(part, PolicyKeys.FIREWALL_ADMIN_NETWORKS, networks, isCommon.test(part));
        if (networks.isEmpty() && prompts.enabled()) {
            say("Until the policy lists an admin network, holdfast fix does not enable a firewall that would "
                    + (operator.isPresent() ? "block your address." : "limit SSH to this machine's address."));
            if (!wasDeclined) {
                draft.add(part, PolicyKeys.FIREWALL_REQUIRE_ADMIN_NETWORKS, true, isCommon.test(part));
            }
        }
    }

    /** On a node, a prompt also offers the session's network if the policy would block it. */
    private boolean isDecided(List<Cidr> networks) {
        if (operator.isEmpty()) {
            return !networks.isEmpty();
        }
        LocalRun run = operator.get().run();
        boolean lacksSession = run.session()
                .source()
                .filter(address -> !address.isWithin(networks))
                .isPresent();
        return !networks.stream().allMatch(run::isInside) && !(lacksSession && prompts.enabled());
    }

    private List<String> networks(Survey part, boolean wasDeclined) {
        if (given.isEmpty() && prompts.enabled()) {
            return prompt(part, wasDeclined);
        }
        if (!given.isEmpty() || !approvesAccess || wasDeclined) {
            return given;
        }
        List<String> proposed = proposed(part);
        String origin = operator.isPresent() ? "your session" : "this machine";
        proposed.forEach(network -> say("  admin network  %s (%s)".formatted(network, origin)));
        warnOfChange(proposed);
        return proposed;
    }

    /** On a node, that is the node's private subnet if the session comes from there, or else the operator's computer. */
    private List<String> proposed(Survey part) {
        if (operator.isEmpty()) {
            return part.clients();
        }
        Optional<Cidr> computer = operator.get().session().computer();
        return part.subnets().stream()
                .filter(subnet ->
                        subnet.isPrivate() && computer.filter(subnet::covers).isPresent())
                .findFirst()
                .or(() -> computer)
                .map(network -> List.of(network.shortest().replaceFirst("/.*", "") + "/" + network.prefix()))
                .orElse(List.of());
    }

    private List<String> prompt(Survey part, boolean wasDeclined) {
        List<String> proposed = proposed(part);
        Optional<String> own = Optional.of(String.join(", ", proposed)).filter(text -> !text.isEmpty());
        if (operator.isEmpty()) {
            own.ifPresent(address -> println("This machine connects from %s.".formatted(address)));
        } else {
            say(
                    operator.get()
                            .session()
                            .source()
                            .map(address -> "Your session comes from %s.".formatted(address.shortest()))
                            .orElse(
                                    "The address of your computer is not known. Type the network from which you use SSH and the web interface."));
        }
        for (Cidr subnet : part.subnets()) {
            println("Proxmox VE also lets the node's own subnet %s reach SSH and the API."
                    .formatted(subnet.shortest()));
            if (!subnet.isPrivate()) {
                println("That subnet is public. List it only if you trust every host in it.");
            }
        }
        warnOfChange(proposed);
        println("Include the networks of all other administrators too, separated by commas.");
        return prompts.optional(
                        "Admin networks, such as 203.0.113.0/24",
                        wasDeclined ? Optional.empty() : own,
                        answer -> Answers.words(answer).stream()
                                .map(this::network)
                                .toList())
                .orElse(List.of());
    }

    private String network(String word) {
        String network = Answers.network("", word);
        if (operator.isPresent()
                && Cidr.parse(network).filter(operator.get().run()::isInside).isPresent()) {
            throw new UsageError(
                    "%s is an address of the cluster itself; type the network of your own computer".formatted(word));
        }
        return network;
    }

    private void warnOfChange(List<String> proposed) {
        if (proposed.size() != 1) {
            return;
        }
        Cidr network = Cidr.parse(proposed.getFirst()).orElseThrow();
        if (operator.isPresent() && !network.isPrivate()) {
            say("warning: %s is public, and your provider may change it. The firewall would then lock you out."
                    .formatted(proposed.getFirst()));
        } else if (network.equals(Cidr.of(network.address()))) {
            println("warning: %s is a single address. If it changes, the firewall can lock you out."
                    .formatted(proposed.getFirst()));
        } else {
            return;
        }
        println("Prefer the network of your LAN or VPN; see " + Manual.page("guides/one-server.md") + ".");
    }

    private void say(String sentence) {
        prompts.terminal().say(sentence);
    }

    private void println(String line) {
        prompts.terminal().out().println(line);
    }
}
