package holdfast.cli.schedule;

import holdfast.cli.console.UsageError;
import holdfast.output.schedule.Schedule;
import holdfast.output.schedule.UnitFile;
import holdfast.output.schedule.Units;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Migrates the schedule state that older versions stored in the fix state directory. While it is there, the directory
 * belongs to the service's user, so fixes on this machine cannot trust it. The migration moves the state to the
 * schedule directory and returns the rollback data to root.
 *
 * @param lib systemd's state directory for services
 */
record LegacyScheduleState(Path lib) {

    private static final String STORE = "history.db";

    /** The entries that fixes create: run directories and the lock. */
    private static final Pattern OF_FIXES = Pattern.compile("\\d{8}T\\d{6}Z-[0-9a-f]{6}(-cluster)?|lock|\\.taking");

    private static final String HEADS = "history-heads";

    private static final Set<String> OF_HISTORY = Set.of(HEADS, "runs");

    static LegacyScheduleState ofThisMachine() {
        return new LegacyScheduleState(Schedule.STATE);
    }

    private Path fixes() {
        return lib.resolve(Schedule.STATE.relativize(Schedule.FIXES));
    }

    private Path own() {
        return lib.resolve(Schedule.STATE.relativize(Schedule.OWN_STATE));
    }

    /** Whether a systemd unit created the directory. For a dynamic user it is a symbolic link. */
    boolean isPresent() {
        Path fixes = fixes();
        return exists(markerFile())
                || Files.isSymbolicLink(fixes)
                || Files.exists(fixes.resolve(STORE))
                || Files.exists(fixes.resolve(HEADS));
    }

    /**
     * Returns the updated contents of the services that still use the old directory.
     *
     * @param replaced the files that are being rewritten anyway
     * @throws UsageError if one was edited manually, in which case nothing is moved
     */
    static Map<Path, String> services(Systemd systemd, Set<Path> replaced) throws IOException {
        Map<Path, String> services = new LinkedHashMap<>();
        for (String name : systemd.schedules()) {
            Path file = systemd.file(Schedule.service(name));
            String text = Files.exists(file) ? Files.readString(file) : "";
            if (replaced.contains(file)
                    || !text.lines().anyMatch(line -> line.matches("StateDirectory=holdfast( .*)?"))) {
                continue;
            }
            if (UnitFile.of(text) != UnitFile.UNMODIFIED) {
                throw new UsageError(
                        "%s was edited manually, and its history must move out of %s, which is reserved for fixes; set StateDirectory=holdfast-schedule in the unit; nothing was installed"
                                .formatted(file, Schedule.FIXES));
            }
            services.put(file, Units.moved(text));
        }
        return services;
    }

    /**
     * Moves the state. No service may run meanwhile. The move is recorded first and each step is idempotent, so the
     * next install completes an interrupted migration.
     */
    void move() throws IOException, StoreException {
        Path fixes = fixes();
        Path own = own();
        Path real = begin();
        Path moved = real.resolveSibling(own.getFileName());
        if (!exists(moved)) {
            Files.move(real, moved);
        }
        if (!moved.equals(lib.toRealPath().resolve(own.getFileName()))) {
            if (Files.isSymbolicLink(fixes)) {
                Files.delete(fixes);
            }
            if (!exists(own)) {
                Files.createSymbolicLink(own, lib.toRealPath().relativize(moved));
            }
        }
        if (!exists(fixes)) {
            Files.createDirectory(
                    fixes, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        List<Path> all;
        try (Stream<Path> entries = Files.list(moved)) {
            all = entries.toList();
        }
        for (Path entry : all) {
            String name = entry.getFileName().toString();
            Path back = fixes.resolve(name);
            if (OF_FIXES.matcher(name).matches()) {
                ownedLike(fixes, entry);
                Files.move(entry, back);
            } else if (!name.startsWith(STORE) && !OF_HISTORY.contains(name) && !exists(back)) {
                // Keep reports available to root at their old paths.
                Files.createSymbolicLink(back, own.resolve(name));
            }
        }
        Store.moved(fixes.resolve(STORE), own.resolve(STORE), own);
        if (exists(moved.resolve(HEADS))) {
            // systemd changes the owner of a directory's contents only if the directory itself had another owner.
            ownedLike(moved, moved.resolve(HEADS));
        }
        Files.delete(markerFile());
    }

    /** Returns the directory to move, resuming an interrupted migration if there is one. */
    private Path begin() throws IOException {
        if (exists(markerFile())) {
            return Path.of(Files.readString(markerFile()).strip());
        }
        Path real = fixes().toRealPath();
        if (Files.isDirectory(own(), LinkOption.NOFOLLOW_LINKS) && isEmpty(own())) {
            // The directory was created for a dedicated user before the first install.
            Files.delete(own());
        }
        if (exists(own()) || exists(real.resolveSibling(own().getFileName()))) {
            throw new UsageError(
                    "found schedule histories in both %s and %s; move one of them elsewhere; nothing was installed"
                            .formatted(fixes(), own()));
        }
        Path part = lib.resolve(markerFile().getFileName() + ".part");
        Files.writeString(part, real + "\n");
        Files.move(part, markerFile(), StandardCopyOption.ATOMIC_MOVE);
        return real;
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        }
    }

    private Path markerFile() {
        return lib.resolve(own().getFileName() + ".moving");
    }

    private static boolean exists(Path path) {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    private static void ownedLike(Path directory, Path entry) throws IOException {
        try (Stream<Path> files = Files.walk(entry)) {
            for (Path file : files.toList()) {
                for (String owner : List.of("unix:uid", "unix:gid")) {
                    Files.setAttribute(file, owner, Files.getAttribute(directory, owner), LinkOption.NOFOLLOW_LINKS);
                }
            }
        }
    }
}
