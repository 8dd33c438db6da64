package holdfast.audit.checkfile;

import holdfast.audit.check.AdviceReader;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Mapping;
import holdfast.model.fact.CheckPatterns;
import holdfast.model.fact.ValueType;
import holdfast.model.fact.linux.FileWrites;
import holdfast.model.fact.linux.ReplaceContent;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.ServiceLoads;
import holdfast.remote.remedy.SshdService;
import holdfast.remote.remedy.UndoScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the explicit steps under {@code fix:}. */
final class StepReader {

    private static final int MAX_SECONDS = 300;

    /** The kinds of steps. The engine runs the phases in order, so a file must list its steps in that order. */
    private enum Kind {
        ONLY_IF(-1, "problem", "advice"),
        UNLESS_USED(-1, "problem", "advice"),
        ENDS(-1, "for"),
        WRITE(0, "template", "mode"),
        LINE(0, "in", "replaces", "mode"),
        VALIDATE(1),
        RUN(2, "undo", "timeout", "name", "keeps_vote", "changes"),
        RELOAD(3, "keeps_vote", "changes");

        final int phase;
        final String others;

        Kind(int phase, String... others) {
            this.phase = phase;
            this.others = String.join(" ", others);
        }

        String key() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Fields fields;
    private boolean reloads;

    StepReader(Fields fields) {
        this.fields = fields;
    }

    /** Whether this is the word that stands for the steps that the facts derive. */
    static boolean isAuto(Value value) {
        return value instanceof Value.Scalar scalar && scalar.text().equals("auto");
    }

    Remedy.Steps read(Value list) {
        List<Value> items = fields.items(list, "fix");
        reloads = items.stream()
                .anyMatch(
                        item -> item instanceof Mapping map && map.get("reload").isPresent());
        List<Change> changes = new ArrayList<>();
        int phase = Kind.ONLY_IF.phase;
        for (Value item : items.stream().filter(item -> !isAuto(item)).toList()) {
            Optional<Mapping> map = fields.map(item, "a step");
            Optional<Kind> kind = map.flatMap(this::kind);
            if (kind.isEmpty()) {
                continue;
            }
            if (kind.get().phase < phase) {
                fields.problems.add(
                        item.where(),
                        "move this step up: steps run in the order only_if, unless_used and ends, write and line, validate, run, reload");
            }
            phase = Math.max(phase, kind.get().phase);
            changes.addAll(step(kind.get(), map.orElseThrow()));
        }
        if (changes.contains(SshdService.RELOAD)) {
            // The file's own steps would only repeat these.
            changes.removeIf(change -> change instanceof Change.Reload reload
                    ? reload.command().matches("systemctl reload sshd?(\\.service)?")
                    : change.equals(new Change.Validate("sshd -t", "sshd -t")));
        }
        return Remedy.steps(changes.stream().distinct().toArray(Change[]::new));
    }

    private Optional<Kind> kind(Mapping map) {
        Optional<Kind> kind = Stream.of(Kind.values())
                .filter(one -> map.get(one.key()).isPresent())
                .findFirst();
        kind.ifPresent(one ->
                fields.allowOnly(map, ValueType.words(one.key() + " " + one.others), "the step '" + one.key() + "'"));
        return kind.or(() -> fields.error(
                map.where(),
                "a step must have one of the keys only_if, unless_used, ends, write, line, validate, run, reload"));
    }

    private List<Change> step(Kind kind, Mapping map) {
        Value value = map.get(kind.key()).orElseThrow();
        Optional<List<Change>> changes = switch (kind) {
            case ONLY_IF -> precondition(map, kind, Change.Precondition.Kind.SUCCEEDS);
            case UNLESS_USED -> precondition(map, kind, Change.Precondition.Kind.UNUSED);
            case ENDS -> {
                Optional<String> users = fields.required(map, "for").flatMap(text -> fields.shell(text, "for"));
                yield fields.text(value, "ends")
                        .flatMap(access ->
                                users.map(command -> List.of(Change.Precondition.ends(Clean.line(access), command))));
            }
            case WRITE -> {
                Optional<String> content = fields.required(map, "template").flatMap(fields::template);
                yield path(value, "write")
                        .flatMap(path -> content.map(
                                text -> write(map, path, new ReplaceContent(text, mode(map, path), hasMode(map)))));
            }
            case LINE -> line(map, value);
            case VALIDATE ->
                fields.shell(value, "validate")
                        .map(command -> List.of(new Change.Validate(command, Change.brief(command))));
            case RUN -> run(map, value);
            case RELOAD ->
                // The reloads share one script, which an exit or a comment in a command must not affect.
                fields.shell(value, "reload")
                        .map(command -> List.of(new Change.Reload(
                                        command.matches("[a-z][A-Za-z0-9 ._@/=-]*")
                                                        && !command.matches("ex(it|ec)\\b.*")
                                                ? command
                                                : "sh -c " + Shell.quote(command),
                                        Change.brief(command),
                                        ServiceLoads.foundIn(command))
                                .declaring(effects(map, command))
                                .manual(command)));
        };
        boolean keepsVote = map.get("keeps_vote")
                .flatMap(flag -> fields.flag(flag, "keeps_vote"))
                .orElse(false);
        List<Change> read = new ArrayList<>();
        for (Change change : changes.orElse(List.of())) {
            read.add(keepsVote ? change.keepingVote() : change);
            if (!keepsVote && (kind == Kind.RUN || kind == Kind.RELOAD)) {
                read.add(new Change.UndeclaredVote());
            }
        }
        return read;
    }

