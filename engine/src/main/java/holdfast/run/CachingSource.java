package holdfast.run;

import holdfast.memory.ApiUsageHistory;
import holdfast.memory.ConfigSnapshot;
import holdfast.memory.Review;
import holdfast.probe.ClockOffset;
import holdfast.probe.LoginTest;
import holdfast.probe.LoginUsed;
import holdfast.probe.Output;
import holdfast.probe.Probe;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.probe.Source;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A node's collected data, combined with the stored history of its cluster. */
record CachingSource(
        Source source,
        ApiUsageHistory memory,
        Optional<ConfigSnapshot.Approved> approvedConfig,
        Optional<Review> review)
        implements Source {

    @Override
    public Reading<Output> output(ProbeCommand command) {
        return source.output(command);
    }

    @Override
    public Reading<ClockOffset> clock() {
        return source.clock();
    }

    @Override
    public Instant now() {
        return source.now();
    }

    @Override
    public LoginUsed login() {
        return source.login();
    }

    @Override
    public Map<String, LoginTest.Result> loginResults() {
        return source.loginResults();
    }

    @Override
    public <T> Reading<T> once(Probe<T> probe, Supplier<Reading<T>> parse) {
        return source.once(probe, parse);
    }
}
