package holdfast.acceptance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** A new kind of core fault needs a row that tests its advice, or a reason why it can have none. */
final class RepairCoverageTest {

    private static final List<Class<?>> TABLES = ReflectionSupport.findAllClassesInPackage(
            "holdfast.acceptance.repair.table", RepairTable.class::isAssignableFrom, _ -> true);

    private static List<CoreFaultKind> kindsWithRow() {
        return TABLES.stream()
                .flatMap(table ->
                        AnnotationSupport.findAnnotatedMethods(table, RepairRow.class, HierarchyTraversalMode.TOP_DOWN)
                                .stream())
                .map(method -> method.getAnnotation(RepairRow.class))
                .map(row -> CoreFaultKind.of(row.check(), row.fault()))
                .distinct()
                .toList();
    }

    private static List<CoreFaultKind> kindsWithReason() {
        return TABLES.stream()
                .flatMap(table -> Stream.of(table.getAnnotationsByType(WithoutRow.class)))
                .filter(left -> !left.reason().isBlank())
                .map(left -> CoreFaultKind.of(left.check(), left.fault()))
                .toList();
    }

    @Test
    void eachKindHasEitherARowOrAReason() {
        List<CoreFaultKind> declared = Stream.concat(kindsWithRow().stream(), kindsWithReason().stream())
                .toList();

        assertThat(declared)
                .as("kinds with a @RepairRow or a @WithoutRow in holdfast.acceptance.repair.table")
                .containsExactlyInAnyOrderElementsOf(CoreFaultKind.all());
    }
}
