package holdfast.remote.node.ssh.config;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Command-line arguments for ssh, parsed as ssh parses them.
 *
 * @param settings the equivalent settings, in order of precedence
 * @param configFiles {@code -F}; an empty list for {@code -F none}
 * @param operands the host, as {@code [user@]host}, and the remote command, if present
 * @param forward {@code -W}
 * @param notes warnings for the user, one sentence each
 */
record SshArguments(
        List<SshConfigLine> settings,
        Optional<List<Path>> configFiles,
        List<String> operands,
        Optional<String> forward,
        List<String> notes) {

    static final SshArguments NONE =
            new SshArguments(List.of(), Optional.empty(), List.of(), Optional.empty(), List.of());

    SshArguments {
        settings = List.copyOf(settings);
        operands = List.copyOf(operands);
        notes = List.copyOf(notes);
    }

    /**
     * Parses a list of arguments.
     *
     * @param place their origin, for messages
     * @throws SshConfigException if ssh would reject them or would do something other than log in
     */
    static SshArguments parse(List<String> words, String place, SshEnvironment environment) throws SshConfigException {
        Reader reader = new Reader(words, place, environment);
        SshArguments arguments = reader.read();
        if (!reader.errors.isEmpty()) {
            throw reader.errors.getFirst();
        }
        return arguments;
    }

    /** Parses a list of arguments, and skips the invalid ones. The user's ssh may know options that holdfast does not. */
    static SshArguments parseValid(List<String> words, SshEnvironment environment) {
        return new Reader(words, "", environment).read();
    }

    SshArguments withProxyCommandAt(String place) {
        return new SshArguments(
                settings.stream()
                        .map(line -> line.keyword().equals("proxycommand")
                                ? new SshConfigLine(line.keyword(), line.words(), line.rest(), place)
                                : line)
                        .toList(),
                configFiles,
                operands,
                forward,
                notes);
    }

    SshArguments startingWith(SshConfigLine first) {
        List<SshConfigLine> all = new ArrayList<>(settings);
        all.addFirst(first);
        return new SshArguments(all, configFiles, operands, forward, notes);
    }

    SshArguments withNotes(List<String> others) {
        return new SshArguments(settings, configFiles, operands, forward, others);
    }

    /** Whether the arguments set a keyword. */
    boolean has(String keyword) {
        return has(settings, keyword);
    }

    private static boolean has(List<SshConfigLine> settings, String keyword) {
        return settings.stream().anyMatch(line -> line.keyword().equals(keyword));
    }

    /** The parser state for one argument list. */
    private static final class Reader {

        private static final String WITH_VALUE = "BDEFIJLOPQRSWbceilmopw";
        private static final String IRRELEVANT = "2ACMTaknqtvxyESe";
        private static final String UNUSED = "KNXYfgsDILRw";

        private final List<String> words;
        private final String place;
        private final SshEnvironment environment;
        private final List<SshConfigLine> settings = new ArrayList<>();
        private final List<String> notes = new ArrayList<>();
        private final List<SshConfigException> errors = new ArrayList<>();
        private final Set<String> unused = new LinkedHashSet<>();
        private final List<String> operands = new ArrayList<>();
        private Optional<List<Path>> configFiles = Optional.empty();
        private Optional<String> forward = Optional.empty();

        Reader(List<String> words, String place, SshEnvironment environment) {
            this.words = words;
            this.place = place;
            this.environment = environment;
        }

        SshArguments read() {
            boolean options = true;
            for (int i = 0; i < words.size(); i++) {
                String word = words.get(i);
                if (options && word.equals("--")) {
                    options = false;
                } else if (!options || !word.startsWith("-") || word.equals("-")) {
                    operands.add(word);
                    if (operands.size() == 2) {
                        operands.addAll(words.subList(i + 1, words.size()));
                        break;
                    }
                } else {
                    i += cluster(word, i + 1 < words.size() ? Optional.of(words.get(i + 1)) : Optional.empty());
                }
            }
            if (!unused.isEmpty()) {
                notes.add("%s: ignoring unsupported options: %s".formatted(place, String.join(", ", unused)));
            }
            return new SshArguments(settings, configFiles, operands, forward, notes);
        }

        /**
         * Parses one option word, such as {@code -tt}, {@code -qp 22} or {@code -p22}; returns the number of following
         * words consumed.
         */
        private int cluster(String word, Optional<String> next) {
            for (int at = 1; at < word.length(); at++) {
                char letter = word.charAt(at);
                boolean hasValue = WITH_VALUE.indexOf(letter) >= 0;
                boolean inside = at + 1 < word.length();
                try {
                    if (!hasValue) {
                        flag(letter, word);
                    } else if (inside) {
                        option(letter, word.substring(at + 1));
                    } else {
                        option(letter, next.orElseThrow(() -> error("-" + letter, "requires a value")));
                    }
                } catch (SshConfigException e) {
                    errors.add(e);
                }
                if (hasValue) {
                    return inside ? 0 : 1;
                }
            }
            return 0;
        }

        private void flag(char letter, String word) throws SshConfigException {
            if (letter == '4' || letter == '6') {
                override("addressfamily", letter == '4' ? "inet" : "inet6", letter);
            } else if (UNUSED.indexOf(letter) >= 0) {
                unused.add("-" + letter);
            } else if ("GVZ".indexOf(letter) >= 0) {
                throw error("-" + letter, "makes ssh print information and exit without logging in: remove the option");
            } else if (IRRELEVANT.indexOf(letter) < 0) {
                throw error(word, "is not a valid ssh option");
            }
        }

        private void option(char letter, String value) throws SshConfigException {
            switch (letter) {
                case 'F' ->
                    configFiles = Optional.of(value.equalsIgnoreCase("none") ? List.of() : List.of(file(value)));
                case 'i' -> {
                    Path file = file(value);
                    if (Files.notExists(file)) {
                        notes.add("%s: -i: identity file %s does not exist"
                                .formatted(place, Clean.line(file.toString())));
                    } else {
                        add("identityfile", file.toString(), letter);
                    }
                }
                case 'J' -> {
                    if (has(settings, "proxyjump") || has(settings, "proxycommand")) {
                        throw error(
                                "-J", "cannot follow another ProxyJump or ProxyCommand: list multiple hops as -J a,b");
                    }
                    add("proxyjump", value, letter);
                }
                case 'P' -> add("tag", value, letter);
                case 'l' -> add("user", value, letter);
                case 'p' -> add("port", value, letter);
                case 'B' -> override("bindinterface", value, letter);
                case 'b' -> override("bindaddress", value, letter);
                case 'c' -> override("ciphers", value, letter);
                case 'm' -> override("macs", value, letter);
                case 'W' -> forward = Optional.of(value);
                case 'o' -> setting(value);
                case 'O', 'Q' -> throw error("-" + letter, "makes ssh exit without logging in: remove the option");
                default -> {
                    if (UNUSED.indexOf(letter) >= 0) {
                        unused.add("-" + letter);
                    }
                }
            }
        }

        /** {@code -o}: a line as in a configuration file. */
        private void setting(String text) throws SshConfigException {
            SshConfigLine line = SshConfigLine.parse(text, place + ": -o");
            if (line == null) {
                return;
            }
            String keyword = line.keyword();
            if (List.of("host", "match", "include").contains(keyword)) {
                throw line.error("is only allowed in configuration files");
            }
            if (line.rest().isEmpty()) {
                throw line.error("requires a value");
            }
            Optional<SshKeywords.Use> use = SshKeywords.use(keyword);
            if (use.isEmpty()) {
                if (!isIgnored(keyword)) {
                    throw error("-o " + keyword, "is not a valid SSH configuration option");
                }
            } else if (use.get() == SshKeywords.Use.READ) {
                settings.add(line);
            } else if (use.get() != SshKeywords.Use.IRRELEVANT) {
                unused.add("-o " + keyword);
            }
        }

        private boolean isIgnored(String keyword) throws SshConfigException {
            for (SshConfigLine line : settings) {
                if (line.keyword().equals("ignoreunknown")) {
                    return SshPatterns.matchesHost(keyword, line.value());
                }
            }
            return false;
        }

        private void add(String keyword, String value, char letter) throws SshConfigException {
            settings.add(line(keyword, value, letter));
        }

        /** Adds an option that, as in ssh, overrides earlier ones. */
        private void override(String keyword, String value, char letter) throws SshConfigException {
            settings.addFirst(line(keyword, value, letter));
        }

        private SshConfigLine line(String keyword, String value, char letter) throws SshConfigException {
            if (value.isBlank()) {
                throw error("-" + letter, "requires a value");
            }
            return SshConfigLine.of(keyword, value, place + ": -" + letter);
        }

        private Path file(String value) throws SshConfigException {
            if (value.indexOf(0) >= 0 || value.isBlank()) {
                throw error("'" + value + "'", "is not a valid file name");
            }
            return value.equals("~") || value.startsWith("~/")
                    ? environment.home().resolve(value.substring(Math.min(2, value.length())))
                    : Path.of(value).toAbsolutePath();
        }

        private SshConfigException error(String word, String problem) {
            return new SshConfigException("%s: %s %s".formatted(place, Clean.line(word, TextSize.NAME), problem));
        }
    }
}
