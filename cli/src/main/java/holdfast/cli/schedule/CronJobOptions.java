package holdfast.cli.schedule;

import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import holdfast.output.kubernetes.CronJob;
import holdfast.output.schedule.Schedule;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that apply only to a Kubernetes CronJob. */
final class CronJobOptions {

    @Option(names = "--image", paramLabel = "IMAGE", description = "Kubernetes: container image that includes holdfast")
    @NotRepeated
    @Nullable
    private String image;

    @Option(
            names = "--image-program",
            paramLabel = "FILE",
            description =
                    "Kubernetes: path of the holdfast launcher in the image (default: on its PATH, or in /opt/holdfast)")
    @NotRepeated
    @Nullable
    private Path program;

    /**
     * Returns the manifest.
     *
     * @throws UsageError for features that a pod does not support
     * @throws IllegalArgumentException for names that are invalid in Kubernetes
     */
    String yaml(ScheduleOptions.Planned planned) {
        if (image == null) {
            throw new UsageError("--image is required because holdfast has no published image");
        }
        if (planned.needs().pluginProgram().isPresent()) {
            throw new UsageError(
                    "the inventory uses a plugin, which needs this machine's Ansible; use a systemd timer, or list the hosts in an inventory file");
        }
        Schedule schedule = planned.schedule();
        if (schedule.agentSocket().isPresent()) {
            throw new UsageError("a pod has no SSH agent; pass the key with --credential");
        }
        if (!planned.needs().variables().isEmpty()) {
            throw new UsageError(
                    "the inventory or Ansible configuration reads %s from the environment, which the pod lacks; set the values in the files instead"
                            .formatted(String.join(
                                    ", ", new TreeSet<>(planned.needs().variables()))));
        }
        PodFiles files = new PodFiles(planned);
        return new CronJob(
                        new Schedule(
                                schedule.name(),
                                schedule.program(),
                                Optional.empty(),
                                files.arguments(),
                                schedule.timerSpec(),
                                schedule.delay(),
                                schedule.deadline(),
                                schedule.runner(),
                                schedule.credentials(),
                                Optional.empty(),
                                List.of(),
                                List.of()),
                        image,
                        Optional.ofNullable(program),
                        files.secrets(),
                        files.sshDirectory(),
                        ZoneId.systemDefault())
                .yaml();
    }
}
