package holdfast.operation.fix.planning;

import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.PresentFiles.Origin;
import holdfast.base.template.Templates;
import holdfast.operation.fix.planning.ConfigSections.Line;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the settings of a custom template or a manual edit that a rewrite drops. holdfast cannot rank them, so each
 * counts as a protection.
 */
record ReplacedSettings(List<OwnFile> ownFiles, PresentFiles present, Templates templates) {

    /** Adds these losses to the steps of a reconciliation. */
    Remedy.Steps namedIn(Remedy.Steps steps) {
        Remedy.Steps named = steps;
        for (Change.WriteFile write : steps.written()) {
            boolean isEdited = present.file(write.path())
                    .filter(file -> file.origin() == Origin.EDITED)
                    .isPresent();
            boolean isCustom =
                    wasCustom(write) || templates.replacement(write.template()).isPresent();
            List<Line> dropped = dropped(write);
            if (isEdited && !dropped.isEmpty()) {
                named = named.given(
                        Change.Precondition.ends("the settings that were edited by hand in " + write.path(), ""));
            } else if (isCustom && hasOtherThanPolicy(write, dropped)) {
                named = named.given(Change.Precondition.ends(
                        "the settings that the former template has put in " + write.path(), ""));
            }
        }
        return named;
    }

    /** Refuses a plain fix that lacks the custom template of a file or some of its settings, as in an outdated clone. */
    Optional<Remedy.Refused> againstPlainFix(String check, Remedy.Steps fix) {
        return fix.written().stream()
                .filter(this::wasCustom)
                .filter(write -> hasOtherThanPolicy(write, notInTemplate(write)))
                .findFirst()
                .map(write -> Remedy.refused(
                        "%s has settings from your template %s that this run would drop"
                                .formatted(write.path(), write.template()),
                        "update your clone, or name the directory of your templates with --templates",
                        Advice.holdfast("or, to drop them on purpose", "fix --reconcile --checks " + check)));
    }

    /** Returns the dropped lines that the custom template could not give with any policy. */
    private List<Line> notInTemplate(Change.WriteFile write) {
        if (templates.replacement(write.template()).isEmpty()) {
            return dropped(write);
        }
        List<Pattern> lines = templates
                .source(write.template())
                .lines()
                .map(ReplacedSettings::pattern)
                .toList();
        return dropped(write).stream()
                .filter(line -> lines.stream()
                        .noneMatch(one -> one.matcher(line.text().strip()).matches()))
                .toList();
    }

    /** The text after a line's first variable or directive can be anything. */
    private static Pattern pattern(String templateLine) {
        String line = templateLine.replaceFirst("^(\\s*</?#[^>]*>)+", "").strip();
        String start = line.split("\\$\\{|</?#", 2)[0];
        return Pattern.compile(Pattern.quote(start) + (start.equals(line) ? "" : ".*"));
    }

    private boolean wasCustom(Change.WriteFile write) {
        return present.file(write.path())
                .filter(file -> file.customTemplates().contains(write.template()))
                .isPresent();
    }

    private List<Line> dropped(Change.WriteFile write) {
        List<String> wanted =
                ConfigSections.lines(write.path(), templates.render(write.template(), write.model())).stream()
                        .map(Line::words)
                        .toList();
        return ConfigSections.lines(write.path(), present.text(write.path()).orElse("")).stream()
                .filter(line -> !line.isComment() && !wanted.contains(line.words()))
                .toList();
    }

    /** The check itself names the losses that follow from the policy. */
    private boolean hasOtherThanPolicy(Change.WriteFile write, List<Line> lines) {
        return lines.stream()
                .anyMatch(line -> ownFiles.stream()
                        .filter(file -> file.path().equals(write.path()))
                        .flatMap(file -> file.policyLines().stream())
                        .noneMatch(pattern -> pattern.matcher(line.words()).matches()));
    }
}
