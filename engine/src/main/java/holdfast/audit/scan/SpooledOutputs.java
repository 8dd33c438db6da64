package holdfast.audit.scan;

import holdfast.base.text.Reasons;
import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.Target;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.PackedOutputs;
import holdfast.remote.session.Readings;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** A node's probe outputs, spooled until its cluster is evaluated and they are stored in the history. */
final class SpooledOutputs {

    private final Spool.Entry packed;

    /** The outputs that equal those of the first node. They need no packing, and compare by identity. */
    private final Map<String, Reading<Output>> shared;

    private final Reading<ClockOffset> clock;
    private final Set<String> timedOut;
    private final Instant now;
    private final LoginUsed login;
    private final Optional<HostKey> hostKey;

    /** The command digests of the cacheable outputs, by probe name. */
    private final Map<String, String> kept;

    SpooledOutputs(NodeData data, Spool spool, Interner interner) {
        Readings readings = data.readings();
        Map<String, Reading<Output>> same = new HashMap<>();
        Map<String, Reading<Output>> own = new HashMap<>();
        readings.outputs().forEach((name, output) -> {
            Reading<Output> first = interner.first(name, output);
            if (first.equals(output)) {
                same.put(name, first);
            } else {
                own.put(name, output);
            }
        });
        this.shared = interner.intern(Map.copyOf(same));
        this.packed = spool.put(PackedOutputs.pack(own));
        this.clock = readings.clock();
        this.timedOut = readings.timedOut();
        this.now = readings.now();
        this.login = interner.intern(readings.login());
        this.hostKey = data.hostKey();
        Map<String, String> digests = new HashMap<>();
        data.kept().forEach((name, output) -> digests.put(name, output.commandDigest()));
        this.kept = interner.intern(Map.copyOf(digests));
    }

    Reading<Readings> readings() {
        try {
            return Reading.known(new Readings(outputs(), clock, now, login).withTimeouts(timedOut));
        } catch (IOException e) {
            return Reading.unknown(
                    "cannot read the collected data back from a temporary file on this machine: %s", Reasons.of(e));
        }
    }

    private Map<String, Reading<Output>> outputs() throws IOException {
        Map<String, Reading<Output>> all = new HashMap<>(shared);
        all.putAll(PackedOutputs.unpack(packed.read()));
        return all;
    }

    /** Caches the outputs for the next scan, if the machine can be identified by its host key. */
    void saveTo(Target target, ScanCache past) {
        if (hostKey.isEmpty()) {
            return;
        }
        try {
            Map<String, CachedProbeResult> data = new HashMap<>();
            outputs().forEach((name, answer) -> {
                if (kept.containsKey(name) && answer instanceof Reading.Known<Output>(var output)) {
                    data.put(name, new CachedProbeResult(Objects.requireNonNull(kept.get(name)), now, output.stdout()));
                }
            });
            past.keep(NodeData.machine(target, hostKey.get()), data);
        } catch (IOException e) {
            // The next scan continues from the previously cached data.
        }
    }

    LoginUsed login() {
        return login;
    }
}
