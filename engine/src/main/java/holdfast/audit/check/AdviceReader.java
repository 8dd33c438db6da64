package holdfast.audit.check;

import holdfast.base.text.AdviceLayout;
import holdfast.model.policy.PolicyEntries;
import holdfast.model.policy.PolicyEntry;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.ServiceLoads;
import java.util.List;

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

    public static Advice ofCheckFile(String text) {
        Advice step = ofStoredRun(text).loading(ServiceLoads.foundIn(text));
        List<String> lines = step.action().text().lines().toList();
        List<PolicyEntry> entries = lines.stream()
                .flatMap(line -> PolicyEntry.ofCommand(line).stream())
                .toList();
        boolean hasOnlyEntries = AdviceLayout.isBlock(text) && !entries.isEmpty() && entries.size() == lines.size();
        return hasOnlyEntries ? step.with(new PolicyEntries(entries)) : step;
    }
}
