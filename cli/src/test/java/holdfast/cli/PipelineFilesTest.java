package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.representer.Representer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The pipelines in {@code deploy/}, with a program that only records its call. The acceptance suite runs them on nodes. */
@Tag("openssh")
final class PipelineFilesTest {

    private static final Path DEPLOY = Path.of("../deploy").toAbsolutePath();

    private static final String RECORDER = """
            #!/bin/sh
            [ "$1" != config ] || exec echo "${HOLDFAST_STORE:-}"
            { echo "$*"; cat marker "${ANSIBLE_VAULT_PASSWORD_FILE:-/dev/null}"; ssh-add -l; env; } >"$HOME/call" 2>&1
            while [ $# -gt 0 ]; do
                [ "$1" != --out ] || [ "$CODE" = 2 ] || echo plan >"$2"
                [ "$1" != --warnings-out ] || printf %s "${WARNING:-}" >"$2"
                shift
            done
            exit "$CODE"
            """;

    @TempDir
    private Path home;

    private Path checkout;

    @BeforeEach
    void prepare() throws IOException, InterruptedException {
        checkout = home.resolve("checkout");
        Files.writeString(Files.createDirectories(checkout.resolve("site")).resolve("marker"), "in the project\n");
        Path program =
                Files.writeString(Files.createDirectory(home.resolve("bin")).resolve("holdfast"), RECORDER);
        assertThat(program.toFile().setExecutable(true)).isTrue();
        assertThat(run(Map.of(), "git init -q && ssh-keygen -q -t ed25519 -N '' -C the-key -f ~/key"))
                .startsWith("0");
    }

    /** Returns the exit code, followed by the output. */
    private String run(Map<String, String> variables, String command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", command)
                .directory(checkout.toFile())
                .redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("HOME", home.toString());
        environment.put("PATH", home.resolve("bin") + ":" + DEPLOY + ":" + System.getenv("PATH"));
        environment.putAll(Map.of("CODE", "0", "PROJECT_DIR", "site", "SSH_KEY", home + "/key"));
        environment.putAll(variables);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor() + " " + output;
    }

    private static JsonNode read(String file) throws IOException {
        return read(file, "");
    }

