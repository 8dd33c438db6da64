package holdfast.model.netfilter;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.query.FirewallPoll.Decision;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the scenarios against the output that {@link ScenarioKernelTest} recorded. */
final class ScenarioTest {

    private static final Map<String, String> RECORDED = Scenario.parts("recorded.txt");

    private static final Pattern WORD = Pattern.compile("(?<!#: |#: iptables-)(?<![\\w:@])[A-Za-z_]{2,}(?![\\w:])");
    private static final Set<String> JSON_LITERALS = Set.of("null", "true", "false");

    @ParameterizedTest
    @MethodSource("holdfast.model.netfilter.Scenario#all")
    void modelMatchesRecordedKernelResult(Scenario scenario) {
        scenario.verify(RECORDED.get("host") + RECORDED.get(scenario.name()));
    }

    /** Replaces each statement, match, option, target and flag in turn. */
    @ParameterizedTest
    @MethodSource("holdfast.model.netfilter.Scenario#all")
    void unrecognizedWordNeverClosesOpenPort(Scenario scenario) {
        String rules = RECORDED.getOrDefault(scenario.name(), "");
        for (Matcher word = WORD.matcher(rules); word.find(); ) {
            if (JSON_LITERALS.contains(word.group())) {
                continue;
            }
            String changed = rules.substring(0, word.start()) + "zzqx" + rules.substring(word.end());
            PacketFilter filter = Scenario.filter(RECORDED.get("host") + changed);
            assertThat(scenario.queries())
                    .as("%s replaced in %s", word.group(), changed)
                    .filteredOn(Scenario.Query::isOpen)
                    .noneMatch(query -> query.evaluate(filter).decision() == Decision.NO);
        }
    }
}
