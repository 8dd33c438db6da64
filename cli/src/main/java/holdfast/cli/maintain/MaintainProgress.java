package holdfast.cli.maintain;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Notices;
import holdfast.operation.maintenance.Pacing;
import holdfast.operation.maintenance.Step;
import holdfast.operation.maintenance.run.Maintenance;
import holdfast.operation.maintenance.run.NodeOutcome;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Shows the progress of a running maintenance, and ends its waits when the operator interrupts it. */
final class MaintainProgress implements Maintenance.Listener, Pacing {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneId.systemDefault());

    private final Notices notices;
    private final boolean quiet;
    private final Consumer<NodeOutcome> onFailure;
    private final CountDownLatch interrupted = new CountDownLatch(1);
    private final WaitDisplay waits;

    /** With {@code isLive}, the waits are shown in place, and otherwise as lines. */
    MaintainProgress(Notices notices, boolean quiet, boolean isLive, Consumer<NodeOutcome> onFailure) {
        this.notices = notices;
        this.quiet = quiet;
        this.onFailure = onFailure;
        this.waits = new WaitDisplay(notices.environment()::now, isLive, this::log);
    }

    WaitDisplay waits() {
        return waits;
    }

    void interrupt() {
        interrupted.countDown();
    }

    @Override
    public void progress(String node, Step step, String message) {
        log(List.of(label(node, step) + "  " + Clean.line(message, TextSize.VALUE)));
    }

    @Override
    public void waiting(String node, Step step, List<String> unmet, Instant deadline) {
        waits.update(node, label(node, step), unmet, deadline);
    }

    private static String label(String node, Step step) {
        return "%s  %-9s".formatted(node, step.label());
    }

    private void log(List<String> lines) {
        if (!quiet) {
            List<String> timed = new ArrayList<>();
            for (String line : lines) {
                timed.add("%-8s  %s".formatted(timed.isEmpty() ? TIME.format(now()) : "", line));
            }
            notices.progress().interrupt(timed);
        }
    }

    @Override
    public void finished(NodeOutcome outcome) {
        if (outcome.failed()) {
            progress(
                    outcome.node().name(),
                    outcome.step(),
                    "stopped: " + outcome.reasons().stream().findFirst().orElse(""));
            // Other clusters may take hours.
            onFailure.accept(outcome);
        }
    }

    @Override
    public Instant now() {
        return notices.environment().now();
    }

    @Override
    public void pause() throws InterruptedException {
        sleep(notices.environment().limits().quorumInterval());
    }

    @Override
    public void pauseBriefly() throws InterruptedException {
        sleep(notices.environment().limits().quorumInterval().dividedBy(5));
    }

    private void sleep(Duration time) throws InterruptedException {
        if (interrupted.await(time.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new InterruptedException();
        }
    }

    @Override
    public void checkInterrupt() throws InterruptedException {
        if (interrupted.getCount() == 0) {
            throw new InterruptedException();
        }
    }
}
