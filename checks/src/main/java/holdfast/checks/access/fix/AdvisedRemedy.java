package holdfast.checks.access.fix;

import holdfast.audit.check.Verdict;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.List;

/**
 * A finding's fix together with the equivalent manual commands. The reason for refusing a fix also applies to a manual
 * change, so the refusal's steps replace all other advice.
 *
 * @param remedy the fix; a refusal without steps keeps the finding's own advice
 * @param commands the equivalent manual commands; empty if the finding's own advice covers them
 */
public record AdvisedRemedy(Remedy remedy, List<? extends CharSequence> commands) {
    public AdvisedRemedy {
        commands = List.copyOf(commands);
    }

    public static AdvisedRemedy of(Remedy remedy) {
        return new AdvisedRemedy(remedy, List.of());
    }

    public static AdvisedRemedy refused(String why, CharSequence... instead) {
        return of(Remedy.refused(why, instead));
    }

    /** Adds sentences that name who loses which access, for the plan and its summary. */
    public AdvisedRemedy ending(List<Change.Precondition> losses) {
        if (!(remedy instanceof Remedy.Steps steps)) {
            return this;
        }
        Remedy.Steps named = steps;
        for (Change.Precondition loss : losses) {
            named = named.given(loss);
        }
        return new AdvisedRemedy(named, commands);
    }

    public Verdict.Fail on(Verdict.Fail fail) {
        List<? extends CharSequence> own = commands.isEmpty() ? fail.advice() : commands;
        return fail.remedy(
                remedy instanceof Remedy.Refused refused && !refused.instead().isEmpty()
                        ? refused
                        : remedy.advising(own));
    }
}
