package holdfast.format.history;

import holdfast.base.text.Digests;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Upgrades the JSON of a finding in memory. The stored text never changes, because the hash chain covers it. A current
 * finding passes unchanged, and an invalid one is left for the reader to refuse.
 */
public final class FindingUpgrade {

    /** An instruction, and a section of the policy with its keys in braces. */
    private static final Pattern INLINE_POLICY = Pattern.compile(
            "(.+):[ \n](access|backup|certificates|cluster|config|firewall|guests|host|logging|pveproxy|sshd|storage|time|updates)"
                    + ": \\{ ?([^{}]*?) ?}",
            Pattern.DOTALL);

    private FindingUpgrade() {}

    /** Changes the finding in place. */
    public static void apply(ObjectNode finding) {
        if (!finding.hasNonNull("fingerprint")) {
            finding.put("fingerprint", fingerprintOfWording(finding));
        }
        if (!finding.hasNonNull("resolution")) {
            addResolution(finding);
        }
        if (!finding.has("reason")) {
            BasisFromMessage.addTo(finding);
        }
        if (lacksOpenChanges(finding)) {
            ArrayNode details = finding.get("details") instanceof ArrayNode list ? list : finding.putArray("details");
            details.add("open-change not-recorded");
        }
        if (finding.get("advice") instanceof ArrayNode advice) {
            expandInlinePolicies(advice);
        }
    }

    /** Returns a fingerprint in version 1. */
    private static String fingerprintOfWording(ObjectNode finding) {
        List<String> fields = new ArrayList<>();
        for (String field : List.of("status", "severity", "message", "expected", "actual")) {
            fields.add(finding.path(field).asString(""));
        }
        fields.add(String.join("\n", texts(finding.path("evidence"))));
        return Digests.sha256(String.join("\n", fields)).substring(0, 32);
    }

    private static void addResolution(ObjectNode finding) {
        if (finding.path("fixable").asBoolean(false)) {
            finding.put("resolution", "fixable");
        } else if (finding.path("status").asString("").equals("fail")) {
            finding.put("resolution", "not_recorded");
        }
    }

    /** Whether this is a failure of {@code config.drift} that names its changes only in its message. */
    private static boolean lacksOpenChanges(ObjectNode finding) {
        if (!finding.path("check").asString("").equals("config.drift")) {
            return false;
        }
        String status = finding.path("status").asString("");
        boolean isWaivedFailure =
                status.equals("waived") && !texts(finding.path("subjects")).contains(BasisFromMessage.UNKNOWN_RESULT);
        boolean hasChanges = texts(finding.path("details")).stream().anyMatch(note -> note.startsWith("open-change "));
        return (status.equals("fail") || isWaivedFailure) && !hasChanges;
    }

    /** Turns the policy entry at the end of a step into a YAML block. */
    private static void expandInlinePolicies(ArrayNode advice) {
        for (int i = 0; i < advice.size(); i++) {
            String step = advice.get(i).asString("");
            if (!step.endsWith("}")) {
                continue;
            }
            Matcher inline = INLINE_POLICY.matcher(step);
            if (inline.matches()) {
                String keys = inline.group(3).replaceAll(", (?=[a-z_]+: )", "\n  ");
                advice.set(i, "%s:\n%s:\n  %s".formatted(inline.group(1), inline.group(2), keys));
            }
        }
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(element -> element.asString("")).toList();
    }
}
