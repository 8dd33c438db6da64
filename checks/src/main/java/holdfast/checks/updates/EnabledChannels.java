package holdfast.checks.updates;

import holdfast.remote.probe.Probe;
import java.util.List;

/** Reads the channels of a node's enabled Proxmox VE repositories. */
public final class EnabledChannels {

    public static final Probe<List<String>> PROBE = Probe.both(
            Apt.PROBE,
            new Probe.Login(),
            (apt, login) -> apt.repositories().stream()
                    .filter(Repository::isPve)
                    .map(repository -> Repository.channel(repository.component()))
                    .distinct()
                    .toList());

    private EnabledChannels() {}
}
