package holdfast.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.testkit.FactBench;
import holdfast.testkit.FakeSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LibraryTest {

    private static final Library ALL = Library.read(Library.names(), Catalogue.registry());

    private static Framework framework(String name) {
        return ALL.addTo(Catalogue.registry(), List.of()).frameworks().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"cis-debian12, 249", "cis-debian13, 262"})
    void benchmarkListsEveryControlAndCoversNineInTen(String name, int controls) {
        Framework framework = framework(name);
        assertThat(framework.controls()).hasSize(controls);
        assertThat(framework.count(Control.Coverage.COVERED) + framework.count(Control.Coverage.DEVIATION))
                .isGreaterThanOrEqualTo((long) Math.ceil(0.9 * framework.automatable()));
    }

    @Test
    void guideForProxmoxVe9ListsEveryControlOfItsEdition() {
        Framework guide = framework("hse-pve9");
        assertThat(guide.edition()).isEqualTo("0.10.1");
        assertThat(guide.controls()).hasSize(99);
        assertThat(guide.checks()).contains("updates.possible").doesNotContain("hse.subscription");
    }

    @Test
    void noCheckPassesOnANodeWhoseFactsCannotBeRead() {
        assertThat(ALL.checks()).hasSizeGreaterThan(200).allSatisfy(check -> {
            FakeSource node = new FakeSource();
            FactBench.commands(check, FactBench.POLICY).forEach(command -> node.outputs(command.name(), ""));
            assertThat(FactBench.evaluate(check, node, FactBench.POLICY))
                    .as(check.check().id())
                    .isInstanceOf(Verdict.Unknown.class);
        });
    }

    @Test
    void checkRunsNothingOnANodeWithoutItsFramework() {
        Check.OfNode<?> check = (Check.OfNode<?>) ALL.addTo(Catalogue.registry(), List.of("hse"))
                .find("cis.module-cramfs")
                .orElseThrow();
        assertThat(check.probe(FactBench.POLICY).commands()).isEmpty();
        assertThat(Evaluator.node(check, new FakeSource(), FactBench.POLICY))
                .isEqualTo(Verdict.skip(SkipReason.NO_FRAMEWORK, "the framework is not selected for this node"));
    }

    @Test
    void checkOfAnotherReleaseIsSkipped() {
        Check.OfNode<?> check = (Check.OfNode<?>) ALL.addTo(Catalogue.registry(), List.of("cis"))
                .find("cis.module-atm")
                .orElseThrow();
        FakeSource node = new FakeSource()
                .outputs("node.facts", "#: os-release\nPRETTY_NAME=\"Debian GNU/Linux 12\"\n#= 0\n#: packages\n#= 1\n");
        assertThat(Evaluator.node(check, node, FactBench.POLICY))
                .isEqualTo(Verdict.skip(SkipReason.OTHER_RELEASE, "applies to Debian 13 only"));
    }
}
