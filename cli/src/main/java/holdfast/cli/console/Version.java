package holdfast.cli.console;

import picocli.CommandLine;

/** The holdfast version. */
public final class Version implements CommandLine.IVersionProvider {

    /** Returns the version from the JAR manifest, or {@code development} outside a JAR. */
    public static String number() {
        String version = Version.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }

    public static String line() {
        return "holdfast " + number() + " (Java " + Runtime.version().feature() + ")";
    }

    @Override
    public String[] getVersion() {
        return new String[] {line()};
    }
}
