package holdfast.output.kubernetes;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.base.text.UnitArgument;
import holdfast.base.yaml.YamlWriter;
import holdfast.output.schedule.Schedule;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A scan as a Kubernetes CronJob (batch/v1), in a pod that meets the "restricted" Pod Security Standard
 * (https://kubernetes.io/docs/concepts/security/pod-security-standards/).
 *
 * @param schedule the schedule, with paths as seen in the pod
 * @param image the container image
 * @param program the holdfast launcher in that image; empty for one of the usual paths
 * @param secrets the files of the scan and its credentials, by their keys in a Secret
 * @param sshDirectory the files of the pod's {@code ~/.ssh}, likewise
 * @param zone the time zone of the schedule
 */
public record CronJob(
        Schedule schedule,
        String image,
        Optional<Path> program,
        Map<String, Path> secrets,
        Map<String, Path> sshDirectory,
        ZoneId zone) {

    /** The mount point of the Secret, which holdfast uses as its credentials directory. */
    public static final Path SECRETS = Path.of("/etc/holdfast/secrets");

    /** A second mount point of that Secret. The path of an inventory names its series in the history, so it must not change. */
    public static final Path INVENTORIES = Path.of("/etc/holdfast/config");

    /** The persistent volume. */
    public static final Path STATE = Path.of("/var/lib/holdfast");

    /** The directory for report files. */
    public static final Path REPORTS = STATE.resolve("reports");

    private static final Path HOME = Path.of("/home/holdfast");

    /** The user that the Containerfile creates for pods. It owns no files in any image. */
    private static final int USER = 65532;

    /** Readable by the pod's group: octal 440. */
    private static final int GROUP_READABLE = 0440;

    /**
     * Validates the arguments.
     *
     * @throws IllegalArgumentException for an invalid image, key or path
     */
    public CronJob {
        sshDirectory = Map.copyOf(sshDirectory);
        secrets = Map.copyOf(secrets);
        if (!image.matches("[a-z0-9][A-Za-z0-9._:/@-]{0,250}")) {
            throw new IllegalArgumentException(
                    "'%s' is not a valid image name".formatted(Clean.line(image, TextSize.NAME)));
        }
        if (program.isPresent() && !program.get().isAbsolute()) {
            throw new IllegalArgumentException("%s is not an absolute path".formatted(program.get()));
        }
        List<String> keys = new ArrayList<>(sshDirectory.keySet());
        keys.addAll(secrets.keySet());
        keys.stream().filter(key -> !isKey(key)).findFirst().ifPresent(key -> {
            throw new IllegalArgumentException("'%s' is not a valid Secret key; use only letters, digits and -._"
                    .formatted(Clean.line(key, TextSize.NAME)));
        });
    }

    /** Whether the text is a valid Secret key. */
    public static boolean isKey(String text) {
        return text.matches("[A-Za-z0-9._-]{1,253}") && !text.startsWith("..") && !text.equals(".");
    }

    /**
     * Returns the manifest: the history's volume claim and the job, preceded by the commands that create their inputs.
     *
     * @throws IllegalArgumentException for a time that crontab(5) cannot express
     */
    public String yaml() {
        return comment() + YamlWriter.write(claim()) + "---\n" + YamlWriter.write(job());
    }

    private String name() {
        return "holdfast-" + schedule.name();
    }

    private String comment() {
        List<String> lines = new ArrayList<>(List.of(
                "# Written by holdfast schedule print. There is no published image; build one from the Containerfile.",
                "# Before you apply this manifest, create the pod's Secrets:"));
        if (!secrets.isEmpty()) {
            lines.add("#   kubectl create secret generic %s%s".formatted(name(), from(secrets)));
        }
        if (!sshDirectory.isEmpty()) {
            lines.add("#   kubectl create secret generic %s-ssh%s".formatted(name(), from(sshDirectory)));
        }
        return String.join("\n", lines) + "\n";
    }

    private static String from(Map<String, Path> files) {
        StringBuilder words = new StringBuilder();
        files.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(file -> words.append(" --from-file=")
                        .append(file.getKey())
                        .append('=')
                        .append(Clean.line(Shell.quote(file.getValue().toString()), TextSize.SENTENCE)));
        return words.toString();
    }

    private Map<String, Object> claim() {
        return map(
                "apiVersion",
                "v1",
                "kind",
                "PersistentVolumeClaim",
                "metadata",
                metadata(),
                "spec",
                map("accessModes", List.of("ReadWriteOnce"), "resources", map("requests", map("storage", "1Gi"))));
    }

    private Map<String, Object> metadata() {
        return map("name", name(), "labels", map("app.kubernetes.io/name", "holdfast"));
    }

    private Map<String, Object> job() {
        String when = schedule.timerSpec()
                .cron()
                .orElseThrow(() -> new IllegalArgumentException(
                        "Kubernetes does not support the schedule '%s'; use hourly, daily, weekly, monthly, HH:MM or DAY HH:MM"
                                .formatted(schedule.timerSpec().event().text())));
        long delay = schedule.delay().toSeconds();
        return map(
                "apiVersion",
                "batch/v1",
                "kind",
                "CronJob",
                "metadata",
                metadata(),
                "spec",
                map(
                        "schedule",
                        when,
                        "timeZone",
                        zoneName(),
                        "concurrencyPolicy",
                        "Forbid",
                        "startingDeadlineSeconds",
                        3600,
                        "successfulJobsHistoryLimit",
                        3,
                        "failedJobsHistoryLimit",
                        3,
                        "jobTemplate",
                        map(
                                "spec",
                                map(
                                        "backoffLimit",
                                        0,
                                        "activeDeadlineSeconds",
                                        Math.toIntExact(schedule.deadline().toSeconds() + delay),
                                        "template",
                                        map(
                                                "metadata",
                                                map("labels", map("app.kubernetes.io/name", "holdfast")),
                                                "spec",
                                                pod(delay))))));
    }

    /** Kubernetes takes only the names of the time zone database, not an offset. */
    private String zoneName() {
        if (!ZoneId.getAvailableZoneIds().contains(zone.getId())) {
            throw new IllegalArgumentException(
                    "Kubernetes does not know this machine's time zone %s; name one, as in TZ=Europe/Vienna"
                            .formatted(zone));
        }
        return zone.getId();
    }

    private Map<String, Object> pod(long delay) {
        List<Map<String, Object>> volumes = new ArrayList<>();
        List<Map<String, Object>> mounts = new ArrayList<>();
        if (!secrets.isEmpty()) {
            volumes.add(map("name", "secrets", "secret", map("secretName", name(), "defaultMode", GROUP_READABLE)));
            mounts.add(map("name", "secrets", "mountPath", SECRETS.toString(), "readOnly", true));
            mounts.add(map("name", "secrets", "mountPath", INVENTORIES.toString(), "readOnly", true));
        }
        if (!sshDirectory.isEmpty()) {
            volumes.add(
                    map("name", "ssh", "secret", map("secretName", name() + "-ssh", "defaultMode", GROUP_READABLE)));
            mounts.add(map("name", "ssh", "mountPath", HOME.resolve(".ssh").toString(), "readOnly", true));
        }
        volumes.add(map("name", "state", "persistentVolumeClaim", map("claimName", name())));
        mounts.add(map("name", "state", "mountPath", STATE.toString()));
        volumes.add(map("name", "tmp", "emptyDir", map("sizeLimit", "256Mi")));
        mounts.add(map("name", "tmp", "mountPath", "/tmp"));
        return map(
                "restartPolicy",
                "Never",
                "automountServiceAccountToken",
                false,
                "enableServiceLinks",
                false,
                "securityContext",
                map(
                        "runAsNonRoot",
                        true,
                        "runAsUser",
                        USER,
                        "runAsGroup",
                        USER,
                        "fsGroup",
                        USER,
                        "fsGroupChangePolicy",
                        "OnRootMismatch",
                        "seccompProfile",
                        map("type", "RuntimeDefault")),
                "containers",
                List.of(container(delay, mounts)),
                "volumes",
                volumes);
    }

    private Map<String, Object> container(long delay, List<Map<String, Object>> mounts) {
        List<String> words = new ArrayList<>(List.of("scan"));
        schedule.arguments().forEach(argument -> words.add(word(argument)));
        List<Map<String, Object>> environment = new ArrayList<>(List.of(
                map("name", "HOME", "value", HOME.toString()),
                map("name", "XDG_STATE_HOME", "value", STATE.toString()),
                // Findings do not fail the job.
                map("name", Schedule.FINDINGS_VARIABLE, "value", "0"),
                // The image is read-only, and the pod exits before a cache would be ready.
                map("name", "HOLDFAST_CACHE", "value", "none")));
        if (!secrets.isEmpty()) {
            environment.add(map("name", "CREDENTIALS_DIRECTORY", "value", SECRETS.toString()));
        }
        if (secrets.containsKey("pgpass")) {
            environment.add(
                    map("name", "PGPASSFILE", "value", SECRETS.resolve("pgpass").toString()));
        }
        return map(
                "name",
                "scan",
                "image",
                image,
                "command",
                List.of("/bin/sh", "-c", expanded(script(delay)), "holdfast"),
                "args",
                words.stream().map(CronJob::expanded).toList(),
                "env",
                environment,
                "securityContext",
                map(
                        "allowPrivilegeEscalation",
                        false,
                        "readOnlyRootFilesystem",
                        true,
                        "capabilities",
                        map("drop", List.of("ALL"))),
                "resources",
                map("requests", map("cpu", "250m", "memory", "384Mi"), "limits", map("memory", "768Mi")),
                "volumeMounts",
                mounts);
    }

    /**
     * Creates the reports directory, because the volume starts empty. Other commands than a scan start without the delay,
     * so that a job with other arguments can approve or show a run.
     */
    private String script(long delay) {
        List<String> lines = new ArrayList<>(List.of("mkdir -p %s || exit".formatted(REPORTS)));
        if (delay > 0) {
            lines.add(
                    "[ \"$1\" != scan ] || sleep $(( $(od -An -N2 -tu2 /dev/urandom) * %d / 65536 ))".formatted(delay));
        }
        if (program.isEmpty()) {
            lines.add("PATH=$PATH:/usr/bin:/opt/holdfast");
        }
        lines.add("exec %s \"$@\""
                .formatted(program.map(path -> Shell.word(path.toString())).orElse("holdfast")));
        return String.join("\n", lines) + "\n";
    }

    private static String word(UnitArgument argument) {
        return argument.before()
                + argument.credential()
                        .map(id -> SECRETS.resolve(id).toString())
                        .orElse("");
    }

    /** Doubles every dollar sign, because the kubelet expands {@code $(NAME)} and reduces {@code $$} to {@code $}. */
    private static String expanded(String word) {
        return word.replace("$", "$$");
    }

    private static Map<String, Object> map(Object... entries) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < entries.length; i += 2) {
            map.put((String) entries[i], entries[i + 1]);
        }
        return map;
    }
}
