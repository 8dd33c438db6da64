package holdfast.model.fact.linux;

import holdfast.base.text.Clean;
import holdfast.model.fact.Attribute;
import holdfast.model.fact.Condition;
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
import java.util.regex.Pattern;

/** The exit code and output of a shell command, or the values at a path in its JSON output. */
public final class CommandFact implements Fact<Rows> {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_COMMAND_LENGTH = 100;

    private static final String OUTPUT = "output";
    private static final String EXIT_CODE = "exit_code";
    private static final int MAX_SECONDS = 60;

    private static final FactSchema SCHEMA = new FactSchema(
            "command",
            "Shell text that runs as root in every scan and must not change the node",
            new Attribute(OUTPUT, ValueType.OUTPUT, "The standard output, without surrounding white space"),
            List.of(new Attribute(EXIT_CODE, ValueType.NUMBER, "The exit code; without this key, it must be 0")),
            List.of(
                    new FactSchema.Option("timeout", "The time limit, from 1s to 60s (default: 10s)"),
                    new FactSchema.Option("json", "A path into JSON output, such as data.*.name")),
            false);

    /** command.pl starts commands for 30 seconds. */
    private static final FactProbe<Rows> PROBE = FactProbe.bySubject(
            "command",
            Perl.command(PerlScript.beside(CommandFact.class, "command.pl")),
            Duration.ofSeconds(30 + MAX_SECONDS + 5));

    /** The shell's message, which also reveals a missing program inside a pipeline. */
    private static final Pattern NOT_FOUND = Pattern.compile("(?m)^/bin/sh: .*: (command )?not found$");

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public String shownBy(Query query) {
        return query.subject().strip().replaceAll("\\s+", " ");
    }

    @Override
    public boolean takesShell() {
        return true;
    }

    @Override
    public Optional<String> problem(Query query) {
        if (query.subject().length() > 20_000) {
            return Optional.of("the command is longer than 20000 characters: install it as a script");
        }
        if (seconds(query).isEmpty()) {
            return Optional.of("timeout must be from 1s to %ds".formatted(MAX_SECONDS));
        }
        return query.option("json")
                .filter(path -> !JsonPath.isValid(path))
                .map("invalid JSON path '%s': join keys, indexes and * with dots, as in data.*.name"::formatted);
    }

    private static Optional<String> seconds(Query query) {
        return query.option("timeout").isEmpty()
                ? Optional.of("10")
                : query.option("timeout")
                        .flatMap(ValueType.DURATION::parse)
                        .filter(limit -> Long.parseLong(limit) >= 1 && Long.parseLong(limit) <= MAX_SECONDS);
    }

    private static String subject(Query query) {
        return seconds(query).orElseThrow() + " " + query.subject();
    }

    @Override
    public Probe<Rows> probe(Query query, Policy policy) {
        return PROBE.reading(subject(query));
    }

    @Override
    public Reading<List<Observation>> observe(Rows state, Query query) {
        return state.of(subject(query))
                .then(rows -> rows.size() == 1 && rows.getFirst().size() == 3
                        ? result(query, RowFormat.of(Run.class, rows.getFirst()))
                        : Reading.unknown("unrecognized output"));
    }

    @Override
    public Reading<List<Observation>> given(Query query, Observation item) {
        return result(
                query,
                item.value(EXIT_CODE).map(code -> exitCode(code)).orElse(0),
                item.value(OUTPUT).orElse(""),
                "");
    }

    private record Run(int exit, String output, String errors) {}

    private static Reading<List<Observation>> result(Query query, Run run) {
        return result(query, run.exit(), run.output(), run.errors());
    }

    private static Reading<List<Observation>> result(Query query, int exit, String output, String errors) {
        // 126 and 127: the program could not be run. Above 128: it was killed.
        if (exit >= 126
                || (exit != 0 && !query.attributes().contains(EXIT_CODE))
                || (!errors.isEmpty() && NOT_FOUND.matcher(errors).find())) {
            return Reading.unknown(
                    "it failed with exit code %d%s",
                    exit, errors.strip().lines().findFirst().map(": "::concat).orElse(""));
        }
        String name = name(query);
        if (query.option("json").isEmpty()) {
            return Reading.known(List.of(observation(name, exit, Reading.known(output.strip()))));
        }
        return JsonPath.find(
                        output, query.option("json").get(), query.attributes().contains(OUTPUT))
                // Without an item, the conditions on the exit code would not be tested.
                .then(found -> found.isEmpty() && exit != 0
                        ? Reading.unknown("it failed with exit code %d", exit)
                        : Reading.known(found.entrySet().stream()
                                .map(value -> observation(name + " at " + value.getKey(), exit, value.getValue()))
                                .toList()));
    }

    private static Observation observation(String name, int exit, Reading<String> output) {
        return new Observation(
                name, "", ValueOrigin.NONE, Map.of(OUTPUT, output, EXIT_CODE, Reading.known(Integer.toString(exit))));
    }

    private static String name(Query query) {
        return "'" + Clean.line(query.subject().strip().replace('\n', ' '), FINGERPRINT_COMMAND_LENGTH) + "'";
    }

    @Override
    public String describe(Observation found, Condition condition, String value) {
        return condition.describe("the " + condition.attribute().words() + " of " + found.name(), value);
    }

    @Override
    public String describeMissing(Query query) {
        return "the output of %s has no value at %s"
                .formatted(name(query), query.option("json").orElse("."));
    }

    /** A number that no program can return counts as a program that was killed. */
    private static int exitCode(String number) {
        return number.matches("\\d{1,3}") ? Integer.parseInt(number) : 255;
    }
}
