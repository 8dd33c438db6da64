package holdfast.cli.scan;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Notices;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the errors and unknown results in the console output of a scan. For a timer whose history cannot be opened, the
 * system's journal has nothing else. The scan can be of an older version, so both marks are permanent.
 */
public final class LoggedProblems {
    private static final List<String> MARKS = List.of(StatusSymbols.UNKNOWN + " ", Notices.ERROR_PREFIX);

    private LoggedProblems() {}

    public static List<String> in(String output) {
        List<String> problems = new ArrayList<>();
        // A scan wraps long lines, and indents the rest.
        for (String line :
                output.replaceAll("\n {4,}", " ").lines().map(String::strip).toList()) {
            for (String mark : MARKS) {
                if (line.startsWith(mark)) {
                    problems.add(Clean.line(line.substring(mark.length()), TextSize.VALUE));
                }
            }
        }
        return problems;
    }
}
