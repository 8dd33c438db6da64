package holdfast.cli.schedule;

import holdfast.base.text.Plural;
import holdfast.base.text.UnitArgument;
import holdfast.cli.arguments.FileUse;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Credentials;
import holdfast.cli.schedule.ScanInputs.Role;
import holdfast.cli.settings.SettingKey;
import holdfast.output.kubernetes.CronJob;
import holdfast.output.schedule.Schedule;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Places every file of a scan in one of the pod's two Secrets. An inventory, a policy and an SSH configuration can all hold
 * a secret, so none goes into a ConfigMap. A file that the scan would not find in the pod is refused.
 */
final class PodFiles {

    /** Kubernetes limits the size of a Secret. */
    private static final long MAX_SIZE = 1 << 20;

    /** A notification command outside the directories that an image provides. */
    private static final Pattern OWN_PROGRAM = Pattern.compile("(/(?!usr/|bin/|opt/)\\S+)");

    private static final Pattern LOCAL_SERVER =
            Pattern.compile("(?:^|=)smtp[+\\w]*://(?:\\S+@)?(?:localhost|127\\.0\\.0\\.1)(?::\\d+)?$");

    private final Map<String, Path> secrets = new TreeMap<>();
    private final Map<String, Path> sshDirectory = new TreeMap<>();
    private final List<UnitArgument> arguments = new ArrayList<>();
    private final Set<String> refusals = new LinkedHashSet<>();
    private final ScanArguments scan;
    private final ScanInputs inputs;

    /**
     * Places the files.
     *
     * @throws UsageError with all files that the pod cannot have
     */
    PodFiles(ScheduleOptions.Planned planned) {
        scan = planned.scan().withSingleCheckFiles();
        inputs = planned.needs().inputs();
        for (Schedule.Credential credential : planned.schedule().credentials()) {
            if (credential.encrypted()) {
                refusals.add("encrypted credentials require systemd; for Kubernetes, pass %s with --credential"
                        .formatted(credential.id()));
            }
            put(secrets, credential.id(), credential.file());
        }
        arguments.addAll(scan.mapped(file -> switch (file.use()) {
            case INVENTORY -> CronJob.INVENTORIES.resolve(name(inSecret(file.file())));
            case CONFIGURATION, CHECKS, SECRET -> inSecret(file.file());
            case REPORT -> CronJob.REPORTS.resolve(name(file.file()));
            case STORE -> CronJob.STATE.resolve("holdfast").resolve(name(file.file()));
        }));
        String references = references();
        placeKeys(references);
        inputs.all().forEach(input -> place(input, references));
        requireLogin();
        requireDatabasePassword();
        refuseOwnPrograms(planned.commands().keySet());
        refuseLocalMailServer();
        requireSize();
        if (!refusals.isEmpty()) {
            throw new UsageError("the pod could not run this scan: " + String.join("; ", refusals));
        }
    }

    Map<String, Path> secrets() {
        return secrets;
    }

    Map<String, Path> sshDirectory() {
        return sshDirectory;
    }

    /** The scan's arguments, with the paths in the pod. */
    List<UnitArgument> arguments() {
        return arguments;
    }

    /** The path of one key can be replaced for all hosts. Several keys must be found under their own names. */
    private void placeKeys(String references) {
        List<Path> keys = inputs.of(Role.NAMED_KEY, Role.OFFERED_KEY);
        List<Path> elsewhere = keys.stream()
                .filter(key -> !isOptionKey(key, references) && !isFoundInHome(key, references))
                .toList();
        if (inputs.of(Role.OFFERED_KEY).size() > 1) {
            refusals.add("the scan offers several keys (%s), so choose one with --private-key FILE"
                    .formatted(list(inputs.of(Role.OFFERED_KEY))));
        } else if (elsewhere.isEmpty()) {
            keys.stream()
                    .filter(key -> !isOptionKey(key, references))
                    .forEach(key -> put(sshDirectory, name(key), key));
        } else if (keys.size() == 1) {
            add("-e", "ansible_ssh_private_key_file=" + inSecret(keys.getFirst()));
        } else {
            refusals.add("the hosts use several keys, so move %s to ~/.ssh, and write each path as ~/.ssh/NAME"
                    .formatted(list(elsewhere)));
        }
    }

    /** Whether only {@code --private-key} names a key. That argument already has its path in the pod. */
    private boolean isOptionKey(Path key, String references) {
        return scan.has(SettingKey.PRIVATE_KEY.option())
                && secrets.containsValue(key)
                && !references.contains("private_key_file");
    }

    private void place(ScanInputs.Input input, String references) {
        Path file = input.file();
        switch (input.role()) {
            case NAMED_KEY, OFFERED_KEY -> {}
            case HOST_KEYS, SSH -> placeSshFile(input, references);
            case VAULT_PASSWORD -> add("--vault-password-file", inSecret(file).toString());
            case VARIABLES ->
                refusals.add(
                        "%s is a directory, which a Secret cannot hold; write the hosts and their variables to one inventory file in another directory, and use that"
                                .formatted(file));
            case AUTHORITY -> {
                inSecret(file);
                if (references.contains("/" + name(file))) {
                    refusals.add("%s is %s; put it next to the policy, and name it there without a directory"
                            .formatted(file, input.role().description));
                }
            }
            case DATABASE -> {
                Path inPod = inSecret(file);
                arguments.replaceAll(word -> !word.before().startsWith("jdbc:")
                        ? word
                        : new UnitArgument(word.before()
                                .replaceAll(
                                        "(?<=[?&]ssl\\w{3,8}=)(?:[^&]*/)?" + Pattern.quote(name(file)),
                                        Matcher.quoteReplacement(inPod.toString()))));
            }
        }
    }

