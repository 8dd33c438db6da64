package holdfast.output.report;

import holdfast.audit.query.AccessRun;
import holdfast.model.access.AccessMatrix;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.UserConfig;
import holdfast.remote.probe.Reading;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The content of {@code access.ftlh}: {@code holdfast access matrix} as a searchable and printable page. */
public record AccessPage(AccessRun run, List<AccessRun.Matrix> clusters, String version) {

    private static final Html PAGE =
            new Html("report/access.ftlh", List.of("page.css", "access.css"), List.of("access.js"));

    /**
     * A role's privileges are listed once. Rows refer to that list, and the filter searches it.
     *
     * @param number unique within the cluster
     */
    public record ListedRole(int number, Set<String> privileges) {

        public boolean isFullyGranted(AccessMatrix.Row row) {
            return row.privileges().equals(privileges);
        }
    }

    /**
     * Renders the page.
     *
     * @param version the holdfast version
     */
    public static String of(AccessRun run, List<AccessRun.Matrix> clusters, String version) {
        return PAGE.render(new AccessPage(run, clusters, version));
    }

    /** Returns why a cluster's permissions could not be read. */
    public Optional<String> error(AccessRun.Matrix cluster) {
        return cluster.cluster().access() instanceof Reading.Unknown<ClusterAccess>(var why)
                ? Optional.of(why)
                : Optional.empty();
    }

    /** Returns the roles that the cluster's rows use, by name. */
    public Map<String, ListedRole> roles(AccessRun.Matrix cluster) {
        Map<String, ListedRole> roles = new LinkedHashMap<>();
        if (cluster.cluster().access() instanceof Reading.Known<ClusterAccess>(var known)) {
            for (AccessMatrix.Row row : cluster.matrix().rows()) {
                Optional<Set<String>> privileges =
                        known.files().config().role(row.role()).map(UserConfig.Role::privileges);
                roles.putIfAbsent(row.role(), new ListedRole(roles.size(), privileges.orElse(Set.of())));
            }
        }
        return roles;
    }
}
