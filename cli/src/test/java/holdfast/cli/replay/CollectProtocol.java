package holdfast.cli.replay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.text.Digests;
import holdfast.cli.replay.Recording.Output;
import holdfast.remote.node.Command;
import holdfast.remote.probe.InlineScript;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * The node's side of the collect script: which probes a script runs, and how their output is framed.
 *
 * @param keys each probe's {@link #key}, by its name
 */
record CollectProtocol(String nonce, Map<String, String> keys) {

    private static final String BEGIN = "\nprobes() {\n:\n";

    /** A script's first line follows its opening quote. */
    private static final Pattern COMMENT = Pattern.compile("(?m)(^'*|-e ')[ \\t]*#(?: .*)?\\n");

    private static final Pattern REQUIRES = Pattern.compile("(?m)^'?# requires: (.*)");

    /** By a probe's name and command. Every scan of every replayed node sends nearly the same probes. */
    private static final Map<List<String>, String> KEYS = new ConcurrentHashMap<>();

    /** Empty for any other command, such as a step of a fix. */
    static Optional<CollectProtocol> of(Command command) {
        String input = decoded(command.input());
        int begin = input.indexOf(BEGIN);
        if (begin < 0) {
            return Optional.empty();
        }
        List<String> words = words(input.substring(begin + BEGIN.length(), input.lastIndexOf("}\ndeadlines() {")));
        Map<String, String> keys = new LinkedHashMap<>();
        int at = 0;
        // run NAME COMMAND
        for (; at < words.size() && words.get(at).equals("run"); at += 3) {
            String text = words.get(at + 2).replaceFirst("^'before=\\$before_\\d+\nexport before\n", "'");
            String name = words.get(at + 1);
            keys.put(name, KEYS.computeIfAbsent(List.of(name, text), _ -> key(name, text)));
        }
        // scripts RUNNER (NAME SECONDS BEFORE BODY -- ARGUMENT... "$N")...
        for (int next = at + 2; next < words.size(); ) {
            int end = next + words.subList(next, words.size()).indexOf("\"$N\"");
            // The policy's logins follow the scope, and matter only if sshd has not loaded its files.
            int last = words.get(next).equals("service.sshd") ? next + 6 : end;
            String name = words.get(next);
            String body = words.get(next + 3);
            String text = String.join(" ", words.subList(next + 3, last));
            keys.put(name, KEYS.computeIfAbsent(List.of(name, text), _ -> key(name, library(body) + text)));
            next = end + 1;
        }
        return Optional.of(new CollectProtocol(input.substring(0, input.indexOf('\n')), keys));
    }

    /** Splits a script into its words, and keeps their quotes. The probes are long quoted texts, which a pattern reads too slowly. */
    private static List<String> words(String script) {
        List<String> words = new ArrayList<>();
        int start = 0;
        for (int at = 0; at < script.length(); at++) {
            char character = script.charAt(at);
            if (character == '\'') {
                at = script.indexOf('\'', at + 1);
                if (at < 0) {
                    throw new IllegalArgumentException("the collect script has an unclosed quote");
                }
            } else if (script.startsWith("\\'", at)) {
                at++;
            } else if (character == '\\' || Character.isWhitespace(character)) {
                if (at > start) {
                    words.add(script.substring(start, at));
                }
                start = at + 1;
            }
        }
        return words;
    }

    /** The parts of the library that a probe's body requires. The runner also has those of all other probes. */
    static String library(String body) {
        String parts = REQUIRES.matcher(body)
                .results()
                .flatMap(header -> Stream.of(header.group(1).split(" ")))
                .filter(name -> !name.startsWith("./"))
                .collect(Collectors.joining(" "));
        return parts.isEmpty()
                ? ""
                : InlineScript.of("# requires: %s\n".formatted(parts)).text();
    }

    /**
     * A probe's name and the digest of its command without comment lines: when the code changes, the recorded output no
     * longer applies.
     */
    static String key(String name, String command) {
        return name + " "
                + Digests.sha256(COMMENT.matcher(command).replaceAll("$1")).substring(0, 12);
    }

    static String decoded(List<byte[]> parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            boolean gzip = part.length > 1 && part[0] == 0x1f && part[1] == (byte) 0x8b;
            try {
                all.write(gzip ? new GZIPInputStream(new ByteArrayInputStream(part)).readAllBytes() : part);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return all.toString(UTF_8);
    }

    /** The outputs in a node's response, by key; a probe that did not end has none. */
    Map<String, Output> parse(byte[] response) {
        String text = new String(response, ISO_8859_1);
        int index = text.indexOf(nonce + " index\n");
        int data = text.indexOf(nonce + " data\n");
        if (index < 0 || !text.contains(nonce + " end\n")) {
            return Map.of();
        }
        Map<String, String> files = new HashMap<>();
        int position = text.indexOf('\n', data) + 1;
        for (String line : text.substring(index, data).lines().skip(1).toList()) {
            String[] entry = line.split(" ");
            int size = Integer.parseInt(entry[0]);
            files.put(entry[1], new String(response, position, size, UTF_8));
            position += size;
        }
        Map<String, Output> outputs = new HashMap<>();
        keys.forEach((name, key) -> {
            String status = files.getOrDefault(name + ".r", "").strip();
            if (!status.isEmpty()) {
                outputs.put(
                        key,
                        Output.of(
                                Integer.parseInt(status),
                                files.getOrDefault(name + ".o", ""),
                                files.getOrDefault(name + ".e", "")));
            }
        });
        return outputs;
    }

    /** The response of a node with this clock and these outputs, by probe name. */
    byte[] response(Instant now, Map<String, Output> outputs) {
        StringBuilder index = new StringBuilder();
        StringBuilder data = new StringBuilder();
        outputs.forEach((name, output) -> Map.of(".o", output.out(), ".e", output.err(), ".r", output.status() + "\n")
                .forEach((suffix, content) -> {
                    index.append(content.getBytes(UTF_8).length + " " + name + suffix + "\n");
                    data.append(content);
                }));
        return "\n%1$s hello 0 %2$d.%3$09d\n\n%1$s index\n%4$s%1$s data\n%5$s\n%1$s end\n"
                .formatted(nonce, now.getEpochSecond(), now.getNano(), index, data)
                .getBytes(UTF_8);
    }
}
