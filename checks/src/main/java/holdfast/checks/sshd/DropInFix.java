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

    static final String DIRECTORY = ConfigLines.DROP_IN_DIRECTORY;
    private static final String MAIN = "/etc/ssh/sshd_config";
    private static final String DORMANT = ScriptFile.beside(DropInFix.class, "dormant.sh");

    private DropInFix() {}

    /**
     * Returns a refusal if a drop-in cannot take effect, whatever it contains.
     *
     * @param path the drop-in's path
     * @param failing the connections for which the check fails, each with the responsible keyword
     */
    static Optional<Remedy> refusal(Sshd sshd, String path, List<Cause> failing) {
        ConfigLines written = sshd.written();
        if (sshd.otherServer().isPresent()) {
            return sshd.otherServer().map(DropInFix::secondServer);
        }
        if (!written.main().equals(MAIN)) {
            return Optional.of(otherMainFile(sshd));
        }
        return failing.stream()
                .flatMap(cause -> cause.winner(written).stream())
                .filter(line -> line.isReadBefore(path))
                .findFirst()
                .map(line -> earlierFile(sshd, line, path));
    }

    private static Remedy secondServer(String reason) {
        return Remedy.refused(
                reason,
                "stop the second SSH server once a login through the first one works, or apply the same settings to it manually");
    }

    private static Remedy otherMainFile(Sshd sshd) {
        String main = sshd.written().main();
        String reason = main.isEmpty()
                ? "the sshd configuration files could not be found"
                : "sshd was started with the configuration file %s, so a drop-in file may have no effect"
                        .formatted(main);
        return Remedy.refused(reason, "make the change in that file, or start sshd without -f", sshd.reloadAdvice());
    }

    private static Remedy earlierFile(Sshd sshd, ConfigLines.Line line, String path) {
        return Remedy.refused(
                "%s %s in %s is read before holdfast's drop-in file, and sshd uses the first value"
                        .formatted(ConfigLines.canonicalName(line.keyword()), line.value(), line.place()),
                "remove the line %s, or rename the file so that it sorts after %s"
                        .formatted(line.place(), path.substring(DIRECTORY.length())),
                sshd.reloadAdvice());
    }

    /** Returns the refusal for a line that {@link #laterMatch} has found, if the drop-in must not override it. */
    static Remedy notOverridden(Sshd sshd, ConfigLines.Line line) {
        return Remedy.refused(
                "%s %s in %s is in the block 'Match %s', which a drop-in file does not override"
                        .formatted(ConfigLines.canonicalName(line.keyword()), line.value(), line.place(), line.match()),
                "remove the line %s, or give it a value that the policy allows".formatted(line.place()),
                sshd.reloadAdvice());
    }

    /** Also considers blocked connections. The drop-in admits them in a Match block, which precedes any global line. */
    static Optional<Remedy> refusal(Sshd sshd, String path, List<Cause> tooOpen, List<Cause> blocked) {
        Stream<Cause> inBlocks = blocked.stream().filter(cause -> cause.isInMatchBlock(sshd.written()));
        return refusal(sshd, path, Stream.concat(tooOpen.stream(), inBlocks).toList());
    }

    /** A connection for which a check fails, and the responsible keyword. */
    record Cause(String keyword, Sshd.Caller caller) {
        static List<Cause> of(String keyword, List<Sshd.Caller> callers) {
            return callers.stream().map(caller -> new Cause(keyword, caller)).toList();
        }

        Optional<ConfigLines.Line> winner(ConfigLines written) {
            return written.winner(keyword, caller.setting(keyword), caller);
        }

        boolean isInMatchBlock(ConfigLines written) {
            return winner(written).filter(ConfigLines.Line::isInMatchBlock).isPresent();
        }
    }

    /**
     * Returns the responsible line if it is in a Match block of a later file, which only another Match block can
     * override.
     */
    static Optional<ConfigLines.Line> laterMatch(Sshd sshd, String path, List<Cause> failing) {
        return failing.stream()
                .flatMap(cause -> cause.winner(sshd.written()).stream())
                .filter(line -> isInLaterMatchBlock(line, path))
                .findFirst();
    }

    /**
     * Returns a line in a Match block of a later file that would make a connection fail without the present drop-in.
     * It causes no failure while the drop-in overrides it, but the next drop-in must do so too.
     */
    static Optional<ConfigLines.Line> overriddenMatch(
            Sshd sshd, String path, String keyword, Predicate<Sshd.Caller> fails) {
        for (Sshd.Caller caller : sshd.callers()) {
            Predicate<ConfigLines.Line> wouldFail =
                    line -> SshdKeyword.of(line.keyword()).equals(keyword)
                            && isInLaterMatchBlock(line, path)
                            && fails.test(caller.with(keyword, line.value()));
            Optional<ConfigLines.Line> overridden = sshd.written().winner(wouldFail, caller);
            if (overridden.isPresent()) {
                return overridden;
            }
        }
        return Optional.empty();
    }

    private static boolean isInLaterMatchBlock(ConfigLines.Line line, String path) {
        return line.isInMatchBlock() && !line.isReadBefore(path) && !line.file().equals(path);
    }

    /**
     * Returns the steps: write the drop-in, move the Include if needed, validate and reload.
     *
     * @param keywords the keywords that the drop-in sets, in lower case
     */
    static Remedy.Steps steps(Sshd sshd, Change dropIn, List<String> keywords) {
        if (includeComesFirst(sshd.written(), keywords)) {
            return withReload(sshd, dropIn);
        }
        Change moveInclude = new Change.EditFile(MAIN, new IncludeFirst(), /* live= */ false);
        return withReload(sshd, dropIn, moveInclude).given(dormantSettings(sshd.written(), keywords));
    }

    private static Remedy.Steps withReload(Sshd sshd, Change... edits) {
        List<Change> changes = new ArrayList<>(List.of(edits));
        changes.add(SshdService.VALIDATE);
        changes.add(SshdService.RELOAD.manual(sshd.reloadCommand()));
        return Remedy.steps(changes.toArray(Change[]::new))
                .guarded()
                .needing(Remedy.Need.BREAK_GLASS)
                .evaluatedFirst();
    }

    /** Returns the steps that remove a drop-in. */
    static Remedy.Steps removal(Sshd sshd, String path, String purpose) {
        return withReload(sshd, new RemoveFile(purpose).at(path));
    }

    /** A setting that has had no effect so far, such as AllowUsers, can lock out anyone. */
    private static Change.Precondition dormantSettings(ConfigLines written, List<String> keywords) {
        int included = written.include()
                .filter(ConfigLines.Line::isGlobal)
                .map(ConfigLines.Line::number)
                .orElse(0);
        return Change.Precondition.unused(
                "own=%s included=%d\n%s".formatted(Shell.quote(String.join(" ", keywords)), included, DORMANT),
                "the Include line must move to the top of sshd_config, so other settings would also take effect",
                "remove those settings, or review them and move this line to the top of sshd_config: Include %s*.conf"
                        .formatted(DIRECTORY));
    }

    private static boolean includeComesFirst(ConfigLines written, List<String> keywords) {
        Optional<ConfigLines.Line> include = written.include().filter(ConfigLines.Line::isGlobal);
        if (include.isEmpty()) {
            return false;
        }
        return written.lines().stream()
                .filter(line -> line.file().equals(written.main()) && line.isGlobal())
                .filter(line -> keywords.contains(line.keyword()))
                .noneMatch(line -> line.number() < include.get().number());
    }
}
