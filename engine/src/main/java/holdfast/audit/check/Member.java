package holdfast.audit.check;

import holdfast.base.text.Plural;
import holdfast.remote.probe.Reading;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;

/**
 * A cluster member and its facts.
 *
 * @param node its inventory name
 * @param reading its facts, or why there are none
 */
public record Member<F>(String node, Reading<F> reading) {

    /** Returns the facts of the members that could be read, by inventory name and in order. */
    public static <F> SequencedMap<String, F> known(List<Member<F>> members) {
        SequencedMap<String, F> known = new LinkedHashMap<>();
        for (Member<F> member : members) {
            member.reading().ifKnown(facts -> known.put(member.node(), facts));
        }
        return known;
    }

    /** Returns an unknown result that names the members that could not be read, if there are any. */
    public static <F> Optional<Verdict> unread(List<Member<F>> members) {
        List<String> reasons = members.stream()
                .flatMap(member -> member.reading() instanceof Reading.Unknown<F>(var why)
                        ? Stream.of(member.node() + ": " + why)
                        : Stream.empty())
                .toList();
        return reasons.stream()
                .findFirst()
                .map(first -> new Verdict.Unknown(first + Plural.moreClauses(reasons.size(), 1)));
    }
}
