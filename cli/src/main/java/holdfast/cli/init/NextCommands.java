package holdfast.cli.init;

import holdfast.base.text.Shell;
import holdfast.cli.options.AnsibleOptions;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.settings.Trust;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The commands that follow {@code init}, with the options that the settings do not supply. */
public record NextCommands(SshOptionGroup ssh, StoreOptions store, AnsibleOptions ansible, PrintStream out) {

    public void print(Project project, Fleet fleet) {
        List<String> fix = new ArrayList<>(List.of("fix"));
        boolean trusted = Trust.covers(project.settings());
        if (!trusted && !fleet.isAdopted()) {
            ssh.configuration().ifPresent(file -> fix.addAll(List.of("-F", ProjectWriter.absolute(file))));
            fix.addAll(store.arguments());
        }
        ssh.arguments().stream().filter(word -> word.matches("-[kK]")).forEach(fix::add);
        // The settings have no place for these.
        List<String> unstored = new ArrayList<>(ansible.given());
        if (fleet.isAdopted() && ssh.become) {
            unstored.add("-b");
        }
        fix.addAll(unstored);
        out.println("next: review and apply the fixes, then schedule a nightly scan:");
        if (!ProjectWriter.isSame(project.directory(), Path.of(""))) {
            out.println("  cd " + Shell.word(project.directory().toString()));
        }
        if (!trusted && fleet.isAdopted()) {
            out.println("  %s config --trust    # until then, ansible.cfg and the vault are ignored"
                    .formatted(RunOptions.program()));
        }
        out.println("  %s %s"
                .formatted(RunOptions.program(), fix.stream().map(Shell::word).collect(Collectors.joining(" "))));
        out.println("  %s schedule install%s"
                .formatted(
                        RunOptions.program(),
                        unstored.isEmpty()
                                ? ""
                                : unstored.stream().map(Shell::word).collect(Collectors.joining(" ", " -- ", ""))));
    }
}
