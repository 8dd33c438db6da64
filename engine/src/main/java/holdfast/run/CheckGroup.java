package holdfast.run;

import holdfast.check.Check;
import holdfast.probe.ProbeCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The node checks of one policy that read the same commands. Compared by identity. */
final class CheckGroup {

    /**
     * What the checks read.
     *
     * @param names the names of the commands
     * @param isAll whether they read nothing else, such as the time or the login
     */
    record Reads(List<String> names, boolean isAll) {}

    /** A check and its position among all node checks. */
    record Entry(Check.OfNode<?> check, int position) {}

    final Reads reads;
    final List<ProbeCommand> commands;
    final List<Entry> entries = new ArrayList<>();

    private CheckGroup(Reads reads, List<ProbeCommand> all) {
        this.reads = reads;
        this.commands = all.stream()
                .filter(command -> reads.names().contains(command.name()))
                .toList();
    }

    static List<CheckGroup> of(List<Check<?>> checks, ProbePlan plan) {
        Map<Reads, CheckGroup> groups = new LinkedHashMap<>();
        int position = 0;
        for (Check<?> check : checks) {
            if (check instanceof Check.OfNode<?> ofNode) {
                groups.computeIfAbsent(
                                new Reads(plan.names(check), plan.probe(check).readsOnlyCommands()),
                                reads -> new CheckGroup(reads, plan.commands()))
                        .entries
                        .add(new Entry(ofNode, position++));
            }
        }
        return List.copyOf(groups.values());
    }
}
