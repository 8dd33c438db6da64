package holdfast.lab.container;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Network;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.dockerclient.TransportConfig;
import org.testcontainers.shaded.com.github.dockerjava.core.DefaultDockerClientConfig;
import org.testcontainers.shaded.com.github.dockerjava.core.DockerClientImpl;
import org.testcontainers.utility.TestcontainersConfiguration;

/** Access to the local Docker engine: builds the lab images and removes leftovers of earlier runs. */
final class LabEngine {

    /** Labels every resource with the process that created it, so that a later run can detect orphans. */
    static final String LABEL = "holdfast.lab";

    static final String RUN = ProcessHandle.current().pid() + "@" + startOf(ProcessHandle.current());

    private static final Map<Release, String> IMAGES = new EnumMap<>(Release.class);
    private static @Nullable DockerClient client;

    private LabEngine() {}

    /**
     * A client for the engine's own API version. The client of Testcontainers falls back to a very old version on Debian
     * 12, which silently drops the cgroup namespace that systemd needs.
     */
    static synchronized DockerClient client() {
        if (client == null) {
            TestcontainersConfiguration.getInstance().getUserProperties().setProperty("checks.disable", "true");
            TransportConfig transport = DockerClientFactory.instance().getTransportConfig();
            client = DockerClientImpl.getInstance(
                    DefaultDockerClientConfig.createDefaultConfigBuilder()
                            .withDockerHost(transport.getDockerHost().toString())
                            .withApiVersion(run(List.of("docker", "version", "-f", "{{.Server.APIVersion}}")))
                            .build(),
                    new ZerodepDockerHttpClient.Builder()
                            .dockerHost(transport.getDockerHost())
                            .sslConfig(transport.getSslConfig())
                            .build());
            removeOrphans(client);
        }
        return client;
    }

    /** Returns the image of a release, rebuilding it if its sources have changed. */
    static synchronized String image(Release release) {
        return IMAGES.computeIfAbsent(release, wanted -> {
            run(List.of(root().resolve("lab/image/build").toString(), wanted.codename()));
            return "holdfast-lab:" + wanted.codename();
        });
    }

    /** Includes the labels of Testcontainers, which removes everything that has them when the JVM exits. */
    static Map<String, String> labels() {
        Map<String, String> labels = new HashMap<>(DockerClientFactory.DEFAULT_LABELS);
        labels.put(DockerClientFactory.TESTCONTAINERS_SESSION_ID_LABEL, DockerClientFactory.SESSION_ID);
        labels.put(LABEL, RUN);
        return labels;
    }

    /** Removes the resources of dead runs, because a killed test run cannot clean up. */
    private static void removeOrphans(DockerClient client) {
        for (Container container : client.listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(List.of(LABEL))
                .exec()) {
            if (isDead(container.getLabels())) {
                quietly(() -> client.removeContainerCmd(container.getId())
                        .withForce(true)
                        .withRemoveVolumes(true)
                        .exec());
            }
        }
        for (Network network :
                client.listNetworksCmd().withFilter("label", List.of(LABEL)).exec()) {
            if (isDead(network.getLabels())) {
                quietly(() -> client.removeNetworkCmd(network.getId()).exec());
            }
        }
        for (InspectVolumeResponse volume : client.listVolumesCmd()
                .withFilter("label", List.of(LABEL))
                .exec()
                .getVolumes()) {
            if (isDead(volume.getLabels())) {
                quietly(() -> client.removeVolumeCmd(volume.getName()).exec());
            }
        }
    }

    private static boolean isDead(Map<String, String> labels) {
        String run = labels.getOrDefault(LABEL, "");
        int at = run.indexOf('@');
        if (at < 1) {
            return false;
        }
        Optional<ProcessHandle> process = ProcessHandle.of(Long.parseLong(run.substring(0, at)));
        return process.isEmpty() || !isAbout(run.substring(at + 1), startOf(process.get()));
    }

    /** Start times are derived from the boot time, which shifts when the clock is set. */
    private static boolean isAbout(String second, String other) {
        return Math.abs(Long.parseLong(second) - Long.parseLong(other)) <= 5;
    }

    private static String startOf(ProcessHandle process) {
        return Long.toString(
                process.info().startInstant().map(Instant::getEpochSecond).orElse(0L));
    }

    static void quietly(Runnable work) {
        try {
            work.run();
        } catch (DockerException e) {
            // Already removed by another process, or still in use and left for the next run.
            System.getLogger(LabEngine.class.getName()).log(System.Logger.Level.DEBUG, "left behind", e);
        }
    }

    static Path root() {
        Path here = Path.of("").toAbsolutePath();
        for (Path at = here; at != null; at = at.getParent()) {
            if (Files.isExecutable(at.resolve("lab/image/build"))) {
                return at;
            }
        }
        throw new IllegalStateException("no lab/image/build above " + here);
    }

    private static String run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            if (!process.waitFor(10, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IllegalStateException(String.join(" ", command) + ": " + output);
            }
            return output;
        } catch (IOException e) {
            throw new IllegalStateException(String.join(" ", command), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
