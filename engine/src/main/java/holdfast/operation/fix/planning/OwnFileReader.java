package holdfast.operation.fix.planning;

import holdfast.audit.check.Check;
import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.PresentFiles.Origin;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.node.RemoteFiles;
import holdfast.operation.fix.node.RemoteFiles.RemoteFile;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.journal.Entry;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.session.RootSession;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads the files that fixes have written on a node, with what the records of their runs show. */
final class OwnFileReader {
    private static final long OUTPUT_LIMIT = 24L << 20;
    private static final Pattern PLAN = Pattern.compile("(?md)^@plan (?<command>fix|undo) (?<plan>.*)$");

    /** One confirmed run that wrote a file. */
    private record Writer(String digest, boolean isUndo, Set<String> customTemplates) {}

    /** The words that precede the custom templates. */
    private record WrittenRow(String keyword, String digest, String command) {}

    private OwnFileReader() {}

    /**
     * Returns the present files by check id.
     *
     * @param userKeys see {@link PresentFiles}
     */
    static Map<String, PresentFiles> read(RootSession session, List<Check.WithFiles<?>> checks, Set<String> userKeys)
            throws NodeException, PlanException {
        Set<String> paths = new LinkedHashSet<>();
        checks.forEach(check -> check.ownFiles().forEach(file -> paths.add(file.path())));
        NodeScript script = new NodeScript("planning");
        paths.forEach(path -> script.call("own", path));
        Map<String, PresentFiles.File> all = parse(output(session, script.text() + "\ntrue\n"), paths);

        Map<String, PresentFiles> byCheck = new HashMap<>();
        for (Check.WithFiles<?> check : checks) {
            Map<String, PresentFiles.File> own = new HashMap<>(all);
            own.keySet().retainAll(check.ownFiles().stream().map(OwnFile::path).toList());
            boolean needsContext = !own.isEmpty() && !check.contextQuery().isEmpty();
            String context = needsContext ? output(session, check.contextQuery()) : "";
            byCheck.put(check.id(), new PresentFiles(own, context, userKeys));
        }
        return byCheck;
    }

    private static String output(RootSession session, String script) throws NodeException, PlanException {
        RootSession.ScriptResult result = session.query(script, NodeScript.STEP_LIMIT, OUTPUT_LIMIT);
        if (!result.ok()) {
            throw new PlanException(
                    "the query failed: " + Clean.line(NodeScript.failureMessage(result.output()), TextSize.VALUE),
                    "try again");
        }
        return result.output();
    }

    private static Map<String, PresentFiles.File> parse(String output, Set<String> paths) throws PlanException {
        Map<String, PresentFiles.File> files = new HashMap<>();
        for (String block : output.split("(?m)^(?=@look )")) {
            for (Map.Entry<String, RemoteFile> found :
                    RemoteFiles.parse(block, paths).entrySet()) {
                RemoteFile file = found.getValue();
                if (file.text().isPresent()) {
                    PresentFiles.File present = file(file.text().get(), file.digest(), writers(block));
                    files.put(
                            found.getKey(),
                            withoutAdditions(found.getKey(), present, writes(block, found.getKey(), file)));
                }
            }
        }
        return files;
    }

    /** Returns what the confirmed runs have written to a file, oldest first. */
    static List<AddedLines.Write> writes(RootSession session, String path) throws NodeException, PlanException {
        String block =
                output(session, new NodeScript("planning").call("own", path).text() + "\ntrue\n");
        RemoteFile file = RemoteFiles.parse(block, Set.of(path)).get(path);
        return file == null ? List.of() : writes(block, path, file);
    }

    private static List<AddedLines.Write> writes(String block, String path, RemoteFile file) throws PlanException {
        if (NodeScript.value(block, "created").isPresent()) {
            return List.of(new AddedLines.Write("", file.text().orElse(""), false));
        }
        List<AddedLines.Write> writes = new ArrayList<>();
        for (MatchResult plan : PLAN.matcher(block).results().toList()) {
            for (Entry.FileChange change : Entry.Planned.parse(plan.group("plan"))
                    .map(Entry.Planned::files)
                    .orElse(List.of())) {
                if (change.path().equals(file.real()) && !change.keptOnNode()) {
                    boolean isUndo = plan.group("command").equals("undo");
                    writes.add(new AddedLines.Write(text(path, change.before()), text(path, change.after()), isUndo));
                }
            }
        }
        return writes;
    }

    private static String text(String path, Optional<String> base64) throws PlanException {
        try {
            return new String(Base64.getDecoder().decode(base64.orElse("")), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new PlanException(
                    "the node's record of an earlier change of %s is damaged".formatted(path),
                    "find the plan that names this file in %s, and remove that run's directory"
                            .formatted(NodeScript.BASE));
        }
    }

    /** A fix keeps added lines, so they are neither a difference from the policy nor an edit that it would discard. */
    private static PresentFiles.File withoutAdditions(
            String path, PresentFiles.File file, List<AddedLines.Write> writes) {
        if (writes.stream().noneMatch(write -> write.before().isEmpty())) {
            return file;
        }
        AddedLines edit =
                AddedLines.of(path, file.text(), writes, writes.getLast().after());
        return edit.isIntact() && !edit.added().isEmpty()
                ? new PresentFiles.File(edit.ownText(), Origin.FIX, file.customTemplates())
                : file;
    }

    /** Returns the writers, oldest first. */
    private static List<Writer> writers(String block) {
        List<Writer> writers = new ArrayList<>();
        for (String line : block.lines().toList()) {
            List<String> words = List.of(line.strip().split(" +"));
            if (words.size() >= 3 && words.getFirst().equals("@written")) {
                WrittenRow row = RowFormat.ofLeading(WrittenRow.class, words);
                writers.add(new Writer(
                        row.digest(), row.command().equals("undo"), Set.copyOf(words.subList(3, words.size()))));
            }
        }
        return writers;
    }

    private static PresentFiles.File file(String text, String digest, List<Writer> writers) {
        boolean wasRestored = false;
        for (Writer writer : writers.reversed()) {
            if (writer.digest().equals(digest) && !writer.isUndo()) {
                return new PresentFiles.File(text, Origin.FIX, writer.customTemplates());
            }
            wasRestored |= writer.digest().equals(digest);
        }
        return new PresentFiles.File(
                text, writers.isEmpty() || wasRestored ? Origin.UNRECORDED : Origin.EDITED, Set.of());
    }
}
