package holdfast.audit.check;

import holdfast.base.text.AdviceLayout;
import holdfast.model.policy.PolicyEntries;
import holdfast.model.policy.PolicyEntry;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.ServiceLoads;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Derives the meaning of a step from its text. Only stored runs and check files need this, since they have only text. */
public final class AdviceReader {

    private static final String PROGRAM = "holdfast ";

    private AdviceReader() {}

    /** Reads a step of a stored run. Its policy entries are rendered already, and its loads were examined in that run. */
    public static Advice ofStoredRun(String text) {
        Advice.Role role = Advice.Role.RECOMMENDED;
        for (Advice.Role candidate : Advice.Role.values()) {
            role = text.startsWith(candidate.prefix()) ? candidate : role;
        }
        String command = text.contains(PROGRAM) ? AdviceLayout.of(text).command() : "";
        if (!command.startsWith(PROGRAM)) {
            return new Advice(role, text, new Advice.None(), ServiceLoads.NONE);
        }
        String lead = text.substring(0, text.length() - command.length());
        return new Advice(role, lead, new Advice.Holdfast(command.substring(PROGRAM.length())), ServiceLoads.NONE);
    }

    /** Reads a step of a check file. The {@code holdfast policy} commands on its last lines are policy entries. */
    public static Advice ofCheckFile(String text) {
        Advice step = ofStoredRun(text).loading(ServiceLoads.foundIn(text));
        List<String> lines = text.lines().toList();
        List<PolicyEntry> entries = new ArrayList<>();
        int first = lines.size();
        while (first > 0 && PolicyEntry.ofCommand(lines.get(first - 1)).isPresent()) {
            entries.addFirst(PolicyEntry.ofCommand(lines.get(--first)).orElseThrow());
        }
        String lead = lines.stream().limit(first).map(line -> line + "\n").collect(Collectors.joining());
        return entries.isEmpty() ? step : new Advice(step.role(), lead, new PolicyEntries(entries), step.loads());
    }
}
