package holdfast.acceptance;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Collects the result of each scenario. An owner can send the table to others: it omits the message of a failure, which
 * can have addresses and secrets. That message goes to the log.
 */
final class ResultTable implements TestExecutionListener {

    private enum Result {
        PASSED("passed"),
        FAILED("FAILED"),
        NOT_RUN("not run");

        private final String label;

        Result(String label) {
            this.label = label;
        }
    }

    private record Row(String scenario, Result result, String remark) {
        String text() {
            return "| %s | %s | %s |".formatted(scenario, result.label, remark);
        }
    }

    /** A scenario ends after its parts, but its row belongs above theirs. */
    private record Start(long nanos, int row) {}

    private final Consumer<String> progress;
    private final Consumer<String> log;
    private final List<Row> rows = new ArrayList<>();
    private final Map<TestIdentifier, Start> started = new HashMap<>();

    ResultTable(Consumer<String> progress, Consumer<String> log) {
        this.progress = progress;
        this.log = log;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        started.put(test, new Start(System.nanoTime(), rows.size()));
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        add(rows.size(), new Row(name(test), Result.NOT_RUN, reason));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult outcome) {
        boolean isClass = !test.isTest() && !(test.getSource().orElse(null) instanceof MethodSource);
        if (isClass && outcome.getStatus() == Status.SUCCESSFUL) {
            return;
        }
        Start start = Objects.requireNonNull(started.get(test));
        if (outcome.getStatus() == Status.ABORTED) {
            String reason = outcome.getThrowable().map(Throwable::getMessage).orElse("");
            add(start.row(), new Row(name(test), Result.NOT_RUN, reason.replace("Assumption failed: ", "")));
            return;
        }
        outcome.getThrowable().ifPresent(cause -> log.accept("FAILED " + name(test) + "\n" + trace(cause)));
        boolean hasFailedPart =
                rows.subList(start.row(), rows.size()).stream().anyMatch(part -> part.result() == Result.FAILED);
        Result result = outcome.getStatus() == Status.FAILED || hasFailedPart ? Result.FAILED : Result.PASSED;
        long seconds = Duration.ofNanos(System.nanoTime() - start.nanos()).toSeconds();
        add(start.row(), new Row(name(test), result, seconds + " s"));
    }

    /** Reports work that is not a scenario. It gets a row only if it has failed, because its success is no pass. */
    void add(String work, List<String> problems) {
        if (problems.isEmpty()) {
            progress.accept("%-8s %s".formatted("done", work));
            return;
        }
        problems.forEach(problem -> log.accept("FAILED " + work + ": " + problem));
        add(rows.size(), new Row(work, Result.FAILED, ""));
    }

    private void add(int position, Row row) {
        rows.add(position, row);
        progress.accept("%-8s %s  %s".formatted(row.result().label, row.scenario(), row.remark()));
    }

    private static String name(TestIdentifier test) {
        return test.getDisplayName().replace("()", "");
    }

    private static String trace(Throwable cause) {
        StringWriter text = new StringWriter();
        cause.printStackTrace(new PrintWriter(text));
        return text.toString().replaceAll("(?m)^\\s+at (?!holdfast\\.).*\n", "");
    }

    /** A run in which nothing passed has shown nothing, so it is no success. */
    boolean isSuccess() {
        return !hasFailure() && count(Result.PASSED) > 0;
    }

    boolean hasFailure() {
        return count(Result.FAILED) > 0;
    }

    private long count(Result result) {
        return rows.stream().filter(row -> row.result() == result).count();
    }

    /** The result in Markdown, below the rows that describe the run. */
    String render(Map<String, String> run, Duration time) {
        StringBuilder text = new StringBuilder("| Subject | Value |\n| --- | --- |\n");
        run.forEach((subject, value) -> text.append("| %s | %s |\n".formatted(subject, value)));
        text.append("\n| Scenario | Result | Time or reason |\n| --- | --- | --- |\n");
        rows.forEach(row -> text.append(row.text()).append('\n'));
        text.append("\n%d passed, %d failed, %d not run, in %d min %d s\n"
                .formatted(
                        count(Result.PASSED),
                        count(Result.FAILED),
                        count(Result.NOT_RUN),
                        time.toMinutes(),
                        time.toSecondsPart()));
        return text.toString();
    }
}
