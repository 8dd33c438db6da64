package holdfast.operation.fix.guard;

import holdfast.model.accounts.AccessPath;
import holdfast.model.service.SshdAdmission;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.operator.AdminLogins;
import holdfast.operation.operator.LocalRun;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The operator's logins that a plan is expected to leave, if holdfast runs on a node. */
public final class OutsideLogins {
    public static final OutsideLogins NONE = new OutsideLogins(Optional.empty(), false, Map.of());

    private final Optional<LocalRun> run;
    private final boolean isConsoleOnly;
    private final Map<String, Expected> byTarget;

    /**
     * What is expected after a change of SSH or the firewall.
     *
     * @param keepsLogin whether the plan has found that an administrator can log in afterward
     * @param logins those that can be the operator's; empty if there is none to test
     */
    public record Expected(Set<AccessPart> parts, boolean keepsLogin, List<AccessPath> logins) {

        /** A login that a later target removes, as the undo of an account does, would verify nothing. */
        static Expected of(
                Set<AccessPart> parts,
                Optional<AdminLogins> afterTarget,
                Optional<AdminLogins> afterPlan,
                boolean isUndo) {
            if (afterTarget.isEmpty() || afterPlan.isEmpty()) {
                return new Expected(parts, false, List.of());
            }
            List<SshdAdmission> lasting = afterTarget.get().working().stream()
                    .filter(afterPlan.get().working()::contains)
                    .toList();
            AdminLogins candidates =
                    lasting.isEmpty() ? afterTarget.get() : afterTarget.get().with(lasting);
            return new Expected(parts, !afterTarget.get().counted(isUndo).isEmpty(), candidates.ofOperator());
        }
    }

    OutsideLogins(Optional<LocalRun> run, boolean isConsoleOnly, Map<String, Expected> byTarget) {
        this.run = run;
        this.isConsoleOnly = isConsoleOnly;
        this.byTarget = byTarget;
    }

    /** Present if holdfast runs on a node. */
    public Optional<LocalRun> run() {
        return run;
    }

    /** Whether the plan changes SSH or the firewall of holdfast's own cluster. */
    public boolean needTest() {
        return byTarget.values().stream().anyMatch(expected -> AccessPart.needTestLogin(expected.parts()));
    }

    public boolean isConsoleOnly() {
        return isConsoleOnly;
    }

    /** Returns the logins with which the operator can verify the changes. */
    public List<AccessPath> logins() {
        return byTarget.values().stream()
                .filter(expected -> AccessPart.needTestLogin(expected.parts()))
                .flatMap(expected -> expected.logins().stream())
                .distinct()
                .toList();
    }

    /** Returns the accounts of which only one is the operator's. A session's own key or password needs no choice. */
    public List<String> accountsToChooseFrom() {
        List<String> accounts = logins().stream()
                .filter(login -> !run.orElseThrow().session().sharesCredential(login))
                .map(AccessPath::user)
                .distinct()
                .toList();
        return accounts.size() > 1 && !isConsoleOnly ? accounts : List.of();
    }

    public Optional<Expected> of(TargetPlan target) {
        return Optional.ofNullable(byTarget.get(target.target()));
    }
}
