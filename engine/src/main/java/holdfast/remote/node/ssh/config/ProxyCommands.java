package holdfast.remote.node.ssh.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Recognizes a {@code ProxyCommand} that is equivalent to a jump host: {@code ssh -W %h:%p JUMPHOST}. */
final class ProxyCommands {

    private ProxyCommands() {}

    /**
     * Returns the jump host of a command with expanded tokens; empty if the command does anything else.
     *
     * @param defaultFiles the files that ssh reads without {@code -F}
     */
    static Optional<SshDestination> jump(
            String command,
            String host,
            int port,
            SshConfigLine line,
            SshEnvironment environment,
            List<Path> defaultFiles)
            throws SshConfigException {
        List<String> words = words(command);
        if (words == null) {
            return Optional.empty();
        }
        int program = !words.isEmpty() && words.get(0).equals("exec") ? 1 : 0;
        if (words.size() <= program
                || !words.get(program).matches("(.*/)?ssh")
                || words.stream().noneMatch(word -> word.matches("-[a-zA-Z46]*W.*"))) {
            return Optional.empty();
        }
        SshArguments arguments = SshArguments.parse(
                words.subList(program + 1, words.size()), line.where() + ": " + line.keyword(), environment);
        String forward = arguments.forward().orElse("");
        if (arguments.operands().size() != 1
                || !(forward.equals(host + ":" + port) || forward.equals("[" + host + "]:" + port))) {
            return Optional.empty();
        }
        return SshDestination.parse(
                        arguments.operands().get(0), arguments.configFiles().orElse(defaultFiles))
                .map(found -> new SshDestination(
                        found.host(),
                        // As with ssh, -l overrides USER@ and -p overrides a port in the address.
                        found.user().filter(user -> !arguments.has("user")),
                        arguments.has("port") ? OptionalInt.empty() : found.port(),
                        arguments,
                        found.configFiles()));
    }

    /** Splits a command into words as a shell does; null if the shell would do more than word splitting. */
    private static @Nullable List<String> words(String command) {
        String text = command.strip().replaceFirst("\\s2>\\s*/dev/null$", "");
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean begun = false;
        char quote = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (quote == '\'' && c != '\'') {
                word.append(c);
            } else if (c == '$' || c == '`') {
                return null;
            } else if (c == quote) {
                quote = 0;
            } else if (c == '\\') {
                if (++i == text.length()) {
                    return null;
                }
                if (quote == '"' && "\"\\$`".indexOf(text.charAt(i)) < 0) {
                    word.append('\\');
                }
                word.append(text.charAt(i));
                begun = true;
            } else if (quote != 0) {
                word.append(c);
            } else if (c == '"' || c == '\'') {
                quote = c;
                begun = true;
            } else if (Character.isWhitespace(c)) {
                if (begun) {
                    words.add(word.toString());
                    word.setLength(0);
                    begun = false;
                }
            } else if ("|&;<>()*?#{}".indexOf(c) >= 0) {
                return null;
            } else {
                word.append(c);
                begun = true;
            }
        }
        if (begun) {
            words.add(word.toString());
        }
        return quote == 0 ? words : null;
    }
}
