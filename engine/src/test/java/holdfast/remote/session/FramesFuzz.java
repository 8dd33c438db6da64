package holdfast.remote.session;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** For any node output, a result is known exactly if it arrived complete. */
public final class FramesFuzz {

    private static final String NONCE = "holdfast-00000000000000000000000000000000";
    private static final List<String> NAMES = List.of("a", "b.c");
    private static final CollectScript SCRIPT = new CollectScript(
            NONCE,
            NAMES.stream()
                    .map(name -> new ProbeCommand(name, ":", Duration.ofSeconds(5)))
                    .toList());

    private FramesFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        Frames.parse(SCRIPT, data);
        Frames.parse(SCRIPT, new String(data, ISO_8859_1).replace("@", NONCE).getBytes(ISO_8859_1));
        if (data.length > 3) {
            checkResults(data);
        }
    }

    /** Checks two results as the script prints them, surrounded by noise and possibly truncated. */
    private static void checkResults(byte... data) {
        int third = (data.length - 3) / 3;
        byte[] noise = Arrays.copyOfRange(data, 3, 3 + third);
        if (new String(noise, ISO_8859_1).contains(NONCE)) {
            // Real noise cannot contain the random nonce.
            return;
        }
        List<byte[]> outputs = List.of(
                Arrays.copyOfRange(data, 3 + third, 3 + 2 * third),
                Arrays.copyOfRange(data, 3 + 2 * third, data.length));
        String status = Integer.toString(data[2] & 0x7f);
        StringBuilder index = new StringBuilder();
        ByteArrayOutputStream contents = new ByteArrayOutputStream();
        List<Integer> ends = new ArrayList<>();
        for (String kind : List.of("o", "e", "r")) {
            for (int i = 0; i < NAMES.size(); i++) {
                byte[] file = kind.equals("o") ? outputs.get(i) : kind.equals("e") ? noise : status(status);
                index.append("%d %s.%s\n".formatted(file.length, NAMES.get(i), kind));
                contents.writeBytes(file);
                ends.add(contents.size());
            }
        }
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        printed.writeBytes(noise);
        String head = "\n%1$s hello 0 1766311200.5\n\n%1$s index\n%2$s%1$s data\n".formatted(NONCE, index);
        printed.writeBytes(head.getBytes(ISO_8859_1));
        int start = printed.size();
        printed.writeBytes(contents.toByteArray());
        printed.writeBytes(("\n" + NONCE + " end\n").getBytes(ISO_8859_1));
        int end = printed.size() * ByteBuffer.wrap(data).getChar() / Character.MAX_VALUE;
        Frames frames = Frames.parse(SCRIPT, Arrays.copyOf(printed.toByteArray(), end));
        for (int i = 0; i < NAMES.size(); i++) {
            // The exit status is the last part of a result.
            boolean complete = end >= start + ends.get(2 * NAMES.size() + i);
            boolean ended = !List.of("124", "137").contains(status);
            boolean known = frames.outputs().get(NAMES.get(i)) instanceof Reading.Known<Output>(var output)
                    && output.stdout()
                            .equals(Output.of(0, outputs.get(i), noise, false).stdout());
            boolean unknown = !(frames.outputs().get(NAMES.get(i)) instanceof Reading.Known<Output>);
            require((complete && ended) ? known : unknown, "exactly the complete results are known");
        }
    }

    private static byte[] status(String status) {
        return (status + "\n").getBytes(ISO_8859_1);
    }
}
