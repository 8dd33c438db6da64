package holdfast.base.text;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.List;
import java.util.regex.Matcher;

/** Where this installation has its manual. */
public final class Manual {

    private static final String IN_SOURCE_TREE = "docs";

    /** Relative to the directory of the JAR: in a package, and in a built source tree. */
    private static final List<String> PLACES = List.of("../../share/doc/holdfast/docs", "../../docs");

    private static final String DIRECTORY = find();

    private Manual() {}

    /** Returns the path of a page, such as {@code guides/recover.md}. */
    public static String page(String name) {
        return DIRECTORY + "/" + name;
    }

    /** Gives the pages that a constant text names, such as a command's help, their paths in this installation. */
    public static String withPaths(String text) {
        return text.replaceAll("\\bdocs(?=/(?:guides|reference)/)", Matcher.quoteReplacement(DIRECTORY));
    }

    private static String find() {
        CodeSource source = Manual.class.getProtectionDomain().getCodeSource();
        try {
            return source == null
                    ? IN_SOURCE_TREE
                    : beside(Path.of(source.getLocation().toURI()));
        } catch (URISyntaxException e) {
            return IN_SOURCE_TREE;
        }
    }

    static String beside(Path jar) {
        if (!jar.endsWith("holdfast.jar")) {
            return IN_SOURCE_TREE;
        }
        for (String place : PLACES) {
            Path directory = jar.resolveSibling(place).normalize();
            if (Files.isDirectory(directory.resolve("guides"))) {
                return directory.toString();
            }
        }
        return IN_SOURCE_TREE;
    }
}
