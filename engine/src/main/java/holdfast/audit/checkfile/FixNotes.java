package holdfast.audit.checkfile;

import holdfast.model.fact.Condition;
import holdfast.model.fact.Query;
import holdfast.model.fact.ValueType;
import holdfast.model.fact.linux.FileFact;
import holdfast.model.fact.linux.ReplaceContent;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the parts of a fix that cannot work on any node, for the check's author. */
final class FixNotes {

    private FixNotes() {}

    static List<String> of(Rules rules) {
        Set<Requirement<?>> mandatory = Set.copyOf(mandatory(rules.require()).toList());
        List<String> notes = new ArrayList<>();
        rules.require().requirements().forEach(item -> {
            if (rules.fixesAutomatically() && !item.canHaveFix()) {
                notes.add("'fix: auto' has no fix for " + item.summary());
            } else if (item.fact() instanceof FileFact
                    && !item.terms().isNegated()
                    && rules.unset().isEmpty()) {
                onFile(rules, item, mandatory.contains(item)).ifPresent(notes::add);
            }
        });
        return notes.stream().distinct().toList();
    }

    /** Returns the requirements that have no alternative. */
    private static Stream<Requirement<?>> mandatory(CheckRule rule) {
        if (rule instanceof CheckRule.Group group) {
            return group.hasAlternatives()
                    ? Stream.empty()
                    : group.rules().stream().flatMap(FixNotes::mandatory);
        }
        return rule.requirements();
    }

    private static Optional<String> onFile(Rules rules, Requirement<?> item, boolean isMandatory) {
        Optional<String> template = item.query().option(FileFact.TEMPLATE);
        if (template.isPresent()) {
            return rules.fixesAutomatically()
                    ? mismatch(item, template.get())
                    : Optional.of("the template of %s is used only with 'fix: auto'".formatted(item.subject()));
        }
        if (!isMandatory) {
            return Optional.empty();
        }
        if (rules.fixesAutomatically() && needsTemplate(item)) {
            return Optional.of("'fix: auto' needs a 'template' to correct the content of " + item.subject());
        }
        return rules.steps()
                .flatMap(steps -> written(steps.changes(), item.query().subject()))
                .flatMap(content -> mismatch(item, content));
    }

    private static Optional<String> mismatch(Requirement<?> item, String content) {
        return item.terms().presence() == Requirement.Presence.FORBIDDEN
                ? Optional.empty()
                : FileFact.mismatch(content, item.conditionsAfterWriting(content))
                        .map(why -> "the fix would not satisfy %s: %s".formatted(item.subject(), why));
    }

    private static boolean needsTemplate(Requirement<?> item) {
        List<Condition> onContent = item.terms().conditions().stream()
                .filter(condition -> condition.attribute().type() == ValueType.CONTENT)
                .toList();
        boolean namesContent = Condition.target(onContent, Optional.empty())
                .filter(content -> onContent.stream().anyMatch(condition -> condition.names(content)))
                .isPresent();
        return !onContent.isEmpty() && !namesContent && couldTakeTemplate(item);
    }

    /** Whether the item is a file without a template that {@code fix: auto} could write. */
    static boolean couldTakeTemplate(Requirement<?> item) {
        return item.fact() instanceof FileFact files
                && item.canHaveFix()
                && item.terms().presence() != Requirement.Presence.FORBIDDEN
                && item.query().option(FileFact.TEMPLATE).isEmpty()
                && files.problem(new Query(item.query().subject(), Map.of(FileFact.TEMPLATE, ""), Set.of()))
                        .isEmpty();
    }

    /** Returns the content of a file after the steps, if a {@code write:} makes it the same on every node. */
    private static Optional<String> written(List<Change> steps, String path) {
        Optional<String> content = Optional.empty();
        for (Change step : steps) {
            if (step instanceof Change.Run) {
                // A command may complete the file.
                return Optional.empty();
            }
            if (step instanceof Change.EditFile file && file.path().equals(path)) {
                Edit edit = file.edit();
                try {
                    if (edit instanceof ReplaceContent || content.isPresent()) {
                        content = Optional.of(edit.apply(content));
                    }
                } catch (EditException e) {
                    return Optional.empty();
                }
            }
        }
        return content;
    }
}
