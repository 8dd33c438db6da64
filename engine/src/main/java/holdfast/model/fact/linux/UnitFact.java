package holdfast.model.fact.linux;

import holdfast.model.fact.Attribute;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Fact;
import holdfast.model.fact.FactProbe;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.fact.Rows;
import holdfast.model.fact.ValueType;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** A systemd unit: whether it is active, enabled and masked. */
public final class UnitFact implements Fact<Rows> {

    static final String ACTIVE = "active";
    static final String ENABLED = "enabled";
    static final String MASKED = "masked";

    static final Pattern NAME = Pattern.compile("[\\w:.\\\\-]{1,120}(@[\\w:.\\\\-]{1,120})?"
            + "\\.(service|socket|timer|path|target|mount|automount|swap|slice|scope|device)");

    private static final FactSchema SCHEMA = new FactSchema(
            "unit",
            "The name of a systemd unit, such as chrony.service",
            new Attribute(ACTIVE, ValueType.BOOLEAN, "Whether it is running"),
            List.of(
                    new Attribute(
                            ENABLED, ValueType.BOOLEAN, "Whether it is enabled, or static and wanted by a target"),
                    new Attribute(MASKED, ValueType.BOOLEAN, "Whether it is masked")),
            List.of(),
            true);

    private static final FactProbe<Rows> PROBE = FactProbe.bySubject(
            "unit", Perl.command(PerlScript.beside(UnitFact.class, "unit.pl")), Duration.ofSeconds(20));

    /**
     * The properties of a unit (systemctl(1)).
     *
     * @param wanted whether a target wants or requires it
     */
    record Unit(
            String id,
            String load,
            String activeState,
            String fileState,
            String file,
            @FieldFlag(yes = "wanted", no = "") boolean wanted) {

        static Unit of(List<String> row) {
            return RowFormat.of(Unit.class, row.subList(1, row.size()));
        }

        boolean exists() {
            return !load.equals("not-found");
        }

        boolean isMasked() {
            return load.equals(MASKED) || fileState.startsWith(MASKED);
        }

        Reading<String> active() {
            return switch (activeState) {
                case ACTIVE, "reloading", "refreshing" -> Reading.known("true");
                case "inactive", "failed" -> Reading.known("false");
                default -> Reading.unknown("its state is '%s'", activeState);
            };
        }

        Reading<String> enabled() {
            return switch (fileState) {
                case ENABLED -> Reading.known("true");
                case "static", "generated", "indirect" -> Reading.known(Boolean.toString(wanted));
                case "",
                        "disabled",
                        "enabled-runtime",
                        "linked",
                        "linked-runtime",
                        MASKED,
                        "masked-runtime",
                        "transient" -> Reading.known("false");
                default -> Reading.unknown("its unit file state is '%s'", fileState);
            };
        }
    }

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public String shownBy(Query query) {
        return "systemctl status " + query.subject();
    }

    @Override
    public Optional<String> problem(Query query) {
        return NAME.matcher(query.subject()).matches()
                ? Optional.empty()
                : Optional.of("expected a unit name with its type, such as chrony.service or getty@tty1.service");
    }

    @Override
    public Probe<Rows> probe(Query query, Policy policy) {
        return PROBE.reading(query.subject());
    }

    @Override
    public Reading<List<Observation>> observe(Rows state, Query query) {
        return state.of(query.subject()).then(rows -> {
            Unit unit = Unit.of(rows.getFirst());
            if (!List.of("loaded", MASKED, "not-found").contains(unit.load())) {
                return Reading.unknown("systemd could not load it (%s)", unit.load());
            }
            if (!unit.exists() && query.attributes().isEmpty()) {
                return Reading.known(List.of());
            }
            return Reading.known(List.of(
                    Observation.of(query.subject(), Map.of(MASKED, Boolean.toString(unit.isMasked())))
                            .with(ACTIVE, unit.active())
                            .with(ENABLED, unit.enabled())
                            .from(unit.exists() ? "" : "the unit does not exist")));
        });
    }

    @Override
    public Optional<Remedy> fix(Rows state, Query query, List<Deviation> deviations) {
        return state.of(query.subject())
                .toOptional()
                .map(rows -> new UnitFix(rows, query, deviations.getFirst()).remedy());
    }
}
