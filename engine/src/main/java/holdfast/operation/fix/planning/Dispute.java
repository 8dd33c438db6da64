package holdfast.operation.fix.planning;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.inventory.Host;
import holdfast.inventory.OverrideGap;
import holdfast.remote.remedy.Advice;
import java.util.List;
import java.util.function.Predicate;

/**
 * A policy entry on which the fix of a check depends, and which may or may not be meant for its target.
 *
 * @param target a node or a cluster, as in a {@code Refusal}
 * @param blocks whether the fix cannot leave only this entry as it is, and so does not run at all
 */
record Dispute(String target, String check, String entry, Origin origin, boolean blocks) {

    /** Where the entry is approved. */
    sealed interface Origin {
        String why(String entries);

        List<Advice> instead();
    }

    record OfOverride(OverrideGap gap) implements Origin {
        @Override
        public String why(String entries) {
            return "%s %s, so the fix does not end what it approves: %s"
                    .formatted(gap.override(), gap.problem(), entries);
        }

        @Override
        public List<Advice> instead() {
            return List.of(
                    Advice.of("to keep the access, extend or correct the override", Advice.SYNC),
                    Advice.of("to end the access, delete the entry from the override"));
        }
    }

    record OfMembers(List<String> with, List<String> without) implements Origin {
        static OfMembers of(List<Host> members, Predicate<Host> has) {
            return new OfMembers(
                    members.stream().filter(has).map(Host::name).toList(),
                    members.stream().filter(has.negate()).map(Host::name).toList());
        }

        @Override
        public String why(String entries) {
            return "the members share this configuration, but the policy of %s differs from that of %s in %s"
                    .formatted(Plural.list(with, 8), Plural.list(without, 8), entries);
        }

        @Override
        public List<Advice> instead() {
            return List.of(
                    Advice.of("extend the entry's override or holdfast: map to all members, or delete the entry"),
                    Advice.holdfast(
                            "see where the entry is set",
                            "inventory list --show-policy -l "
                                    + Shell.word(with.getFirst() + "," + without.getFirst())));
        }
    }
}
