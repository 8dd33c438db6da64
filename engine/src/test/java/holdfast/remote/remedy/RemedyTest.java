package holdfast.remote.remedy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The manual advice matches what the fix would do. */
final class RemedyTest {

    private record NoValues() {}

    private record UpperCaseEdit() implements Edit {
        @Override
        public String apply(Optional<String> current) {
            return current.orElse("").toUpperCase(java.util.Locale.ROOT);
        }

        @Override
        public String purpose() {
            return "write it in capitals";
        }
    }

    private static final Change.WriteFile FILE = new Change.WriteFile("/etc/x.conf", "x/x.conf", new NoValues());
    private static final Change RELOAD =
            new Change.Reload("systemctl reload x", "x reads its files", ServiceLoads.NONE);
    private static final Change VALID = new Change.Validate("x -t", "x accepts its files");

    private static Change.Run run(String command) {
        return new Change.Run(command, "do it", "", List.of(), Duration.ofSeconds(1));
    }

    @Test
    void adviceAboutLoginsStartsWithThePrecaution() {
        assertThat(Lockout.cautioned("cis.x", List.of("cis", "sshd"), List.of(Advice.of("edit"))))
                .containsExactly(Lockout.KEEP_SESSION, Advice.of("edit"));
        assertThat(Lockout.cautioned("cis.x", List.of("time"), List.of(Advice.of("edit"))))
                .containsExactly(Advice.of("edit"));
        assertThat(Lockout.cautioned("cis.x", List.of("sshd"), List.of())).isEmpty();
    }

    @Test
    void commandsAreChainedInFixOrder() {
        assertThat(Remedy.steps(RELOAD, run("a || b"), VALID, FILE).advice())
                .map(Advice::toString)
                .containsExactly("x -t && { a || b; } && systemctl reload x");
    }

    @Test
    void validationFollowsItsEdit() {
        assertThat(Remedy.steps(RELOAD, VALID, new Change.EditFile("/etc/live", new UpperCaseEdit(), true))
                        .advice())
                .map(Advice::toString)
                .containsExactly("in /etc/live: write it in capitals", "x -t && systemctl reload x");
    }

    @Test
    void manualCommandOmitsGuards() {
        assertThat(Remedy.steps(run("has token x || pveum …").manual("pveum …")).advice())
                .map(Advice::toString)
                .containsExactly("pveum …");
    }

    @Test
    void longCommandsStayOnOneLine() {
        String word = "x".repeat(50);
        assertThat(Remedy.steps(run(word), run(word)).advice())
                .map(Advice::toString)
                .containsExactly(word + " && " + word);
    }

    @Test
    void refusalListsPrerequisiteBeforeSteps() {
        Remedy.Steps steps = Remedy.steps(FILE, VALID, RELOAD).needing(Remedy.Need.BREAK_GLASS);
        Remedy refused = Remedy.refused("it would lock this run out", "log in as another user")
                .then(steps);

        assertThat(refused.written()).contains(FILE);
        assertThat(refused.advice())
                .map(Advice::toString)
                .containsExactly(
                        "log in as another user",
                        "or manually: make sure that another user can log in with a key and become root",
                        "x -t && systemctl reload x");
    }
}
