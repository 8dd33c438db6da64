package holdfast.remote.session;

import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.LoginTest;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The probe outputs collected from one node, and the results parsed from them so far. */
public final class Readings implements Source {

    private static final ParseCache PARSE_CACHE = new ParseCache();

    private final Map<String, Reading<Output>> outputs;
    private final Set<String> timedOut;
    private final Reading<ClockOffset> clock;
    private final Instant now;
    private final LoginUsed login;
    private final List<Source> members;
    private final Map<Probe<?>, Reading<?>> parsed = Collections.synchronizedMap(new IdentityHashMap<>());

    public Readings(Map<String, Reading<Output>> outputs, Reading<ClockOffset> clock, Instant now, LoginUsed login) {
        this(outputs, Set.of(), clock, now, login, List.of());
    }

    private Readings(
            Map<String, Reading<Output>> outputs,
            Set<String> timedOut,
            Reading<ClockOffset> clock,
            Instant now,
            LoginUsed login,
            List<Source> members) {
        this.members = members;
        this.outputs = Map.copyOf(outputs);
        this.timedOut = Set.copyOf(timedOut);
        this.clock = clock;
        this.now = now;
        this.login = login;
    }

    /** Returns a copy with some outputs added or replaced. */
    public Readings with(Map<String, Reading<Output>> others) {
        if (others.isEmpty()) {
            return this;
        }
        Map<String, Reading<Output>> all = new HashMap<>(outputs);
        all.putAll(others);
        return new Readings(all, timedOut, clock, now, login, members);
    }

    /** Returns a copy in which these probes have also reached a time limit. */
    public Readings withTimeouts(Set<String> probes) {
        Set<String> all = new HashSet<>(timedOut);
        all.addAll(probes);
        return new Readings(outputs, all, clock, now, login, members);
    }

    /** The names of the probes that reached their time limit, or a limit inside them. */
    public Set<String> timedOut() {
        return timedOut;
    }

    /** Returns a copy that has the data of the cluster's members. */
    public Readings among(List<Source> cluster) {
        return new Readings(outputs, timedOut, clock, now, login, cluster);
    }

    @Override
    public List<Source> members() {
        return members;
    }

    /** The outputs by probe name. */
    public Map<String, Reading<Output>> outputs() {
        return outputs;
    }

    @Override
    public Reading<Output> output(ProbeCommand command) {
        Reading<Output> result = outputs.get(command.name());
        if (result == null) {
            return Reading.unknown("%s was not collected", command.name());
        }
        return switch (result) {
            case Reading.Known<Output> known -> known;
            case Reading.Unknown<Output>(var why) ->
                // The message of a timeout already says what was being read.
                timedOut.contains(command.name()) ? result : Reading.unknown("%s: %s", command.name(), why);
        };
    }

    @Override
    public Reading<ClockOffset> clock() {
        return clock;
    }

    @Override
    public Instant now() {
        return now;
    }

    @Override
    public LoginUsed login() {
        return login;
    }

    @Override
    public Map<String, LoginTest.Result> loginResults() {
        Map<String, LoginTest.Result> results = new HashMap<>();
        outputs.forEach((name, result) -> {
            if (name.startsWith(LoginTest.PREFIX) && result instanceof Reading.Known<Output>(var output)) {
                results.put(name.substring(LoginTest.PREFIX.length()), LoginTest.Result.parse(output.stdout()));
            }
        });
        return results;
    }

    @Override
    @SuppressWarnings("unchecked") // only this method adds entries, keyed by the probe that produced them
    public <T> Reading<T> once(Probe<T> probe, Supplier<Reading<T>> parse) {
        Reading<?> known = parsed.get(probe);
        if (known != null) {
            return (Reading<T>) known;
        }
        Reading<T> made = probe instanceof Probe.Command<T> command
                        && output(command.command()) instanceof Reading.Known<Output>(var result)
                ? PARSE_CACHE.once(command, result, parse)
                : parse.get();
        parsed.put(probe, made);
        return made;
    }
}
