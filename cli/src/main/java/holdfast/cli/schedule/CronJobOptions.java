package holdfast.cli.schedule;

import holdfast.base.text.UnitArgument;
import holdfast.cli.console.UsageError;
import holdfast.output.schedule.CronJob;
import holdfast.output.schedule.Schedule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that apply only to a Kubernetes CronJob. */
final class CronJobOptions {

    @Option(names = "--image", paramLabel = "IMAGE", description = "Kubernetes: container image that includes holdfast")
    @Nullable
    private String image;

    @Option(
            names = "--image-program",
            paramLabel = "FILE",
            description = "Kubernetes: path of the holdfast launcher in the image (default: ${DEFAULT-VALUE})")
    private Path program = Path.of("/opt/holdfast/holdfast");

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
        Map<String, Path> configuration = new LinkedHashMap<>();
        Map<String, Path> secrets = new LinkedHashMap<>();
        for (Schedule.Credential credential : schedule.credentials()) {
            if (credential.encrypted()) {
                throw new UsageError("encrypted credentials require systemd; for Kubernetes, pass %s with --credential"
                        .formatted(credential.id()));
            }
            put(secrets, credential.id(), credential.file());
        }
        List<UnitArgument> arguments = planned.scan().withSingleCheckFiles().mapped(file -> switch (file.use()) {
            case INVENTORY -> CronJob.CONFIGURATION.resolve(key(configuration, requireSelfContained(file.file())));
            case CONFIGURATION, CHECKS -> CronJob.CONFIGURATION.resolve(key(configuration, file.file()));
            case SECRET -> CronJob.SECRETS.resolve(key(secrets, file.file()));
            case REPORT -> CronJob.REPORTS.resolve(name(file.file()));
            case STORE -> CronJob.STATE.resolve("holdfast").resolve(name(file.file()));
        });
        return new CronJob(
                        new Schedule(
                                schedule.name(),
                                schedule.program(),
                                Optional.empty(),
                                arguments,
                                schedule.timerSpec(),
                                schedule.delay(),
                                schedule.deadline(),
                                schedule.runner(),
                                schedule.credentials(),
                                Optional.empty(),
                                List.of(),
                                List.of()),
                        image,
                        program,
                        configuration,
                        secrets)
                .yaml();
    }

    /** Requires an inventory file that contains all its variables. */
    private static Path requireSelfContained(Path file) {
        for (String beside : List.of("group_vars", "host_vars")) {
            if (Files.isDirectory(file.resolveSibling(beside))) {
                throw new UsageError(
                        "%s uses a %s directory, which a ConfigMap cannot hold; write the hosts and their login settings to one inventory file in another directory, and use that"
                                .formatted(file, beside));
            }
        }
        return file;
    }

    private static String key(Map<String, Path> files, Path file) {
        if (Files.isDirectory(file)) {
            throw new UsageError(
                    "%s is a directory, which a ConfigMap cannot hold; specify its files individually".formatted(file));
        }
        String key = name(file);
        put(files, key, file);
        return key;
    }

    private static void put(Map<String, Path> files, String key, Path file) {
        Path other = files.putIfAbsent(key, file);
        if (other != null && !other.equals(file)) {
            throw new UsageError(
                    "%s and %s would have the same name in the pod; rename one of them".formatted(other, file));
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
