package holdfast.cli.fix;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.PlanDocument;
import holdfast.audit.result.PlanDocument.Kind;
import holdfast.audit.result.PlanDocument.Line;
import holdfast.audit.scan.ClusterKey;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.cli.console.Version;
import holdfast.inventory.Assignment;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Membership;
import holdfast.operation.fix.login.InventoryLogins;
import holdfast.operation.fix.login.LoginSwitch;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.remedy.Change;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes a plan so that it is the same on another day, in another clone and for another operator. */
final class PlanDocuments {

    private PlanDocuments() {}

    /**
     * Returns the document.
     *
     * @param timer how long a node waits for confirmation
     */
    static PlanDocument of(String run, Plan plan, Scan.Result scan, CheckRegistry registry, Duration timer) {
        Map<String, Scan.Seen> seen = scan.seen().stream()
                .collect(Collectors.toMap(one -> one.assignment().target().name(), one -> one));
        return new PlanDocument(
                run,
                Version.number(),
                scan.nodes().stream().map(NodeResult::name).toList(),
                scan.nodes().stream()
                        .filter(node -> node.state() != NodeResult.State.OK)
                        .map(NodeResult::name)
                        .toList(),
                plan.changing().stream()
                        .map(target -> target(target, seen, registry, timer))
                        .toList(),
                PlanView.refusalsOf(plan).stream()
                        .map(one -> new PlanDocument.Refusal(one.target(), one.check(), one.why()))
                        .toList());
    }

    private static PlanDocument.Target target(
            TargetPlan target, Map<String, Scan.Seen> seen, CheckRegistry registry, Duration timer) {
        Map<String, Policy> policies = new TreeMap<>();
        List<Line> lines = new ArrayList<>();
        for (Assignment node : target.cluster().isPresent() ? target.verifiedOn() : List.of(target.executor())) {
            Scan.Seen host = Objects.requireNonNull(seen.get(node.target().name()));
            policies.put(node.target().name(), host.assignment().policy());
            // Another inventory can have the same names.
            lines.add(plain(
                    Kind.MACHINE,
                    "%s with the CA %s"
                            .formatted(
                                    host.membership().map(Membership::nodeName).orElse("unknown"),
                                    ClusterKey.of(host.source())
                                            .authority()
                                            .map(CaIdentity::certificate)
                                            .orElse("unknown"))));
        }
        target.access().grants().forEach(access -> lines.add(plain(Kind.GRANTS, access)));
        target.losses()
                .forEach(loss -> lines.add(new Line(
                        Kind.ENDS,
                        loss.text(),
                        loss.keys().stream().map(Clean::line).toList(),
                        loss.isOwn(),
                        "")));
        target.access()
                .keeps()
                .forEach(client -> lines.add(new Line(Kind.KEEPS, client, List.of(), /* isOwn= */ false, "")));
        lines.addAll(target.stage() == Stage.INVENTORY ? List.of(inventory(target)) : steps(target));
        Stream.concat(target.access().remains().stream(), target.notes().stream())
                .forEach(note -> lines.add(new Line(Kind.NOTE, note, List.of(), /* isOwn= */ false, "")));
        return new PlanDocument.Target(
                target.cluster().isPresent()
                        ? target.target()
                        : target.executor().target().name() + PlanView.part(target),
                target.stage().label(),
                List.copyOf(policies.keySet()),
                registry.policyDigest(Policies.digest(policies)),
                PlanSteps.risk(List.of(target), timer),
                PlanSteps.checks(target),
                lines);
    }

    private static Line inventory(TargetPlan target) {
        PlannedCommand edit = target.commands().getFirst();
        String file = String.valueOf(Path.of(edit.touches().getFirst()).getFileName());
        InventoryLogins.Variables variables = LoginSwitch.variables(target);
        return step(
                Kind.FILE,
                "edit %s: %s".formatted(file, edit.purpose()),
                "",
                file,
                variables.written(),
                variables.become());
    }

    private static List<Line> steps(TargetPlan target) {
        List<Line> lines = new ArrayList<>();
        for (PlannedFile file : target.files()) {
            if (file.keptOnNode() || file.changes()) {
                // A file that stays on the node is a secret, or one that a command edits.
                lines.add(step(
                        Kind.FILE,
                        PlanSteps.action(file) + " " + file.named(),
                        String.join("\n", file.diff()),
                        file.path(),
                        file.mode(),
                        file.keptOnNode() ? "" : file.beforeDigest(),
                        file.after().map(Digests::sha256).orElse(PlannedFile.ABSENT)));
            }
        }
        List<Change.Lifetime> lifetimes = target.checks().stream()
                .flatMap(check -> check.changes().stream())
                .filter(Change.Lifetime.class::isInstance)
                .map(Change.Lifetime.class::cast)
                .toList();
        for (Change.Validate one : target.validations()) {
            Line line = step(Kind.RUN, "validate " + one.purpose(), one.command(), one.command());
            lines.add(unquoted(line, one.purpose(), one.command()));
        }
        for (PlannedCommand one : target.commands()) {
            Line line = step(
                    Kind.RUN,
                    one.purpose(),
                    one.command(),
                    undated(one.command(), lifetimes),
                    undated(one.undo(), lifetimes),
                    String.valueOf(one.keepsVote()));
            lines.add(unquoted(line, one.purpose(), one.command()));
        }
        for (Change.Reload one : target.reloads()) {
            Line line = step(Kind.RUN, one.purpose(), one.command(), one.command(), String.valueOf(one.keepsVote()));
            lines.add(unquoted(line, one.purpose(), one.manual()));
        }
        return lines;
    }

    /** An unnamed step of a check file is described by its command, which has the values of its variables. */
    private static Line unquoted(Line line, String purpose, String command) {
        return purpose.equals(Change.brief(command)) ? line.savedAs("a command without a name") : line;
    }

    private static String undated(String command, List<Change.Lifetime> lifetimes) {
        String text = command;
        for (Change.Lifetime lifetime : lifetimes) {
            text = text.replace(Long.toString(lifetime.end()), lifetime.length().toString());
        }
        return text;
    }

    private static Line plain(Kind kind, String text) {
        return new Line(kind, text, List.of(Clean.line(text)), /* isOwn= */ false, "");
    }

    private static Line step(Kind kind, String text, String detail, String... compared) {
        return new Line(kind, text, List.of(Digests.sha256(String.join("\0", compared))), /* isOwn= */ false, detail);
    }
}
