package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.model.fact.linux.PamFact;
import holdfast.model.fact.linux.SessionFact;
import holdfast.remote.probe.Output;
import holdfast.testkit.FactBench;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the facts "pam" and "session" with what su, chpasswd and bash do. Each case has working and broken states. */
@Tag("containers")
@Tag("exhaustive")
final class PamRealTest {

    private static final String UNIX = "pam_unix.so nodelay";
    private static final String PREAUTH = "pam_faillock.so preauth deny=2 nodelay";
    private static final String AUTHFAIL = "pam_faillock.so authfail deny=2 nodelay";
    private static final String END = "; requisite pam_deny.so; required pam_permit.so";
    private static final String SU = "su_with() { echo \"$1\" | runuser -u plain -- su carl -c true; }\n";

    private static boolean passes(RealNode node, String item) {
        Verdict verdict = new FactBench(new PamFact(), new SessionFact())
                .run(item, command -> new Output(0, node.sh(command.command()), ""));
        assertThat(verdict).isNotInstanceOf(Verdict.Unknown.class);
        return verdict instanceof Verdict.Pass;
    }

    private static boolean succeeds(RealNode node, String script) {
        return node.sh("if { %s; } >/dev/null 2>&1; then echo yes; fi".formatted(script))
                .contains("yes");
    }

    private static void compare(RealNode node, String type, String protection, String getsThrough, String... stacks) {
        String file = "/etc/pam.d/common-" + type;
        String original = node.readFile(file);
        List<Boolean> results = Stream.of(stacks)
                .map(stack -> {
                    node.sh(
                            "rm -f /run/faillock/*; : >/etc/security/opasswd; echo carl:correct-horse | chpasswd -c SHA512");
                    node.writeFile(file, type + " " + stack.replace("; ", "\n" + type + " ") + "\n");
                    boolean isEnforced = !succeeds(node, SU + getsThrough);
                    assertThat(passes(node, "{pam: %s, enforced: true}".formatted(protection)))
                            .as(stack)
                            .isEqualTo(isEnforced);
                    return isEnforced;
                })
                .toList();
        node.writeFile(file, original);
        assertThat(results).contains(true, false);
    }

    @ParameterizedTest
    @EnumSource(Release.class)
    void resultsAgreeWithPamAndBash(Release release) {
        RealNode node = SharedCluster.fresh(release).node("pve1");
        compare(
                node,
                "auth",
                "lockout",
                "su_with a; su_with b; su_with c; su_with correct-horse",
                "requisite " + PREAUTH + "; [success=2 default=ignore] " + UNIX + "; [default=die] " + AUTHFAIL + END,
                "required " + PREAUTH + "; sufficient " + UNIX + "; [default=die] " + AUTHFAIL + END,
                "[success=1 default=bad] " + UNIX + "; [default=die] " + AUTHFAIL
                        + "; sufficient pam_faillock.so authsucc deny=2 nodelay" + END,
                "requisite " + PREAUTH + "; [success=1 default=ignore] " + UNIX + END + "; [default=ignore] "
                        + AUTHFAIL,
                "optional " + PREAUTH + "; [success=2 default=ignore] " + UNIX + "; [default=die] " + AUTHFAIL + END,
                "sufficient " + UNIX + "; requisite " + PREAUTH + "; [default=die] " + AUTHFAIL + END,
                "requisite " + PREAUTH + "; required " + UNIX + "; optional " + AUTHFAIL
                        + "; optional pam_faillock.so authsucc");
        compare(
                node,
                "auth",
                "empty-passwords",
                "usermod -p '' carl; su_with ''",
                "[success=1 default=ignore] " + UNIX + END,
                "[success=1 default=ignore] " + UNIX + " nullok" + END,
                "sufficient " + UNIX + " nullok; required " + UNIX,
                "optional " + UNIX + " nullok; required " + UNIX,
                "[success=1 default=ignore] " + UNIX + "; optional pam_deny.so; required pam_permit.so");
        compare(
                node,
                "auth",
                "su",
                "su_with correct-horse",
                "required pam_wheel.so use_uid group=root; sufficient " + UNIX,
                "[success=ok ignore=ignore default=die] pam_wheel.so use_uid group=root; required " + UNIX,
                "sufficient " + UNIX + "; required pam_wheel.so use_uid group=root",
                "optional pam_wheel.so use_uid group=root; required " + UNIX,
                "required pam_wheel.so use_uid deny group=root; required " + UNIX);
        String history = "pam_pwhistory.so remember=5 enforce_for_root";
        String store = "[success=1 default=ignore] pam_unix.so sha512";
        // The repeated line is the input for a second prompt. The hash shows whether the password was stored again.
        compare(
                node,
                "password",
                "history",
                "old=$(getent shadow carl); yes correct-horse | head -n 6 | passwd carl; [ \"$(getent shadow carl)\" != \"$old\" ]",
                "requisite " + history + "; " + store + " use_authtok" + END,
                "requisite " + history + "; " + store + END,
                "optional " + history + "; " + store + " use_authtok" + END,
                "optional " + history + "; " + store + END,
                "required " + history + "; " + store + END,
                store + END + "; requisite " + history + " use_authtok");
        compareTimeouts(node);
    }

    private static void compareTimeouts(RealNode node) {
        String item = "{session: timeout, at_most: 900, readonly: true, exported: true}";
        String file = "/etc/profile.d/timeout.sh";
        for (String text : List.of(
                "declare -irx TMOUT=900",
                "TMOUT=\"600\"\nreadonly TMOUT\nexport TMOUT",
                "readonly TMOUT=$((15 * 60)); export TMOUT")) {
            node.writeFile(file, text + "\n");
            assertThat(passes(node, item)).as(text).isTrue();
        }
        for (String text : List.of(
                "export TMOUT=900",
                "declare -rx TMOUT=901",
                "readonly TMOUT\nexport TMOUT=900",
                "if false; then\ndeclare -rx TMOUT=900\nfi")) {
            node.writeFile(file, text + "\n");
            assertThat(passes(node, item)).as(text).isFalse();
        }
        node.writeFile(file, "declare -rx TMOUT=900; touch /tmp/login-notice; logger login notice\n");
        assertThat(passes(node, item)).isTrue();
        assertThat(succeeds(node, "[ -e /tmp/login-notice ] || journalctl -q | grep -q 'login notic[e]'"))
                .isFalse();
        node.sh("chmod 600 " + file);
        assertThat(passes(node, item)).isFalse();
    }
}
