package holdfast.checks.sshd;

import holdfast.base.text.Shell;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.RemoveFile;
import holdfast.remote.remedy.SshdService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Makes a holdfast drop-in take effect. It sorts before all others, because sshd uses the first value that it reads,
 * and its Include precedes every setting. If an even earlier file takes precedence, that file is reported and left
 * unchanged.
 */
final class DropInFix {

    static final String DIRECTORY = "/etc/ssh/sshd_config.d/";
    private static final String MAIN = "/etc/ssh/sshd_config";
    private static final String DORMANT = ScriptFile.beside(DropInFix.class, "dormant.sh");

    private DropInFix() {}

    /**
     * Returns a refusal if a drop-in cannot take effect, whatever it contains.
     *
     * @param path the drop-in's path
     * @param failing the connections for which the check fails, each with the responsible keyword
     */
    static Optional<Remedy> refusal(Sshd facts, String path, List<Cause> failing) {
        ConfigLines written = facts.written();
        if (facts.otherServer().isPresent()) {
            return Optional.of(
                    Remedy.refused(
                            facts.otherServer().get(),
                            "stop the second SSH server once a login through the first one works, or apply the same settings to it manually"));
        }
        if (!written.main().equals(MAIN)) {
            return Optional.of(Remedy.refused(
                    written.main().isEmpty()
                            ? "the sshd configuration files could not be found"
                            : "sshd was started with the configuration file %s, so a drop-in file may have no effect"
                                    .formatted(written.main()),
                    "make the change in that file, or start sshd without -f"));
        }
        for (Cause cause : failing) {
            Optional<ConfigLines.Line> winner = cause.winner(written);
            if (winner.isPresent() && isEarlier(winner.get(), path)) {
                return Optional.of(Remedy.refused(
                        "%s %s in %s is read before holdfast's drop-in file, and sshd uses the first value"
                                .formatted(
                                        ConfigLines.canonicalName(winner.get().keyword()),
                                        winner.get().value(),
                                        winner.get().place()),
                        "remove that line from %s, or rename the file so that it sorts after %s"
                                .formatted(winner.get().file(), path.substring(DIRECTORY.length()))));
            }
        }
        return Optional.empty();
    }

    /** As above, also for blocked connections. The drop-in admits them in a Match block, which precedes any global line. */
    static Optional<Remedy> refusal(Sshd facts, String path, List<Cause> tooOpen, List<Cause> blocked) {
        Stream<Cause> inBlocks = blocked.stream()
                .filter(cause -> cause.winner(facts.written())
                        .filter(line -> !line.match().isEmpty())
                        .isPresent());
        return refusal(facts, path, Stream.concat(tooOpen.stream(), inBlocks).toList());
    }

    /** A connection for which a check fails, and the responsible keyword. */
    record Cause(String keyword, Sshd.Caller caller) {
        Optional<ConfigLines.Line> winner(ConfigLines written) {
            return written.winner(keyword, caller.setting(keyword), caller);
        }
    }

    /**
     * Returns the responsible line if it is in a Match block of a later file, which only another Match block can
     * override.
     */
    static Optional<ConfigLines.Line> laterMatch(Sshd facts, String path, List<Cause> failing) {
        return failing.stream()
                .flatMap(cause -> cause.winner(facts.written()).stream())
                .filter(line -> !line.match().isEmpty()
                        && !isEarlier(line, path)
                        && !line.file().equals(path))
                .findFirst();
    }

    /**
     * Returns a line in a Match block of a later file that would make a connection fail without the present drop-in.
     * It causes no failure while the drop-in overrides it, but the next drop-in must do so too.
     */
    static Optional<ConfigLines.Line> overriddenMatch(
            Sshd facts, String path, String keyword, Predicate<Sshd.Caller> fails) {
        return facts.callers().stream()
                .flatMap(caller -> facts
                        .written()
                        .winner(
                                line -> SshdKeyword.of(line.keyword()).equals(keyword)
                                        && !line.match().isEmpty()
                                        && !isEarlier(line, path)
                                        && !line.file().equals(path)
                                        && fails.test(caller.with(keyword, line.value())),
                                caller)
                        .stream())
                .findFirst();
    }

    /** sshd reads the files of the directory in the order of the C locale. */
    static boolean isEarlier(ConfigLines.Line line, String path) {
        return line.file().startsWith(DIRECTORY) && line.file().compareTo(path) < 0;
    }

    /**
     * Returns the steps: write the drop-in, move the Include if needed, validate and reload.
     *
     * @param keywords the keywords that the drop-in sets, in lower case
     */
    static Remedy.Steps steps(Sshd facts, Change dropIn, List<String> keywords) {
        return steps(facts, dropIn, !includeComesFirst(facts.written(), keywords), keywords);
    }

    private static Remedy.Steps steps(Sshd facts, Change dropIn, boolean moved, List<String> keywords) {
        List<Change> changes = new ArrayList<>();
        changes.add(dropIn);
        if (moved) {
            changes.add(new Change.EditFile(MAIN, new IncludeFirst(), false));
        }
        changes.add(SshdService.VALIDATE);
        changes.add(SshdService.RELOAD.manual(facts.reloadCommand()));
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new))
                .guarded()
                .needing(Remedy.Need.BREAK_GLASS)
                .evaluatedFirst();
        return moved ? steps.given(dormantSettings(facts.written(), keywords)) : steps;
    }

    /** Returns the steps that remove a drop-in. */
    static Remedy.Steps removal(Sshd facts, String path, String purpose) {
        return steps(facts, new RemoveFile(purpose).at(path), /* moved= */ false, List.of());
    }

    /** A setting that has had no effect so far, such as AllowUsers, can lock out anyone. */
    private static Change.Precondition dormantSettings(ConfigLines written, List<String> keywords) {
        int included = written.include()
                .filter(include -> include.match().isEmpty())
                .map(ConfigLines.Line::number)
                .orElse(0);
        return Change.Precondition.unused(
                "own=%s included=%d\n%s".formatted(Shell.quote(String.join(" ", keywords)), included, DORMANT),
                "the Include line must move to the top of sshd_config, so other settings would also take effect",
                "remove those settings, or review them and move this line to the top of sshd_config: Include %s*.conf"
                        .formatted(DIRECTORY));
    }

    private static boolean includeComesFirst(ConfigLines written, List<String> keywords) {
        return written.include()
                .filter(include -> include.match().isEmpty())
                .filter(include -> written.lines().stream()
                        .noneMatch(line -> line.file().equals(written.main())
                                && line.match().isEmpty()
                                && keywords.contains(line.keyword())
                                && line.number() < include.number()))
                .isPresent();
    }
}
