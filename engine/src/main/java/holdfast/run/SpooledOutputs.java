package holdfast.run;

import holdfast.memory.CachedProbeResult;
import holdfast.node.HostKey;
import holdfast.node.Target;
import holdfast.probe.ClockOffset;
import holdfast.probe.LoginUsed;
import holdfast.probe.Output;
import holdfast.probe.Reading;
import holdfast.session.PackedOutputs;
import holdfast.session.Readings;
import holdfast.text.Reasons;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A node's probe outputs, spooled until its cluster is evaluated and they are stored in the history. */
final class SpooledOutputs {

    private final Spool.Entry packed;
    private final Reading<ClockOffset> clock;
    private final Instant now;
    private final LoginUsed login;
    private final Optional<HostKey> hostKey;

    /** The command digests of the cacheable outputs, by probe name. */
    private final Map<String, String> kept;

    SpooledOutputs(NodeData data, Spool spool, Interner interner) {
        Readings readings = data.readings();
        this.packed = spool.put(PackedOutputs.pack(readings.outputs()));
        this.clock = readings.clock();
        this.now = readings.now();
        this.login = interner.intern(readings.login());
        this.hostKey = data.hostKey();
        Map<String, String> digests = new HashMap<>();
        data.kept().forEach((name, output) -> digests.put(name, output.commandDigest()));
        this.kept = interner.intern(Map.copyOf(digests));
    }

    Reading<Readings> readings() {
        try {
            return Reading.known(new Readings(PackedOutputs.unpack(packed.read()), clock, now, login));
        } catch (IOException e) {
            return Reading.unknown(
                    "cannot read the collected data back from a temporary file on this machine: %s", Reasons.of(e));
        }
    }

    /** Caches the outputs for the next scan, if the machine can be identified by its host key. */
    void saveTo(Target target, ScanCache past) {
        if (hostKey.isEmpty()) {
            return;
        }
        try {
            Map<String, CachedProbeResult> data = new HashMap<>();
            PackedOutputs.unpack(packed.read()).forEach((name, answer) -> {
                if (kept.containsKey(name) && answer instanceof Reading.Known<Output>(var output)) {
                    data.put(name, new CachedProbeResult(Objects.requireNonNull(kept.get(name)), now, output.stdout()));
                }
            });
            past.keep(NodeData.machine(target, hostKey.get()), data);
        } catch (IOException e) {
            // The next scan continues from the previously cached data.
        }
    }
}
