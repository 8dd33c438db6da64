package holdfast.lab.embedded;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;

/**
 * Sparse disk images that store only non-empty sectors. The first line is the size; every other line is an offset and
 * its bytes.
 */
final class DiskImage {

    private DiskImage() {}

    static void write(String resource, Path path) throws IOException {
        try (InputStream in = DiskImage.class.getResourceAsStream(resource);
                RandomAccessFile image = new RandomAccessFile(path.toFile(), "rw")) {
            if (in == null) {
                throw new IllegalStateException(resource + " is missing from the jar");
            }
            BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.US_ASCII));
            image.setLength(Long.parseLong(lines.readLine()));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] words = line.split(" ");
                image.seek(Long.parseLong(words[0]));
                image.write(Base64.getDecoder().decode(words[1]));
            }
        }
    }
}
