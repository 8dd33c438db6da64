package holdfast.output.store;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;

/** The location of a history database. */
public sealed interface StoreAddress {

    /** Returns the location for messages. It contains no secrets. */
    String text();

    /** Whether the database may exist. This is false only for a missing file. */
    boolean exists();

    /**
     * An SQLite file.
     *
     * @param path the absolute path
     */
    record File(Path path) implements StoreAddress {
        @Override
        public String text() {
            return path.toString();
        }

        @Override
        public boolean exists() {
            return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
        }
    }

    /**
     * A PostgreSQL database.
     *
     * @param url the pgjdbc URL, without a password
     */
    record Server(String url) implements StoreAddress {
        @Override
        public String text() {
            return url;
        }

        @Override
        public boolean exists() {
            return true;
        }
    }

    /** The prefix of a PostgreSQL URL. */
    String POSTGRESQL = "jdbc:postgresql:";

    /** The pgjdbc parameters that are secrets: https://jdbc.postgresql.org/documentation/use/. */
    Set<String> SECRETS = Set.of("password", "sslpassword");

    /**
     * Parses a path or a {@code jdbc:postgresql://} URL.
     *
     * @throws StoreException if the text is neither, or contains a password
     */
    static StoreAddress of(String text) throws StoreException {
        if (text.startsWith(POSTGRESQL)) {
            return new Server(withoutPassword(text));
        }
        if (text.toLowerCase(Locale.ROOT).startsWith("jdbc:") || text.contains("://")) {
            throw new StoreException(
                    "the history location '%s' is neither a file nor a PostgreSQL URL such as jdbc:postgresql://db.example.com/holdfast",
                    Clean.line(text, TextSize.NAME).replaceAll("//[^/@]*@", "//…@"));
        }
        try {
            Path path = Path.of(text).toAbsolutePath().normalize();
            // The driver would treat anything after a question mark as settings.
            if (text.isBlank() || path.toString().indexOf('?') >= 0 || path.getFileName() == null) {
                throw new StoreException(
                        "the history location '%s' is not a valid file name", Clean.line(text, TextSize.VALUE));
            }
            return new File(path);
        } catch (InvalidPathException e) {
            throw new StoreException(
                    e, "the history location '%s' is not a valid file name", Clean.line(text, TextSize.VALUE));
        }
    }

    private static String withoutPassword(String url) throws StoreException {
        int queryStart = url.indexOf('?');
        String base = queryStart < 0 ? url : url.substring(0, queryStart);
        boolean secret = base.indexOf('@') >= 0;
        if (queryStart >= 0) {
            for (String parameter : url.substring(queryStart + 1).split("&")) {
                secret |= SECRETS.contains(decoded(parameter.split("=", 2)[0]).toLowerCase(Locale.ROOT));
            }
        }
        if (secret) {
            throw new StoreException(
                    "the history database URL contains a password or USER@, and other users on this machine can read command lines; add the password to ~/.pgpass (or $PGPASSFILE) as host:port:database:user:password, and set the user in the URL with ?user=NAME");
        }
        return url;
    }

    private static String decoded(String name) {
        try {
            return URLDecoder.decode(name, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return name;
        }
    }
}
