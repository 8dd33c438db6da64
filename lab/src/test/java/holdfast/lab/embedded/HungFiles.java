package holdfast.lab.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Makes the files of a node block every read, as those of a hung pmxcfs do. */
record HungFiles(NodeDirectory tree) {
    /** Replaces all files under a directory with FIFOs that have no writer, or restores the files. */
    void hang(String path, boolean hung) throws IOException {
        Path directory = tree.at(path);
        Path kept = tree.root().resolve("state/hung");
        if (hung == Files.exists(kept)) {
            return;
        }
        if (!hung) {
            NodeDirectory.removeAll(directory);
            Files.move(kept, directory);
            return;
        }
        Files.move(directory, kept);
        try (Stream<Path> all = Files.walk(kept)) {
            for (Path from : all.toList()) {
                Path to = directory.resolve(kept.relativize(from));
                if (Files.isSymbolicLink(from)) {
                    Files.createSymbolicLink(to, Files.readSymbolicLink(from));
                } else if (Files.isDirectory(from)) {
                    Files.createDirectory(to);
                } else {
                    pipe(to);
                }
            }
        }
    }

    private static void pipe(Path path) throws IOException {
        try {
            if (new ProcessBuilder(NodeDirectory.realProgram("mkfifo").toString(), path.toString())
                            .start()
                            .waitFor()
                    != 0) {
                throw new IOException("failed to create a FIFO at " + path);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }
}
