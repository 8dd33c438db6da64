package holdfast.operation.fix.planning;

import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.PresentFiles.Origin;
import holdfast.base.template.Templates;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.operation.fix.plan.LineMask;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Compares the present files of one check with what its steps would make of them. */
record FileComparison(List<OwnFile> ownFiles, PresentFiles present, Templates templates) {
    private static final int LONG_LINE = 50;

    /** Returns what the steps would change in each differing file, in the imperative. */
    Map<String, String> differences(Remedy.Steps steps) throws EditException {
        Map<String, String> differences = new LinkedHashMap<>();
        for (Change change : steps.changes()) {
            if (change instanceof Change.WriteFile write) {
                difference(write).ifPresent(text -> differences.put(write.path(), text));
            } else if (change instanceof Change.EditFile edit && changes(edit)) {
                differences.put(edit.path(), edit.edit().purpose());
            }
        }
        return differences;
    }

    private boolean changes(Change.EditFile change) throws EditException {
        Optional<String> text = present.text(change.path());
        return text.isPresent()
                && (change.edit().removesFile() || !change.edit().apply(text).equals(text.get()));
    }

    private Optional<String> difference(Change.WriteFile write) {
        PresentFiles.File file = present.file(write.path()).orElse(null);
        if (file == null) {
            return Optional.of("create the file");
        }
        String wanted = templates.render(write.template(), write.model());
        if (wanted.equals(file.text())) {
            return Optional.empty();
        }
        List<String> wantedLines = policyLines(write.path(), wanted);
        List<String> presentLines = policyLines(write.path(), file.text()).stream()
                .map(line -> wantedLines.contains(line) ? line : LineMask.apply(write.path(), line))
                .toList();
        Optional<String> values = values(presentLines, wantedLines);
        if (values.isPresent()) {
            return values;
        }
        if (file.origin() == Origin.EDITED) {
            return Optional.of("discard a manual edit");
        }
        if (templates.replacement(write.template()).isPresent()) {
            return Optional.of("apply your template " + write.template());
        }
        return file.customTemplates().contains(write.template())
                ? Optional.of("replace a custom template with the built-in " + write.template())
                : Optional.empty();
    }

    private List<String> policyLines(String path, String text) {
        return ownFiles.stream()
                .filter(file -> file.path().equals(path))
                .flatMap(file -> file.policyLines().stream())
                .flatMap(pattern -> text.lines().map(String::strip).filter(pattern.asMatchPredicate()))
                .toList();
    }

    /** Describes the lines that differ. The order of the items in a line has no effect. */
    private static Optional<String> values(List<String> have, List<String> wanted) {
        List<String> surplus = without(have, wanted);
        List<String> missing = without(wanted, have);
        if (surplus.isEmpty() && missing.isEmpty()) {
            return Optional.empty();
        }
        if (surplus.size() == 1 && missing.size() == 1 && surplus.getFirst().length() > LONG_LINE) {
            return Optional.of(items(surplus.getFirst(), missing.getFirst()));
        }
        if (!surplus.isEmpty() && !missing.isEmpty()) {
            return Optional.of(replacement(surplus, missing));
        }
        // The new value of the first line can be that of a later line, which is removed.
        if (!wanted.isEmpty()
                && !have.isEmpty()
                && surplus.contains(have.getFirst())
                && have.stream().filter(wanted.getFirst()::equals).count() > 1) {
            return Optional.of(replacement(have.subList(0, 1), wanted.subList(0, 1)));
        }
        return Optional.of(missing.isEmpty() ? "remove " + quoted(surplus) : "add " + quoted(missing));
    }

    private static String replacement(List<String> old, List<String> wanted) {
        return "replace %s with %s".formatted(quoted(old), quoted(wanted));
    }

    /** Describes the change of a long list by its items. */
    private static String items(String old, String wanted) {
        Set<String> removed = words(old);
        removed.removeAll(words(wanted));
        Set<String> added = words(wanted);
        added.removeAll(words(old));
        List<String> parts = new ArrayList<>();
        if (!removed.isEmpty()) {
            parts.add("remove " + Plural.list(removed, 5));
        }
        if (!added.isEmpty()) {
            parts.add("add " + Plural.list(added, 5));
        }
        return "in the line '%s', %s".formatted(old.split(" ")[0], String.join(" and ", parts));
    }

    private static List<String> without(List<String> lines, List<String> others) {
        List<String> rest = new ArrayList<>(lines);
        for (String other : others) {
            rest.stream()
                    .filter(line -> words(line).equals(words(other)))
                    .findFirst()
                    .ifPresent(rest::remove);
        }
        return rest;
    }

    private static Set<String> words(String line) {
        return new LinkedHashSet<>(List.of(line.split("[\\s,]+")));
    }

    private static String quoted(List<String> lines) {
        return Plural.list(
                lines.stream()
                        .map(line -> "'" + Clean.line(line, TextSize.VALUE) + "'")
                        .toList(),
                3);
    }
}
