package holdfast.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.CheckRegistry;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.NodeFacts;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FrameworkCheckTest {

    /** Nodes share findings only if the inputs are equal, and the host name never is. */
    @Test
    void inputsIncludeTheReleaseButNotTheHostName() {
        List<String> cis = List.of("cis-debian12");
        CheckRegistry registry = Library.read(cis, Catalogue.registry()).addTo(Catalogue.registry(), cis);
        Policy policy = Policies.builtIn().base();
        assertThat(registry.all())
                .filteredOn(FrameworkCheck.class::isInstance)
                .isNotEmpty()
                .allSatisfy(check -> assertThat(check.probe(policy).inputs())
                        .contains(NodeFacts.SOFTWARE)
                        .doesNotContain(NodeFacts.PROBE));
    }
}
