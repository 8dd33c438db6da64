package holdfast.operation.maintenance;

import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * When HA moves guests by itself, according to the option {@code crs} in datacenter.cfg (pve-ha-manager, Manager.pm).
 *
 * @param balancesLoad whether it moves running guests to balance the load
 * @param rebalancesOnStart whether it chooses a member for each guest that is started
 */
public record HaScheduling(boolean balancesLoad, boolean rebalancesOnStart) {

    static final Probe<HaScheduling> PROBE = Probe.command(
            "maintenance.scheduling",
            Perl.command(PerlScript.beside(HaScheduling.class, "ha-scheduling.pl")),
            Duration.ofSeconds(20),
            output -> parse(Sections.parse(output.stdout()).required("crs")));

    public static HaScheduling parse(String crs) {
        List<String> options = List.of(crs.strip().toLowerCase(Locale.ROOT).split("\\s*,\\s*"));
        // The basic scheduler does not balance.
        boolean measuresLoad = options.contains("ha=static") || options.contains("ha=dynamic");
        return new HaScheduling(
                measuresLoad && isOn(options, "ha-auto-rebalance"), isOn(options, "ha-rebalance-on-start"));
    }

    private static boolean isOn(List<String> options, String name) {
        return options.stream().anyMatch(option -> option.matches(name + "=(?:1|on|yes|true)"));
    }

    List<String> warnings(List<GuestMove> moves) {
        List<String> warnings = new ArrayList<>();
        if (balancesLoad) {
            warnings.add(
                    "HA's load balancer is on (ha-auto-rebalance in datacenter.cfg), so HA may move guests on any member during the run, and restarts containers to do so");
        }
        for (GuestMove move : moves) {
            if (rebalancesOnStart && move.managed() && move.action() == GuestMove.Action.SHUTDOWN) {
                warnings.add(
                        "HA may start %s on another member (ha-rebalance-on-start in datacenter.cfg), even on one that lacks what it needs; a strict node affinity rule prevents that"
                                .formatted(move.guest()));
            }
        }
        return warnings;
    }
}
