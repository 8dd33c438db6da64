package holdfast.cli.history;

import holdfast.check.Check;
import holdfast.checks.Catalogue;
import holdfast.checks.Pages;
import holdfast.cli.options.CheckSelection;
import holdfast.report.CheckPage;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/** Provides the check descriptions for reports. */
final class CheckPages {

    private CheckPages() {}

    /** Returns the pages of these checks by ID, in catalog order. Checks that this version lacks are omitted. */
    static Map<String, CheckPage> of(Collection<String> ids) {
        Map<String, CheckPage> pages = new LinkedHashMap<>();
        for (Check<?> check : Catalogue.ALL) {
            if (ids.contains(check.id())) {
                pages.put(
                        check.id(),
                        new CheckPage(
                                check.id(),
                                check.definition().title(),
                                check.definition().problem(),
                                check.definition().severity(),
                                check instanceof Check.OfCluster,
                                CheckSelection.tagsOf(check),
                                check.definition().references(),
                                Pages.explanation(check)));
            }
        }
        return pages;
    }
}
