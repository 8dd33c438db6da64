package holdfast.operation.fix.node;

import holdfast.base.text.Shell;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Service;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Lets a command see files as a plan would leave them, without changing the node.
 *
 * @param backups for each file whose content stays on the node, the backup that an undo restores
 */
public record FileOverlay(List<PlannedFile> files, Map<String, String> backups) {

    private static final String FUNCTIONS = ScriptFile.beside(FileOverlay.class, "overlay.sh");

    /** Returns the wrapped command; empty if the plan leaves the service's files as they are. */
    public Optional<String> around(String command, Service service) {
        List<String> calls = calls(file -> service.reads(file.named()) || service.reads(file.path()));
        if (calls.isEmpty()) {
            return Optional.empty();
        }
        String script = FUNCTIONS + String.join("\n", calls) + "\n" + command;
        // An argument would show the files' content in the process list.
        return Optional.of("printf '{ %s\\n} </dev/null' " + Shell.quote(script)
                + " | unshare --mount --propagation slave /bin/sh");
    }

    /** Returns the script that shows all files. It must run in a private mount namespace. */
    public String setup() {
        return FUNCTIONS + String.join("\n", calls(file -> true));
    }

    private List<String> calls(Predicate<PlannedFile> isShown) {
        List<String> calls = new ArrayList<>();
        for (PlannedFile file : files) {
            if (!isShown.test(file)) {
                continue;
            }
            String path = Shell.quote(file.path());
            String backup = backups.get(file.named());
            if (backup != null) {
                calls.add("show %s %s".formatted(path, Shell.quote(backup)));
            } else if (file.changes() && file.after().isPresent()) {
                String content =
                        Base64.getEncoder().encodeToString(file.after().get().getBytes(StandardCharsets.UTF_8));
                calls.add("echo %s | replace %s".formatted(Shell.quote(content), path));
            } else if (file.changes()) {
                calls.addFirst("remove " + path);
            }
        }
        return calls;
    }
}
