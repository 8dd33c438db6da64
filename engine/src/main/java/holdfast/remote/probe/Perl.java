package holdfast.remote.probe;

import holdfast.base.text.Shell;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs Perl scripts; {@code perl-base} is installed on every Debian system. One Perl process replaces dozens of shell
 * processes, and starting processes is most of a scan's load on a node.
 */
public final class Perl {

    /** The functions that all scripts share. */
    public static final String COMMON = Stream.of(
                    "sections", "files", "programs", "clocks", "inputs", "processes", "name-service", "own-addresses")
            .map(name -> ScriptFile.beside(Perl.class, "library/" + name + ".pl"))
            .collect(Collectors.joining());

    /** The command prefix that starts a script. */
    private static final String START =
            "command -v perl >/dev/null || { echo 'perl is not installed' >&2; exit 127; }\nexec perl -e "
                    + Shell.quote(COMMON);

    private Perl() {}

    /**
     * Returns a shell command that runs a script with the functions of {@code sections.pl} and exits with its status.
     */
    public static String command(String script, String... arguments) {
        return START
                + Shell.quote(script)
                + Stream.of(arguments)
                        .map(argument -> " " + Shell.quote(argument))
                        .collect(Collectors.joining("", " --", "\n"));
    }

    /**
     * Returns the shell-quoted words that were passed to {@link #command}: the script, {@code --}, and its arguments.
     * Empty for any other command.
     */
    public static Optional<String> words(String command) {
        return command.startsWith(START)
                ? Optional.of(command.substring(START.length()).stripTrailing())
                : Optional.empty();
    }

    /** Appends arguments to a result of {@link #command}. */
    static String withArguments(String command, Collection<String> arguments) {
        return arguments.stream()
                .map(Shell::quote)
                .collect(Collectors.joining(" ", command.stripTrailing() + " ", "\n"));
    }
}
