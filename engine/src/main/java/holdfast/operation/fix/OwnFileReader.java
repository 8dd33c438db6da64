package holdfast.operation.fix;

import holdfast.audit.check.Check;
import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.PresentFiles.Origin;
import holdfast.base.text.Clean;
import holdfast.operation.fix.RemoteFiles.RemoteFile;
import holdfast.remote.node.NodeException;
import holdfast.remote.session.RootSession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads the files that fixes have written on a node, with what the records of their runs show. */
final class OwnFileReader {
    private static final long OUTPUT_LIMIT = 24L << 20;

    /** One confirmed run that wrote a file. */
    private record Writer(String digest, boolean isUndo, Set<String> customTemplates) {}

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
        RootSession.ScriptResult result = session.query(script, Attempt.STEP_LIMIT, OUTPUT_LIMIT);
        if (!result.ok()) {
            throw new PlanException(
                    "the query failed: " + Clean.line(Attempt.failureMessage(result.output()), 300), "try again");
        }
        return result.output();
    }

    private static Map<String, PresentFiles.File> parse(String output, Set<String> paths) throws PlanException {
        Map<String, PresentFiles.File> files = new HashMap<>();
        for (String block : output.split("(?m)^(?=@look )")) {
            for (Map.Entry<String, RemoteFile> found :
                    RemoteFiles.parse(block, paths).entrySet()) {
                RemoteFile file = found.getValue();
                file.text().ifPresent(text -> files.put(found.getKey(), file(text, file.digest(), writers(block))));
            }
        }
        return files;
    }

    /** Returns the writers, oldest first. */
    private static List<Writer> writers(String block) {
        List<Writer> writers = new ArrayList<>();
        for (String line : block.lines().toList()) {
            List<String> words = List.of(line.strip().split(" +"));
            if (words.size() >= 3 && words.getFirst().equals("@written")) {
                writers.add(new Writer(
                        words.get(1), words.get(2).equals("undo"), Set.copyOf(words.subList(3, words.size()))));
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
