package holdfast.testkit;

import holdfast.model.proxmox.Pmxcfs;
import holdfast.model.proxmox.RenewalRules;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.Review;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.LoginTest;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.OfferedAlgorithms;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** In-memory probe output of a node. A probe without configured output is an error, never an empty result. */
public final class FakeSource implements Source {

    /** The default current time of tests: the day on which the transcripts were recorded. */
    public static final Instant NOW = Instant.parse("2026-11-22T00:00:00Z");

    private final Map<String, Reading<Output>> outputs = new TreeMap<>();
    private Reading<ClockOffset> clock = Reading.known(new ClockOffset(0, 1));
    private Instant now = NOW;
    private List<Source> members = List.of();
    private LoginUsed login = new LoginUsed("ops", true);
    private final Map<String, LoginTest.Result> loginResults = new TreeMap<>();
    private Optional<Review> review = Optional.empty();
    private Optional<ConfigSnapshot.Approved> approved = Optional.empty();
    private ApiUsageHistory memory = ApiUsageHistory.NONE;
    private @Nullable IdentityHashMap<Probe<?>, Parsed> cache;
    private final IdentityHashMap<Probe<?>, Reading<?>> combined = new IdentityHashMap<>();

    private record Parsed(Reading<Output> output, Reading<?> result) {}

    /** Makes the probe succeed with this output. */
    public FakeSource outputs(String probe, String stdout) {
        return gives(probe, new Output(0, stdout, ""));
    }

    /** Makes the probe fail with only an error message. */
    public FakeSource fails(String probe, int exit, String stderr) {
        return gives(probe, new Output(exit, "", stderr));
    }

    public FakeSource gives(String probe, Output output) {
        outputs.put(probe, Reading.known(output));
        return this;
    }

    /** Makes the probe return no output at all. */
    public FakeSource unavailable(String probe, String why) {
        outputs.put(probe, new Reading.Unknown<>(why));
        return this;
    }

    public FakeSource clock(double millis, double uncertaintyMillis) {
        clock = Reading.known(new ClockOffset(millis, uncertaintyMillis));
        return this;
    }

    public FakeSource clockUnread(String why) {
        clock = new Reading.Unknown<>(why);
        return this;
    }

    public FakeSource now(Instant moment) {
        now = moment;
        return this;
    }

    /** Returns an independent copy that a test can modify without affecting others. */
    public FakeSource copy() {
        FakeSource copy = new FakeSource();
        copy.outputs.putAll(outputs);
        copy.clock = clock;
        copy.now = now;
        copy.members = members;
        copy.login = login;
        copy.loginResults.putAll(loginResults);
        copy.memory = memory;
        copy.review = review;
        copy.approved = approved;
        copy.cache = cache;
        return copy;
    }

    /** Returns a copy whose own copies parse an output only if it differs from the last one parsed. */
    FakeSource cachingCopy() {
        FakeSource copy = copy();
        copy.cache = new IdentityHashMap<>();
        return copy;
    }

    @Override
    @SuppressWarnings("unchecked") // A probe's entry holds that probe's result.
    public <T> Reading<T> once(Probe<T> probe, Supplier<Reading<T>> parse) {
        if (cache == null) {
            return parse.get();
        }
        if (!(probe instanceof Probe.Command<T> command)) {
            Reading<?> known = combined.get(probe);
            if (known == null) {
                known = parse.get();
                combined.put(probe, known);
            }
            return (Reading<T>) known;
        }
        Reading<Output> output = output(command.command());
        Parsed parsed = cache.get(probe);
        if (parsed == null || !parsed.output().equals(output)) {
            parsed = new Parsed(output, parse.get());
            cache.put(probe, parsed);
        }
        return (Reading<T>) parsed.result();
    }

    @Override
    public Reading<Output> output(ProbeCommand command) {
        Reading<Output> reading = outputs.get(command.name());
        if (reading == null && command.name().equals(Pmxcfs.PROBE_NAME)) {
            // Many checks read it only to explain a failure. It works unless a test says otherwise.
            return new FakeSource()
                    .outputs(command.name(), SectionOutput.section("state", "works") + SectionOutput.finished())
                    .output(command);
        }
        if (reading == null && command.name().equals(RenewalRules.PROBE_NAME)) {
            // Likewise, most checks read it only for their advice.
            return new FakeSource()
                    .outputs(command.name(), new RenewalOutput().text())
                    .output(command);
        }
        if (reading == null) {
            throw new AssertionError("the fake node has no output for probe " + command.name());
        }
        return reading;
    }

    @Override
    public Reading<ClockOffset> clock() {
        return clock;
    }

    @Override
    public Instant now() {
        return now;
    }

    /** Sets the login of the run. The default is {@code ops} with a key. */
    public FakeSource login(String user, boolean byKey) {
        login = new LoginUsed(user, byKey);
        return this;
    }

    public FakeSource tunneled() {
        login = new LoginUsed(login.user(), true, login.key(), login.offered(), List.of(), true, false);
        return this;
    }

    public FakeSource throughJumpHost() {
        login = new LoginUsed(login.user(), true, login.key(), login.offered(), List.of(), false, true);
        return this;
    }

    /** Sets the members that the run has read. */
    public FakeSource among(Source... cluster) {
        members = List.of(cluster);
        return this;
    }

    @Override
    public List<Source> members() {
        return members;
    }

    /** Sets a password login as root, which refused this key. */
    public FakeSource passwordLoginAfter(String fingerprint) {
        login = new LoginUsed("root", false, Optional.empty(), Optional.empty(), List.of(fingerprint), false, false);
        return this;
    }

    /** Sets the login of the run, including the key fingerprint. */
    public FakeSource loginBy(String user, String fingerprint) {
        login = new LoginUsed(user, true, Optional.of(fingerprint), Optional.empty());
        return this;
    }

    /** Sets the algorithms that the server offered in the key exchange. */
    public FakeSource offered(OfferedAlgorithms algorithms) {
        login = new LoginUsed(login.user(), login.byKey(), login.key(), Optional.of(algorithms));
        return this;
    }

    @Override
    public LoginUsed login() {
        return login;
    }

    /** Sets the result of a test login. */
    public FakeSource loginTest(String user, LoginTest.Outcome outcome, String detail) {
        loginResults.put(user, new LoginTest.Result(outcome, detail));
        return this;
    }

    @Override
    public Map<String, LoginTest.Result> loginResults() {
        return loginResults;
    }

    /** Sets the data retained from earlier scans. The default is none. */
    public FakeSource approved(Review last, ConfigSnapshot.Approved config) {
        review = Optional.of(last);
        approved = Optional.of(config);
        return this;
    }

    @Override
    public Optional<Review> review() {
        return review;
    }

    @Override
    public Optional<ConfigSnapshot.Approved> approvedConfig() {
        return approved;
    }

    public FakeSource remembers(ApiUsageHistory known) {
        memory = known;
        return this;
    }

    @Override
    public ApiUsageHistory memory() {
        return memory;
    }
}