    /** Reads a pipeline as GitLab includes it for a project. */
    private static JsonNode read(String file, String project) throws IOException {
        String text = Files.readString(DEPLOY.resolve(file))
                .replaceFirst("(?s).*\\n---\\n", "")
                .replace("$[[ inputs.project ]]", project)
                .replace("$[[ inputs.runner ]]", "fleet");
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(100);
        return JsonMapper.shared()
                .valueToTree(new Yaml(
                                new SafeConstructor(options),
                                new Representer(new DumperOptions()),
                                new DumperOptions(),
                                options)
                        .load(text));
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "6, 0", "1, 10", "3, 10", "2, 2", "70, 70"})
    void planIsAWarningOnlyIfAPartOfItCanBeApplied(String ofHoldfast, String ofJob) throws Exception {
        assertThat(run(Map.of("CODE", ofHoldfast), "holdfast-job plan")).startsWith(ofJob + " ");
        assertThat(Files.exists(checkout.resolve("plan.json"))).isEqualTo(!ofHoldfast.equals("2"));
    }

    @Test
    void secretsReachHoldfastOnlyThroughTheAgentAndAFile() throws Exception {
        Files.writeString(checkout.resolve("plan.json"), "plan");
        Map<String, String> variables = Map.of(
                "SSH_KEY", Files.readString(home.resolve("key")).replace("\n", "\r\n"),
                "VAULT_PASSWORD", "vault-secret",
                "FIX_OPTIONS", "--revoke --overwrite=/etc/*");

        assertThat(run(variables, "holdfast-job apply")).startsWith("0");
        assertThat(home.resolve("call"))
                .content()
                .contains("--revoke --overwrite=/etc/*\n", "in the project\nvault-secret\n", "the-key")
                .doesNotContain("PRIVATE KEY", "=vault-secret");
    }

    @Test
    void onlyValidateRunsWithoutTheKey() throws Exception {
        assertThat(run(Map.of("SSH_KEY", ""), "holdfast-job validate")).startsWith("0");
        assertThat(run(Map.of("SSH_KEY", ""), "holdfast-job plan"))
                .startsWith("2")
                .contains("SSH_KEY is not set");
    }

    @ParameterizedTest
    @CsvSource({"s3cret, '', SSH_KEY", "'', s3cret, VAULT_PASSWORD", "s3cret, s3cret, SSH_KEY and VAULT_PASSWORD"})
    void validateFailsIfItReceivesASecret(String key, String password, String named) throws Exception {
        assertThat(run(Map.of("SSH_KEY", key, "VAULT_PASSWORD", password), "holdfast-job validate"))
                .startsWith("2")
                .contains("received " + named + ",")
                .doesNotContain("s3cret");
        assertThat(home.resolve("call")).doesNotExist();
    }

    /** Returns a keyword of a GitLab job, which can also come from a template or from the defaults. */
    private static JsonNode inherited(JsonNode pipeline, JsonNode job, String keyword) {
        if (job.has(keyword)) {
            return job.get(keyword);
        }
        return job.has("extends")
                ? inherited(pipeline, pipeline.get(job.get("extends").asString()), keyword)
                : pipeline.path("default").path(keyword);
    }

    @ParameterizedTest
    @CsvSource({
        "gitlab/.gitlab-ci.yml, plan canary apply undo-plan undo offboard-plan offboard scan evidence",
        "sharded/gitlab.yml, scan"
    })
    void gitlabRunsProtectedJobsOnlyOnTheFleetsRunner(String file, String withSecrets) throws IOException {
        JsonNode pipeline = read(file);
        List<String> inEnvironment = new ArrayList<>();
        for (String name : pipeline.propertyNames()) {
            JsonNode job = pipeline.get(name);
            if (!job.has("script")) {
                continue;
            }
            if (inherited(pipeline, job, "environment")
                    .path("name")
                    .asString("")
                    .equals("fleet")) {
                inEnvironment.add(name);
            }
            if (!inherited(pipeline, job, "tags").path(0).asString("").equals("fleet")) {
                assertThat(job.path("rules")
                                .valueStream()
                                .map(rule -> rule.path("if").asString("")))
                        .as("the rules of %s, which any runner can take", name)
                        .containsExactly(
                                "$CI_PIPELINE_SOURCE == \"merge_request_event\" && $CI_COMMIT_REF_PROTECTED != \"true\"");
            }
        }
        assertThat(inEnvironment).containsExactly(withSecrets.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"github/holdfast.yml, fleet", "sharded/github.yml, scan"})
    void githubGivesSecretsOnlyToTheFleetsEnvironmentAndRunners(String file, String name) throws IOException {
        JsonNode workflow = read(file);
        JsonNode job = workflow.path("jobs").path(name);
        assertThat(job.toString()).contains("secrets.SSH_KEY");
        assertThat(job.path("environment").asString(""))
                .matches("fleet|.*format\\('\\{0}/fleet', matrix.project\\) \\|\\| 'fleet' }}");
        assertThat(job.at("/runs-on/group").asString("")).isEqualTo("fleet");
        assertThat(workflow.toString().replace(job.toString(), "")).doesNotContain("secrets.");
    }

    @Test
    void committedProposalIsRefused() throws Exception {
        assertThat(run(Map.of(), "touch plan.json proposed-baseline.yml && git add . && holdfast-job apply"))
                .startsWith("2")
                .contains("is committed");
    }

    @Test
    void gitlabChangesNodesOnlyInManualJobsThatNeverOverlap() throws IOException {
        JsonNode pipeline = read("gitlab/.gitlab-ci.yml");
        for (String job : List.of("canary", "apply", "undo", "offboard")) {
            JsonNode change = pipeline.get(job);
            assertThat(change.get("rules")
                            .valueStream()
                            .map(rule -> rule.path("when").asString("")))
                    .containsOnly("never", "manual");
            assertThat(change.at("/environment/action").asString()).isEqualTo("start");
            assertThat(change.at("/resource_group").asString()).isEqualTo("fleet");
            assertThat(change.at("/artifacts/access").asString()).isEqualTo("developer");
        }
    }

    @Test
    void gitlabJobsOfAProjectUseOnlyItsEnvironmentAndItsOtherJobs() throws IOException {
        JsonNode pipeline = read("gitlab/.gitlab-ci.yml", "acme/");
        List<String> jobs = pipeline.propertyNames().stream()
                .filter(name -> pipeline.get(name).has("script"))
                .toList();

        assertThat(jobs).hasSize(11).allSatisfy(name -> {
            JsonNode job = pipeline.get(name);
            assertThat(name).startsWith("acme/");
            assertThat(job.at("/variables/FLEET_PROJECT").asString()).isEqualTo("acme/");
            assertThat(job.at("/environment/name").asString("acme/fleet")).isEqualTo("acme/fleet");
            assertThat(job.get("needs").valueStream().map(need -> need.isString() ? need : need.get("job")))
                    .allMatch(need -> jobs.contains(need.asString()));
        });
    }

    /** gitlab-ci-local takes an empty variable for false there, but GitLab takes it for true. */
    @Test
    void gitlabRulesHaveNoBareVariableNextToAnOperator() throws IOException {
        assertThat(read("gitlab/.gitlab-ci.yml").findValuesAsString("if"))
                .filteredOn(condition -> condition.matches(".*(&&|\\|\\|).*"))
                .isNotEmpty()
                .flatMap(condition -> List.of(condition.split("&&|\\|\\|")))
                .allMatch(operand -> operand.matches(".* (==|!=|=~) .*"));
    }

    @ParameterizedTest
    @CsvSource({"plan, 6, 10", "apply, 0, 10", "apply, 4, 4", "canary, 0, 0"})
    void warningEndsTheLogAndKeepsTheNextJobPossible(String job, String ofHoldfast, String ofJob) throws Exception {
        Files.writeString(checkout.resolve("plan.json"), "plan");

        assertThat(run(
                        Map.of("CODE", ofHoldfast, "CANARY", "pve1", "WARNING", "ben has access\n"),
                        "holdfast-job " + job))
                .startsWith(ofJob + " ")
                .endsWith("holdfast-job: warning: ben has access\n");
    }

    @Test
    void channelOfAPipelineForSeveralProjectsIsAnAdditionalOne() throws Exception {
        run(Map.of("HOLDFAST_NOTIFY", "mail=ops"), "holdfast-job scan");
        assertThat(home.resolve("call")).content().contains("HOLDFAST_NOTIFY=mail=ops\n");

        Map<String, String> several = Map.of("HOLDFAST_NOTIFY", "mail=ops", "FLEET_PROJECT", "site/");
        assertThat(run(several, "holdfast-job scan")).startsWith("2").contains("site/ has no holdfast.yml");
        run(several, "touch site/holdfast.yml && holdfast-job scan");
        assertThat(home.resolve("call")).content().contains("HOLDFAST_NOTIFY=+mail=ops\n");
    }

    @Test
    void evidenceCoversOneMonthOfASharedHistory() throws Exception {
        assertThat(run(Map.of("EVIDENCE", "2028-02"), "holdfast-job evidence"))
                .startsWith("2")
                .contains("HOLDFAST_STORE");

        run(Map.of("EVIDENCE", "2028-02", "HOLDFAST_STORE", "jdbc:postgresql://db/holdfast"), "holdfast-job evidence");
        assertThat(home.resolve("call")).content().contains("--from 2028-02-01 --to 2028-02-29 --from-nodes");
    }

    @Test
    void githubTakesNoFileOfTheProjectFromAnArtifact() throws Exception {
        JsonNode steps = read("github/holdfast.yml").at("/jobs/fleet/steps");
        Path download =
                Files.createDirectory(checkout.resolve(steps.at("/6/with/path").asString()));
        Files.writeString(download.resolve("plan.json"), "plan");
        Files.writeString(download.resolve("ansible.cfg"), "[ssh_connection]");

        assertThat(run(Map.of(), steps.at("/7/run").asString())).startsWith("0");
        assertThat(checkout.toFile().list()).containsExactlyInAnyOrder(".git", "site", "plan.json");
    }

    @Test
    void githubCancelsNoWaitingJob() throws IOException {
        JsonNode concurrency = read("github/holdfast.yml").at("/jobs/fleet/concurrency");
        assertThat(concurrency.path("queue").asString("")).isEqualTo("max");
        assertThat(concurrency.path("cancel-in-progress").asBoolean(true)).isFalse();
    }
}
