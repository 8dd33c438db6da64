package holdfast.model.fact.linux;

import holdfast.base.text.Glob;
import holdfast.model.fact.Attribute;
import holdfast.model.fact.Condition;
import holdfast.model.fact.Deviation;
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
import holdfast.remote.probe.RowFormat;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The listening TCP sockets and unconnected UDP sockets. */
public final class ListeningFact implements Fact<Reading<List<ListeningFact.Socket>>> {

    private static final String PROGRAM = "program";
    private static final String LOOPBACK = "loopback";

    private static final Pattern SUBJECT = Pattern.compile("\\*|(?:tcp|udp|\\*)/(?:\\*|([1-9]\\d{0,4}))");
    private static final Pattern LOCAL = Pattern.compile("(::ffff:)?127\\..*|::1|.*%lo");

    private static final FactSchema SCHEMA = new FactSchema(
            "listening",
            "A protocol and port, such as tcp/23, udp/* or *",
            new Attribute("port", ValueType.NUMBER, "The port"),
            List.of(
                    Attribute.choice("protocol", "tcp", "udp"),
                    new Attribute("address", ValueType.TEXT, "The local address; 0.0.0.0, :: or * for all"),
                    new Attribute(PROGRAM, ValueType.TEXT, "The process name, or kernel"),
                    new Attribute(LOOPBACK, ValueType.BOOLEAN, "Whether only the node itself can connect")),
            List.of(),
            false);

    private static final FactProbe<Reading<List<Socket>>> PROBE = new FactProbe<>(
            "listening",
            Perl.command(PerlScript.beside(ListeningFact.class, "listening.pl")),
            Duration.ofSeconds(20),
            CacheMode.NOTHING,
            ListeningFact::parse);

    /** A socket. It has no {@code equals}, because comparing two nodes' sockets costs more than evaluating the checks. */
    public static final class Socket {
        private final String subject;
        private final Observation observation;

        private Socket(String subject, Observation observation) {
            this.subject = subject;
            this.observation = observation;
        }
    }

    private record Row(String protocol, String port, String address, String program) {}

    private static Reading<List<Socket>> parse(Rows output) {
        return output.of("sockets")
                .map(rows -> rows.stream()
                        .map(ListeningFact::socket)
                        .sorted(Comparator.comparing(one -> one.observation.name()))
                        .toList());
    }

    private static Socket socket(List<String> fields) {
        Row row = RowFormat.of(Row.class, fields);
        String subject = row.protocol() + "/" + row.port();
        String address = row.address();
        Observation found = Observation.of(
                subject + " on " + address,
                Map.of(
                        "protocol",
                        row.protocol(),
                        "port",
                        row.port(),
                        "address",
                        address.replaceFirst("%.*", ""),
                        LOOPBACK,
                        Boolean.toString(LOCAL.matcher(address).matches())));
        return new Socket(subject, row.program().isEmpty() ? found : found.with(PROGRAM, Reading.known(row.program())));
    }

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public String shownBy(Query query) {
        return "ss -tulnp";
    }

    @Override
    public Optional<String> problem(Query query) {
        Matcher subject = SUBJECT.matcher(query.subject());
        return subject.matches() && (subject.group(1) == null || Integer.parseInt(subject.group(1)) <= 65_535)
                ? Optional.empty()
                : Optional.of("expected a protocol and port such as tcp/23, udp/* or \"*\"");
    }

    @Override
    public Probe<Reading<List<Socket>>> probe(Query query, Policy policy) {
        return PROBE.reading(query.attributes().contains(PROGRAM) ? "programs" : "sockets");
    }

    @Override
    public Reading<List<Observation>> observe(Reading<List<Socket>> state, Query query) {
        return state.map(sockets -> sockets.stream()
                .filter(one -> Glob.matches(query.subject(), one.subject))
                .map(one -> one.observation)
                .toList());
    }

    @Override
    public String describe(Observation found, Condition condition, String value) {
        return condition.attribute().name().equals(LOOPBACK)
                ? "%s is %sa loopback socket".formatted(found.name(), value.equals("true") ? "" : "not ")
                : Fact.super.describe(found, condition, value);
    }

    @Override
    public String describePresent(Query query, Observation found) {
        String program = found.value(PROGRAM).orElse("a program");
        return "%s listens on %s".formatted(query.attributes().contains(PROGRAM) ? program : "a program", found.name());
    }

    @Override
    public String describeMissing(Query query) {
        return "nothing listens on " + query.subject();
    }

    @Override
    public List<String> advice(Query query, List<Deviation> deviations) {
        return List.of("list the sockets and their programs: ss -lntup");
    }
}
