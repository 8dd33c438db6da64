package holdfast.model.retention;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.retention.RetentionSetting.Location;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.stream.Collectors;

/**
 * Keeps an undo or a rollback from deleting backups or logs. Each of them restores a file without lowering a retention.
 *
 * @param defaults the settings that apply where the file lacks them, in its own syntax
 */
public record HigherRetention(String path, String defaults) {

    /** Prints the defaults of journald's drop-in. */
    public static final String OTHER_JOURNAL_LIMITS =
            Perl.command(PerlScript.beside(HigherRetention.class, "other-limits.pl"));

    private static final String FRAME_OF_DROP_IN = "#.*|\\[Journal]|Storage=persistent";

    /**
     * Queries the node only for journald's drop-in.
     *
     * @throws NodeException if that fails, because restoring the file could then delete logs
     */
    public static HigherRetention of(String path, RootSession session) throws NodeException {
        if (!path.equals(Location.JOURNALD)) {
            return new HigherRetention(path, "");
        }
        RootSession.ScriptResult limits = session.query(OTHER_JOURNAL_LIMITS, Duration.ofSeconds(30), 4096);
        if (!limits.ok()) {
            throw new NodeException(
                    Phase.PROBE,
                    "cannot read the limits of the journal, so restoring %s could delete logs: %s; correct this on the node, and try again",
                    path,
                    Clean.line(limits.output().strip(), TextSize.VALUE));
        }
        return new HigherRetention(path, limits.output());
    }

    /**
     * Returns the earlier content of the file, with each retention that is higher in the present one. An empty content
     * stands for a missing file.
     */
    public Optional<String> keptIn(Optional<String> earlier, Optional<String> present) {
        List<RetentionSetting> raised = RetentionSetting.in(path).stream()
                .filter(setting -> compare(setting, present, earlier) > 0)
                .toList();
        if (present.isEmpty() || raised.isEmpty()) {
            return earlier;
        }
        if (earlier.isEmpty()) {
            return Optional.of(withoutLowerLimits(present.get()));
        }
        String text = earlier.get();
        for (RetentionSetting setting : raised) {
            text = copied(setting, present.get(), text);
        }
        return Optional.of(text);
    }

    /** Compares how much two contents keep. They count as equal if one amount is not known. */
    private int compare(RetentionSetting setting, Optional<String> one, Optional<String> other) {
        return amount(setting, one)
                .flatMap(first -> amount(setting, other).map(first::compareTo))
                .orElse(0);
    }

    private Optional<Long> amount(RetentionSetting setting, Optional<String> content) {
        return content.flatMap(setting::amountIn).or(() -> setting.amountIn(defaults));
    }

    /** A custom template can also have lower limits, and other settings. */
    private String withoutLowerLimits(String dropIn) {
        return dropIn.lines()
                .filter(line -> line.matches(FRAME_OF_DROP_IN) || isAtLeastDefault(line))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private boolean isAtLeastDefault(String line) {
        return RetentionSetting.in(path).stream()
                .filter(setting -> setting.amountIn(line).isPresent())
                .anyMatch(setting -> compare(setting, Optional.of(line), Optional.empty()) >= 0);
    }

    private static String copied(RetentionSetting setting, String from, String to) {
        Optional<MatchResult> line = setting.find(from);
        if (line.isEmpty()) {
            return to.replace(setting.find(to).orElseThrow().group() + "\n", "");
        }
        return setting.setIn(to, line.get().group(1))
                .orElseGet(() -> to.stripTrailing() + "\n" + line.get().group() + "\n");
    }
}
