package holdfast.checks.sshd;

import static holdfast.testkit.CheckBench.bench;

import holdfast.testkit.CheckBench;
import org.junit.jupiter.api.Test;

final class MaxAuthTriesTest {

    private static final String MAIN = "/etc/ssh/sshd_config";

    private static CheckBench on(SshdNode node) {
        return bench(
                new MaxAuthTries(),
                node.line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf").source());
    }

    @Test
    void unsupportedMatchCriterionIsUnknown() {
        bench(
                        new MaxAuthTries(),
                        new SshdNode()
                                .matched("10.9.9.9")
                                .line("/etc/ssh/sshd_config", 9, "match RDomain vrf1")
                                .line("/etc/ssh/sshd_config", 10, "maxauthtries 20")
                                .source())
                .doesNotRecognize("/etc/ssh/sshd_config:9: Match RDomain vrf1");
    }

    @Test
    void sshdDefaultMeetsBaseline() {
        on(new SshdNode())
                .passes("sshd allows at most 6 login attempts per connection")
                .neverPassesUnread();
    }

    @Test
    void fingerprintDependsOnValueButNotLineNumber() {
        on(allowing("20", 81))
                .fails("20")
                .isTheSameAfter(allowing("20", 95).source())
                .differsAfter(allowing("30", 81).source());
    }

    private static SshdNode allowing(String tries, int line) {
        return new SshdNode()
                .matched("10.9.0.7")
                .setting("root", "10.9.0.7", "maxauthtries", tries)
                .line(MAIN, line - 1, "Match Address 10.9.0.0/16")
                .line(MAIN, line, "MaxAuthTries " + tries)
                .end(MAIN);
    }

    @Test
    void valueAbovePolicyFailsAndOffersDropIn() {
        on(new SshdNode().end(MAIN))
                .under("sshd: { max_auth_tries: 4 }")
                .fails(
                        "6 login attempts per connection instead of 4: no file sets MaxAuthTries, so the value 6 is the default")
                .offers("/etc/ssh/sshd_config.d/00-holdfast-max-auth-tries.conf", """
                        # Written by holdfast for the check sshd.max-auth-tries.
                        MaxAuthTries 4
                        """);
    }

    /** Other users may have a lower limit than the policy, which a catch-all Match block would raise. */
    @Test
    void permissiveMatchBlockIsReportedButNotOverridden() {
        on(new SshdNode()
                        .matched("10.9.0.7")
                        .setting("root", "10.9.0.7", "maxauthtries", "20")
                        .setting("nobody", "10.9.0.7", "maxauthtries", "20")
                        .line(MAIN, 80, "Match Address 10.9.0.0/16")
                        .line(MAIN, 81, "MaxAuthTries 20")
                        .end(MAIN))
                .fails("20 login attempts per connection instead of 6")
                .refusesToFix("MaxAuthTries 20 in /etc/ssh/sshd_config:81 is in the block 'Match Address 10.9.0.0/16'")
                .advising("remove the line /etc/ssh/sshd_config:81")
                .advising("sshd -t && systemctl reload ssh");
    }

    @Test
    void missingSettingIsUnknown() {
        on(new SshdNode().withoutSetting("maxauthtries")).isUnknown("maxauthtries");
    }

    @Test
    void blockInTheDropInDoesNotRaiseAStricterGeneralLimit() {
        on(new SshdNode()
                        .line(MAIN, 1, "Port 22")
                        .setting("maxauthtries", "2")
                        .matched("10.9.0.7")
                        .setting("root", "10.9.0.7", "maxauthtries", "10")
                        .setting("nobody", "10.9.0.7", "maxauthtries", "10")
                        .line(MaxAuthTries.DROP_IN, 2, "MaxAuthTries 2")
                        .line(MaxAuthTries.DROP_IN, 3, "Match Address 10.9.0.0/16")
                        .line(MaxAuthTries.DROP_IN, 4, "MaxAuthTries 10")
                        .end(MaxAuthTries.DROP_IN))
                .offers(
                        MaxAuthTries.DROP_IN,
                        "# Written by holdfast for the check sshd.max-auth-tries.\nMaxAuthTries 2\n");
    }
}
