package holdfast.output.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import holdfast.base.text.UnitArgument;
import holdfast.output.schedule.Schedule;
import holdfast.output.schedule.TimerSpec;
import io.kubernetes.client.openapi.models.V1CronJob;
import io.kubernetes.client.openapi.models.V1PersistentVolumeClaim;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The CronJob is valid for Kubernetes, and its pod meets the "restricted" Pod Security Standard. */
final class CronJobTest {

    private static final ZoneId ZONE = ZoneId.of("Europe/Vienna");

    private static CronJob job(TimerSpec timerSpec, UnitArgument... arguments) {
        return new CronJob(
                new Schedule(
                        "nightly",
                        Path.of("/usr/bin/holdfast"),
                        Optional.empty(),
                        List.of(arguments),
                        timerSpec,
                        Duration.ofMinutes(10),
                        Duration.ofHours(2),
                        new Schedule.Runner.Dynamic(),
                        List.of(),
                        Optional.empty(),
                        List.of(),
                        List.of()),
                "registry.example.com/holdfast:1",
                Optional.empty(),
                Map.of("fleet.yml", Path.of("/etc/holdfast/my fleet.yml"), "ssh-key", Path.of("/root/.ssh/id_ed25519")),
                Map.of("known_hosts", Path.of("/root/.ssh/known_hosts")),
                ZONE);
    }

    private static List<JsonNode> documents(String yaml) {
        return StreamSupport.stream(
                        new Yaml(new SafeConstructor(new LoaderOptions()))
                                .loadAll(yaml)
                                .spliterator(),
                        false)
                .<JsonNode>map(document -> JsonMapper.builder().build().valueToTree(document))
                .toList();
    }

    private static JsonNode pod(CronJob job) {
        return documents(job.yaml()).getLast().at("/spec/jobTemplate/spec/template/spec");
    }

    private static List<String> names(JsonNode list) {
        return list.valueStream().map(one -> one.at("/name").asString()).toList();
    }

    @Test
    void runsAreNeitherConcurrentNorRetried() {
        JsonNode job = documents(job(new TimerSpec.Daily(4, 30)).yaml()).getLast();
        assertThat(job.at("/apiVersion").asString()).isEqualTo("batch/v1");
        assertThat(job.at("/kind").asString()).isEqualTo("CronJob");
        assertThat(job.at("/spec/schedule").asString()).isEqualTo("30 4 * * *");
        assertThat(job.at("/spec/concurrencyPolicy").asString()).isEqualTo("Forbid");
        assertThat(job.at("/spec/startingDeadlineSeconds").asInt()).isPositive();
        assertThat(job.at("/spec/jobTemplate/spec/backoffLimit").asInt()).isZero();
        assertThat(job.at("/spec/jobTemplate/spec/activeDeadlineSeconds").asInt())
                .isEqualTo(7800);
    }

    /** Every applicable rule of https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted. */
    @Test
    void podMeetsRestrictedStandard() {
        JsonNode pod = pod(job(new TimerSpec.Daily(4, 30)));
        assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
        assertThat(pod.at("/securityContext/runAsUser").asInt()).isPositive();
        assertThat(pod.at("/securityContext/seccompProfile/type").asString()).isEqualTo("RuntimeDefault");
        JsonNode container = pod.at("/containers/0");
        assertThat(container.at("/securityContext/allowPrivilegeEscalation").asBoolean())
                .isFalse();
        assertThat(container.at("/securityContext/capabilities").toString()).isEqualTo("{\"drop\":[\"ALL\"]}");
        assertThat(pod.at("/volumes")
                        .valueStream()
                        .flatMap(volume -> volume.propertyNames().stream())
                        .filter(key -> !key.equals("name")))
                .isSubsetOf("secret", "persistentVolumeClaim", "emptyDir");
        assertThat(pod.propertyNames()).doesNotContain("hostNetwork", "hostPID", "hostIPC");
    }

    @Test
    void mountedVolumesExistAndStateIsPersistent() {
        String yaml = job(new TimerSpec.Daily(4, 30)).yaml();
        JsonNode pod = pod(job(new TimerSpec.Daily(4, 30)));
        assertThat(names(pod.at("/containers/0/volumeMounts")))
                .isNotEmpty()
                .hasSameElementsAs(names(pod.at("/volumes")));
        assertThat(documents(yaml).getFirst().at("/kind").asString()).isEqualTo("PersistentVolumeClaim");
        assertThat(documents(yaml).getFirst().at("/metadata/name").asString()).isEqualTo("holdfast-nightly");
        assertThat(yaml)
                .contains(
                        "kubectl create secret generic holdfast-nightly --from-file=fleet.yml='/etc/holdfast/my fleet.yml'"
                                + " --from-file=ssh-key='/root/.ssh/id_ed25519'",
                        "There is no published image");
    }

