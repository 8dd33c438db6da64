package holdfast.session;

import holdfast.probe.ClockOffset;
import holdfast.probe.LoginTest;
import holdfast.probe.LoginUsed;
import holdfast.probe.Output;
import holdfast.probe.Probe;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.probe.Source;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** The probe outputs collected from one node, and the results parsed from them so far. */
public final class Readings implements Source {

    private static final AlikeAnswers ALIKE = new AlikeAnswers();

    private final Map<String, Reading<Output>> answers;
    private final Reading<ClockOffset> clock;
    private final Instant now;
    private final LoginUsed login;
    private final Map<Probe<?>, Reading<?>> understood = Collections.synchronizedMap(new IdentityHashMap<>());

    public Readings(Map<String, Reading<Output>> answers, Reading<ClockOffset> clock, Instant now, LoginUsed login) {
        this.answers = Map.copyOf(answers);
        this.clock = clock;
        this.now = now;
        this.login = login;
    }

    /** Returns a copy with some outputs added or replaced. */
    public Readings with(Map<String, Reading<Output>> others) {
        if (others.isEmpty()) {
            return this;
        }
        Map<String, Reading<Output>> all = new HashMap<>(answers);
        all.putAll(others);
        return new Readings(all, clock, now, login);
    }

    /** The outputs by probe name. */
    public Map<String, Reading<Output>> answers() {
        return answers;
    }

    @Override
    public Reading<Output> output(ProbeCommand command) {
        Reading<Output> answer = answers.get(command.name());
        if (answer == null) {
            return Reading.unknown("%s was not collected", command.name());
        }
        return switch (answer) {
            case Reading.Known<Output> known -> known;
            case Reading.Unknown<Output>(var why) -> Reading.unknown("%s: %s", command.name(), why);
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
        answers.forEach((name, answer) -> {
            if (name.startsWith(LoginTest.PREFIX) && answer instanceof Reading.Known<Output>(var output)) {
                results.put(name.substring(LoginTest.PREFIX.length()), LoginTest.Result.parse(output.stdout()));
            }
        });
        return results;
    }

    @Override
    @SuppressWarnings("unchecked") // only this method adds entries, keyed by the probe that produced them
    public <T> Reading<T> once(Probe<T> probe, Supplier<Reading<T>> understand) {
        Reading<?> known = understood.get(probe);
        if (known != null) {
            return (Reading<T>) known;
        }
        Reading<T> made = probe instanceof Probe.Command<T> command
                        && output(command.command()) instanceof Reading.Known<Output>(var answer)
                ? ALIKE.once(command, answer, understand)
                : understand.get();
        understood.put(probe, made);
        return made;
    }
}
