package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.model.netfilter.RefusedClient;
import holdfast.remote.remedy.Advice;
import java.util.List;
import java.util.stream.Collectors;

/** Finds the required sources of SSH logins that TCP wrappers refuse. No fix edits their files. */
final class WrapperRefusals {

    private WrapperRefusals() {}

    private record RefusedSource(Cidr source, RefusedClient refusal) {

        boolean isCertain() {
            return refusal.isCertain();
        }

        String text() {
            return "SSH from %s is refused by %s".formatted(source.shortest(), refusal.by());
        }

        Advice advice() {
            return refusal.advice();
        }

        Verdict asUnknown() {
            return unknown("SSH from %s may be refused by %s; %s", source.shortest(), refusal.by(), advice().toString())
                    .loading(advice().loads());
        }
    }

    /** Combines the result for sshd's own settings with the refused sources. */
    static Verdict addTo(Verdict verdict, Sshd sshd, List<Cidr> sources) {
        List<RefusedSource> refused = sources.stream()
                .distinct()
                .flatMap(source ->
                        sshd.wrappers().refusal("sshd", source).map(why -> new RefusedSource(source, why)).stream())
                .toList();
        if (refused.isEmpty()) {
            return verdict;
        }
        List<RefusedSource> certain =
                refused.stream().filter(RefusedSource::isCertain).toList();
        return switch (verdict) {
            case Verdict.Pass _ -> certain.isEmpty() ? refused.getFirst().asUnknown() : failure(certain);
            case Verdict.Fail _ -> certain.isEmpty() ? verdict : FaultId.withFurther(verdict, failure(certain));
            default -> verdict;
        };
    }

    private static Verdict failure(List<RefusedSource> refused) {
        List<Cidr> sources = refused.stream().map(RefusedSource::source).toList();
        return fail("%s", refused.stream().map(RefusedSource::text).collect(Collectors.joining("; ")))
                .comparedOn("refused-client", sources.stream().map(Cidr::text).toList())
                .severity(Severity.MEDIUM)
                .expected("a login from " + Cidr.list(sources))
                .actual("refused by TCP wrappers")
                .advice(refused.stream().map(RefusedSource::advice).toList());
    }
}
