package holdfast.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.checkfile.CaseResult;
import org.junit.jupiter.api.Test;

final class CoreCheckTest {

    @Test
    void everyCheckIsInTheCatalogueAndPassesItsOwnCases() {
        assertThat(CoreCheck.read()).isNotEmpty().allSatisfy(check -> {
            assertThat(Catalogue.registry().ids()).contains(check.check().id());
            assertThat(check.runCases()).isNotEmpty().allMatch(CaseResult::passed);
        });
    }
}
