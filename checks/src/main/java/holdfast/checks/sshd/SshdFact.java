package holdfast.checks.sshd;

import holdfast.model.fact.Attribute;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Fact;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.fact.ValueOrigin;
import holdfast.model.fact.ValueType;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The effective value of an sshd keyword for each type of connection. */
public final class SshdFact implements Fact<SshdFact.State> {

    private static final FactSchema SCHEMA = new FactSchema(
            "sshd",
            "A keyword of sshd_config",
            new Attribute("value", ValueType.TEXT, "The value that sshd -T reports; a time is in seconds"),
            List.of(
                    new Attribute("words", ValueType.WORDS, "The value as a list, such as of algorithms"),
                    new Attribute("user", ValueType.TEXT, "The user that logs in, such as root"),
                    Attribute.choice("caller", "member", "self", "controller", "admin", "match", "outside")),
            List.of(),
            true);

    private static final Pattern KEYWORD = Pattern.compile("[A-Za-z][A-Za-z0-9]{1,63}");

    private static final Set<String> MAY_BE_SECRET =
            Set.of("setenv", "forcecommand", "authorizedkeyscommand", "authorizedprincipalscommand");

    /** sshd -T omits these if they are not set. */
    private static final Set<String> OPTIONAL =
            Set.of("allowusers", "allowgroups", "denyusers", "denygroups", "acceptenv", "hostcertificate", "subsystem");

    private static final PerlScript SCRIPT = PerlScript.beside(SshdFact.class, "settings-only.pl");

    private static final LoginKeys NO_KEYS =
            new LoginKeys(Map.of(), Map.of(), List.of(), List.of(), Optional.empty(), /* isComplete= */ false);

    private final Map<List<String>, Probe.Command<State>> commands = Collections.synchronizedMap(new HashMap<>());

    /** Hides {@link Sshd#unrecognized}, which accepts only the keywords of the built-in checks. */
    public static final class State {
        private final Sshd sshd;

        private State(Sshd sshd) {
            this.sshd = sshd;
        }
    }

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public String shownBy(Query query) {
        return "sshd -T";
    }

    @Override
    public Optional<String> problem(Query query) {
        String keyword = SshdKeyword.of(query.subject());
        if (!KEYWORD.matcher(query.subject()).matches() || keyword.equals("match") || keyword.equals("include")) {
            return Optional.of(
                    "'%s' is not an sshd setting: use a keyword such as LoginGraceTime".formatted(query.subject()));
        }
        return MAY_BE_SECRET.contains(keyword)
                ? Optional.of("%s may contain a secret and is not read: test it on the node with 'command'"
                        .formatted(query.subject()))
                : Optional.empty();
    }

    @Override
    public Probe<State> probe(Query query, Policy policy) {
        return new Probe.Batch<>(
                commands.computeIfAbsent(Sshd.callerArguments(policy), SshdFact::command),
                List.of(SshdKeyword.withFormerName(SshdKeyword.of(query.subject()))),
                (state, _) -> state);
    }

    /** The subjects follow as further keywords. With UsePAM, no connection's settings are empty. */
    private static Probe.Command<State> command(List<String> callers) {
        String[] arguments =
                Stream.concat(callers.stream(), Stream.of("usepam")).toArray(String[]::new);
        return new Probe.Command<>(
                new ProbeCommand("fact.sshd", Perl.command(SCRIPT, arguments), Duration.ofSeconds(25)),
                output -> output.ok()
                        ? SshdParser.parse(Sections.parse(output.stdout()), _ -> NO_KEYS)
                                .map(State::new)
                        : Reading.unknown("sshd could not be queried: %s", output.errorMessage()));
    }

    @Override
    public Reading<List<Observation>> observe(State state, Query query) {
        Sshd sshd = state.sshd;
        String keyword = SshdKeyword.of(query.subject());
        Optional<String> doubt = whyUnreliable(sshd, keyword);
        if (doubt.isPresent()) {
            return new Reading.Unknown<>(doubt.get());
        }
        if (!isReported(sshd, keyword)) {
            return OPTIONAL.contains(keyword)
                    ? Reading.known(List.of())
                    : Reading.unknown(
                            "sshd -T does not report %s: check the spelling and the OpenSSH version", query.subject());
        }
        if (selectsCallers(query) && sshd.missingPeers().isPresent()) {
            return new Reading.Unknown<>(sshd.missingPeers().get());
        }
        return Reading.known(List.copyOf(observations(sshd, query).keySet()));
    }

    /** Returns why the output of {@code sshd -T} may not be what every connection gets. */
    private static Optional<String> whyUnreliable(Sshd sshd, String keyword) {
        if (sshd.stale().isPresent()) {
            ReloadState.Stale stale = sshd.stale().get();
            return Optional.of(
                    "%s: run '%s' and scan again".formatted(stale.why(), stale.command(sshd.reloadCommand())));
        }
        if (sshd.otherServer().isPresent()) {
            return sshd.otherServer();
        }
        return linesOf(sshd, keyword).unrecognized().stream()
                .findFirst()
                .map("sshd could not be queried for the block at %s"::formatted);
    }

    private static boolean isReported(Sshd sshd, String keyword) {
        return sshd.algorithms().containsKey(keyword)
                || sshd.callers().stream().anyMatch(caller -> caller.settings().containsKey(keyword));
    }

