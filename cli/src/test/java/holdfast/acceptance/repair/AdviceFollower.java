package holdfast.acceptance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Holdfast;
import holdfast.acceptance.Node;
import holdfast.acceptance.TestCluster;
import holdfast.base.text.Shell;
import holdfast.cli.Invocation;
import holdfast.lab.container.ExecOutcome;
import holdfast.remote.remedy.Lockout;
import holdfast.testkit.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Does what an operator does who follows the console to the letter: scans, runs the printed commands in their order on
 * the nodes that they name, and scans again. It runs {@code fix} if the console offers that.
 *
 * <p>It skips a step that starts with a condition, and one that is only a sentence, unless the row supplies it. A
 * command may fail, because some only show a state. What counts is that the client works and the scan passes.
 */
public final class AdviceFollower {

    /** The next scan can show a further fault, or offer the fix that the first one had to refuse. */
    private static final int MAX_ROUNDS = 3;

    /** Services need time to react: chrony selects a source, and pve-firewall reads its files every ten seconds. */
    private static final Duration SETTLING = Duration.ofSeconds(90);

    private static final Pattern HOLDFAST = Pattern.compile("(?:\\S*/)?holdfast (.*)");
    private static final Pattern NEXT_COMMAND =
            Pattern.compile("(?m)^  next: (\\S*holdfast (?:fix|inventory sync)\\b.*)$");
    private static final Set<Integer> NOT_EXECUTABLE = Set.of(126, 127);

    private final TestCluster cluster;
    private final Holdfast holdfast;
    private final String check;
    private final List<String> checks = new ArrayList<>();
    private final Map<String, String> placeholders = new LinkedHashMap<>();
    private final Map<String, Consumer<Node>> manualWork = new LinkedHashMap<>();
    private final Set<String> conditions = new HashSet<>();
    private final Set<String> unused = new HashSet<>();
    private final StringBuilder printed = new StringBuilder();
    private List<String> limit;
    private @Nullable CoreFaultKind expectedKind;

    /** Creates a follower that scans one node with one check. */
    public AdviceFollower(TestCluster cluster, Holdfast holdfast, Node node, String check) {
        this.cluster = cluster;
        this.holdfast = holdfast;
        this.check = check;
        checks.add(check);
        limit = List.of("-l", node.name());
    }

    /** Requires that the first scan finds this kind of fault; see {@link RepairRow#fault}. */
    AdviceFollower expecting(String fault) {
        expectedKind = CoreFaultKind.of(check, fault);
        return this;
    }

    /** Scans the entire inventory. */
    public AdviceFollower scansAllNodes() {
        limit = List.of();
        return this;
    }

    /** Adds checks that must pass too, such as the one under which the console lists the cause. */
    public AdviceFollower alsoChecks(String... ids) {
        checks.addAll(List.of(ids));
        return this;
    }

    /** Gives the value of a placeholder in a printed command. */
    public AdviceFollower fills(String placeholder, String value) {
        placeholders.put(placeholder, value);
        unused.add(placeholder);
        return this;
    }

    /** Edits a file with a script when a step has these words, such as the file and line. The step's command follows. */
    public AdviceFollower edits(String words, String script) {
        return does(words, node -> node.sh(script));
    }

    /** Like {@link #edits}, for work that is not a script on the step's node. */
    public AdviceFollower does(String words, Consumer<Node> work) {
        manualWork.put(words, work);
        return confirms(words);
    }

    /** Says that the condition with these words is true, so that its step is followed. */
    public AdviceFollower confirms(String words) {
        conditions.add(words);
        unused.add(words);
        return this;
    }

    /**
     * Follows the advice for the staged fault.
     *
     * @param works whether a real client gets the wanted behavior. It must not at first, and must afterward.
     * @return what the scans have printed, on one line
     */
    public String repairs(BooleanSupplier works) {
        Await.within(SETTLING, "the client shows the fault", () -> !works.getAsBoolean());
        ScanOutput scan = scanUntilFailure();
        if (expectedKind != null) {
            assertThat(scan.kinds(check)).as(scan.console()).contains(expectedKind);
        }
        Set<String> followed = new HashSet<>();
        Instant deadline = Instant.now().plus(SETTLING);
        while (!scan.passes() && Instant.now().isBefore(deadline)) {
            List<PrintedStep> steps = stepsOf(scan.console());
            if (!steps.isEmpty() && followed.size() < MAX_ROUNDS && followed.add(steps.toString())) {
                follow(steps);
                deadline = Instant.now().plus(SETTLING);
            } else {
                cluster.first().sh("sleep 8");
            }
            scan = scan();
        }
        assertThat(scan.passes())
                .as("the scan passes after the advice:%n%s", scan.console())
                .isTrue();
        Await.within(SETTLING, "the client works after the advice", works);
        assertThat(unused)
                .as("what the row supplies, but no step has asked for")
                .isEmpty();
        return printed.toString().replaceAll("\\s+", " ");
    }

