package holdfast.audit.result;

import holdfast.audit.check.SkipReason;
import holdfast.model.policy.Waiver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes the findings of versions that stored no {@link Basis}. The patterns are their messages, and never change. */
final class LegacyBasis {

    private static final Pattern EXEMPTION = Pattern.compile("exempted by policy \\(([^)]*)");

    private static final List<Map.Entry<SkipReason, Pattern>> SKIPS = List.of(
            start(SkipReason.NEW_FAILURE, "new and not counted, would fail"),
            start(SkipReason.NEW_UNKNOWN, "new and not counted, would be unknown"),
            start(SkipReason.NEW, "new and not counted"),
            start(SkipReason.DEVIATION, "deviation: "),
            start(SkipReason.COLLECTING, "collecting data"),
            start(SkipReason.NO_APPROVAL, "no approved run"),
            start(SkipReason.NO_FIX, "exposed, and there is no fix"),
            start(SkipReason.NO_FRAMEWORK, "the framework is not selected"),
            start(SkipReason.OTHER_RELEASE, "applies to Debian (?!.* only, )"),
            start(
                    SkipReason.NOT_CONFIGURED,
                    "the policy |not configured|not required|the access list has no|no vulnerability data|Debian's data"),
            start(
                    SkipReason.NOTHING_TO_EXAMINE,
                    "no |none |nothing |only |there are no|the \\w+ has no|HA manages no|the access log has no"
                            + "|the realms in|backup.offsite|holdfast has not|this node does not use|all networks"));

    private static final List<Map.Entry<SkipReason, Pattern>> PASSES = List.of(
            start(
                    SkipReason.NOTHING_TO_EXAMINE,
                    "no guest on this node has|the node has no guests|there are no (?:unexpired API tokens|NoAccess)"
                            + "|all unexpired API tokens have privilege separation \\(0 |0 tokens in both"
                            + "|\\S+ is the only member"),
            start(SkipReason.PARTLY_CHECKED, "a container's disks|no software RAID or ZFS pool"));

    private static final Pattern SUBSET = Pattern.compile("\\(checked on (\\d{1,9}) of (\\d{1,9}) members\\)$");

    private LegacyBasis() {}

    private static Map.Entry<SkipReason, Pattern> start(SkipReason reason, String regex) {
        return Map.entry(reason, Pattern.compile(regex));
    }

    static Basis of(Finding finding) {
        String message = finding.message();
        return switch (finding.status()) {
            case FAIL, UNKNOWN -> Basis.NONE;
            case WAIVED ->
                Basis.of(
                        message.startsWith("unknown: ") ? List.of(Waiver.UNKNOWN) : List.of(),
                        List.of(),
                        finding.waiver().stream().toList());
            case PASS -> Basis.of(first(PASSES, message), exemption(message));
            case SKIP ->
                Basis.of(first(SKIPS, message).or(() -> Optional.of(SkipReason.NOT_APPLICABLE)), exemption(message));
        };
    }

    /** Any word of the message may be the name of a member. */
    static DataGap gap(Finding finding) {
        Matcher subset = SUBSET.matcher(finding.message());
        boolean isPartial = subset.find();
        return new DataGap(
                finding.undetermined() && finding.message().contains("increase --time-factor"),
                isPartial ? Integer.parseInt(subset.group(1)) : 0,
                isPartial ? Integer.parseInt(subset.group(2)) : 0,
                DataGap.words(finding.message()).toList());
    }

    private static Optional<SkipReason> first(List<Map.Entry<SkipReason, Pattern>> starts, String message) {
        return starts.stream()
                .filter(start -> start.getValue().matcher(message).lookingAt())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static Optional<String> exemption(String message) {
        return EXEMPTION.matcher(message).results().findFirst().map(match -> match.group(1));
    }
}
