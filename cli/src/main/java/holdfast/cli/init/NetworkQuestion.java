package holdfast.cli.init;

import holdfast.base.text.Cidr;
import holdfast.base.text.Manual;
import holdfast.checks.sshd.RootAccess;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.UsageError;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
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
        if (networks.isEmpty() && !draft.has(part, NetworkQuestion::hasNetworks)) {
            boolean isInSubnet = !proposed(part).isEmpty();
            if (prompts.enabled() && isInSubnet && !wasDeclined) {
                draft.add(part, PolicyKeys.FIREWALL_REQUIRE_ADMIN_NETWORKS, true, isCommon.test(part));
            }
            if (!isInSubnet) {
                boolean isAtConsole = operator.filter(
                                own -> own.run().session().source().isEmpty())
                        .isPresent();
                say("The policy lists no admin network, so %s. To add one later:"
                        .formatted(
                                isAtConsole
                                        ? "the firewall can admit only the node's private subnet"
                                        : "holdfast fix does not enable the firewall"));
                say("  "
                        + PolicyEntry.add(PolicyKeys.FIREWALL_ADMIN_NETWORKS, PolicyEntry.Placeholder.NETWORK)
                                .command());
            }
        }
    }

    private static boolean hasNetworks(Policy policy) {
        return !policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).isEmpty();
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
        proposed.forEach(
                network -> say("  admin network  %s (the private subnet that you connect from)".formatted(network)));
        if (!proposed.isEmpty()) {
            part.sharedAddressWarning().ifPresent(this::say);
        }
        return proposed;
    }

    /**
     * Returns the nodes' private subnets that the operator connects from. A single address can change, and a public subnet
     * has the provider's other customers, so the operator must type those.
     */
    private List<String> proposed(Survey part) {
        return part.nodes().stream()
                .flatMap(node -> source(node).flatMap(node.subnets()::privateOf).stream())
                .map(Cidr::shortest)
                .distinct()
                .toList();
    }

    private Optional<Cidr> source(Survey.Node node) {
        return operator.isPresent()
                ? operator.get().session().source()
                : node.access().toOptional().flatMap(RootAccess::client);
    }

    private List<String> prompt(Survey part, boolean wasDeclined) {
        List<String> proposed = proposed(part);
        Optional<String> own = Optional.of(String.join(", ", proposed)).filter(text -> !text.isEmpty());
        if (operator.isEmpty()) {
            part.sharedAddressWarning().ifPresent(this::say);
            if (!part.clients().isEmpty() && !part.isBehindJumpHost()) {
                println("This machine connects from %s.".formatted(String.join(", ", part.clients())));
            }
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
        if (proposed.isEmpty()) {
            say(
                    "Type the network of your LAN or VPN, or a fixed address. If that address changes, the firewall locks you out.");
            println("See " + Manual.page("guides/one-server.md") + ".");
        }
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

    private void say(String sentence) {
        prompts.terminal().say(sentence);
    }

    private void println(String line) {
        prompts.terminal().out().line(SafeText.uncut(line));
    }
}
