package holdfast.remote.probe;

import holdfast.base.text.Shell;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs Perl scripts; {@code perl-base} is installed on every Debian system. One Perl process replaces dozens of shell
 * processes, and starting processes is most of a scan's load on a node.
 */
public final class Perl {

    /** The command prefix that starts a script. Each part of the library follows as an option, and then the body. */
    private static final String START =
            "command -v perl >/dev/null || { echo 'perl is not installed' >&2; exit 127; }\nexec perl -e ";

    private static final String NEXT_OPTION = " -e ";

    private static final Pattern LIBRARY_PART = Pattern.compile("((?:'[^']*+'|\\\\')++)" + NEXT_OPTION);

    /**
     * The shell-quoted words of a {@link #command}.
     *
     * @param library one word for each part of the library
     * @param words the script's body, {@code --}, and its arguments
     */
    public record Call(List<String> library, String words) {}

    private Perl() {}

    /** Returns a shell command that runs a script and exits with its status. */
    public static String command(PerlScript script, String... arguments) {
        String program = Stream.concat(script.library().stream(), Stream.of(script.body()))
                .map(Shell::quote)
                .collect(Collectors.joining(NEXT_OPTION));
        return withArguments(START + program + " --", List.of(arguments));
    }

    /** Splits a result of {@link #command}. Empty for any other command. */
    public static Optional<Call> parse(String command) {
        if (!command.startsWith(START)) {
            return Optional.empty();
        }
        List<String> library = new ArrayList<>();
        Matcher part = LIBRARY_PART.matcher(command);
        int position = START.length();
        while (part.region(position, command.length()).lookingAt()) {
            library.add(part.group(1));
            position = part.end();
        }
        return Optional.of(new Call(library, command.substring(position).stripTrailing()));
    }

    /** Appends arguments to a result of {@link #command}. */
    static String withArguments(String command, Collection<String> arguments) {
        return arguments.stream()
                .map(argument -> " " + Shell.quote(argument))
                .collect(Collectors.joining("", command.stripTrailing(), "\n"));
    }
}
