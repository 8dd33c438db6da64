package holdfast.output.report;

import holdfast.audit.query.AccessRun;
import holdfast.model.access.AccessMatrix;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.UserConfig;
import holdfast.remote.probe.Reading;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** Renders {@code holdfast access matrix} as a self-contained, searchable and printable HTML file. */
public final class AccessPage {

    private AccessPage() {}

    /**
     * Renders the page.
     *
     * @param version the holdfast version
     */
    public static String of(AccessRun run, List<AccessRun.Matrix> clusters, String version) {
        Html page = new Html("Access matrix", List.of("page.css", "access.css"), "access.js");
        page.raw("<h1>Access matrix</h1>\n<p>Collected at ")
                .text(run.queriedAt().truncatedTo(ChronoUnit.SECONDS).toString())
                .raw(" by holdfast ")
                .text(version)
                .raw(".</p>\n");
        page.raw(
                "<div class=\"bar\"><label for=\"filter\">Filter <input id=\"filter\" type=\"search\" autocomplete=\"off\" spellcheck=\"false\" placeholder=\"user, path, role or privilege\"></label><output id=\"count\" for=\"filter\"></output></div>\n");
        run.polled()
                .unplaced()
                .forEach((node, why) -> page.raw("<p><strong>")
                        .text(node)
                        .raw("</strong> is unreachable and is not a member of any reachable cluster: ")
                        .text(why)
                        .raw("</p>\n"));
        int number = 0;
        for (AccessRun.Matrix cluster : clusters) {
            cluster(page, cluster, ++number);
        }
        return page.finished();
    }

    private static void cluster(Html page, AccessRun.Matrix cluster, int number) {
        page.raw("<section>\n<h2>")
                .text(cluster.cluster().standalone() ? "Node " : "Cluster ")
                .text(cluster.cluster().name())
                .raw("</h2>\n");
        switch (cluster.cluster().access()) {
            case Reading.Unknown<ClusterAccess>(var why) ->
                page.raw("<p>Permissions could not be read: ").text(why).raw("</p>\n");
            case Reading.Known<ClusterAccess>(var known) ->
                tables(page, cluster, known.files().config(), "c%d".formatted(number));
        }
        page.raw("</section>\n");
    }

    private static void tables(Html page, AccessRun.Matrix cluster, UserConfig config, String prefix) {
        if (!cluster.notes().isEmpty()) {
            page.raw("<ul>");
            cluster.notes().forEach(note -> page.raw("<li>").text(note).raw("</li>"));
            page.raw("</ul>\n");
        }
        // Each role's privileges are listed once. Rows refer to that list, and the filter searches it.
        Map<String, String> roles = new LinkedHashMap<>();
        page.raw(
                "<table class=\"rows\">\n<thead><tr><th scope=\"col\">Subject</th><th scope=\"col\">Path</th><th scope=\"col\">Role</th><th scope=\"col\">Source</th><th scope=\"col\">Privileges</th></tr></thead>\n<tbody>\n");
        cluster.matrix()
                .rows()
                .forEach(row -> row(
                        page,
                        row,
                        privileges(config, row.role()),
                        roles.computeIfAbsent(row.role(), role -> prefix + "r" + roles.size())));
        page.raw("</tbody>\n</table>\n<details class=\"roles\"><summary>Privileges by role</summary>\n<dl>\n");
        roles.forEach((role, id) -> page.raw("<dt>")
                .text(role)
                .raw("</dt><dd id=\"" + id + "\">")
                .text(privileges(config, role).isEmpty() ? "none" : String.join(" ", privileges(config, role)))
                .raw("</dd>\n"));
        page.raw("</dl>\n</details>\n");
    }

    private static SortedSet<String> privileges(UserConfig config, String role) {
        return config.role(role).map(UserConfig.Role::privileges).orElseGet(TreeSet::new);
    }

    /**
     * Writes one row.
     *
     * @param id the generated element id of the role's privilege list
     */
    private static void row(Html page, AccessMatrix.Row row, SortedSet<String> rolePrivileges, String id) {
        boolean inactive = row.state() != AccessMatrix.State.ACTIVE;
        boolean all = row.privileges().equals(rolePrivileges);
        String marks = (inactive ? "off " : "") + (row.administrative() ? "admin" : "");
        page.raw("<tr")
                .raw(marks.isEmpty() ? "" : " class=\"" + marks.strip() + "\"")
                .raw(all ? " data-role=\"" + id + "\"" : "")
                .raw("><td class=\"id\" data-label=\"Subject\"><span>")
                .text(row.subject().toString())
                .raw(inactive ? " <span class=\"state\">(" : "")
                .text(row.state().label())
                .raw(inactive ? ")</span>" : "")
                .raw("</span></td><td class=\"path\" data-label=\"Path\">")
                .text(row.path())
                .raw("</td><td class=\"role\" data-label=\"Role\">")
                .text(row.role())
                .raw("</td><td data-label=\"Source\">")
                .text(row.origin())
                .raw("</td><td data-label=\"Privileges\"><span>")
                .text(
                        row.privileges().isEmpty()
                                ? "none"
                                : all ? "all " + rolePrivileges.size() : String.join(" ", row.privileges()))
                .raw("</span></td></tr>\n");
    }
}
