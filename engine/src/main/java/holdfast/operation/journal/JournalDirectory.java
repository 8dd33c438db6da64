package holdfast.operation.journal;

import holdfast.base.problem.Problems;
import holdfast.base.text.AtomicFile;
import holdfast.base.text.Digests;
import holdfast.base.text.Plural;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The directory that contains the journals, with one private subdirectory per run. */
public final class JournalDirectory {

    private static final String JOURNAL = "journal.jsonl";
    private static final Pattern ID = Pattern.compile("[0-9A-Za-z][0-9A-Za-z-]{0,63}");
    private static final FileAttribute<Set<PosixFilePermission>> PRIVATE_DIRECTORY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    private static final FileAttribute<Set<PosixFilePermission>> PRIVATE_FILE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path directory;

    /**
     * Creates an instance for a directory.
     *
     * @param directory created when the first run is recorded
     */
    public JournalDirectory(Path directory) {
        this.directory = directory;
    }

    /** Returns the directory. */
    public Path directory() {
        return directory;
    }

    /**
     * Creates the journal of a new run.
     *
     * @param id letters, digits and dashes; ids sort by time
     * @throws JournalException if the journal cannot be created, or other users can write to the directory
     */
    public Journal create(String id) throws JournalException {
        validateId(id);
        Path run = directory.resolve(id);
        try {
            makeDirectory();
            Files.createDirectory(run, PRIVATE_DIRECTORY);
        } catch (FileAlreadyExistsException e) {
            throw new JournalException(e, "cannot create the journal %s: the run already exists", run);
        } catch (IOException e) {
            throw JournalErrors.of(e, "create", run);
        }
        Path file = run.resolve(JOURNAL);
        try {
            requirePrivate(run);
            FileChannel channel = FileChannel.open(
                    file,
                    Set.of(
                            StandardOpenOption.CREATE_NEW,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.APPEND,
                            LinkOption.NOFOLLOW_LINKS),
                    PRIVATE_FILE);
            AtomicFile.flush(run);
            AtomicFile.flush(directory);
            return new Journal(id, file, channel);
        } catch (IOException e) {
            throw JournalErrors.of(e, "create", file);
        }
    }

    private void makeDirectory() throws IOException, JournalException {
        if (Files.isSymbolicLink(directory)) {
            throw new JournalException(
                    "the journal directory %s is a symbolic link, which holdfast does not follow; replace it with a directory",
                    directory);
        }
        // The XDG specification requires the parent directories to be private too.
        Files.createDirectories(directory, PRIVATE_DIRECTORY);
    }

