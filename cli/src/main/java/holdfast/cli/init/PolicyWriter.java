package holdfast.cli.init;

import holdfast.base.problem.ProblemsException;
import holdfast.base.yaml.YamlEditor;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.scan.WaiveCommand;
import java.util.List;

/** The first part of the third stage of {@code init}: writes the policy and its waivers. */
record PolicyWriter(InitContext init, Surveyed surveyed) {
    /** Returns false if a waiver could not be added. */
    boolean write(Decided decided) throws InterruptedException {
        if (decided.decisions().isEmpty()) {
            return true;
        }
        PolicyDecisions decisions = decided.decisions().get();
        Project project = init.project();
        List<YamlEditor.Leaf> before = init.writer().replaced(project.policy());
        if (decided.file().isPresent()) {
            update(decided.file().get(), decisions.text());
        } else {
            init.writer().write(project.policy(), decisions.text());
        }
        boolean hasAllWaivers = true;
        for (PolicyDecisions.Waived waived : decisions.waivers()) {
            hasAllWaivers &= waive(waived);
        }
        init.writer().listDropped(project, project.policy(), before);
        return hasAllWaivers;
    }

    private void update(EditedFile file, String text) {
        if (file.text().equals(text)) {
            init.out().line("added nothing to %s", init.project().relative(file.path()));
            return;
        }
        file.write(text);
        init.out().line("updated %s", init.project().relative(file.path()));
    }

    private boolean waive(PolicyDecisions.Waived waived) throws InterruptedException {
        InventoryLoader hosts = init.inventory()
                .loader(init.environment(), surveyed.fleet(), surveyed.files().isTrusted());
        hosts.options.limit = String.join(",", waived.hosts());
        try {
            WaiveCommand.of(init.environment(), hosts, init.ssh(), init.options().store, waived.waiver())
                    .call();
            return true;
        } catch (UsageError | ProblemsException e) {
            init.notices().error(String.valueOf(e.getMessage()));
            init.out()
                    .line(
                            "warning: the tokens are not waived, so holdfast fix sets their expiry date; resolve the error, then run init again");
            return false;
        }
    }
}
