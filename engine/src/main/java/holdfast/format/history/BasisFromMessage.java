package holdfast.format.history;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Derives the basis of a finding for the releases that stored only a message. The patterns are the messages of those
 * releases, and never change. The faults of a failure cannot be derived.
 */
final class BasisFromMessage {

    /** The subject of a waived unknown result. */
    static final String UNKNOWN_RESULT = "unknown-result";

    private record Reason(String id, Pattern start) {
        Reason(String id, String start) {
            this(id, Pattern.compile(start));
        }
    }

    private static final List<Reason> SKIPS = List.of(
            new Reason("new-failure", "new and not counted, would fail"),
            new Reason("new-unknown", "new and not counted, would be unknown"),
            new Reason("new", "new and not counted"),
            new Reason("deviation", "deviation: "),
            new Reason("collecting", "collecting data"),
            new Reason("no-approval", "no approved run"),
            new Reason("no-fix", "exposed, and there is no fix"),
            new Reason("no-framework", "the framework is not selected"),
            new Reason("other-release", "applies to Debian (?!.* only, )"),
            new Reason(
                    "not-configured",
                    "the policy |not configured|not required|the access list has no|no vulnerability data|Debian's data"),
            new Reason(
                    "nothing-to-examine",
                    "no |none |nothing |only |there are no|the \\w+ has no|HA manages no|the access log has no"
                            + "|the realms in|backup.offsite|holdfast has not|this node does not use|all networks"));

    private static final List<Reason> PASSES = List.of(
            new Reason(
                    "nothing-to-examine",
                    "no guest on this node has|the node has no guests|there are no (?:unexpired API tokens|NoAccess)"
                            + "|all unexpired API tokens have privilege separation \\(0 |0 tokens in both"
                            + "|\\S+ is the only member"),
            new Reason("partly-checked", "a container's disks|no software RAID or ZFS pool"));

    private static final Pattern EXEMPTION = Pattern.compile("exempted by policy \\(([^)]*)");
    private static final Pattern SOME_MEMBERS = Pattern.compile("\\(checked on (\\d{1,9}) of (\\d{1,9}) members\\)$");
    private static final Pattern WORD_SEPARATOR = Pattern.compile("[^\\w/-]+");

    private BasisFromMessage() {}

    static void addTo(ObjectNode finding) {
        String status = finding.path("status").asString("");
        String message = finding.path("message").asString("");
        boolean isWaivedUnknown = status.equals("waived") && message.startsWith("unknown: ");
        finding.put("basisRecorded", false);
        finding.put("reason", reason(status, message).orElse(null));
        Matcher exemption = EXEMPTION.matcher(message);
        if ((status.equals("pass") || status.equals("skip")) && exemption.find()) {
            finding.put("exemption", exemption.group(1));
        }
        if (isWaivedUnknown) {
            finding.putArray("subjects").add(UNKNOWN_RESULT);
        }
        if (status.equals("waived") && finding.hasNonNull("waiver")) {
            finding.putArray("waivedBy").add(finding.get("waiver"));
        }
        addGap(finding.putObject("gap"), message, status.equals("unknown") || isWaivedUnknown);
    }

    private static Optional<String> reason(String status, String message) {
        return switch (status) {
            case "pass" -> firstMatch(PASSES, message);
            case "skip" -> Optional.of(firstMatch(SKIPS, message).orElse("not-applicable"));
            default -> Optional.empty();
        };
    }

    private static Optional<String> firstMatch(List<Reason> reasons, String message) {
        for (Reason reason : reasons) {
            if (reason.start().matcher(message).lookingAt()) {
                return Optional.of(reason.id());
            }
        }
        return Optional.empty();
    }

    private static void addGap(ObjectNode gap, String message, boolean isUnknown) {
        Matcher members = SOME_MEMBERS.matcher(message);
        boolean isPartial = members.find();
        gap.put("timedOut", isUnknown && message.contains("increase --time-factor"));
        gap.put("membersRead", isPartial ? Integer.parseInt(members.group(1)) : 0);
        gap.put("membersTotal", isPartial ? Integer.parseInt(members.group(2)) : 0);
        // Any word of the message may be the name of a member.
        ArrayNode concerns = gap.putArray("concerns");
        WORD_SEPARATOR.splitAsStream(message).forEach(concerns::add);
    }
}
