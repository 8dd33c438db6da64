package holdfast.remote.probe;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Perl script with the files that it requires. The script names them in its first line:
 *
 * <pre># requires: sections members ./daemon</pre>
 *
 * <p>{@code members} is the part {@code library/members.pl}, and {@code ./daemon} is {@code daemon.pl} next to the
 * script. Those files can have such a line too. Each file is included once, after the files that it requires.
 *
 * <p>A part of the library has only definitions, so all probes of a scan can share one copy. A file next to the script
 * can also have statements, and therefore belongs to the script's body.
 */
public final class PerlScript {

    private static final String LIBRARY = "/holdfast/remote/probe/library/";
    private static final String NEIGHBOR = "./";
    private static final Pattern HEADER = Pattern.compile("# requires: (.*)");
    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^ *#(?: .*)?\n");

    private final List<String> library = new ArrayList<>();
    private final StringBuilder body = new StringBuilder();
    private final Set<String> included = new HashSet<>();
    private final Class<?> owner;

    /**
     * Assembles a script. Only tests pass a text that is not a file, because every script must be linted.
     *
     * @param name the script's resource name, relative to {@code owner}
     */
    PerlScript(Class<?> owner, String name, String text) {
        this.owner = owner;
        includeRequirements(name, text);
        body.append(text);
    }

    /** Loads the script that is stored next to a class. */
    public static PerlScript beside(Class<?> type, String name) {
        return new PerlScript(type, name, ScriptFile.beside(type, name));
    }

    /** Returns the text of each required part of the library, without comment lines: every scan would send them. */
    public List<String> library() {
        return List.copyOf(library);
    }

    /** Returns the script after its required neighbors, without the library. */
    public String body() {
        return body.toString();
    }

    /** Returns the complete program. */
    public String text() {
        return String.join("", library) + body;
    }

    private void includeRequirements(String name, String text) {
        Matcher header = HEADER.matcher(text);
        if (!header.lookingAt()) {
            return;
        }
        String directory = name.substring(0, name.lastIndexOf('/') + 1);
        for (String required : header.group(1).split(" ", -1)) {
            boolean isNeighbor = required.startsWith(NEIGHBOR);
            include((isNeighbor ? directory + required.substring(NEIGHBOR.length()) : LIBRARY + required) + ".pl");
        }
    }

    private void include(String name) {
        if (!included.add(name)) {
            return;
        }
        String text = ScriptFile.beside(owner, name);
        includeRequirements(name, text);
        if (name.startsWith(LIBRARY)) {
            library.add(COMMENT_LINE.matcher(text).replaceAll(""));
        } else {
            body.append(text);
        }
    }
}
