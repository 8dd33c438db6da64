package holdfast.checks.sshd;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.fact.Condition;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Matcher;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.policy.Policies;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.FixRisk;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SshdFactTest {

    private static final SshdFact FACT = new SshdFact();
    private static final String MAIN = "/etc/ssh/sshd_config";

    private static SshdNode node() {
        return new SshdNode().line(MAIN, 1, "include /etc/ssh/sshd_config.d/*.conf");
    }

    private static SshdNode adminsWithDifferentLimits() {
        return node().admin("10.0.0.1")
                .admin("10.0.0.2")
                .setting("maxsessions", "10")
                .setting("root", "10.0.0.1", "maxsessions", "20")
                .setting("root", "10.0.0.2", "maxsessions", "30");
    }

    private static <T> T known(Reading<T> reading) {
        assertThat(reading).isInstanceOf(Reading.Known.class);
        return ((Reading.Known<T>) reading).value();
    }

    private static SshdFact.State state(SshdNode node, Query query) {
        return known(FACT.probe(query, Policies.builtIn().base()).read(node.source()));
    }

    private static Reading<List<Observation>> observe(SshdNode node, String keyword, String... attributes) {
        Query query = Query.of(keyword, attributes);
        return FACT.observe(state(node, query), query);
    }

    /** The fix for the last observation. */
    private static Remedy fix(SshdNode node, String keyword, String attribute, Matcher matcher, String... values) {
        Query query = Query.of(keyword, attribute);
        Observation found = known(observe(node, keyword, attribute)).getLast();
        Condition condition = new Condition(FACT.schema().attribute(attribute).orElseThrow(), matcher, List.of(values));
        Map<String, String> wanted = Condition.target(List.of(condition), Optional.of(known(found.value(attribute))))
                .map(value -> Map.of(attribute, value))
                .orElse(Map.of());
        return FACT.fix(
                        state(node, query),
                        query,
                        List.of(new Deviation(Optional.of(found), Set.of(attribute), wanted)))
                .orElseThrow();
    }

    private static Edit edit(Remedy remedy) {
        return ((Change.EditFile) ((Remedy.Steps) remedy).changes().getFirst()).edit();
    }

    @ParameterizedTest
    @CsvSource({
        "LoginGraceTime, 1m30s, 90",
        "LoginGraceTime, 0, unlimited",
        "LoginGraceTime, unlimited, unlimited",
        "ClientAliveCountMax, 0, unlimited",
        "PermitRootLogin, without-password, prohibit-password",
        "X11Forwarding, False, no",
        "LogLevel, verbose, VERBOSE",
        "Banner, /etc/Issue, /etc/Issue"
    })
    void synonymsHaveOneSpelling(String keyword, String value, String expected) {
        assertThat(FACT.canonical(Query.of(keyword), "value", value)).isEqualTo(expected);
    }

    @Test
    void equalConnectionsAreOneObservationWithItsLine() {
        SshdNode node = node().clustered().setting("logingracetime", "120").line(MAIN, 7, "logingracetime 2m");

        assertThat(known(observe(node, "LoginGraceTime", "value")))
                .map(one -> one.label() + ", " + one.origin().text())
                .containsExactly("sshd LoginGraceTime, set in /etc/ssh/sshd_config:7");
        assertThat(known(observe(node, "LoginGraceTime", "value", "caller")))
                .map(one -> known(one.value("caller")))
                .containsOnly("member", "controller", "outside");
    }

    @Test
    void addressSelectsTheMatchBlockThatSetsTheKeyword() {
        SshdNode node = node().admin("10.0.0.1")
                .setting("x11forwarding", "no")
                .setting("root", "10.0.0.1", "x11forwarding", "yes")
                .line(MAIN, 8, "match Address 10.0.0.2")
                .line(MAIN, 9, "x11forwarding yes")
                .line(MAIN, 10, "match Address 10.0.0.1")
                .line(MAIN, 11, "x11forwarding yes");

        assertThat(known(observe(node, "X11Forwarding")).getLast().origin().text())
                .endsWith(":11 under Match Address 10.0.0.1");
    }

    @Test
    void connectionsOfOneTypeWithDifferentValuesHaveTheirAddresses() {
        SshdNode node = adminsWithDifferentLimits()
                .line(MAIN, 8, "match Address 10.0.0.1")
                .line(MAIN, 9, "maxsessions 20")
                .line(MAIN, 10, "match Address 10.0.0.2")
                .line(MAIN, 11, "maxsessions 30");

        assertThat(known(observe(node, "MaxSessions")))
                .map(Observation::context)
                .containsExactly(
                        "for nobody from the holdfast controller",
                        "for root from 10.0.0.1 (an admin network)",
                        "for root from 10.0.0.2 (an admin network)");
    }

    @Test
    void addressesRemainIfValuesDifferWithoutAKnownLine() {
        SshdNode node = adminsWithDifferentLimits().line(MAIN, 8, "match Address 10.0.0.1,10.0.0.2");

        assertThat(known(observe(node, "MaxSessions")))
                .map(Observation::context)
                .contains("for root from 10.0.0.2 (an admin network)");
    }

    @Test
    void matchBlockIsObservedAndNotOverridden() {
        SshdNode node = node().setting("x11forwarding", "no")
                .setting("root", SshdNode.CLIENT, "x11forwarding", "yes")
                .line(MAIN, 8, "match User root")
                .line(MAIN, 9, "x11forwarding true");

        assertThat(known(observe(node, "X11Forwarding")).getLast().origin().text())
                .endsWith(":9 under Match User root");
        assertThat(fix(node, "X11Forwarding", "value", Matcher.EQUALS, "no").toString())
                .contains("Refused", "Match User root");
    }

    @Test
    void misspelledKeywordAndStaleDaemonAreUnknown() {
        assertThat(observe(node(), "LoginGrace").toString()).contains("check the spelling");
        assertThat(observe(node().changedAfterStart(), "UsePAM").toString()).contains("systemctl reload ssh");
        assertThat(known(observe(node(), "AllowUsers"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"SetEnv", "ForceCommand", "Match", "a|.*"})
    void secretOrInvalidKeywordIsRejected(String keyword) {
        assertThat(FACT.problem(Query.of(keyword))).isPresent();
    }

    @Test
    void fixIsGuardedAndNeedsBreakGlass() throws EditException {
        Remedy.Steps steps = (Remedy.Steps)
                fix(node().setting("logingracetime", "0"), "LoginGraceTime", "value", Matcher.AT_MOST, "60");

        assertThat(steps.risk()).isEqualTo(FixRisk.GUARDED);
        assertThat(steps.needs()).containsExactly(Remedy.Need.BREAK_GLASS);
        assertThat(edit(steps).apply(Optional.of("logingracetime=90\nBanner none")))
                .isEqualTo("LoginGraceTime 60\nBanner none\n");
    }

    @ParameterizedTest
    @CsvSource({
        "PermitRootLogin, no, between cluster members",
        "DisableForwarding, yes, migration tunnels",
        "AllowTcpForwarding, no, migration tunnels",
        "PubkeyAuthentication, no, is not known to keep",
        "MaxSessions, 0, is not known to keep",
        "Port, 2222, is not known to keep",
        "Banner, /a b, is not known to keep"
    })
    void harmfulFixIsRefused(String keyword, String value, String why) {
        SshdNode node = node().clustered().setting(SshdKeyword.of(keyword), "1");

        assertThat(((Remedy.Refused) fix(node, keyword, "value", Matcher.EQUALS, value)).why())
                .contains(why);
    }

    @Test
    void earlierDropInIsReported() {
        SshdNode node = node().setting("ciphers", "a,b").line(Crypto.DROP_IN, 2, "ciphers -c");

        assertThat(((Remedy.Refused) fix(node, "Ciphers", "words", Matcher.NOT_ONE_OF, "a")).why())
                .contains(Crypto.DROP_IN + ":2");
    }

    @Test
    void twoChecksShortenTheSameAlgorithmList() throws EditException {
        SshdNode node = node().setting("macs", "a,b,c");
        Edit first = edit(fix(node, "MACs", "words", Matcher.NOT_ONE_OF, "a", "z"));
        Edit second = edit(fix(node, "MACs", "words", Matcher.ONE_OF, "a", "b"));

        assertThat(second.apply(Optional.of(first.apply(Optional.empty()))))
                .isEqualTo("# Written by holdfast.\nMACs b\n");
        assertThat(fix(node, "MACs", "words", Matcher.NOT_ONE_OF, "a", "b", "c"))
                .isInstanceOf(Remedy.Refused.class);
    }

    @Test
    void keywordWhoseLastValueWinsIsRefusedWithThatLine() {
        SshdNode node = node().setting("maxstartups", "10:30:100")
                .line(MAIN, 5, "maxstartups 10:30:60")
                .line(MAIN, 9, "maxstartups 10:30:100");

        assertThat(known(observe(node, "MaxStartups", "value"))
                        .getFirst()
                        .origin()
                        .text())
                .isEqualTo("set in /etc/ssh/sshd_config:9");
        assertThat(((Remedy.Refused) fix(node, "MaxStartups", "value", Matcher.EQUALS, "10:30:60")).why())
                .contains("/etc/ssh/sshd_config:9", "last value");
        assertThat(fix(node().setting("maxstartups", "10:30:100"), "MaxStartups", "value", Matcher.EQUALS, "10:30:60"))
                .isInstanceOf(Remedy.Steps.class);
    }

    @Test
    void planNamesTheLineThatTheFixOverrides() {
        SshdNode node = node().setting("maxsessions", "50").line(MAIN, 7, "maxsessions 50");

        assertThat(((Remedy.Steps) fix(node, "MaxSessions", "value", Matcher.AT_MOST, "10")).notes())
                .containsExactly("'MaxSessions 50' in /etc/ssh/sshd_config:7 will no longer take effect");
    }

    @Test
    void stricterPartOfMaxStartupsIsNotOverwritten() {
        SshdNode node = node().setting("maxstartups", "5:50:100")
                .line(MAIN, 1, "Include /etc/ssh/sshd_config.d/*.conf")
                .line(KeywordFix.DROP_IN, 2, "maxstartups 5:50:100");

        assertThat(((Remedy.Refused) fix(node, "MaxStartups", "value", Matcher.EQUALS, "10:30:60")).why())
                .contains("would loosen");
    }
}
