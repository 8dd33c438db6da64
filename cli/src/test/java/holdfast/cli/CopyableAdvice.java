package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.AdviceLayout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Checks that commands in a run's advice can be pasted: each comes last and is valid shell syntax. */
public final class CopyableAdvice {

    /** Matches a command in the middle of a sentence. */
    private static final Pattern COMMAND = Pattern.compile(
            "(^|: )(holdfast|systemctl|journalctl|pveum|pvecm|pvesh|pvenode|corosync-[a-z]+|chronyc|apt|ss|ip|rm|cat|sed) [-a-z/]");

    private CopyableAdvice() {}

    /** Checks every advice step of every finding. */
    public static void assertIn(JsonNode run) throws IOException, InterruptedException {
        List<String> steps = new ArrayList<>();
        for (String owners : List.of("nodes", "clusters")) {
            run.get(owners)
                    .forEach(owner -> owner.get("findings")
                            .forEach(finding -> finding.path("advice").forEach(step -> steps.add(step.asString()))));
        }
        assertThat(steps).isNotEmpty();
        List<String> broken = new ArrayList<>();
        for (String step : steps) {
            AdviceLayout advice = AdviceLayout.of(step);
            boolean command = !advice.command().isEmpty() && !advice.command().matches("[a-z_]+: \\{.*");
            if (COMMAND.matcher(advice.instruction()).find() || (command && !isValidShell(advice.command()))) {
                broken.add(step);
            }
        }
        assertThat(broken).isEmpty();
    }

    private static boolean isValidShell(String command) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("/bin/sh", "-n", "-c", command).start();
        return shell.waitFor(20, TimeUnit.SECONDS) && shell.exitValue() == 0;
    }
}
