package holdfast.remote.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the probe outputs from a node's response. Ignores login noise anywhere in the stream and handles NUL bytes
 * and truncation; never throws, regardless of the input.
 *
 * @param uid the UID that the script ran as; empty if its first line never arrived
 * @param clock the node's printed time, in seconds since 1970
 * @param outputs the outputs by probe name
 * @param timedOut the probes that reached their time limit, or a limit inside them
 * @param failure why outputs are missing, if they are
 */
record Frames(
        Optional<Integer> uid,
        Optional<Double> clock,
        Map<String, Reading<Output>> outputs,
        Set<String> timedOut,
        @Nullable String failure) {

    /** The exit statuses of timeout(1) after it sends TERM, and then KILL. */
    private static final Set<String> TIMED_OUT = Set.of("124", "137");

    /** 128 + SIGXFSZ: the output hit {@code ulimit -f}. */
    private static final int TOO_LONG = 153;

    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

    Frames {
        outputs = Map.copyOf(outputs);
        timedOut = Set.copyOf(timedOut);
    }

    static Frames parse(CollectScript script, byte[] bytes) {
        // One character per byte, so that positions in the text are positions in the data.
        String text = new String(bytes, ISO_8859_1);
        String nonce = script.nonce();
        int hello = text.indexOf(nonce + " hello ");
        if (hello < 0) {
            return new Frames(
                    Optional.empty(), Optional.empty(), Map.of(), Set.of(), "the collection script did not start");
        }
        String[] words = lineAt(text, hello).split(" ");
        Optional<Integer> uid = words.length > 2 && NUMBER.matcher(words[2]).matches()
                ? Optional.of(Integer.parseInt(words[2]))
                : Optional.empty();
        Optional<Double> clock = words.length > 3 && words[3].matches("\\d{1,12}\\.\\d{1,9}")
                ? Optional.of(Double.parseDouble(words[3]))
                : Optional.empty();
        int index = text.indexOf(nonce + " index\n", hello);
        // Everything after the index is probe output, regardless of its content.
        if (index < 0 && text.indexOf(nonce + " nowhere", hello) >= 0) {
            return new Frames(
                    uid,
                    clock,
                    Map.of(),
                    Set.of(),
                    "none of /run, /dev/shm and /tmp is writable: check whether the file system is full");
        }
        int data = index < 0 ? -1 : text.indexOf(nonce + " data\n", index);
        if (data < 0) {
            return new Frames(uid, clock, Map.of(), Set.of(), "the output was truncated before the first probe result");
        }
        Index listed = Index.parse(text.substring(index, data));
        int start = data + (nonce + " data\n").length();
        if (listed.totalSize() > bytes.length - start) {
            String failure =
                    "the output was truncated after %d of %d bytes".formatted(bytes.length - start, listed.totalSize());
            return new Frames(uid, clock, Map.of(), Set.of(), failure);
        }
        Map<String, byte[]> files = listed.files(bytes, start);
        Map<String, Reading<Output>> outputs = new HashMap<>();
        Set<String> timedOut = new HashSet<>();
        for (var command : script.commands()) {
            String name = command.name();
            Reading<Output> output = output(
                    name,
                    script.factor().scale(command.limit()),
                    files.get(name + ".r"),
                    files.get(name + ".o"),
                    files.get(name + ".e"));
            outputs.put(name, output);
            if (TIMED_OUT.contains(exit(files.get(name + ".r"))) || output.matches(Frames::reportsTimeout)) {
                timedOut.add(name);
            }
        }
        return new Frames(uid, clock, outputs, timedOut, null);
    }

    /**
     * The list of files that the script prints before their content.
     *
     * @param sizes in transmission order
     */
    private record Index(Map<String, Integer> sizes) {

        static Index parse(String text) {
            Map<String, Integer> sizes = new LinkedHashMap<>();
            for (String line : text.split("\n")) {
                String[] entry = line.split(" ");
                if (entry.length == 2 && NUMBER.matcher(entry[0]).matches()) {
                    sizes.put(entry[1], Integer.parseInt(entry[0]));
                }
            }
            return new Index(sizes);
        }

        long totalSize() {
            return sizes.values().stream().mapToLong(Integer::longValue).sum();
        }

        Map<String, byte[]> files(byte[] bytes, int start) {
            Map<String, byte[]> files = new HashMap<>();
            int position = start;
            for (Map.Entry<String, Integer> file : sizes.entrySet()) {
                int size = file.getValue();
                files.put(file.getKey(), Arrays.copyOfRange(bytes, position, position + size));
                position += size;
            }
            return files;
        }
    }

    private static Reading<Output> output(
            String name, Duration limit, byte @Nullable [] status, byte @Nullable [] out, byte @Nullable [] err) {
        String exit = exit(status);
        if (out == null || err == null) {
            return Reading.unknown("the probe returned no result");
        }
        if (exit.isEmpty()) {
            return Reading.unknown("the probe hung on the node and could not be terminated");
        }
        if (exit.length() > 3 || !NUMBER.matcher(exit).matches()) {
            return Reading.unknown("the probe returned an invalid exit status");
        }
        int code = Integer.parseInt(exit);
        if (TIMED_OUT.contains(exit)) {
            return Reading.unknown(
                    "reading %s timed out after %s s; %s",
                    ProbeSubjects.of(name), limit.toSeconds(), TimeFactor.ADVICE);
        }
        boolean truncated = code == TOO_LONG || out.length >= CollectScript.PROBE_OUTPUT_LIMIT;
        return Reading.known(Output.of(code, out, err, truncated));
    }

    private static String exit(byte @Nullable [] status) {
        return status == null ? "" : new String(status, ISO_8859_1).strip();
    }

    /** Whether a section, or a command that the probe reports with a status line, ended with timeout(1)'s status. */
    private static boolean reportsTimeout(Output output) {
        return output.stderr().contains("\n#= 124\n")
                || output.stdout().contains("\n#= 124\n")
                || output.stdout().contains("\nstatus 124\n")
                || output.stdout().contains("\nstatus 137\n");
    }

    private static String lineAt(String text, int start) {
        int end = text.indexOf('\n', start);
        return text.substring(start, end < 0 ? text.length() : end);
    }
}
