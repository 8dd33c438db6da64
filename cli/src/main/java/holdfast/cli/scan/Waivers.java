package holdfast.cli.scan;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.WaiverReview;
import holdfast.audit.scan.Scan;
import holdfast.checks.Library;
import holdfast.cli.options.FrameworkOption;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.policy.PolicyKeys;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;

/** Reviews the policy's waivers after a scan. */
public final class Waivers {

    private Waivers() {}

    /** Reviews the waivers against all checks and all inventory hosts, whether selected or not. */
    public static List<WaiverReview> reviewed(
            CheckRegistry registry,
            Inventory inventory,
            List<Assignment> assignments,
            Scan.Result result,
            Instant now) {
        // A waiver for a framework's check is valid in a run without that framework.
        List<String> families = assignments.stream()
                .flatMap(node -> node.policy().get(PolicyKeys.WAIVERS).stream())
                .flatMap(waiver -> Library.familyOf(waiver.check()).stream())
                .distinct()
                .toList();
        return WaiverReview.of(
                assignments,
                result.nodes(),
                result.clusters(),
                new WaiverReview.KnownNames(
                        FrameworkOption.including(registry, families).ids(),
                        inventory.hosts().stream().map(Host::name).toList()),
                LocalDate.ofInstant(now, ZoneOffset.UTC));
    }
}
