package holdfast.base.problem;

import holdfast.base.text.Clean;

/**
 * A location in user input.
 *
 * @param file the file as the user gave it, or another source such as {@code --limit}
 * @param line starting at 1; 0 for the entire file
 * @param column starting at 1; 0 for the entire line
 */
public record SourceLocation(String file, int line, int column) {

    /** Returns the location of an entire file. */
    public static SourceLocation in(String file) {
        return new SourceLocation(file, 0, 0);
    }

    /** Returns the location {@code columns} further to the right. */
    public SourceLocation right(int columns) {
        return new SourceLocation(file, line, column + columns);
    }

    @Override
    public String toString() {
        return Clean.line(file) + (line > 0 ? ":" + line : "") + (line > 0 && column > 0 ? ":" + column : "");
    }
}
