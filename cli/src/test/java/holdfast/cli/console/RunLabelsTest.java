package holdfast.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.base.text.Attribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunLabelsTest {

    private static final String ONE = "1".repeat(40);
    private static final String TWO = "2".repeat(40);

    @TempDir
    Path directory;

    private Attribution labels(Map<String, String> variables) {
        return new RunLabels(variables).of(Optional.empty(), List.of(directory.resolve("work/fleet/inventory.yml")));
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        Files.writeString(directory.resolve(name), text + "\n");
    }

    @Test
    void outsideCiAndGitThereIsOnlyTheLocalUser() {
        assertThat(labels(Map.of("GITLAB_USER_LOGIN", "ann", "GITHUB_SHA", ONE)))
                .isEqualTo(Attribution.of(Operator.name()));
    }

    @Test
    void rerunOnGitHubNamesWhoStartedIt() {
        Attribution by = labels(Map.of(
                "GITHUB_ACTIONS", "true",
                "GITHUB_ACTOR", "ann",
                "GITHUB_TRIGGERING_ACTOR", "bob",
                "GITHUB_SHA", ONE,
                "GITHUB_SERVER_URL", "https://github.com",
                "GITHUB_REPOSITORY", "ops/fleet",
                "GITHUB_RUN_ID", "7",
                "GITHUB_RUN_ATTEMPT", "2"));

        assertThat(by.labels())
                .isEqualTo(Map.of(
                        "operator",
                        "bob",
                        "commit",
                        ONE,
                        "job",
                        "https://github.com/ops/fleet/actions/runs/7/attempts/2"));
        assertThat(by.user()).isEqualTo(Operator.name());
    }

    @Test
    void settingOverridesTheOperatorAndStaysOneLine() {
        RunLabels job = new RunLabels(Map.of("GITLAB_CI", "true", "GITLAB_USER_LOGIN", "ann"));

        assertThat(job.of(Optional.empty(), List.of()).operator()).isEqualTo("ann");
        assertThat(job.of(Optional.of("night\nrun=x"), List.of()).operator()).isEqualTo("night\\x0arun=x");
    }

    @Test
    void checkedOutCommitPrecedesThatOfTheJob() throws IOException {
        write("work/.git/HEAD", TWO);

        assertThat(labels(Map.of("GITLAB_CI", "true", "CI_COMMIT_SHA", ONE)).commit())
                .contains(TWO);
    }

    @Test
    void branchOfALinkedWorkTreeIsLooseOrPacked() throws IOException {
        write("work/.git", "gitdir: ../main/.git/worktrees/work");
        write("main/.git/worktrees/work/HEAD", "ref: refs/heads/next");
        write("main/.git/worktrees/work/commondir", "../..");
        assertThat(labels(Map.of()).commit()).isEmpty();

        write("main/.git/packed-refs", "# pack-refs\n%s refs/heads/main\n%s refs/heads/next".formatted(TWO, ONE));
        assertThat(labels(Map.of()).commit()).contains(ONE);

        write("main/.git/refs/heads/next", TWO);
        assertThat(labels(Map.of()).commit()).contains(TWO);
    }

    @Test
    void headCannotNameAnotherFile() throws IOException {
        write("work/.git/HEAD", "ref: refs/../../../token");
        write("work/.git/refs/unused", "");
        write("token", ONE);

        assertThat(labels(Map.of()).commit()).isEmpty();
    }

    @Test
    @Tag("integration")
    void commitOfAReftableRepositoryComesFromGit() throws IOException {
        GitCheckout checkout = new GitCheckout(Files.createDirectories(directory.resolve("work")));
        assumeTrue(
                checkout.git("", List.of("init", "--ref-format=reftable"), 4096).exitStatus() == 0,
                "reftable needs Git 2.45");
        assertThat(labels(Map.of()).commit()).isEmpty();

        checkout.git(
                "",
                List.of(
                        "-c",
                        "user.name=ann",
                        "-c",
                        "user.email=ann@example.com",
                        "commit",
                        "--allow-empty",
                        "-m",
                        "First"),
                4096);
        String commit =
                new String(checkout.git("", List.of("log", "--format=%H"), 4096).output(), UTF_8).strip();

        assertThat(labels(Map.of()).commit()).contains(commit);
    }
}
