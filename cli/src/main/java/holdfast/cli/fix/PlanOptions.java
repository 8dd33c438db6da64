package holdfast.cli.fix;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.PlanDocument;
import holdfast.audit.result.Run;
import holdfast.audit.scan.Scan;
import holdfast.base.problem.ExitCode;
import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Reasons;
import holdfast.base.yaml.Json;
import holdfast.base.yaml.TextFile;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.operation.fix.Plan;
import holdfast.output.report.json.PlanJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code fix} for a review and for CI: the saved plan, and the exit codes about changes. */
final class PlanOptions {

    private static final int MAX_MIB = 24;

    /** Many short values need more memory than their size suggests. A plan has about one token for every 20 bytes. */
    private static final int MAX_TOKENS = 1_300_000;

    private static final String SAVE = "to save a new one: holdfast fix --check --out FILE";

    @Option(names = "--out", paramLabel = "FILE", description = "Save the plan of a dry run, for --plan")
    @NotRepeated
    private @Nullable Path out;

    @Option(
            names = "--plan",
            paramLabel = "FILE",
            description = "Plan again, and change nothing if the result differs from this saved plan")
    @Repeated(value = ValueKind.FILE, journal = Journal.RECORD)
    private @Nullable Path plan;

    @Option(
            names = "--detailed-exitcode",
            description =
                    "Let the exit code describe only the changes: 0 none or all applied, 6 pending, 1 refused; 3, 4 and 5 as below")
    @NotRepeated
    boolean isDetailed;

    private Optional<PlanDocument> saved = Optional.empty();

    /** The hosts that the saved plan has read, and that {@code --limit} leaves out. */
    private List<String> omitted = List.of();

    /** Those of them for which it has changes. */
    private List<String> pending = List.of();

    /**
     * Validates the options and reads the saved plan, before any node is contacted.
     *
     * @param isLimitedOut whether a host that is not selected exists, and was left out on purpose
     */
    void load(boolean isDryRun, boolean resumes, List<String> hosts, Predicate<String> isLimitedOut) {
        if (out != null && (!isDryRun || plan != null)) {
            throw new UsageError("--out saves the plan of a dry run; use it with --check and without --plan");
        }
        if (plan != null && resumes) {
            throw new UsageError("--plan already skips the work that is done; omit --resume");
        }
        if (out != null) {
            new OutputFile("--out", out).check(/* replace= */ true);
        }
        saved = Optional.ofNullable(plan).map(PlanOptions::read);
        List<String> missing = saved.stream()
                .flatMap(one -> one.hosts().stream())
                .filter(host -> !hosts.contains(host) && !isLimitedOut.test(host))
                .toList();
        if (!missing.isEmpty()) {
            throw new UsageError(
                    "--plan: %s is for hosts that are not selected (%s); use the inventory and options of its dry run; %s"
                            .formatted(plan, Clean.line(Plural.list(missing, 5), 300), SAVE));
        }
        saved.ifPresent(all -> {
            omitted = all.hosts().stream()
                    .filter(host -> !hosts.contains(host) && !all.unread().contains(host))
                    .toList();
            pending = all.targets().stream()
                    .flatMap(target -> target.hosts().stream())
                    .filter(omitted::contains)
                    .distinct()
                    .toList();
        });
        saved = saved.map(all -> all.forHosts(hosts));
    }

    /** The changes to the members of a cluster depend on each other, and were reviewed together. */
    void requireEntire(Scan.Result scan, Inventory inventory) {
        List<String> members = omitted.isEmpty()
                ? List.of()
                : scan.clusterHosts(inventory).stream()
                        .flatMap(cluster -> cluster.hosts().stream())
                        .map(Host::name)
                        .filter(omitted::contains)
                        .toList();
        if (!members.isEmpty()) {
            throw new UsageError(
                    "--plan applies only entire clusters, so nothing was changed; add %s to --limit, or leave out the other members too"
                            .formatted(Clean.line(Plural.list(members, 10), 600)));
        }
    }

    /** Returns a note on the part of the saved plan that was not selected. */
    Optional<String> rest() {
        return Optional.of(pending)
                .filter(hosts -> !hosts.isEmpty())
                .map(hosts ->
                        "--limit left out the changes to %s in %s; to apply what remains, repeat the command without it"
                                .formatted(Clean.line(Plural.list(hosts, 20), 1000), plan));
    }

