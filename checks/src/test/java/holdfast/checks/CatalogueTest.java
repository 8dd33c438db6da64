package holdfast.checks;

import static org.assertj.core.api.Assertions.assertThatCode;

import holdfast.audit.check.Check;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

final class CatalogueTest {

    @ParameterizedTest
    @FieldSource("holdfast.checks.Catalogue#ALL")
    void everyCheckHasMatchingTestClass(Check<?> check) {
        assertThatCode(() -> Class.forName(check.getClass().getName() + "Test")).doesNotThrowAnyException();
    }
}
