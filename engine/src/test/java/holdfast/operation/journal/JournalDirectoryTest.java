package holdfast.operation.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.base.text.Digests;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class JournalDirectoryTest {

    private static final String ID = "20261122T045259Z-a1b2c3";
    private static final Instant AT = Instant.parse("2026-11-22T04:52:59.123456789Z");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path temporary;

    private JournalDirectory runs() {
        return new JournalDirectory(temporary.resolve("holdfast/runs"));
    }

    private static Entry.Started started(String id, boolean check) {
        return new Entry.Started(
                AT,
                id,
                "fix",
                check,
                "ops",
                "desk",
                "0.1.0",
                List.of("fix", "-i", "fleet.yml"),
                List.of("fleet.yml"),
                "",
                List.of("sshd.root-login"),
                List.of("pve1", "pve2"),
                Optional.empty(),
                List.of(),
                Optional.empty());
    }

    private static Entry.Planned planned(String target, String node) {
        return new Entry.Planned(
                AT,
                target,
                node,
                List.of("pve1", "pve2"),
                List.of("sshd.root-login"),
                true,
                List.of(
                        new Entry.FileChange(
                                "/etc/x",
                                Optional.of("YQ=="),
                                Optional.of("Yg=="),
                                true,
                                true,
                                Optional.of("00"),
                                Optional.of("11"),
                                false,
                                false,
                                "--- a\n+++ b\n \u2028 \u001b[0m é 😀 \" \\ \n"),
                        new Entry.FileChange(
                                "/etc/y",
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                false,
                                Optional.empty(),
                                Optional.empty(),
                                true,
                                true,
                                "")),
                List.of(new Entry.CommandChange("true", "do it", "false", List.of("/etc/z"))),
                List.of(new Entry.Purpose("sshd -t", "sshd's files")),
                List.of(new Entry.Purpose("systemctl reload ssh.service", "reload sshd")));
    }

    private static Entry.Finished finished(String target, Entry.State state) {
        return new Entry.Finished(AT, target, state, "as " + state.label());
    }

    private static List<Entry> everyKind() {
        List<Entry> entries = new ArrayList<>(List.of(started(ID, false), planned("pve1", "pve1")));
        entries.add(new Entry.Step(AT, "pve1", "validate", ""));
        for (Entry.State state : Entry.State.values()) {
            entries.add(finished("pve1", state));
        }
        entries.add(new Entry.Ended(AT, 0));
        return entries;
    }

    private static void write(JournalDirectory runs, String id, List<Entry> entries) throws JournalException {
        try (Journal journal = runs.create(id)) {
            for (Entry entry : entries) {
                journal.add(entry);
            }
        }
    }

    private Path file() {
        return temporary.resolve("holdfast/runs").resolve(ID).resolve("journal.jsonl");
    }

    private RecordedRun recorded(Entry... more) throws JournalException {
        List<Entry> entries = new ArrayList<>(List.of(started(ID, false)));
        entries.addAll(List.of(more));
        write(runs(), ID, entries);
        return runs().read(ID);
    }

    // ------------------------------------------------------------------ writing

    @Test
    void everyEntryTypeRoundTrips() throws JournalException {
        write(runs(), ID, everyKind());
        RecordedRun run = runs().read(ID);
        assertThat(run.entries()).isEqualTo(everyKind());
        assertThat(run.torn()).isFalse();
    }

    @Test
    void eachLineHasTypeAndDigestOfPreviousLine() throws JournalException, IOException {
        write(runs(), ID, everyKind());
        String previous = "0".repeat(64);
        for (String line : Files.readString(file()).split("\n")) {
            JsonNode json = JsonMapper.builder().build().readTree(line);
            assertThat(json.get("previous").asString()).isEqualTo(previous);
            assertThat(json.get("type").asString()).isIn("started", "planned", "step", "finished", "ended");
            assertThat(json.get("at").asString()).isEqualTo("2026-11-22T04:52:59.123456789Z");
            previous = Digests.sha256(line.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void journalIsReadableByOwnerOnly() throws JournalException, IOException {
        write(runs(), ID, everyKind());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
        for (Path directory : List.of(file().getParent(), runs().directory(), temporary.resolve("holdfast"))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                    .isEqualTo("rwx------");
        }
    }

    @Test
    void concurrentWritesKeepHashChainIntact() throws Exception {
        List<Entry> steps = new ArrayList<>();
        try (Journal journal = runs().create(ID);
                ExecutorService threads = Executors.newFixedThreadPool(8)) {
            journal.add(started(ID, false));
            List<Future<?>> jobs = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                Entry step = new Entry.Step(AT, "pve" + i, "write", "");
                steps.add(step);
                jobs.add(threads.submit(() -> {
                    journal.add(step);
                    return null;
                }));
            }
            for (Future<?> job : jobs) {
                job.get();
            }
        }
        List<Entry> read = runs().read(ID).entries();
        assertThat(read.subList(1, read.size())).containsExactlyInAnyOrderElementsOf(steps);
    }

    /** Java closes a channel when its thread is interrupted; the next line must still be written. */
    @Test
    void interruptedThreadWritesLineAndStaysInterrupted() throws JournalException {
        try (Journal journal = runs().create(ID)) {
            journal.add(started(ID, false));
            Thread.currentThread().interrupt();
            journal.add(finished("pve1", Entry.State.ROLLED_BACK));
            assertThat(Thread.interrupted()).isTrue();
            journal.add(new Entry.Ended(AT, 4));
        }
        assertThat(runs().read(ID).entries())
                .containsExactly(started(ID, false), finished("pve1", Entry.State.ROLLED_BACK), new Entry.Ended(AT, 4));
    }

    @Test
    void fullDiskIsReportedAndBlocksFurtherWrites() throws IOException, JournalException {
        Path full = Path.of("/dev/full");
        try (Journal journal = new Journal(ID, full, FileChannel.open(full, StandardOpenOption.WRITE))) {
            assertThatThrownBy(() -> journal.add(started(ID, false)))
                    .isInstanceOf(JournalException.class)
                    .hasMessageContainingAll("/dev/full", "No space left", "free some space");
            assertThatThrownBy(() -> journal.add(new Entry.Ended(AT, 0)))
                    .isInstanceOf(JournalException.class)
                    .hasMessageContaining("an earlier write failed");
        }
    }

    @Test
    void runCannotBeCreatedTwice() throws JournalException {
        write(runs(), ID, everyKind());
        assertThatThrownBy(() -> runs().create(ID))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("already exists");
    }

    @Test
    void symlinkIsNotFollowed() throws IOException {
        Path linkTarget = Files.createDirectory(temporary.resolve("elsewhere"));
        Files.createDirectories(runs().directory());
        Files.createSymbolicLink(runs().directory().resolve(ID), linkTarget);
        assertThatThrownBy(() -> runs().create(ID)).isInstanceOf(JournalException.class);

        Path link = Files.createSymbolicLink(temporary.resolve("link"), linkTarget);
        assertThatThrownBy(() -> new JournalDirectory(link).create(ID))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("symbolic link");
        assertThat(linkTarget).isEmptyDirectory();
    }

    @Test
    void worldWritableDirectoryIsRejected() throws IOException {
        Path open = Files.createDirectory(temporary.resolve("open"));
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThatThrownBy(() -> new JournalDirectory(open).create(ID))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("chmod go-w " + open);
        assertThat(open).isEmptyDirectory();
    }

    /** Only root can change the owner of a directory. */
    @Test
    @Tag("integration")
    void directoryOfAnotherUserIsRejected() throws IOException {
        Path foreign = Files.createDirectory(temporary.resolve("theirs"));
        Assumptions.assumeTrue(Integer.valueOf(0).equals(Files.getAttribute(foreign, "unix:uid")));
        Files.setAttribute(foreign, "unix:uid", 65534);
        assertThatThrownBy(() -> new JournalDirectory(foreign).create(ID))
                .isInstanceOf(JournalException.class)
                .hasMessageContainingAll(foreign.toString(), "is owned by another user");
        assertThat(foreign).isEmptyDirectory();
    }

    @Test
    void fileInPlaceOfDirectoryIsReported() throws IOException {
        Path file = Files.writeString(temporary.resolve("file"), "");
        assertThatThrownBy(() -> new JournalDirectory(file.resolve("runs")).create(ID))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining(file.toString());
    }

    // ------------------------------------------------------------------ integrity

    /** A change to the final newline looks like a truncated line; any other change is reported. */
    @Test
    void modifiedByteIsDetected() {
        Property.tries(300).forAll(Gen.ints(0, 1_000_000), Gen.ints(1, 255), (position, by) -> {
            Path directory = Files.createTempDirectory("holdfast-runs-");
            try {
                JournalDirectory runs = new JournalDirectory(directory.resolve("runs"));
                write(runs, ID, everyKind());
                Path file = runs.directory().resolve(ID).resolve("journal.jsonl");
                byte[] bytes = Files.readAllBytes(file);
                int at = position % bytes.length;
                bytes[at] ^= by.byteValue();
                Files.write(file, bytes);
                if (at == bytes.length - 1) {
                    assertThat(runs.read(ID).torn()).isTrue();
                    return;
                }
                long line = 1
                        + new String(bytes, 0, at, StandardCharsets.ISO_8859_1)
                                .chars()
                                .filter(one -> one == '\n')
                                .count();
                assertThatThrownBy(() -> runs.read(ID))
                        .isInstanceOf(JournalException.class)
                        .hasMessageContaining("is corrupt at line %d:".formatted(line));
            } finally {
                try (Stream<Path> all = Files.walk(directory)) {
                    for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                        Files.delete(path);
                    }
                }
            }
        });
    }

    @Test
    void missingOrMovedLineIsDetected() throws JournalException, IOException {
        write(runs(), ID, everyKind());
        List<String> lines = Files.readAllLines(file());
        for (int i = 0; i < lines.size() - 1; i++) {
            List<String> without = new ArrayList<>(lines);
            without.remove(i);
            Files.write(file(), without);
            int number = i + 1;
            assertThatThrownBy(() -> runs().read(ID)).hasMessageContaining("is corrupt at line " + number + ":");

            List<String> swapped = new ArrayList<>(lines);
            swapped.set(i, lines.get(i + 1));
            swapped.set(i + 1, lines.get(i));
            Files.write(file(), swapped);
            assertThatThrownBy(() -> runs().read(ID)).hasMessageContaining("is corrupt at line " + number + ":");
        }
    }

    @Test
    void truncatedLastLineIsSkippedAndFlagged() throws JournalException, IOException {
        write(runs(), ID, everyKind());
        byte[] complete = Files.readAllBytes(file());
        int lastLine = new String(complete, StandardCharsets.ISO_8859_1).lastIndexOf('\n', complete.length - 2) + 1;
        for (int length = lastLine; length < complete.length; length++) {
            Files.write(file(), Arrays.copyOf(complete, length));
            RecordedRun run = runs().read(ID);
            assertThat(run.torn()).isEqualTo(length > lastLine);
            assertThat(run.entries())
                    .isEqualTo(everyKind().subList(0, everyKind().size() - 1));
            assertThat(run.ended()).isEmpty();
        }
    }

    @Test
    void unknownEntriesAreKeptAndUnknownFieldsIgnored() throws JournalException, IOException {
        Files.createDirectories(file().getParent());
        byte[] start = LineCodec.write(started(ID, false), LineCodec.INITIAL_DIGEST);
        String first = sealed(new String(start, StandardCharsets.UTF_8)
                .replaceFirst("\\{", "{\"mood\":\"calm\",")
                .replaceFirst(",\"digest\".*", ""));
        String second = sealed("{\"type\":\"thought\",\"at\":\"" + AT + "\",\"previous\":\""
                + Digests.sha256(first.getBytes(StandardCharsets.UTF_8)) + "\"");
        Files.writeString(file(), first + "\n" + second + "\n");
        assertThat(runs().read(ID).entries())
                .containsExactly(started(ID, false), new Entry.Other(AT, "thought", second));
    }

    private static String sealed(String open) {
        return open + ",\"digest\":\"" + Digests.sha256(open.getBytes(StandardCharsets.UTF_8)) + "\"}";
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"type\":\"started\"",
                "[1",
                "{\"type\":\"finished\",\"at\":\"2026-11-22T04:52:59Z\",\"target\":\"a\",\"state\":\"x\",\"message\":\"\"",
                "{\"type\":\"step\",\"at\":\"yesterday\",\"target\":\"a\",\"step\":\"x\",\"message\":\"\"",
                "{\"type\":\"step\",\"at\":null,\"target\":null,\"step\":null,\"message\":null"
            })
    void invalidLineWithValidDigestIsReported(String open) throws IOException {
        Files.createDirectories(file().getParent());
        Files.writeString(file(), sealed(open + ",\"previous\":\"" + "0".repeat(64) + "\"") + "\n");
        assertThatThrownBy(() -> runs().read(ID))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("is corrupt at line 1:");
    }

    @Test
    void journalOfAnotherRunIsRejected() throws JournalException, IOException {
        write(runs(), ID, everyKind());
        Path other = Files.createDirectory(runs().directory().resolve("other"));
        Files.copy(file(), other.resolve("journal.jsonl"));
        assertThatThrownBy(() -> runs().read("other")).hasMessageContaining("it belongs to run " + ID);
    }

    @Test
    void symlinkedJournalIsNotRead() throws IOException {
        Files.createDirectories(file().getParent());
        Files.createSymbolicLink(file(), Path.of("/etc/hostname"));
        assertThatThrownBy(() -> runs().read(ID)).hasMessageContaining("not a regular file");
    }

    @Test
    void oversizedJournalIsNotRead() throws IOException {
        Files.createDirectories(file().getParent());
        try (FileChannel channel = FileChannel.open(file(), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            channel.position(Journal.LIMIT);
            channel.write(java.nio.ByteBuffer.wrap(new byte[] {'\n'}));
        }
        assertThatThrownBy(() -> runs().read(ID)).hasMessageContaining("larger than 64 MiB");
    }

    // ------------------------------------------------------------------ lookup

    @Test
    void runIsFoundByIdPrefix() throws JournalException {
        write(runs(), ID, everyKind());
        write(runs(), "20261123T000000Z-000000", List.of(started("20261123T000000Z-000000", true)));
        assertThat(runs().read("20261122").id()).isEqualTo(ID);
        assertThatThrownBy(() -> runs().read("2026")).hasMessageContaining("is ambiguous");
        assertThatThrownBy(() -> runs().read("20261122T045259Z-a1b2cx")).hasMessageContaining("did you mean \"" + ID);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "..", ".", "a/b", "/etc", "-x", "a\nb", "a\0b"})
    void pathIsNotValidRunId(String id) {
        assertThatThrownBy(() -> runs().read(id)).isInstanceOf(JournalException.class);
        assertThatThrownBy(() -> runs().create(id)).isInstanceOf(JournalException.class);
    }

    @Test
    void runsAreListedOldestFirstDespiteCorruptOnes() throws JournalException, IOException {
        List<JournalException> broken = new ArrayList<>();
        assertThat(runs().all(broken::add)).isEmpty();

        write(runs(), "b", List.of(started("b", false), new Entry.Ended(AT, 0)));
        write(runs(), "a", List.of(started("a", true), new Entry.Ended(AT, 0)));
        Files.createDirectory(runs().directory().resolve("empty"));
        Files.writeString(runs().directory().resolve("notes.txt"), "");
        assertThat(runs().all(broken::add))
                .extracting(RecordedRun.Summary::id, RecordedRun.Summary::outcome)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple("a", RunOutcome.DRY_RUN),
                        org.assertj.core.groups.Tuple.tuple("b", RunOutcome.UNCHANGED));
        assertThat(broken)
                .singleElement()
                .satisfies(one -> assertThat(one.why()).contains("empty", "is missing"));
    }

    // ------------------------------------------------------------------ outcomes

    @ParameterizedTest
    @CsvSource({
        "APPLIED, APPLIED, 0, APPLIED",
        "APPLIED, UNCHANGED, 0, APPLIED",
        "UNCHANGED, UNCHANGED, 0, UNCHANGED",
        "APPLIED, REFUSED, 1, PARTLY_APPLIED",
        "APPLIED, NOT_TOUCHED, 1, PARTLY_APPLIED",
        "UNCHANGED, REFUSED, 1, REFUSED",
        "NOT_TOUCHED, NOT_TOUCHED, 1, NOT_TOUCHED",
        "APPLIED, ROLLED_BACK, 4, ROLLED_BACK",
        "ROLLED_BACK, UNCONFIRMED, 5, UNCONFIRMED",
        "APPLIED, APPLIED, 130, INTERRUPTED",
        "APPLIED, ROLLED_BACK, 130, ROLLED_BACK",
        "UNCONFIRMED, APPLIED, 130, UNCONFIRMED"
    })
    void worstOutcomeWins(Entry.State one, Entry.State other, int exitCode, RunOutcome outcome)
            throws JournalException {
        RecordedRun run = recorded(
                planned("pve1", "pve1"),
                planned("pve2", "pve2"),
                finished("pve1", one),
                finished("pve2", other),
                new Entry.Ended(AT, exitCode));
        assertThat(run.outcome()).isEqualTo(outcome);
    }

    @ParameterizedTest
    @CsvSource({
        "APPLIED, ROLLED_BACK, true, 'partly-applied, rolled-back'",
        "APPLIED, REFUSED, true, partly-applied",
        "NOT_TOUCHED, ROLLED_BACK, false, rolled-back",
        "APPLIED, UNCHANGED, false, applied"
    })
    void rollbackDoesNotHideAppliedChanges(Entry.State one, Entry.State other, boolean isPartial, String shown)
            throws JournalException {
        RecordedRun run = recorded(
                planned("pve1", "pve1"),
                planned("pve2", "pve2"),
                finished("pve1", one),
                finished("pve2", other),
                new Entry.Ended(AT, 4));
        assertThat(run.summary().partlyApplied()).isEqualTo(isPartial);
        assertThat(run.summary().description()).isEqualTo(shown);
    }

    @Test
    void runWithoutEndEntryIsInterrupted() throws JournalException {
        RecordedRun run = recorded(planned("pve1", "pve1"), finished("pve1", Entry.State.APPLIED));
        assertThat(run.outcome()).isEqualTo(RunOutcome.INTERRUPTED);
        assertThat(run.canBeUndone()).isTrue();
    }

    @Test
    void failedTargetsAreNamedByTheirNode() throws JournalException {
        RecordedRun run = recorded(
                planned("cluster lab", "pve2"),
                planned("pve1", "pve1"),
                planned("pve3", "pve3"),
                planned("pve4", "pve4"),
                finished("cluster lab", Entry.State.ROLLED_BACK),
                finished("pve1", Entry.State.APPLIED),
                finished("pve4", Entry.State.UNCHANGED),
                finished("pve5", Entry.State.REFUSED),
                finished("cluster edge", Entry.State.REFUSED));
        assertThat(run.failedNodes()).containsExactly("pve2", "pve3", "pve5");
        assertThat(run.stateOf("pve3")).isEmpty();
        assertThat(run.stateOf("pve1")).contains(Entry.State.APPLIED);
        assertThat(run.planned()).containsOnlyKeys("cluster lab", "pve1", "pve3", "pve4");
    }

    private static List<Entry> fixed(String id, Optional<String> undoes, String... targets) {
        Entry.Started plain = started(id, false);
        List<Entry> entries = new ArrayList<>(List.of(new Entry.Started(
                plain.at(),
                plain.run(),
                plain.command(),
                plain.check(),
                plain.operator(),
                plain.controller(),
                plain.version(),
                plain.arguments(),
                plain.inventory(),
                plain.limit(),
                plain.checks(),
                plain.nodes(),
                undoes,
                plain.options(),
                plain.directory())));
        for (String target : targets) {
            entries.add(planned(target, target));
            entries.add(finished(target, Entry.State.APPLIED));
        }
        entries.add(new Entry.Ended(AT, 0));
        return entries;
    }

    @Test
    void lastRunIsNewestThatWasNotUndone() throws JournalException {
        JournalDirectory runs = runs();
        write(runs, "a", fixed("a", Optional.empty(), "pve1", "pve2"));
        write(runs, "b", fixed("b", Optional.empty(), "pve1"));
        assertThat(runs.last().id()).isEqualTo("b");
        assertThat(runs.last(started -> !started.run().equals("b")).id()).isEqualTo("a");
        write(runs, "c", fixed("c", Optional.of("b"), "pve1"));
        assertThat(runs.last().id()).isEqualTo("a");
        // An undo counts even if it does not match.
        assertThatThrownBy(() -> runs.last(started -> started.run().equals("b")))
                .hasMessageContaining("no run in");
        write(runs, "d", fixed("d", Optional.of("a"), "pve1"));
        assertThat(runs.last().id()).isEqualTo("a");
        write(runs, "e", fixed("e", Optional.of("d"), "pve1"));
        assertThat(runs.last().id()).isEqualTo("a");
        write(runs, "f", fixed("f", Optional.of("a"), "pve1", "pve2"));
        assertThatThrownBy(runs::last).hasMessageContaining("to revert the last undo, run: holdfast undo f");
    }

    @Test
    void undoIsTrackedPerTargetUntilReverted() throws JournalException {
        JournalDirectory runs = runs();
        write(runs, "a", fixed("a", Optional.empty(), "pve1", "pve2"));
        assertThat(runs.undone(runs.read("a"))).isEmpty();
        write(runs, "b", fixed("b", Optional.of("a"), "pve1"));
        assertThat(runs.undone(runs.read("a")))
                .isEqualTo(Map.of("pve1", new JournalDirectory.UndoneTarget("b", Optional.empty())));
        write(runs, "c", fixed("c", Optional.empty(), "pve1"));
        assertThat(runs.undone(runs.read("a")))
                .isEqualTo(Map.of("pve1", new JournalDirectory.UndoneTarget("b", Optional.of("c"))));
        assertThat(runs.undone(runs.read("c"))).isEmpty();
        write(runs, "d", fixed("d", Optional.of("b"), "pve1"));
        assertThat(runs.undone(runs.read("a"))).isEmpty();
    }

    @Test
    void dryRunHasNothingToUndo() throws JournalException {
        write(runs(), "d", List.of(started("d", true), planned("pve1", "pve1"), new Entry.Ended(AT, 1)));
        RecordedRun run = runs().read("d");
        assertThat(run.outcome()).isEqualTo(RunOutcome.DRY_RUN);
        assertThat(run.canBeUndone()).isFalse();
        assertThat(run.failedNodes()).isEmpty();
    }
}
