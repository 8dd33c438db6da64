package holdfast.audit.scan;

import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.Review;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.LoginTest;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A node's collected data, combined with the stored history of its cluster. */
record CachingSource(
        Source source,
        ApiUsageHistory memory,
        Optional<ConfigSnapshot.Approved> approvedConfig,
        Optional<Review> review,
        AccessLedger accessLedger)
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
    public List<Source> members() {
        return source.members();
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
