package holdfast.cli.init;

import holdfast.cli.console.Printer;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import java.util.List;
import java.util.Optional;

/** Chooses which of a cluster's {@link OverrideNames} holds its settings, and asks before it uses a group with another name. */
record OverrideQuestion(Fleet fleet, Prompts prompts) {

    /** Returns the name of the cluster's entry in the {@code overrides} of this policy. */
    String choose(Survey cluster, String policy) {
        OverrideNames names = new OverrideNames(fleet, cluster);
        String name = names.existingEntry(policy)
                .or(names::namedGroup)
                .or(() -> chooseGroup(cluster, names.candidateGroups()))
                .orElseGet(names::hostList);
        out().line("The settings for %s are stored below overrides, under: %s", cluster.name(), name);
        return name;
    }

    /** Returns empty if there is no group, or if the user declines. */
    private Optional<String> chooseGroup(Survey cluster, List<String> groups) {
        if (groups.isEmpty()) {
            return Optional.empty();
        }
        String proposed = groups.getLast();
        if (!prompts.enabled()) {
            prompts.terminal()
                    .say(
                            "The group %s has exactly the hosts of %s. Every host that you add to it gets that cluster's approvals.",
                            proposed, cluster.name());
            return Optional.of(proposed);
        }
        out().line(
                        "Every host that you add to the following group gets the approvals of %s. With 'none', they are stored under its host names.",
                        cluster.name());
        String question = "Group that stands for this cluster (%s)".formatted(String.join(", ", groups));
        return prompts.optional(question, Optional.of(proposed), answer -> oneOf(groups, answer));
    }

    private static String oneOf(List<String> groups, String answer) {
        if (!groups.contains(answer)) {
            throw new UsageError("type 'none', or one of: " + String.join(", ", groups));
        }
        return answer;
    }

    private Printer out() {
        return prompts.terminal().out();
    }
}
