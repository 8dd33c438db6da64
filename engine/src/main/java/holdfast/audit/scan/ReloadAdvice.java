package holdfast.audit.scan;

import holdfast.audit.check.Verdict;
import holdfast.audit.result.Causes;
import holdfast.model.service.LoadFault;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.ServiceLoads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Keeps every check from advising a reload or restart that would end an access. */
final class ReloadAdvice {

    private ReloadAdvice() {}

    /**
     * Returns the result with the correction of the files in place of such advice.
     *
     * @param isForFix whether a plan follows, which decides about the fixes itself
     */
    static Verdict applied(String check, Verdict verdict, List<LoadFault> faults, boolean isForFix) {
        if (verdict instanceof Verdict.Unknown unknown) {
            List<LoadFault> caused = causedBy(unknown.loads(), faults, check);
            return caused.isEmpty()
                    ? verdict
                    : Verdict.unknown(
                            "%s; correct that first, and scan again", String.join("; ", LoadFault.describe(caused)));
        }
        if (!(verdict instanceof Verdict.Fail fail)) {
            return verdict;
        }
        ServiceLoads advised = fail.advice().stream().map(Advice::loads).reduce(ServiceLoads.NONE, ServiceLoads::and);
        List<LoadFault> caused = causedBy(advised, faults, check);
        if (caused.isEmpty()) {
            return verdict;
        }
        List<String> reasons = new ArrayList<>(LoadFault.describe(caused));
        Optional<Remedy.Steps> inquiry = Optional.empty();
        if (fail.remedy().orElse(null) instanceof Remedy.Refused refused) {
            reasons.addAll(refused.reasons());
            inquiry = refused.inquiry();
        }
        List<String> steps = new ArrayList<>(LoadFault.corrections(caused));
        steps.add("then scan again");
        if (isForFix && fail.remedy().orElse(null) instanceof Remedy.Steps fix) {
            return fail.remedy(fix.advising(steps));
        }
        return fail.remedy(new Remedy.Refused(reasons, Advice.listOf(steps), Optional.empty(), inquiry));
    }

    private static List<LoadFault> causedBy(ServiceLoads advised, List<LoadFault> faults, String check) {
        return faults.stream()
                .filter(fault -> fault.isCausedBy(advised) && !advisesCorrection(check, fault))
                .toList();
    }

    /** These checks find the same fault, and their advice removes it before the reload. */
    private static boolean advisesCorrection(String check, LoadFault fault) {
        if (fault.kind() == LoadFault.Kind.CERTIFICATE) {
            return check.startsWith("certificate.") || check.equals("pveproxy.listening");
        }
        boolean isReportedRejection = fault.kind() == LoadFault.Kind.REJECTED && check.equals(Causes.BREAK_GLASS);
        return fault.service() == Service.SSHD && (isReportedRejection || check.equals("host.boots"));
    }
}