    /** The console of a scan. Its report is used only for the result, and never for the advice. */
    private record ScanOutput(String console, Invocation report) {

        boolean fails() {
            return !report.with("fail").isEmpty();
        }

        boolean passes() {
            return report.code() == 0 && !fails() && !report.with("pass").isEmpty();
        }

        List<CoreFaultKind> kinds(String check) {
            return report.json().findValues("findings").stream()
                    .flatMap(JsonNode::valueStream)
                    .filter(finding -> finding.path("check").asString().equals(check))
                    .flatMap(finding -> finding.findValues("subjects").stream())
                    .flatMap(JsonNode::valueStream)
                    .map(subject -> CoreFaultKind.of(check, subject.asString()))
                    .toList();
        }
    }

    private ScanOutput scanUntilFailure() {
        ScanOutput scan = scan();
        for (int attempt = 1; attempt < MAX_ROUNDS && !scan.fails(); attempt++) {
            cluster.first().sh("sleep 8");
            scan = scan();
        }
        assertThat(scan.fails())
                .as("the scan finds the fault:%n%s", scan.console())
                .isTrue();
        return scan;
    }

    private ScanOutput scan() {
        String report = "report.json";
        List<String> words = new ArrayList<>(List.of("scan", "--checks", String.join(",", checks)));
        words.addAll(limit);
        words.add("--report=json=" + holdfast.files().directory().resolve(report));
        Invocation scan = holdfast.runOffline(words.toArray(String[]::new));
        assertThat(scan.code()).as(scan.err()).isNotEqualTo(2);
        printed.append(scan.out());
        return new ScanOutput(
                scan.out(), new Invocation(scan.code(), holdfast.files().read(report), scan.err(), scan.program()));
    }

    private List<PrintedStep> stepsOf(String console) {
        List<String> names = cluster.nodes().stream().map(Node::name).toList();
        List<PrintedStep> steps = new ArrayList<>(PrintedStep.parse(console, names));
        Matcher next = NEXT_COMMAND.matcher(console);
        if (next.find() && steps.stream().noneMatch(step -> step.command().equals(next.group(1)))) {
            steps.add(new PrintedStep(List.of(), "", next.group(1)));
        }
        return steps;
    }

    void follow(List<PrintedStep> steps) {
        StepNodes locations = new StepNodes(cluster.nodes());
        for (PrintedStep step : steps) {
            List<Node> nodes = locations.of(step);
            List<String> supplied =
                    conditions.stream().filter(step.text()::contains).toList();
            // The suite keeps its root session open, and the row's client tests the new login.
            boolean isPrecaution = step.text().equals(Lockout.KEEP_SESSION.toString());
            if (isPrecaution || (step.isConditional() && supplied.isEmpty())) {
                continue;
            }
            cluster.workspace().log("following on %s: %s".formatted(nodes, step.text()));
            for (String words : supplied) {
                unused.remove(words);
                Optional.ofNullable(manualWork.remove(words)).ifPresent(nodes::forEach);
            }
            run(filled(step.command()), nodes);
        }
    }

    private String filled(String command) {
        String text = command;
        for (Map.Entry<String, String> placeholder : placeholders.entrySet()) {
            Matcher word = Pattern.compile("(?<!\\w)" + Pattern.quote(placeholder.getKey()) + "(?!\\w)")
                    .matcher(text);
            if (word.find()) {
                unused.remove(placeholder.getKey());
                text = word.replaceAll(Matcher.quoteReplacement(placeholder.getValue()));
            }
        }
        return text;
    }

    private void run(String command, List<Node> nodes) {
        if (HOLDFAST.matcher(command).lookingAt()) {
            command.lines().forEach(this::runHoldfast);
        } else if (!command.isEmpty()) {
            for (Node node : nodes) {
                // Root's shell is bash, and "yes" answers a prompt such as that of apt.
                ExecOutcome outcome = node.exec("yes | bash -c " + Shell.quote(command));
                assertThat(outcome.exit()).as("%s%n%s", command, outcome.err()).isNotIn(NOT_EXECUTABLE);
            }
        }
    }

    private void runHoldfast(String line) {
        List<String> words = Shell.words(line);
        List<String> arguments = new ArrayList<>(words.subList(1, words.size()));
        if (Set.of("fix", "inventory").contains(arguments.getFirst())) {
            arguments.add("--yes");
        }
        Invocation run = holdfast.runOffline(arguments.toArray(String[]::new));
        assertThat(run.code()).as("%s%n%s", line, run.err()).isNotEqualTo(2);
    }
}
