package holdfast.operation.fix.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import holdfast.model.proxmox.NodeFacts;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.RecordedRun;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what keeps a run from being undone after a restore or a major upgrade. */
final class UndoAfterEventsTest {

    private static final String SOURCES = "/etc/apt/sources.list";
    private static final NodeFacts TRIXIE =
            new NodeFacts("pve1", "Debian GNU/Linux 13 (trixie)", "6.14", Map.of("pve-manager", "9.2.11"));

    private static Entry.FileChange edit(String path, String before, String after) {
        return new Entry.FileChange(
                path,
                encoded(before),
                encoded(after),
                true,
                true,
                Optional.of(before),
                Optional.of(after),
                false,
                false,
                "");
    }

    private static Optional<String> encoded(String text) {
        return Optional.of(Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static Entry.Planned plan(String node, Entry.FileChange... files) {
        return new Entry.Planned(
                Instant.EPOCH,
                node,
                node,
                List.of(),
                List.of(),
                false,
                List.of(files),
                List.of(),
                List.of(),
                List.of());
    }

    private static RecordedRun run(String id, Optional<String> undoes, Entry.Planned plan) {
        return new RecordedRun(
                id,
                List.of(
                        new Entry.Started(
                                Instant.EPOCH,
                                id,
                                "fix",
                                false,
                                "",
                                "",
                                "",
                                List.of(),
                                List.of(),
                                "",
                                List.of(),
                                List.of(),
                                undoes,
                                List.of(),
                                Optional.empty()),
                        plan,
                        new Entry.Finished(Instant.EPOCH, plan.target(), Entry.State.APPLIED, "")),
                /* torn= */ false);
    }

    private static void undoBefore(RecordedRun... later) throws PlanException {
        new SinceRun(List.of(later), Map.of())
                .requireNotRewritten("first", plan("pve1", edit("/etc/issue", "a", "b")), "elsewhere"::equals);
    }

    private static Entry.FileChange keptOnNode(String name) {
        Optional<String> none = Optional.empty();
        return new Entry.FileChange("/etc/pve/nodes/pve1/" + name, none, none, true, true, none, none, false, true, "");
    }

    @Test
    void undoOfAnEarlierReleaseDoesNotRestoreARevokedCertificate() {
        Entry.Planned plan =
                plan("pve1", keptOnNode("pve-ssl.pem"), keptOnNode("pveproxy-ssl.pem"), keptOnNode("pveproxy-ssl.key"));

        assertThat(Undoer.commands(run("20270101-000000-abcd", Optional.empty(), plan), plan))
                .flatMap(command -> command.touches())
                .containsExactly("/etc/pve/nodes/pve1/pve-ssl.pem");
    }

    @Test
    void runThatWasWrittenAgainIsRefusedUntilTheLaterOneIsUndone() {
        Entry.Planned same = plan("pve1", edit("/etc/issue", "a", "b"));
        RecordedRun again = run("again", Optional.empty(), same);
        RecordedRun undo = run("undo", Optional.of("again"), same);

        assertThat(catchThrowableOfType(PlanException.class, () -> undoBefore(again))
                        .reason()
                        .why())
                .contains("again", "/etc/issue");
        assertThatCode(() -> undoBefore(again, undo)).doesNotThrowAnyException();
        assertThatCode(() -> undoBefore(run("elsewhere", Optional.empty(), same)))
                .doesNotThrowAnyException();
        assertThatCode(() -> undoBefore(again, undo, run("redo", Optional.of("undo"), same)))
                .isInstanceOf(PlanException.class);
        assertThatCode(() -> undoBefore(run("other", Optional.empty(), plan("pve2", edit("/etc/issue", "a", "b")))))
                .doesNotThrowAnyException();
    }

    @Test
    void upgradeIsRecognizedFromTheHistoryOrTheSources() {
        Entry.Planned old = plan("pve1", edit(SOURCES, "deb URL bookworm main", "deb URL bookworm main contrib"));

        assertThat(ReleaseChange.of(plan("pve1"), "8", TRIXIE)).isPresent();
        assertThat(ReleaseChange.of(old, "9", TRIXIE)).isEmpty();
        assertThat(ReleaseChange.of(old, "", TRIXIE)).contains(new ReleaseChange("pve1", "bookworm", "trixie"));
        assertThat(ReleaseChange.of(plan("pve1", edit(SOURCES, "", "deb URL trixie main")), "", TRIXIE))
                .isEmpty();
    }

    @Test
    void refusalListsAllFilesAndAdvisesNoneOfTheFormerRelease() {
        UndoConflicts conflicts = new UndoConflicts("first");
        conflicts.compare(edit(SOURCES, "a", "bookworm"), Optional.of("trixie"), /* isAsWritten= */ false);
        conflicts.compare(edit("/etc/issue", "a", "b"), Optional.of("c"), /* isAsWritten= */ false);
        conflicts.compare(edit("/etc/login.defs", "a", "b"), Optional.of("b"), /* isAsWritten= */ true);

        assertThat(catchThrowableOfType(PlanException.class, () -> conflicts.requireNone(Optional.empty()))
                        .reason()
                        .why())
                .contains(SOURCES, "/etc/issue")
                .doesNotContain("login.defs");
        PlanException.RefusalReason upgraded = catchThrowableOfType(
                        PlanException.class,
                        () -> conflicts.requireNone(Optional.of(new ReleaseChange("pve1", "8", "9"))))
                .reason();
        assertThat(upgraded.why()).contains(SOURCES, "/etc/issue", "/etc/login.defs");
        assertThat(upgraded.instead()).singleElement().asString().contains("remove.md");
    }
}
