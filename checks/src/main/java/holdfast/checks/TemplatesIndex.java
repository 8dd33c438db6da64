package holdfast.checks;

import holdfast.base.problem.ProblemsException;
import holdfast.base.template.Snippet;
import holdfast.base.template.Templates;
import holdfast.checks.updates.UnattendedUpgrades;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists every template that can be written to a node, with its destination, its check and its model. */
public final class TemplatesIndex {

    /** Sorted by name. The checks of frameworks are loaded only on demand, so their one template is named here. */
    public static final List<Snippet> ALL = Stream.concat(
                    Catalogue.ALL.stream().flatMap(check -> check.templates().stream()),
                    Stream.of(UnattendedUpgrades.TEMPLATE))
            .sorted(Comparator.comparing(Snippet::name))
            .toList();

    private TemplatesIndex() {}

    /**
     * Loads the templates. Those in the user's directory override the built-in ones.
     *
     * @throws ProblemsException with all errors found in the user's directory
     */
    public static Templates load(Optional<Path> directory) {
        return Templates.verified(TemplatesIndex.class.getClassLoader(), directory, ALL);
    }
}
