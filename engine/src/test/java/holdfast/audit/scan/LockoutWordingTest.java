package holdfast.audit.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.AdviceReader;
import holdfast.audit.check.Verdict;
import holdfast.model.service.LoadFault;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.LoadAction;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.SshdService;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lockout warning depends on what a step declares, and never on its wording. */
final class LockoutWordingTest {

    private static final String CHECK = "sshd.crypto";
    private static final String WARNING = "sshd has not loaded AllowUsers in sshd_config, which would end your login";

    private static final List<LoadFault> FAULTS = List.of(new LoadFault(
            Service.SSHD,
            LoadFault.Kind.CONTROLLER,
            "your login",
            "AllowUsers in sshd_config",
            List.of("/etc/ssh/sshd_config"),
            LoadAction.RELOAD));

    private static Verdict scanned(Verdict verdict) {
        return ReloadAdvice.applied(CHECK, verdict, FAULTS, false);
    }

    private static void assertWarns(Verdict verdict) {
        assertThat(((Verdict.Fail) scanned(verdict)).remedy())
                .get()
                .isInstanceOfSatisfying(Remedy.Refused.class, refused -> {
                    assertThat(refused.reasons()).startsWith(WARNING);
                    assertThat(refused.advice())
                            .map(Advice::toString)
                            .containsExactly("correct or remove AllowUsers in sshd_config", "then scan again");
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"systemctl reload ssh", "then make sshd read its files again", "Dienst neu laden"})
    void stepThatLoadsSshdIsWithheldInAnyWording(String wording) {
        assertWarns(
                Verdict.fail("weak").advice("edit the file", Advice.of(wording).loading(Service.SSHD.reload())));
        assertWarns(Verdict.fail("weak").remedy(Remedy.steps(SshdService.RELOAD.manual(wording))));
        assertWarns(Verdict.fail("weak")
                .remedy(Remedy.refused("in use", "decide").then(Remedy.steps(SshdService.RELOAD.manual(wording)))));
        assertThat(scanned(Verdict.unknown("%s", wording).loading(Service.SSHD.reload()))
                        .because())
                .startsWith(WARNING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"do not reload sshd", "correct the file before the next restart of sshd"})
    void stepThatOnlyMentionsAReloadStays(String wording) {
        Verdict failure = Verdict.fail("weak").advice(wording);
        assertThat(scanned(failure)).isSameAs(failure);
        Verdict unknown = Verdict.unknown("%s", wording);
        assertThat(scanned(unknown)).isSameAs(unknown);
    }

    @Test
    void reloadOfAnotherServiceStays() {
        Verdict failure = Verdict.fail("weak").advice(Advice.of("reload").loading(Service.PVEPROXY.restart()));
        assertThat(scanned(failure)).isSameAs(failure);
    }

    @Test
    void reloadInACheckFileIsFoundInItsText() {
        assertWarns(Verdict.fail("weak").advice(AdviceReader.ofCheckFile("then: systemctl reload ssh")));
    }
}
