package holdfast.run;

import holdfast.memory.KeptAnswer;
import holdfast.node.HostKey;
import holdfast.node.Target;
import holdfast.probe.ClockOffset;
import holdfast.probe.LoginUsed;
import holdfast.probe.Output;
import holdfast.probe.Reading;
import holdfast.session.PackedAnswers;
import holdfast.session.Readings;
import holdfast.text.Reasons;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A node's probe outputs, spooled until its cluster is evaluated and they are stored in the history. */
final class SpooledAnswers {

    private final Spool.Entry packed;
    private final Reading<ClockOffset> clock;
    private final Instant now;
    private final LoginUsed login;
    private final Optional<HostKey> hostKey;

    /** The command digests of the cacheable outputs, by probe name. */
    private final Map<String, String> kept;

    SpooledAnswers(NodeAnswers answers, Spool spool, Interner interner) {
        Readings readings = answers.readings();
        this.packed = spool.put(PackedAnswers.pack(readings.answers()));
        this.clock = readings.clock();
        this.now = readings.now();
        this.login = interner.intern(readings.login());
        this.hostKey = answers.hostKey();
        Map<String, String> questions = new HashMap<>();
        answers.kept().forEach((name, answer) -> questions.put(name, answer.question()));
        this.kept = interner.intern(Map.copyOf(questions));
    }

    Reading<Readings> readings() {
        try {
            return Reading.known(new Readings(PackedAnswers.unpack(packed.read()), clock, now, login));
        } catch (IOException e) {
            return Reading.unknown(
                    "cannot read the collected data back from a temporary file on this machine: %s", Reasons.of(e));
        }
    }

    /** Caches the outputs for the next scan, if the machine can be identified by its host key. */
    void leave(Target target, Past past) {
        if (hostKey.isEmpty()) {
            return;
        }
        try {
            Map<String, KeptAnswer> answers = new HashMap<>();
            PackedAnswers.unpack(packed.read()).forEach((name, answer) -> {
                if (kept.containsKey(name) && answer instanceof Reading.Known<Output>(var output)) {
                    answers.put(name, new KeptAnswer(Objects.requireNonNull(kept.get(name)), now, output.stdout()));
                }
            });
            past.keep(NodeAnswers.machine(target, hostKey.get()), answers);
        } catch (IOException e) {
            // The next scan continues from the previously cached data.
        }
    }
}
