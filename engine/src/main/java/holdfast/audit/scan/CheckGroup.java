package holdfast.audit.scan;

import holdfast.audit.check.Check;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The node checks of one policy that have the same inputs. Compared by identity. */
final class CheckGroup {

    /**
     * What the checks read.
     *
     * @param commands the names of the commands whose entire output counts
     * @param isComparable whether they read nothing else, such as the time or the login
     */
    record Reads(Set<String> commands, Set<Probe<?>> excerpts, boolean isComparable) {

        static Reads of(Probe<?> probe) {
            Set<String> commands = new TreeSet<>();
            Set<Probe<?>> excerpts = new LinkedHashSet<>();
            boolean isComparable = true;
            for (Probe<?> input : probe.inputs().toList()) {
                switch (input) {
                    case Probe.Command<?> command ->
                        commands.add(command.command().name());
                    case Probe.Batch<?> batch ->
                        commands.add(batch.all().command().name());
                    case Probe.Excerpt<?, ?> excerpt -> excerpts.add(excerpt);
                    default -> isComparable = false;
                }
            }
            return new Reads(commands, excerpts, isComparable);
        }
    }

    /**
     * A check of the group.
     *
     * @param position its position among all node checks
     * @param subsets its inputs if each can be compared on its own; otherwise empty
     */
    record Entry(Check.OfNode<?> check, int position, List<Probe<?>> subsets, boolean readsMembers) {

        static Entry of(Check.OfNode<?> check, int position, Probe<?> probe) {
            List<Probe<?>> inputs = probe.inputs().toList();
            boolean isPartial =
                    inputs.stream().allMatch(one -> one instanceof Probe.Batch || one instanceof Probe.Excerpt);
            return new Entry(
                    check,
                    position,
                    isPartial ? inputs : List.of(),
                    inputs.stream().anyMatch(Probe.Members.class::isInstance));
        }
    }

    final Reads reads;
    final List<Entry> entries = new ArrayList<>();

    /** The names of all commands that the checks need. */
    final Set<String> names = new HashSet<>();

    private final List<ProbeCommand> commands;

    private CheckGroup(Reads reads, List<ProbeCommand> all) {
        this.reads = reads;
        this.commands = all.stream()
                .filter(command -> reads.commands().contains(command.name()))
                .toList();
    }

    static List<CheckGroup> of(List<Check<?>> checks, ProbePlan plan) {
        Map<Reads, CheckGroup> groups = new LinkedHashMap<>();
        int position = 0;
        for (Check<?> check : checks) {
            if (check instanceof Check.OfNode<?> ofNode) {
                CheckGroup group = groups.computeIfAbsent(
                        Reads.of(plan.probe(check)), reads -> new CheckGroup(reads, plan.commands()));
                group.entries.add(Entry.of(ofNode, position++, plan.probe(check)));
                group.names.addAll(plan.names(check));
            }
        }
        return List.copyOf(groups.values());
    }

    /** Returns a node's outputs and excerpts, to compare them with those of other nodes. */
    List<Reading<?>> readings(Source source) {
        List<Reading<?>> readings = new ArrayList<>();
        for (ProbeCommand command : commands) {
            readings.add(source.output(command));
        }
        for (Probe<?> excerpt : reads.excerpts()) {
            readings.add(excerpt.read(source));
        }
        return readings;
    }
}
