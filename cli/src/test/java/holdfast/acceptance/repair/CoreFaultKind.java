package holdfast.acceptance.repair;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckDefinition;
import holdfast.audit.check.Headline;
import holdfast.audit.result.Headlines;
import holdfast.checks.Catalogue;
import java.util.List;
import java.util.stream.Stream;

/** One headline of a core check. A check without headlines has one kind of fault. */
record CoreFaultKind(String check, String headline) {

    private static final String CORE_CHECKS = "(sshd|time|pveproxy|firewall|certificate|cluster)[.].*";

    static List<CoreFaultKind> all() {
        return Catalogue.ALL.stream()
                .map(Check::definition)
                .filter(check -> check.id().matches(CORE_CHECKS))
                .flatMap(check -> headlines(check).map(headline -> new CoreFaultKind(check.id(), headline)))
                .toList();
    }

    private static Stream<String> headlines(CheckDefinition check) {
        return check.headlines().isEmpty()
                ? Stream.of(check.problem())
                : check.headlines().stream().map(Headline::text).filter(text -> !text.isEmpty());
    }

    /** The headline is empty if the subject is only a detail, or if the check has no such fault. */
    static CoreFaultKind of(String check, String subject) {
        CheckDefinition definition =
                Catalogue.registry().find(check).orElseThrow().definition();
        return new CoreFaultKind(
                check, new Headlines(definition).ofSubject(subject).orElse(""));
    }
}
