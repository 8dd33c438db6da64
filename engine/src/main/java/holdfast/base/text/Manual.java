package holdfast.base.text;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where this installation has its manual. */
public final class Manual {

    private static final String IN_SOURCE_TREE = "docs";

    /** Relative to the directory of the JAR: in a package, and in a built source tree. */
    private static final List<String> PLACES = List.of("../../share/doc/holdfast/docs", "../../docs");

    private static final Pattern RELATIVE_LINK = Pattern.compile("(?<=]\\()[\\w.][\\w./-]*\\.md(?=[#)])");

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

    /** Replaces the relative links in a page with paths, because a terminal does not show the page's directory. */
    public static String withLinksFrom(String directory, String markdown) {
        return RELATIVE_LINK
                .matcher(markdown)
                .replaceAll(link -> Matcher.quoteReplacement(
                        Path.of(DIRECTORY, directory, link.group()).normalize().toString()));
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
