package holdfast.output.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.kubernetes.client.openapi.models.V1Job;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The job in {@code deploy/kubernetes} is valid for Kubernetes, and its pods meet the "restricted" Pod Security
 * Standard.
 */
final class IndexedJobTest {

    @Test
    void jobIsValidAndRestricted() throws IOException {
        JsonNode job = JsonMapper.builder()
                .build()
                .valueToTree(new Yaml(new SafeConstructor(new LoaderOptions()))
                        .load(Files.readString(Path.of("../deploy/kubernetes/scan.yaml"))));
        V1Job.validateJsonElement(JsonParser.parseString(job.toString()));
        assertThat(job.at("/spec/completionMode").asString()).isEqualTo("Indexed");
        JsonNode pod = job.at("/spec/template/spec");
        assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
        assertThat(pod.at("/securityContext/seccompProfile/type").asString()).isEqualTo("RuntimeDefault");
        JsonNode container = pod.at("/containers/0/securityContext");
        assertThat(container.path("allowPrivilegeEscalation").asBoolean(true)).isFalse();
        assertThat(container.at("/capabilities/drop/0").asString()).isEqualTo("ALL");
        pod.at("/containers/0/volumeMounts")
                .forEach(mount -> assertThat(pod.path("volumes"))
                        .anyMatch(volume -> volume.path("name").equals(mount.path("name"))));
    }
}
