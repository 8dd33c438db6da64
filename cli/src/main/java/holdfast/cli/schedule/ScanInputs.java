package holdfast.cli.schedule;

import holdfast.cli.arguments.FileUse;
import holdfast.cli.console.Notices;
import holdfast.cli.options.Connections;
import holdfast.cli.settings.SettingKey;
import holdfast.inventory.Host;
import holdfast.inventory.Login;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.node.SshFiles;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.SshConnector;
import holdfast.remote.session.Sessions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files that a scan reads although its arguments do not name them. With those arguments and the credentials, this is
 * everything that a schedule must make available, in any format.
 *
 * @param hostsWithoutUser the hosts and jump hosts whose login name would be that of the scan's own user
 */
record ScanInputs(Set<Input> all, Set<String> hostsWithoutUser) {

    private static final Pattern DATABASE_FILE = Pattern.compile("[?&]ssl(?:rootcert|cert|key)=([^&]+)");

    /** Why a scan reads a file. */
    enum Role {
        /** A login key that an option, the inventory or ansible.cfg names. */
        NAMED_KEY("a login key"),
        /** A login key of the SSH configuration, or one with a default name. */
        OFFERED_KEY("a login key"),
        HOST_KEYS("a file of host keys"),
        SSH("part of the SSH configuration"),
        VAULT_PASSWORD("the vault password file of ansible.cfg"),
        VARIABLES("a directory of inventory variables"),
        AUTHORITY("a CA file of the policy"),
        DATABASE("a certificate or key for the history's database");

        final String description;

        Role(String description) {
            this.description = description;
        }
    }

    /**
     * One file or directory, with its absolute path.
     *
     * @param isRelative whether the scan looks for it in its working directory
     */
    record Input(Path file, Role role, boolean isRelative) {

        /** Whether the scan's user finds this file in that user's own {@code ~/.ssh}. */
        boolean isInSshDirectory() {
            return file.startsWith(sshDirectory());
        }
    }

    static Path sshDirectory() {
        return Path.of(System.getProperty("user.home", "/"), ".ssh");
    }

    static ScanInputs of(ScanArguments arguments, ScanArguments.Parsed scan, List<Host> hosts, Notices notices) {
        ScanInputs inputs = new ScanInputs(new LinkedHashSet<>(), new LinkedHashSet<>());
        inputs.addLogins(scan.ssh(), hosts, arguments.has(SettingKey.PRIVATE_KEY.option()), notices);
        for (Host host : hosts) {
            Stream.of(
                            host.policy().get(PolicyKeys.CERTIFICATES_CA_FILE),
                            host.policy().get(PolicyKeys.LOGGING_COLLECTOR_CA))
                    .flatMap(authority -> authority.file().stream())
                    .forEach(file -> inputs.add(file, Role.AUTHORITY));
        }
        List<Path> withVariables =
                new ArrayList<>(scan.inventory().options.ansible.dependenciesOfLoadedInventory().configFile().stream()
                        .toList());
        arguments.files().stream()
                .filter(file -> file.use() == FileUse.INVENTORY)
                .forEach(file -> withVariables.add(file.file()));
        for (Path file : withVariables) {
            Stream.of("group_vars", "host_vars")
                    .map(file::resolveSibling)
                    .filter(Files::isDirectory)
                    .forEach(directory -> inputs.add(directory, Role.VARIABLES));
        }
        if (!arguments.has("--vault-password-file")) {
            scan.inventory().options.ansible.configuration().vaultIds().stream()
                    .map(AnsibleConfig.VaultId::file)
                    .forEach(file -> inputs.add(file, Role.VAULT_PASSWORD));
        }
        for (ScanArguments.Word word : arguments.words()) {
            if (word instanceof ScanArguments.Word.Text(String text) && text.startsWith("jdbc:")) {
                DATABASE_FILE
                        .matcher(text)
                        .results()
                        .forEach(found -> inputs.add(Path.of(found.group(1)), Role.DATABASE));
            }
        }
        return inputs;
    }

    private void addLogins(Connections ssh, List<Host> hosts, boolean hasKeyOption, Notices notices) {
        // Nothing logs in here.
        ssh.options.askBecomePassword = false;
        try (Sessions sessions = ssh.sessions(hosts, notices)) {
            Login login = ssh.options.login();
            Optional<Path> keyOption = ssh.options.key();
            for (Host host : hosts) {
                Target target = host.target(login);
                SshFiles files = target.local()
                        ? SshFiles.NONE
                        : sessions.connector()
                                .scanner()
                                .map(scanner -> scanner.filesOf(target))
                                .orElse(SshFiles.NONE);
                // The schedule has the key of the option with its absolute path.
                target.privateKey()
                        .ifPresent(key ->
                                add(keyOption.equals(Optional.of(key)) ? key.toAbsolutePath() : key, Role.NAMED_KEY));
                if (target.privateKey().isEmpty() && !hasKeyOption) {
                    files.keys().forEach(key -> add(key, Role.OFFERED_KEY));
                }
                missingAmong(target.sshArguments()).forEach(file -> add(file, Role.SSH));
                files.knownHosts().forEach(file -> add(file, Role.HOST_KEYS));
                files.others().forEach(file -> add(file, Role.SSH));
                if (!target.local()) {
                    sessions.connector()
                            .scanner()
                            .ifPresent(scanner -> hostsWithoutUser.addAll(scanner.hostsWithoutUser(target)));
                }
            }
        }
    }

    /** The SSH client's own list has only the files that exist. */
    private static List<Path> missingAmong(List<String> sshArguments) {
        List<Path> missing = new ArrayList<>();
        for (int i = 1; i < sshArguments.size(); i++) {
            boolean isFile = List.of("-F", "-i").contains(sshArguments.get(i - 1))
                    && !sshArguments.get(i).equals("none");
            if (isFile) {
                Path file = Path.of(sshArguments
                        .get(i)
                        .replaceFirst("^~(?=/)", Matcher.quoteReplacement(System.getProperty("user.home", "/"))));
                if (!Files.exists(file)) {
                    missing.add(file);
                }
            }
        }
        return missing;
    }

    private void add(Path file, Role role) {
        all.add(new Input(
                file.toAbsolutePath().normalize(),
                role,
                !file.isAbsolute() && (role == Role.NAMED_KEY || role == Role.DATABASE)));
    }

    List<Path> of(Role... roles) {
        return all.stream()
                .filter(input -> List.of(roles).contains(input.role()))
                .map(Input::file)
                .distinct()
                .toList();
    }

    /** Returns a key with a passphrase that the scan depends on. Of several offered keys, one without is enough. */
    Optional<Path> lockedKey() {
        List<Path> offered = of(Role.OFFERED_KEY);
        return Stream.concat(
                        of(Role.NAMED_KEY).stream(),
                        offered.stream().allMatch(SshConnector::needsPassphrase) ? offered.stream() : Stream.empty())
                .filter(SshConnector::needsPassphrase)
                .findFirst();
    }
}
