package holdfast.session;

import holdfast.probe.Output;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.text.Digests;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * What a machine answered at its last visits, so that it need not send the same again. Digests are always made from the texts
 * themselves: one that was changed where it was kept is not what the node has, and is sent anew.
 */
public final class EarlierAnswers {

    public static final EarlierAnswers NONE = new EarlierAnswers(new byte[0]);

    /** A shorter output takes no more room on its way than the question whether it has changed. */
    private static final int SHORTEST = 128;

    /** Of one machine, unpacked and packed: a fleet's have to fit into the history, and hundreds at a time into the memory. */
    private static final int LONGEST = 4 * 1024 * 1024;

    private static final int LONGEST_PACKED = 256 * 1024;

    /** What no scan asks for any more is gone after so many days. */
    private static final int KEPT = 30;

    /** They stay packed while the node is waited for. */
    private final byte[] packed;

    /** @param packed by {@link PackedAnswers} */
    public EarlierAnswers(byte[] packed) {
        this.packed = fit(packed) ? packed : new byte[0];
    }

    /** Packed answers as they can be kept for the next visit: where they are too long, without the longest. */
    public static byte[] fitting(byte[] packed) {
        if (fit(packed)) {
            return packed;
        }
        Map<String, Reading<Output>> all = new HashMap<>(PackedAnswers.unpack(packed, name -> true));
        byte[] fewer = packed;
        while (!fit(fewer) && !all.isEmpty()) {
            all.remove(Collections.max(all.entrySet(), Comparator.comparingInt(answer -> length(answer.getValue())))
                    .getKey());
            fewer = PackedAnswers.pack(all, PackedAnswers.since(packed));
        }
        return fewer;
    }

    private static int length(Reading<Output> answer) {
        return answer instanceof Reading.Known<Output>(var output)
                ? output.stdout().length() + output.stderr().length()
                : 0;
    }

    private static boolean fit(byte[] packed) {
        return packed.length <= LONGEST_PACKED && PackedAnswers.length(packed) <= LONGEST;
    }

    /** What these commands printed then, where it is worth asking about, by the probes' names. */
    Map<String, byte[]> outputs(Collection<ProbeCommand> commands) {
        Map<String, Reading<Output>> all = PackedAnswers.unpack(packed, name -> true);
        Map<String, byte[]> outputs = new HashMap<>();
        for (ProbeCommand command : commands) {
            if (all.get(command.name()) instanceof Reading.Known<Output>(var output)
                    && !output.truncated()
                    && output.stdout().length() >= SHORTEST) {
                outputs.put(command.name(), output.stdout().getBytes(StandardCharsets.UTF_8));
            }
        }
        return outputs;
    }

    /** SHA-256 of each of the {@link #outputs}. */
    Map<String, String> digests(Collection<ProbeCommand> commands) {
        Map<String, String> digests = new HashMap<>();
        outputs(commands).forEach((name, output) -> digests.put(name, Digests.sha256(output)));
        return digests;
    }

    /** The answers of a later visit, packed with those of these that it has not asked for. */
    public byte[] updatedBy(Readings later) {
        Map<String, Reading<Output>> all = new HashMap<>(later.answers());
        LocalDate today = LocalDate.ofInstant(later.now(), ZoneOffset.UTC);
        LocalDate since = PackedAnswers.since(packed);
        if (since.isAfter(today.minusDays(KEPT))) {
            all.putAll(PackedAnswers.unpack(packed, name -> !all.containsKey(name)));
        }
        return PackedAnswers.pack(all, all.size() > later.answers().size() ? since : today);
    }
}
