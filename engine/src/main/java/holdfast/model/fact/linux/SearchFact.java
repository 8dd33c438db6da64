package holdfast.model.fact.linux;

import holdfast.model.fact.Attribute;
import holdfast.model.fact.Fact;
import holdfast.model.fact.FactProbe;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.fact.Rows;
import holdfast.model.fact.ValueType;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A daily search of the system's own file systems. It never enters guest storage or other mounts. */
public final class SearchFact implements Fact<Rows> {

    private static final Map<String, String> KINDS =
            Map.of("world_writable", "is writable by every user", "unowned", "has an unknown owner or group");

    private static final FactSchema SCHEMA = new FactSchema(
            "search",
            "world_writable or unowned",
            new Attribute("path", ValueType.TEXT, "The path of a match"),
            List.of(),
            List.of(),
            false);

    private static final FactProbe<Rows> PROBE = new FactProbe<>(
            "search",
            Perl.command(PerlScript.beside(SearchFact.class, "search.pl")),
            Duration.ofSeconds(90),
            CacheMode.DAILY,
            rows -> rows);

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public String shownBy(Query query) {
        return query.subject().equals("unowned")
                ? "find -xdev -nouser -o -nogroup, on each local file system"
                : "find -xdev -perm -o+w, on each local file system";
    }

    @Override
    public Optional<String> problem(Query query) {
        return KINDS.containsKey(query.subject())
                ? Optional.empty()
                : Optional.of("search must be world_writable or unowned");
    }

    /** One search finds all kinds, so its cached output does not depend on the selected checks. */
    @Override
    public Probe<Rows> probe(Query query, Policy policy) {
        return PROBE.reading();
    }

    @Override
    public Reading<List<Observation>> observe(Rows state, Query query) {
        return state.of(query.subject()).then(rows -> {
            long omitted = Long.parseLong(rows.getLast().getFirst()) - (rows.size() - 1);
            List<Observation> found = new ArrayList<>();
            rows.subList(0, rows.size() - 1)
                    .forEach(row -> found.add(Observation.of(row.getFirst(), Map.of("path", row.getFirst()))));
            if (omitted != 0) {
                // A filter must not pass because the matches that violate it were left out.
                found.add(Observation.of("...", Map.of())
                        .in("each of %d more".formatted(omitted))
                        .with("path", Reading.unknown("only the first matches are listed")));
            }
            return Reading.known(found);
        });
    }

    @Override
    public String describePresent(Query query, Observation found) {
        return found.label() + " " + KINDS.get(query.subject());
    }

    @Override
    public String describeMissing(Query query) {
        return "no file " + KINDS.get(query.subject());
    }
}
