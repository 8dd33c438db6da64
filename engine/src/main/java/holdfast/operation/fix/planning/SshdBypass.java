package holdfast.operation.fix.planning;

import holdfast.audit.scan.FixObstacles;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.operation.fix.planning.Drafts.Draft;
import holdfast.remote.remedy.FixRisk;
import holdfast.remote.remedy.Lockout;
import holdfast.remote.remedy.Remedy;
import java.util.Optional;

/** A login of holdfast that another server accepts, so that it succeeds even if sshd admits nobody. */
record SshdBypass(String node, String server) {

    static Optional<SshdBypass> of(Draft draft) {
        return draft.verifiedOn().stream()
                .flatMap(seen -> Logins.usedBy(seen).otherServer().stream()
                        .map(server -> new SshdBypass(seen.assignment().target().name(), server)))
                .findFirst();
    }

    /** Refuses a change of sshd or of its keys. */
    Optional<RefusalReason> refusal(Remedy.Steps steps) {
        return FixObstacles.changesSshd(steps)
                ? Optional.of(RefusalReason.of(FixObstacles.otherServer(node, server)))
                : Optional.empty();
    }

    /** Adds a warning to any other change that can lock an administrator out. */
    Remedy.Steps noted(Remedy.Steps steps) {
        return steps.risk() == FixRisk.GUARDED && steps.changes().stream().anyMatch(Lockout::isPossible)
                ? steps.noting(
                        "holdfast logs in to %s through %s, so its new login does not test sshd or the firewall rules for it; test your own login afterward",
                        node, server)
                : steps;
    }
}