    /** Rejects a directory that other users can write to. They could change what an undo writes to nodes. */
    private void requirePrivate(Path justMade) throws IOException, JournalException {
        if (!Files.getAttribute(directory, "unix:uid", LinkOption.NOFOLLOW_LINKS)
                .equals(Files.getAttribute(justMade, "unix:uid", LinkOption.NOFOLLOW_LINKS))) {
            Files.delete(justMade);
            throw new JournalException(
                    "the journal directory %s is owned by another user (%s); set XDG_STATE_HOME to a directory that you own",
                    directory,
                    Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).getName());
        }
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(directory, LinkOption.NOFOLLOW_LINKS);
        if (permissions.contains(PosixFilePermission.GROUP_WRITE)
                || permissions.contains(PosixFilePermission.OTHERS_WRITE)) {
            Files.delete(justMade);
            throw new JournalException(
                    "%s is writable by other users, who could change what an undo restores; run: chmod go-w %s",
                    directory, directory);
        }
    }

    /**
     * Reads a recorded run.
     *
     * @param id the run id or a unique prefix of it
     * @throws JournalException if the run does not exist or its journal is unreadable or corrupt; the message gives the
     *     line number
     */
    public RecordedRun read(String id) throws JournalException {
        return recorded(resolved(id));
    }

    /**
     * Returns the newest run whose changes can be undone and are still in effect on some target. Undo runs and the runs
     * that they undid are skipped.
     *
     * @throws JournalException if there is none, or if a newer journal is corrupt, since that might be the run
     */
    public RecordedRun last() throws JournalException {
        return last(started -> true);
    }

    /** Like {@link #last()}, among the runs that match. */
    public RecordedRun last(Predicate<Entry.Started> matches) throws JournalException {
        UndoTracker undone = new UndoTracker();
        Optional<String> undo = Optional.empty();
        for (String id : ids().reversed()) {
            if (neverStarted(id)) {
                continue;
            }
            RecordedRun run = recorded(id);
            if (!undone.isStillInEffect(run) || !matches.test(run.started())) {
                continue;
            }
            if (run.started().undoes().isEmpty()) {
                return run;
            }
            undo = undo.or(() -> Optional.of(id));
        }
        throw undo.isPresent()
                ? new JournalException(
                        "all runs in %s have already been undone; to revert the last undo, run: holdfast undo %s",
                        directory, undo.get())
                : new JournalException("no run in %s has changes that can be undone", directory);
    }

    /**
     * Returns the newest run that matches.
     *
     * @throws JournalException if a newer journal is corrupt, since that might be the run
     */
    public Optional<RecordedRun> latest(Predicate<RecordedRun> matches) throws JournalException {
        for (String id : ids().reversed()) {
            Optional<RecordedRun> run = neverStarted(id) ? Optional.empty() : Optional.of(recorded(id));
            if (run.filter(matches).isPresent()) {
                return run;
            }
        }
        return Optional.empty();
    }

    /**
     * How a target was undone.
     *
     * @param undo the run that undid it
     * @param changedAgain the newest run that has changed the target since, and is responsible for its current state
     */
    public record UndoneTarget(String undo, Optional<String> changedAgain) {}

    /**
     * Returns the targets of a run that later runs have undone. An undo that was itself undone does not count.
     *
     * @throws JournalException if the directory cannot be read; unreadable later journals are skipped
     */
    public Map<String, UndoneTarget> undone(RecordedRun run) throws JournalException {
        UndoTracker undone = new UndoTracker();
        Map<String, String> changed = new HashMap<>();
        Map<String, UndoneTarget> undoneTargets = new TreeMap<>();
        for (String id : ids().reversed()) {
            if (id.equals(run.id())) {
                break;
            }
            try {
                if (!neverStarted(id)) {
                    RecordedRun later = recorded(id);
                    undone.isStillInEffect(later);
                    if (later.started().undoes().isEmpty()) {
                        later.planned().keySet().stream()
                                .filter(target -> isApplied(later, target))
                                .filter(target -> !undone.of(id).containsKey(target))
                                .forEach(target -> changed.putIfAbsent(target, id));
                    }
                }
            } catch (JournalException e) {
                // Commands on that run report the error. It is irrelevant to this run.
            }
            undone.of(run.id())
                    .forEach((target, undo) -> undoneTargets.computeIfAbsent(
                            target, key -> new UndoneTarget(undo, Optional.ofNullable(changed.get(key)))));
        }
        return undoneTargets;
    }

    private static boolean isApplied(RecordedRun run, String target) {
        return run.stateOf(target).equals(Optional.of(Entry.State.APPLIED));
    }

    /** Tracks what was undone. Runs must be passed from newest to oldest. */
    private static final class UndoTracker {
        private final Map<String, Map<String, String>> byRun = new HashMap<>();

        Map<String, String> of(String run) {
            return Map.copyOf(byRun.getOrDefault(run, Map.of()));
        }

        /** Whether any change of the run is still in effect. For an undo run, also records what it undid. */
        boolean isStillInEffect(RecordedRun run) {
            Set<String> left = new HashSet<>(run.planned().keySet());
            left.removeAll(of(run.id()).keySet());
            if (!run.canBeUndone() || left.isEmpty()) {
                return false;
            }
            run.started()
                    .undoes()
                    .ifPresent(undone -> left.stream()
                            .filter(target -> isApplied(run, target))
                            .forEach(target -> byRun.computeIfAbsent(undone, key -> new HashMap<>())
                                    .putIfAbsent(target, run.id())));
            return true;
        }
    }

    /**
     * Returns all runs, oldest first.
     *
     * @param broken called for each run that cannot be read
     * @throws JournalException if the directory cannot be read; a missing directory has no runs
     */
    public List<RecordedRun.Summary> all(Consumer<JournalException> broken) throws JournalException {
        List<RecordedRun.Summary> runs = new ArrayList<>();
        for (String id : ids()) {
            try {
                runs.add(recorded(id).summary());
            } catch (JournalException e) {
                broken.accept(e);
            }
        }
        runs.sort(Comparator.<RecordedRun.Summary, Instant>comparing(
                        run -> run.started().at())
                .thenComparing(RecordedRun.Summary::id));
        return List.copyOf(runs);
    }

    /**
     * Verifies every line of a run's journal and returns its end.
     *
     * @param id the full run id
     * @throws JournalException if the journal is unreadable or corrupt
     */
    public JournalEnd end(String id) throws JournalException {
        validateId(id);
        VerifiedJournal verified = verified(id);
        return new JournalEnd(id, verified.run().entries().size(), verified.lastDigest());
    }

    /**
     * Returns the sorted ids of all runs that have a directory, readable or not.
     *
     * @throws JournalException if the directory cannot be read; a missing directory has no runs
     */
    public List<String> ids() throws JournalException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
                    .map(entry -> String.valueOf(entry.getFileName()))
                    .filter(name -> ID.matcher(name).matches())
                    .sorted()
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw JournalErrors.of(e, "list", directory);
        } catch (UncheckedIOException e) {
            throw JournalErrors.of(new IOException(e), "list", directory);
        }
    }

    /** Whether a run was interrupted before it wrote anything, leaving a missing or empty journal. */
    public boolean neverStarted(String id) {
        try {
            return Files.size(directory.resolve(id).resolve(JOURNAL)) == 0;
        } catch (IOException e) {
            return e instanceof NoSuchFileException;
        }
    }

    private String resolved(String wanted) throws JournalException {
        validateId(wanted);
        List<String> ids = ids();
        if (ids.contains(wanted)) {
            return wanted;
        }
        List<String> found = ids.stream().filter(id -> id.startsWith(wanted)).toList();
        if (found.size() > 1) {
            throw new JournalException("run ID '%s' is ambiguous; it matches %s", wanted, Plural.list(found, 3));
        }
        if (found.isEmpty()) {
            throw new JournalException(
                    "run '%s' not found in %s (see 'holdfast history'; to list, undo or abort the runs of other machines, use --from-nodes)%s",
                    wanted, directory, Problems.hint(wanted, ids));
        }
        return found.getFirst();
    }

    private static void validateId(String id) throws JournalException {
        if (!ID.matcher(id).matches()) {
            throw new JournalException(
                    "'%s' is not a valid run ID (example: 20261122T045259Z-a1b2c3)",
                    id.length() > 100 ? id.substring(0, 100) + "…" : id);
        }
    }

    private RecordedRun recorded(String id) throws JournalException {
        return verified(id).run();
    }

    /**
     * A verified journal.
     *
     * @param lastDigest the digest of its last complete line
     */
    private record VerifiedJournal(RecordedRun run, String lastDigest) {}

    private VerifiedJournal verified(String id) throws JournalException {
        Path file = directory.resolve(id).resolve(JOURNAL);
        byte[] bytes = bytes(file);
        List<Entry> entries = new ArrayList<>();
        String previous = LineCodec.INITIAL_DIGEST;
        int start = 0;
        for (int end = 0; end < bytes.length; end++) {
            if (bytes[end] != '\n') {
                continue;
            }
            byte[] line = Arrays.copyOfRange(bytes, start, end);
            int number = entries.size() + 1;
            Entry entry;
            try {
                entry = LineCodec.read(line, previous);
            } catch (LineCodec.NewerLineException e) {
                throw new JournalException(e, "cannot read %s: %s", file, e.why());
            } catch (LineCodec.CorruptLineException e) {
                throw new JournalException(e, "the journal %s is corrupt at line %d: %s", file, number, e.why());
            }
            boolean opening = entry instanceof Entry.Started;
            if (opening != entries.isEmpty()) {
                throw new JournalException(
                        "the journal %s is corrupt at line %d: %s",
                        file, number, opening ? "duplicate start entry" : "missing start entry");
            }
            if (entry instanceof Entry.Started started && !started.run().equals(id)) {
                throw new JournalException(
                        "the journal %s is corrupt at line 1: it belongs to run %s", file, started.run());
            }
            entries.add(entry);
            previous = Digests.sha256(line);
            start = end + 1;
        }
        if (entries.isEmpty()) {
            throw new JournalException(
                    "the journal %s is empty: the run was interrupted before it started and changed nothing", file);
        }
        return new VerifiedJournal(new RecordedRun(id, entries, start < bytes.length), previous);
    }

    private static byte[] bytes(Path file) throws JournalException {
        try {
            if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new JournalException(
                        "the journal %s is missing: the run was interrupted before it started, or the file was deleted",
                        file);
            }
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new JournalException("cannot read the journal %s: not a regular file", file);
            }
            try (InputStream input = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
                byte[] bytes = input.readNBytes(Journal.LIMIT + 1);
                if (bytes.length > Journal.LIMIT) {
                    throw new JournalException("cannot read the journal %s: larger than 64 MiB", file);
                }
                return bytes;
            }
        } catch (IOException e) {
            throw JournalErrors.of(e, "read", file);
        }
    }
}
