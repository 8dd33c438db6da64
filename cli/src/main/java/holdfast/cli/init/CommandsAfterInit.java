package holdfast.cli.init;

import holdfast.base.text.Shell;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.console.Printer;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.SafeText;
import holdfast.cli.options.Connections;
import holdfast.cli.options.Credentials;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.settings.Trust;
import holdfast.inventory.HostConnection;
import holdfast.remote.node.Target;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands that follow {@code init}, with the options that the settings do not supply. */
record CommandsAfterInit(Connections ssh, StoreOptions store, InventorySourceOptions inventory, Printer out) {

    private static final String SUDO_CREDENTIAL = "/etc/holdfast-sudo.cred";

    /** On a node, no fix installs holdfast's own key, because the administrator account gets only the operator's. */
    void print(Project project, Fleet fleet, Survey survey, boolean runsOnNode) {
        List<String> fix = new ArrayList<>(List.of("fix"));
        boolean trusted = Trust.covers(project.settings());
        if (!trusted && !fleet.isAdopted()) {
            ssh.options.configuration().ifPresent(file -> fix.addAll(List.of("-F", ProjectWriter.absolute(file))));
            fix.addAll(Arguments.of(store).words());
        }
        if (ssh.options.askBecomePassword) {
            fix.add("-K");
        }
        List<Survey.Node> lackingKey = runsOnNode ? survey.withPasswordLogin() : survey.lackingOwnKey();
        int passwordLogins = survey.withPasswordLogin().size();
        if (ssh.options.askPassword && (survey.isEmpty() || passwordLogins > lackingKey.size())) {
            fix.add("-k");
        }
        // The settings have no place for these.
        List<String> unstored = new ArrayList<>(inventory.ansible.given().words());
        if (fleet.isAdopted() && ssh.options.become && !ssh.options.askBecomePassword && survey.isEmpty()) {
            unstored.add("-b");
        }
        fix.addAll(unstored);
        inventory.extraVars.stream()
                .filter(value -> value.startsWith("@"))
                .forEach(file -> fix.addAll(List.of("-e", "@" + project.relative(Path.of(file.substring(1))))));
        if (!inventory.extraVars.isEmpty()) {
            out.line(
                    "The values of -e are not stored. Before you schedule the nightly scan, set them in host_vars or group_vars, and encrypt any password with ansible-vault.");
        }
        if (ssh.options.askBecomePassword) {
            out.line(
                    "A timer cannot type the sudo password. Store it as shown below, or as ansible_become_password in Ansible Vault.");
        }
        out.line("next: review and apply the fixes, then schedule a nightly scan:");
        if (!ProjectWriter.isSame(project.directory(), Path.of(""))) {
            out.line("  cd %s", Shell.word(project.directory().toString()));
        }
        if (lackingKey.stream().anyMatch(node -> node.ownKeys().isEmpty())) {
            out.line("  ssh-keygen -t ed25519 -N '' -f ~/.ssh/id_ed25519");
        }
        lackingKey.forEach(node -> out.line("  %s", copyKey(node)));
        if (!trusted && fleet.isAdopted()) {
            out.line(
                    "  %s config --trust    # until then, ansible.cfg and the vault are ignored",
                    ProgramName.asTyped());
        }
        out.line(
                "  %s %s%s",
                ProgramName.asTyped(),
                SafeText.uncut(fix.stream().map(Shell::word).collect(Collectors.joining(" "))),
                inventory.extraVars.stream().allMatch(value -> value.startsWith("@"))
                        ? ""
                        : "    # add your -e options, until the inventory has their values");
        if (ssh.options.askBecomePassword) {
            out.line(
                    "  sudo sh -c %s",
                    Shell.quote(
                            "systemd-ask-password -n \"sudo password on the nodes:\" | systemd-creds encrypt --with-key=host --name=%s - %s"
                                    .formatted(Credentials.SUDO_PASSWORD, SUDO_CREDENTIAL)));
        }
        out.line(
                "  %s schedule install%s%s",
                ProgramName.asTyped(),
                ssh.options.askBecomePassword
                        ? " --encrypted-credential %s=%s".formatted(Credentials.SUDO_PASSWORD, SUDO_CREDENTIAL)
                        : "",
                unstored.isEmpty()
                        ? ""
                        : SafeText.uncut(
                                unstored.stream().map(Shell::word).collect(Collectors.joining(" ", " -- ", ""))));
    }

    /** Returns the command that lets the operator log in with a key, which a fix of sshd requires. */
    private String copyKey(Survey.Node node) {
        Target target = node.place().host().target(ssh.options.login());
        List<String> words = new ArrayList<>(List.of("ssh-copy-id"));
        target.privateKey().ifPresent(key -> words.addAll(List.of("-i", key.toString())));
        target.port().ifPresent(port -> words.addAll(List.of("-p", Integer.toString(port))));
        ssh.options.configuration().ifPresent(file -> words.addAll(List.of("-F", ProjectWriter.absolute(file))));
        HostConnection access = node.place().host().access();
        boolean isSecret = Stream.of("ansible_host", "ansible_user", "ansible_port", "ansible_ssh_private_key_file")
                .anyMatch(access::isSecret);
        if (isSecret) {
            return "ssh-copy-id USER@HOST    # for " + target.name();
        }
        words.add(node.login().user() + "@" + target.host());
        return words.stream().map(Shell::word).collect(Collectors.joining(" "));
    }
}
