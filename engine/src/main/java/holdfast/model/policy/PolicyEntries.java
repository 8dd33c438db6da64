package holdfast.model.policy;

import holdfast.remote.remedy.Advice;
import java.util.List;
import java.util.stream.Collectors;

/** The entries that a step of advice proposes. Until they are rendered for a cluster, each is shown as its command. */
public record PolicyEntries(List<PolicyEntry> entries) implements Advice.Entries {

    public PolicyEntries {
        entries = entries.stream().distinct().toList();
    }

    /** Returns the entries of a step; empty for a step of another kind. */
    public static List<PolicyEntry> of(Advice step) {
        return step.action() instanceof PolicyEntries(var entries) ? entries : List.of();
    }

    @Override
    public String text() {
        return entries.stream().map(PolicyEntry::command).collect(Collectors.joining("\n"));
    }
}