    private static PlanDocument read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes((MAX_MIB << 20) + 1);
            if (bytes.length > MAX_MIB << 20) {
                throw new IllegalArgumentException("it is larger than %d MiB".formatted(MAX_MIB));
            }
            Problems problems = new Problems();
            return PlanJson.read(TextFile.decode(bytes, file.toString(), problems)
                    .flatMap(text -> Json.read(file.toString(), text, MAX_TOKENS, problems))
                    .orElseThrow(() -> new IllegalArgumentException(
                            problems.list().getFirst().message())));
        } catch (IOException e) {
            throw new UsageError("--plan: cannot read %s: %s; %s".formatted(file, Reasons.of(e), SAVE));
        } catch (IllegalArgumentException e) {
            throw new UsageError("--plan: %s is not a valid plan: %s; %s"
                    .formatted(file, Clean.line(String.valueOf(e.getMessage()), 200), SAVE));
        }
    }

    boolean hasSavedPlan() {
        return plan != null;
    }

    boolean involvesFile() {
        return plan != null || out != null;
    }

    /** Writes the plan, and returns a note on it. */
    Optional<String> save(PlanDocument document) {
        if (out == null) {
            return Optional.empty();
        }
        byte[] content = PlanJson.render(document).getBytes(StandardCharsets.UTF_8);
        if (content.length > MAX_MIB << 20) {
            throw new UsageError(
                    "--out: the plan is larger than %d MiB; divide the fleet with --limit".formatted(MAX_MIB));
        }
        new OutputFile("--out", out).write(content, /* replace= */ true);
        return Optional.of("saved the plan to " + out);
    }

    /** Compares a plan with the saved one, and prints any difference. */
    boolean differs(PlanDocument now, Scan.Result scan, CheckRegistry registry, PlanView view) {
        Map<String, List<PlanLine>> differences = saved.map(before -> new PlanComparison(
                                before,
                                now,
                                (hosts, check) -> findings(scan, hosts::contains, check)
                                        .map(Finding::status)
                                        .toList(),
                                target -> Plan.hostsOf(target, scan),
                                check -> !registry.isBuiltIn(check))
                        .differences())
                .orElse(Map.of());
        if (!differences.isEmpty()) {
            view.differences(
                    differences,
                    "The plan differs from %s%s, so nothing was changed. Review it again; %s"
                            .formatted(
                                    plan,
                                    saved.map(PlanDocument::version)
                                            .filter(version -> !version.equals(now.version()))
                                            .map(", which holdfast %s saved"::formatted)
                                            .orElse(""),
                                    SAVE));
        }
        return !differences.isEmpty();
    }

    /**
     * Returns the code for {@code --detailed-exitcode}, apart from the outcomes of applied changes. A finding that needs
     * a decision, or is unknown, counts only if its check was selected by name or tag.
     */
    int exitCode(PlanDocument now, Scan.Result before, Run after, boolean selectsChecks, boolean isDryRun) {
        if (!now.unread().isEmpty()
                || !after.unread().isEmpty()
                || (selectsChecks && after.counts().of(Finding.Status.UNKNOWN) > 0)) {
            return ExitCode.INCOMPLETE;
        }
        boolean isRefused = now.refusals().stream()
                .filter(one -> saved.filter(reviewed -> reviewed.refuses(one)).isEmpty())
                .anyMatch(one -> selectsChecks
                        || findings(before, Plan.hostsOf(one.target(), before)::contains, one.check())
                                .anyMatch(Finding::fixable));
        return isRefused ? ExitCode.NEGATIVE : isDryRun && !now.targets().isEmpty() ? ExitCode.PENDING : ExitCode.OK;
    }

    private static Stream<Finding> findings(Scan.Result scan, Predicate<String> hosts, String check) {
        return Stream.concat(
                        scan.nodes().stream()
                                .filter(node -> hosts.test(node.name()))
                                .map(NodeResult::findings),
                        scan.clusters().stream()
                                .filter(cluster -> cluster.members().stream().anyMatch(hosts))
                                .map(ClusterResult::findings))
                .flatMap(List::stream)
                .filter(finding -> finding.check().equals(check));
    }
}
