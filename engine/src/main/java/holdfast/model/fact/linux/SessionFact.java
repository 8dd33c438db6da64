package holdfast.model.fact.linux;

import holdfast.model.fact.Attribute;
import holdfast.model.fact.Fact;
import holdfast.model.fact.FactProbe;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.fact.Rows;
import holdfast.model.fact.ValueOrigin;
import holdfast.model.fact.ValueType;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The idle timeout and the core dump limit in the login session of a user other than root. */
public final class SessionFact implements Fact<Rows> {

    private static final String TIMEOUT = "timeout";

    private static final FactSchema SCHEMA = new FactSchema(
            "session",
            "timeout or core",
            new Attribute("value", ValueType.NUMBER, "TMOUT in seconds, or the hard limit of core dumps in KiB"),
            List.of(
                    new Attribute("readonly", ValueType.BOOLEAN, "The user cannot change TMOUT"),
                    new Attribute("exported", ValueType.BOOLEAN, "Other shells inherit TMOUT"),
                    new Attribute("domain", ValueType.TEXT, "The user, @group or * that a limit applies to")),
            List.of(),
            false);

    /** The variable TMOUT with the flags of {@code declare}, or the limit of a domain. */
    private record Row(String name, String value, String place, String flags) {}

    private static final FactProbe<Rows> PROBE = FactProbe.bySubject(
            "session", Perl.command(PerlScript.beside(SessionFact.class, "session.pl")), Duration.ofSeconds(15));

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public Optional<String> problem(Query query) {
        return query.subject().matches("timeout|core")
                ? Optional.empty()
                : Optional.of("session must be timeout or core");
    }

    @Override
    public Probe<Rows> probe(Query query, Policy policy) {
        return PROBE.reading(query.subject());
    }

    @Override
    public Reading<List<Observation>> observe(Rows state, Query query) {
        return state.of(query.subject())
                .map(rows -> rows.stream()
                        .map(fields -> RowFormat.of(Row.class, fields))
                        .map(query.subject().equals(TIMEOUT) ? SessionFact::timeout : SessionFact::core)
                        .toList());
    }

    private static Observation timeout(Row row) {
        return Observation.of(
                        "TMOUT in a user's login shell",
                        Map.of(
                                "value", row.value(),
                                "readonly", Boolean.toString(row.flags().contains("r")),
                                "exported", Boolean.toString(row.flags().contains("x"))))
                .from("mentioned in " + row.place());
    }

    private static Observation core(Row row) {
        return Observation.of(
                        "the hard core limit of " + row.name(), Map.of("value", row.value(), "domain", row.name()))
                .from(ValueOrigin.setIn(row.place()));
    }

    @Override
    public String shownBy(Query query) {
        return query.subject().equals(TIMEOUT)
                ? "bash -lic 'declare -p TMOUT', as a user other than root"
                : "grep -r core /etc/security/limits.conf /etc/security/limits.d";
    }

    @Override
    public String describeMissing(Query query) {
        return query.subject().equals(TIMEOUT)
                ? "no startup file of the system sets TMOUT"
                : "no file sets a hard core limit";
    }
}
