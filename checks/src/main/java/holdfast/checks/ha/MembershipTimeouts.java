package holdfast.checks.ha;

import static holdfast.audit.check.Verdict.fail;

import holdfast.audit.check.Verdict;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** How long the members' corosync needs for a new membership after one has failed. HA's watchdogs run meanwhile. */
final class MembershipTimeouts {

    /** For a watchdog of 60 seconds (Proxmox VE Administration Guide, Changing the Token Coefficient). */
    private static final long LIMIT_MILLIS = 45_000;

    private MembershipTimeouts() {}

    /** Returns the sum of the running token and consensus timeouts, in milliseconds. */
    static Reading<Long> of(RunningCorosync corosync) {
        return corosync.settings()
                .then(settings ->
                        settings.token().isPresent() && settings.consensus().isPresent()
                                ? Reading.known((long) settings.token().getAsInt()
                                        + settings.consensus().getAsInt())
                                : Reading.unknown("corosync did not report its token and consensus timeouts"));
    }

    /** Returns the failure, given each member's sum. */
    static Optional<Verdict> tooLong(Map<String, Long> sums) {
        Map<String, Long> slow = new LinkedHashMap<>(sums);
        slow.values().removeIf(sum -> sum <= LIMIT_MILLIS);
        if (slow.isEmpty()) {
            return Optional.empty();
        }
        String longest = seconds(Collections.max(slow.values()));
        return Optional.of(fail(
                        "corosync's token and consensus timeouts add up to %s on %s, so the watchdog can reset healthy members after another one fails",
                        longest, String.join(", ", slow.keySet()))
                .comparedOn("corosync-timeouts", slow.keySet())
                .expected("at most " + seconds(LIMIT_MILLIS))
                .actual(longest)
                .remedy(Remedy.refused(
                        "shorter timeouts need a network with low latency, and a wrong corosync.conf stops all members at once",
                        Advice.holdfast(
                                "make sure that the result is GO, because the edit makes all members reload", "quorum"),
                        "on one member: cp /etc/pve/corosync.conf /etc/pve/corosync.conf.new",
                        "in the totem section of that copy, remove token and consensus, set token_coefficient to 125, and increase config_version",
                        "test the copy, and move it into place: corosync -t -c /etc/pve/corosync.conf.new && mv /etc/pve/corosync.conf.new /etc/pve/corosync.conf",
                        Advice.holdfast(
                                "corosync before 3.1.10-pve1 applies the change completely only at its next start; reboot the members one at a time",
                                "maintain --reboot always"))));
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
    }
}