    private void placeSshFile(ScanInputs.Input input, String references) {
        Path file = input.file();
        if (scan.files().stream().anyMatch(named -> named.file().equals(file))) {
            return;
        }
        UnitArgument option = new UnitArgument(SettingKey.KNOWN_HOSTS.option());
        if (isFoundInHome(file, references)) {
            put(sshDirectory, name(file), file);
        } else if (input.role() == Role.HOST_KEYS && !arguments.contains(option)) {
            add(option.before(), inSecret(file).toString());
        } else {
            refusals.add(
                    "%s is %s; move it to ~/.ssh and write its path as ~/.ssh/NAME, or give -F a configuration that does not need it"
                            .formatted(file, input.role().description));
        }
    }

    /** The pod has another home directory, so no file may name this one by a path that does not start with ~. */
    private static boolean isFoundInHome(Path file, String references) {
        return ScanInputs.sshDirectory().equals(file.getParent())
                && !Pattern.compile("(?<!~/|%d/)[.]ssh/" + Pattern.quote(name(file)))
                        .matcher(references)
                        .find();
    }

    /** Returns the text, without comment lines, of the files and arguments that can name other files. */
    private String references() {
        StringBuilder text = new StringBuilder();
        List<Path> files = new ArrayList<>(inputs.of(Role.SSH));
        for (ScanArguments.Word word : scan.words()) {
            if (word instanceof ScanArguments.Word.Text(String value)) {
                text.append(value).append('\n');
            } else if (word instanceof ScanArguments.Word.Named named
                    && (named.use() == FileUse.INVENTORY || named.use() == FileUse.CONFIGURATION)) {
                files.add(named.file());
            }
        }
        files.forEach(file ->
                text.append(content(file).replaceAll("(?m)^\\s*#.*", "")).append('\n'));
        return text.toString();
    }

    private static String content(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            // put reports a file that cannot be read.
            return "";
        }
    }

    private void requireLogin() {
        // The default login name is the local user's, which is another one in the pod.
        if (!inputs.hostsWithoutUser().isEmpty()) {
            refusals.add(
                    "it has no login name for %s, so add -u USER after the --, or set User in the SSH configuration"
                            .formatted(Plural.list(List.copyOf(inputs.hostsWithoutUser()), 5)));
        }
        if (inputs.of(Role.NAMED_KEY, Role.OFFERED_KEY).isEmpty()) {
            refusals.add("it has no SSH key, so add --private-key FILE after the --");
        }
        if (!secrets.containsKey(Credentials.PASSPHRASE)) {
            inputs.lockedKey()
                    .ifPresent(key -> refusals.add("the key %s has a passphrase, so add --credential %s=FILE"
                            .formatted(key, Credentials.PASSPHRASE)));
        }
        if (inputs.of(Role.HOST_KEYS).isEmpty() && !scan.has(SettingKey.KNOWN_HOSTS.option())) {
            refusals.add("it has no host keys, so add those of the nodes to ~/.ssh/known_hosts");
        }
    }

    private void requireDatabasePassword() {
        Path file = Path.of(System.getenv()
                .getOrDefault(
                        "PGPASSFILE",
                        ScanInputs.sshDirectory().resolveSibling(".pgpass").toString()));
        boolean usesDatabase = arguments.stream().anyMatch(word -> word.before().startsWith("jdbc:postgresql:"));
        if (usesDatabase && Files.exists(file) && !secrets.containsKey("pgpass")) {
            refusals.add("it lacks %1$s, so add --credential pgpass=%1$s".formatted(file));
        }
    }

    private void refuseOwnPrograms(Set<String> commands) {
        for (String text : commands) {
            Matcher command = OWN_PROGRAM.matcher(text);
            if (command.lookingAt() && new File(command.group(1)).exists()) {
                refusals.add(
                        "%s is a program on this machine, so add it to the image below /usr/local/bin, and name that path"
                                .formatted(command.group(1)));
            }
        }
    }

    private void refuseLocalMailServer() {
        if (arguments.stream()
                .anyMatch(word -> LOCAL_SERVER.matcher(word.before()).find())) {
            refusals.add("it has no mail server on localhost, so add --notify-smtp SERVER after the --");
        }
    }

    private void requireSize() {
        long size = secrets.values().stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
        if (size > MAX_SIZE) {
            refusals.add("a Secret holds at most 1 MiB, but these files have more: " + list(secrets.values()));
        }
    }

    private void add(String option, String value) {
        arguments.addAll(List.of(new UnitArgument(option), new UnitArgument(value)));
    }

    private Path inSecret(Path file) {
        put(secrets, name(file), file);
        return CronJob.SECRETS.resolve(name(file));
    }

    private void put(Map<String, Path> files, String key, Path file) {
        Path other = files.putIfAbsent(key, file);
        if (other != null && !other.equals(file)) {
            refusals.add("%s and %s would have the same name in the pod, so rename one of them".formatted(other, file));
        } else if (Files.isDirectory(file)) {
            refusals.add(
                    "%s is a directory, which a Secret cannot hold; specify its files individually".formatted(file));
        } else if (!Files.isReadable(file)) {
            refusals.add("%s does not exist or cannot be read".formatted(file));
        } else if (Files.isExecutable(file) && content(file).startsWith("#!")) {
            refusals.add("%s is a program, which cannot run from a Secret; use a file with its output".formatted(file));
        }
    }

    private static String list(Collection<Path> files) {
        return Plural.list(files.stream().map(Path::toString).toList(), 10);
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
