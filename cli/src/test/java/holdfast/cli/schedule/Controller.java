package holdfast.cli.schedule;

import holdfast.lab.container.RealCluster;
import holdfast.lab.container.Release;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;

/** Standalone container nodes, of which the first can run the program and its timers. */
final class Controller {

    static final String PROGRAM = "/opt/holdfast/holdfast";

    private Controller() {}

    static RealCluster start(int size, Release release, Path directory) throws IOException {
        Path java = Path.of(System.getProperty("java.home")).toRealPath();
        RealCluster lab = RealCluster.standaloneBuilder(size, release)
                .readable(program(java, directory), Path.of("/opt/holdfast"))
                .readable(java, java)
                .start();
        // Outside a container, systemd does this at startup. It passes credentials through a mount.
        lab.nodes().getFirst().sh("mount --make-rshared /");
        return lab;
    }

    /**
     * Packages the test class path as one directory with a launcher, because the container has no network for a build.
     */
    private static Path program(Path java, Path directory) throws IOException {
        Path program = Files.createDirectory(
                directory.resolve("program"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        StringBuilder classPath = new StringBuilder();
        int number = 0;
        for (String entry : System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                .split(File.pathSeparator)) {
            Path from = Path.of(entry);
            if (!Files.exists(from) || entry.contains("/test-classes")) {
                continue;
            }
            Path to = program.resolve("c" + number++ + (Files.isDirectory(from) ? "" : ".jar"));
            copy(from, to);
            classPath
                    .append(classPath.isEmpty() ? "" : ":")
                    .append("/opt/holdfast/")
                    .append(to.getFileName());
        }
        Path launcher = Files.writeString(program.resolve("holdfast"), """
                #!/bin/sh
                exec %s/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED \\
                    -Dholdfast.program="$0" -cp %s holdfast.cli.Main "$@"
                """.formatted(java, classPath));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
        return program;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(file, file.equals(from) ? to : target);
                }
            }
        }
    }
}