    private List<Effect> effects(Mapping step, String command) {
        Optional<Mapping> declared = step.get("changes").flatMap(value -> fields.map(value, "changes"));
        if (declared.isEmpty()) {
            return ImpliedEffects.of(command);
        }
        Mapping map = declared.get();
        fields.allowOnly(map, List.of("files", "packages", "units"), "changes");
        if (names(map, "files").anyMatch(path -> !path.startsWith("/") || path.startsWith("/etc/pve/"))) {
            fields.problems.add(map.where(), "files must be absolute paths outside /etc/pve");
        }
        return Stream.of(
                        names(map, "files").map(Effect.Kind.FILE::of),
                        names(map, "packages").map(Effect.Kind.PACKAGE::of),
                        names(map, "units").map(Effect::unit))
                .flatMap(some -> some)
                .toList();
    }

    private Stream<String> names(Mapping map, String key) {
        return map.get(key).flatMap(value -> fields.texts(value, key)).orElse(List.of()).stream();
    }

    /** An edit keeps the mode of an existing file, so the fix is refused if the step asks for another one. */
    private static List<Change> write(Mapping step, String path, Edit edit) {
        List<Change> changes = new ArrayList<>(FileWrites.changes(path, edit));
        if (hasMode(step)) {
            String file = Shell.word(path);
            changes.addFirst(new Change.Precondition(
                    "[ ! -e %s ] || [ \"$(stat -L -c %%04a %s)\" = %s ]".formatted(file, file, edit.mode()),
                    "%s does not have the mode %s, and the fix sets it only on a new file".formatted(path, edit.mode()),
                    "set the mode, then run the fix again: chmod %s %s".formatted(edit.mode(), file)));
        }
        return changes;
    }

    private Optional<List<Change>> precondition(Mapping map, Kind step, Change.Precondition.Kind kind) {
        Optional<String> problem = fields.required(map, "problem").flatMap(text -> fields.text(text, "problem"));
        Optional<String> advice = fields.required(map, "advice").flatMap(text -> fields.text(text, "advice"));
        return fields.shell(map.get(step.key()).orElseThrow(), step.key())
                .flatMap(command -> problem.flatMap(why -> advice.map(instead ->
                        List.of(new Change.Precondition(kind, command, why, AdviceReader.ofCheckFile(instead))))));
    }

    private Optional<List<Change>> line(Mapping map, Value value) {
        Optional<String> line = fields.text(value, "line")
                .flatMap(text -> text.isBlank() || text.contains("\n") || text.contains("\r")
                        ? fields.error(value.where(), "line must be one line of text: use 'write' for more")
                        : Optional.of(text));
        Optional<String> replaces = map.get("replaces")
                .flatMap(pattern -> fields.pattern(pattern, "replaces").flatMap(text -> {
                    try {
                        return CheckPatterns.finder(text).test("")
                                ? fields.error(
                                        pattern.where(), "this pattern matches an empty line: make it more specific")
                                : Optional.of(text);
                    } catch (IllegalArgumentException e) {
                        return fields.error(pattern.where(), String.valueOf(e.getMessage()));
                    }
                }));
        return fields.required(map, "in")
                .flatMap(file -> path(file, "in"))
                .flatMap(path ->
                        line.map(text -> write(map, path, new SetLine(text, replaces, mode(map, path), hasMode(map)))));
    }

    private Optional<List<Change>> run(Mapping map, Value value) {
        Optional<String> undo = map.get("undo")
                .or(() -> fields.error(map.where(), "a 'run' step needs 'undo:', the command that reverses it"))
                .flatMap(command -> fields.shell(command, "undo"));
        long seconds = map.get("timeout")
                .flatMap(limit -> fields.typed(limit, "timeout", ValueType.DURATION))
                .map(Long::valueOf)
                .orElse(30L);
        if (seconds < 1 || seconds > MAX_SECONDS) {
            fields.problems.add(map.where(), "timeout must be from 1s to %ds".formatted(MAX_SECONDS));
        }
        Optional<String> name = map.get("name").flatMap(text -> fields.text(text, "name"));
        return fields.shell(value, "run")
                .flatMap(command -> undo.map(reverse -> List.of(new Change.Run(
                                command,
                                Change.brief(name.orElse(command)),
                                new UndoScript(
                                                Change.brief(name.map("undo: "::concat)
                                                        .orElse(reverse)),
                                                reverse + Change.Run.UNLESS_FAILED)
                                        .text(),
                                List.of(),
                                Duration.ofSeconds(seconds))
                        .declaring(effects(map, command))
                        .loading(ServiceLoads.foundIn(command)))));
    }

    private Optional<String> path(Value value, String key) {
        return fields.text(value, key).flatMap(path -> {
            Optional<String> problem = FileWrites.problem(path, reloads);
            return problem.isPresent() ? fields.error(value.where(), problem.get()) : Optional.of(path);
        });
    }

    private String mode(Mapping map, String path) {
        return map.get("mode")
                .flatMap(mode -> fields.typed(mode, "mode", ValueType.MODE))
                .orElse(FileWrites.defaultMode(path));
    }

    private static boolean hasMode(Mapping step) {
        return step.get("mode").isPresent();
    }
}