    @Test
    void argumentsAreNotExpandedByKubernetes() {
        JsonNode container = pod(job(
                        new TimerSpec.Daily(4, 30),
                        new UnitArgument("-i"),
                        new UnitArgument("$(HOME) \"x\" %d: # 'y'"),
                        new UnitArgument("", Optional.of("ssh-key"))))
                .at("/containers/0");
        List<String> words =
                container.at("/args").valueStream().map(JsonNode::asString).toList();
        assertThat(words).containsExactly("scan", "-i", "$$(HOME) \"x\" %d: # 'y'", "/etc/holdfast/secrets/ssh-key");
    }

    @Test
    void everyDollarSignInAnArgumentIsDoubled() {
        JsonNode container = pod(job(new TimerSpec.Daily(4, 30), new UnitArgument("a$$b $(HOME) $x $$(HOME) $")))
                .at("/containers/0");
        assertThat(container.at("/args/1").asString()).isEqualTo("a$$$$b $$(HOME) $$x $$$$(HOME) $$");
    }

    /** Runs the script in a real shell, with a program that exits with the given code. */
    private static int runScript(Path reports, Path bin, int code) throws Exception {
        Files.writeString(bin.resolve("holdfast"), "#!/bin/sh\nexit " + code + "\n")
                .toFile()
                .setExecutable(true);
        String script = pod(job(new TimerSpec.Daily(4, 30)))
                .at("/containers/0/command/2")
                .asString()
                .replace("$$", "$")
                .replace("/var/lib/holdfast/reports", reports.toString())
                .replace("PATH=$PATH:", "PATH=%s:".formatted(bin))
                .replace("* 600 /", "* 0 /");
        return new ProcessBuilder("/bin/sh", "-c", script, "holdfast", "scan")
                .start()
                .waitFor();
    }

    @Test
    void onlyAFinishedScanSucceeds(@TempDir Path directory) throws Exception {
        assertThat(pod(job(new TimerSpec.Daily(4, 30))).at("/containers/0/env").toString())
                .contains("{\"name\":\"HOLDFAST_FINDINGS_EXIT_CODE\",\"value\":\"0\"}");
        for (int code : List.of(0, 1, 2, 3, 130)) {
            assertThat(runScript(directory.resolve("reports"), directory, code)).isEqualTo(code);
        }
        assertThat(runScript(directory.resolve("holdfast/reports"), directory, 0))
                .as("an unwritable volume")
                .isNotZero();
    }

    @Test
    void scheduleHasTheTimeZoneOfItsAuthor() {
        assertThat(documents(job(new TimerSpec.Daily(4, 30)).yaml())
                        .getLast()
                        .at("/spec/timeZone")
                        .asString())
                .isEqualTo("Europe/Vienna");
    }

    @Test
    void unsupportedValuesAreRejected() {
        CronJob odd = job(TimerSpec.of("*-*-1/2 06:00"));
        assertThatThrownBy(odd::yaml)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Kubernetes does not support the schedule");
        Schedule schedule = job(new TimerSpec.Daily(4, 0)).schedule();
        Stream.of("a b.yml", "..", "x/y", "é")
                .forEach(key -> assertThatThrownBy(() -> new CronJob(
                                schedule, "image", Optional.empty(), Map.of(key, Path.of("/etc/x")), Map.of(), ZONE))
                        .as(key)
                        .isInstanceOf(IllegalArgumentException.class));
        assertThatThrownBy(() -> new CronJob(schedule, "image\nkind: Pod", Optional.empty(), Map.of(), Map.of(), ZONE))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** The Kubernetes client model finds no unknown or missing field in either document. */
    @Test
    void bothDocumentsMatchKubernetesModel() throws Exception {
        List<JsonNode> documents = documents(
                job(new TimerSpec.Weekly(java.time.DayOfWeek.SUNDAY, 4, 30)).yaml());
        V1PersistentVolumeClaim.validateJsonElement(
                JsonParser.parseString(documents.getFirst().toString()));
        V1CronJob.validateJsonElement(JsonParser.parseString(documents.getLast().toString()));
        String misspelt = documents.getLast().toString().replace("\"runAsNonRoot\"", "\"runAsNoRoot\"");
        assertThatThrownBy(() -> V1CronJob.validateJsonElement(JsonParser.parseString(misspelt)))
                .hasMessageContaining("runAsNoRoot");
    }
}