    /** One observation, with an example of its connections, for each result that the query can distinguish. */
    private static Map<Observation, Sshd.Caller> observations(Sshd sshd, Query query) {
        String keyword = SshdKeyword.of(query.subject());
        Collection<Sshd.Caller> examples = exampleCallers(sshd, keyword, query);
        Map<Observation, Sshd.Caller> found = new LinkedHashMap<>();
        for (Sshd.Caller caller : examples) {
            String value = SshdKeyword.canonical(keyword, reportedValue(sshd, keyword, caller));
            Map<String, String> values =
                    Map.of("value", value, "words", value, "user", caller.user(), "caller", kind(caller));
            Observation observation = Observation.of("sshd " + query.subject(), values)
                    .in(examples.size() == 1 ? "" : context(caller, examples))
                    .from(origin(sshd, keyword, caller));
            found.put(observation, caller);
        }
        return found;
    }

    /** Returns the first connection with each value, and with each user and kind if the query selects by those. */
    private static Collection<Sshd.Caller> exampleCallers(Sshd sshd, String keyword, Query query) {
        Map<List<String>, Sshd.Caller> examples = new LinkedHashMap<>();
        for (Sshd.Caller caller : sshd.callers()) {
            String value = reportedValue(sshd, keyword, caller);
            List<String> distinction =
                    selectsCallers(query) ? List.of(value, caller.user(), kind(caller)) : List.of(value);
            examples.putIfAbsent(distinction, caller);
        }
        return examples.values();
    }

    private static String reportedValue(Sshd sshd, String keyword, Sshd.Caller caller) {
        return caller.settings().getOrDefault(keyword, sshd.algorithms().getOrDefault(keyword, ""));
    }

    private static ValueOrigin origin(Sshd sshd, String keyword, Sshd.Caller caller) {
        return winner(sshd, keyword, caller)
                .map(line -> line.place() + (line.isGlobal() ? "" : " under Match " + line.match()))
                .map(ValueOrigin::setIn)
                .orElse(ValueOrigin.other("the default or a command-line option"));
    }

    private static boolean selectsCallers(Query query) {
        return query.attributes().contains("user") || query.attributes().contains("caller");
    }

    private static String kind(Sshd.Caller caller) {
        return switch (caller.kind()) {
            case PEER -> "member";
            case CLIENT -> "controller";
            default -> caller.kind().name().toLowerCase(Locale.ROOT);
        };
    }

    /** Describes a connection. It needs its address only if another one would get the same description. */
    private static String context(Sshd.Caller caller, Collection<Sshd.Caller> all) {
        long alike = all.stream()
                .filter(other -> other.user().equals(caller.user()))
                .filter(other -> from(other).equals(from(caller)))
                .count();
        return "for %s from %s".formatted(caller.user(), alike > 1 ? caller.from() : from(caller));
    }

    private static String from(Sshd.Caller caller) {
        return caller.kind() == Sshd.Kind.MATCH ? caller.address() : caller.kind().description;
    }

    private static ConfigLines linesOf(Sshd sshd, String keyword) {
        ConfigLines all = sshd.written();
        return new ConfigLines(
                all.main(),
                all.lines().stream()
                        .filter(line -> SshdKeyword.of(line.keyword()).equals(keyword))
                        .toList(),
                all.include(),
                all.matches());
    }

    /** A file may spell the value differently, or only add to and remove from a default list. */
    private static Optional<ConfigLines.Line> winner(Sshd sshd, String keyword, Sshd.Caller caller) {
        String effective = SshdKeyword.canonical(keyword, caller.settings().getOrDefault(keyword, ""));
        Predicate<ConfigLines.Line> hasEffectiveValue =
                line -> SshdKeyword.canonical(keyword, line.value()).equals(effective);
        ConfigLines written = linesOf(sshd, keyword);
        if (KeywordFix.LAST_VALUE_WINS.contains(keyword)) {
            List<ConfigLines.Line> lastFirst = written.lines().reversed();
            return lastFirst.stream()
                    .filter(hasEffectiveValue)
                    .findFirst()
                    .or(() -> lastFirst.stream().findFirst());
        }
        Predicate<ConfigLines.Line> modifiesDefaultList = line -> line.value().matches("[-+^].*");
        return written.winner(
                line -> line.isGlobal() || modifiesDefaultList.test(line) || hasEffectiveValue.test(line), caller);
    }

    @Override
    public String canonical(Query query, String attribute, String value) {
        return attribute.equals("value") ? SshdKeyword.canonical(SshdKeyword.of(query.subject()), value) : value;
    }

    @Override
    public Reading<List<Observation>> given(Query query, Observation item) {
        return Reading.known(
                List.of(item.values().containsKey("words") ? item : item.with("words", item.value("value"))));
    }

    @Override
    public String describeMissing(Query query) {
        return "sshd %s is not set%s".formatted(query.subject(), selectsCallers(query) ? " for these connections" : "");
    }

    @Override
    public String describePresent(Query query, Observation found) {
        return "%s is present (%s)".formatted(found.label(), found.origin());
    }

    @Override
    public Optional<Remedy> fix(State state, Query query, List<Deviation> deviations) {
        if (selectsCallers(query)) {
            return Optional.of(Remedy.refused(
                    "the check applies only to some connections, but a drop-in file would change all of them",
                    "set %s in a Match block manually".formatted(query.subject())));
        }
        String keyword = SshdKeyword.of(query.subject());
        Map<Observation, Sshd.Caller> callers = observations(state.sshd, query);
        List<ConfigLines.Line> causes = deviations.stream()
                .flatMap(deviation -> deviation.found().map(callers::get).stream())
                .flatMap(caller -> winner(state.sshd, keyword, caller).stream())
                .toList();
        return Optional.of(KeywordFix.remedy(state.sshd, query.subject(), deviations.getFirst(), causes));
    }
}
