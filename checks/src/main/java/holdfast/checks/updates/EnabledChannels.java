package holdfast.checks.updates;

import holdfast.remote.probe.Probe;
import java.util.List;

/** Reads the channels of a node's enabled Proxmox VE repositories. Without credentials, the public one replaces enterprise. */
public final class EnabledChannels {

    public static final Probe<List<String>> PROBE = Probe.both(Apt.PROBE, new Probe.Login(), (apt, login) -> of(apt));

    static List<String> of(Apt apt) {
        List<String> usable = apt.repositories().stream()
                .filter(one -> one.isPve() && !(one.isEnterprise() && apt.lacksCredentials()))
                .map(one -> Repository.channel(one.component()))
                .distinct()
                .toList();
        return usable.isEmpty() && apt.lacksCredentials() ? List.of("no-subscription") : usable;
    }

    private EnabledChannels() {}
}
