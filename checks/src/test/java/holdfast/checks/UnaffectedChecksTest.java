package holdfast.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.model.policy.Policies;
import holdfast.model.record.ChangeReach;
import holdfast.remote.probe.ProbeCommand;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A result stays known during a pending change only if its check reads nothing that the change writes. */
final class UnaffectedChecksTest {

    @ParameterizedTest
    @CsvSource({
        "sshd, sshd_config|sshd\\W+-T",
        "pveproxy, /etc/default/pveproxy",
        "access, user\\.cfg",
        "firewall, /etc/pve/firewall"
    })
    void unaffectedCheckReadsNoFileOfTheArea(String area, String files) {
        ChangeReach reach = new ChangeReach(Set.of(area), false, false, false, false);

        List<Check<?>> unaffected = Catalogue.ALL.stream()
                .filter(check -> !reach.filesAffect(check.id()))
                .toList();

        assertThat(unaffected).isNotEmpty();
        assertThat(unaffected.stream().filter(check -> reads(check, files)).map(Check::id))
                .isEmpty();
    }

    private static boolean reads(Check<?> check, String files) {
        return check.probe(Policies.builtIn().base())
                .commands()
                .map(ProbeCommand::command)
                .flatMap(String::lines)
                .anyMatch(line -> !line.strip().startsWith("#") && line.matches(".*(" + files + ").*"));
    }
}
