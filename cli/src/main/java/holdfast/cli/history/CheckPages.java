package holdfast.cli.history;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.checks.Pages;
import holdfast.cli.options.CheckSelection;
import holdfast.output.report.CheckPage;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Provides the check descriptions for reports. */
final class CheckPages {

    private CheckPages() {}

    /** Returns the pages of these checks by ID, in catalog order. Checks that are not loaded are omitted. */
    static Map<String, CheckPage> of(CheckRegistry registry, Collection<String> ids) {
        Set<String> wanted = Set.copyOf(ids);
        Map<String, CheckPage> pages = new LinkedHashMap<>();
        for (Check<?> check : registry.all()) {
            if (wanted.contains(check.id())) {
                pages.put(
                        check.id(),
                        new CheckPage(
                                check.id(),
                                check.definition().title(),
                                check.definition().problem(),
                                check.definition().headlines(),
                                check.definition().severity(),
                                check instanceof Check.OfCluster,
                                CheckSelection.tagsOf(check),
                                check.definition().references(),
                                Pages.explanation(registry, check)));
            }
        }
        return pages;
    }
}
