package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Pmxcfs;
import holdfast.model.proxmox.PmxcfsDiagnosis;
import holdfast.model.proxmox.ServiceState;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.Locale;
import java.util.Map;

/** Checks that pmxcfs serves {@code /etc/pve} and accepts writes. */
@CheckInfo(
        id = "cluster.filesystem",
        since = 4,
        title = "The cluster file system works",
        problem = "The cluster file system (/etc/pve) does not work",
        severity = Severity.HIGH,
        references = {"Proxmox VE Administration Guide, Proxmox Cluster File System", "pve-cluster src/pmxcfs/memdb.c"},
        headlines = {
            @Headline(subject = "unmounted", text = "The cluster file system (/etc/pve) is not running"),
            @Headline(subject = "hung", text = "The cluster file system (/etc/pve) does not respond"),
            @Headline(subject = "refuses-writes", text = "The cluster file system (/etc/pve) refuses writes"),
            @Headline(subject = "outside-service", text = "The cluster file system (/etc/pve) was started by hand")
        })
public final class FileSystem implements Check.OfNode<FileSystem.Facts> {

    private static final String UNIT = "pve-cluster.service";
    private static final String EXPECTED = "a running pve-cluster that accepts writes";

    record Facts(Pmxcfs pmxcfs, Reading<Map<String, ServiceState>> services) {}

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(Pmxcfs.PROBE, Probe.attempt(ServiceState.PROBE), Facts::new);
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Pmxcfs pmxcfs = facts.pmxcfs();
        if (pmxcfs.fault().isPresent()) {
            String state = pmxcfs.state().name().toLowerCase(Locale.ROOT).replace('_', '-');
            return fail("%s", pmxcfs.fault().get())
                    .comparedOn(state)
                    .expected(EXPECTED)
                    .actual(state.replace('-', ' '))
                    .advice(pmxcfs.repair());
        }
        if (facts.services() instanceof Reading.Unknown(var why)) {
            return unknown("the state of %s is unknown: %s", UNIT, why);
        }
        ServiceState service = facts.services().orThrow().get(UNIT);
        if (service == null || !service.active().matches("active|inactive|failed")) {
            return unknown("%s is not in a known, stable state; scan again", UNIT);
        }
        if (!service.isActive()) {
            return startedByHand(service);
        }
        return pmxcfs.state() == Pmxcfs.State.NO_QUORUM
                ? nothingToExamine(
                        "/etc/pve responds, but writes cannot be tested without quorum and corosync; see cluster.quorum")
                : pass("pve-cluster is running, and /etc/pve accepts writes")
                        .evidence("pmxcfs accepts requests for changes", "/etc/pve");
    }

    /** Repairs often use "pmxcfs -l", whose changes the other members never receive. */
    private static Verdict startedByHand(ServiceState service) {
        return fail("pve-cluster is %s, and a pmxcfs that was started by hand serves /etc/pve", service.active())
                .comparedOn("outside-service")
                .expected(EXPECTED)
                .actual(service.active())
                .advice(
                        "when you have finished the repair, end that process: kill \"$(pidof pmxcfs)\"",
                        "then start the service: " + PmxcfsDiagnosis.RESTART);
    }
}
