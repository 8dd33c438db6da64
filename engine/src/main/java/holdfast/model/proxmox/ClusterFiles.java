package holdfast.model.proxmox;

import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The cluster data in {@code /etc/pve}, as one member sees it. It may hang or be missing, so quorum is never evaluated
 * from it.
 *
 * @param corosyncConf the text of {@code /etc/pve/corosync.conf}; empty if absent
 * @param guests all guests of the cluster
 * @param highAvailability the HA status
 * @param authority the cluster's CA, which distinguishes clusters with the same name
 * @param now the member's time when it read the HA status, in seconds since 1970
 */
public record ClusterFiles(
        Reading<Optional<String>> corosyncConf,
        Reading<List<Guest>> guests,
        Reading<HighAvailability> highAvailability,
        Reading<AuthorityCertificate> authority,
        Reading<Long> now) {

    /** The timeout limits how long a hung pmxcfs delays the result; a healthy one needs milliseconds. */
    public static final Probe<ClusterFiles> PROBE = Probe.any(
                    "cluster.files",
                    Perl.command(PerlScript.beside(ClusterFiles.class, "cluster-files.pl")),
                    Duration.ofSeconds(4),
                    output -> output.ok()
                            ? Reading.known(of(Sections.parse(output.stdout()).finished()))
                            : Reading.unknown("/etc/pve: %s", output.errorMessage()))
            .withSources("The cluster's files: `corosync.conf`, `.vmlist`, `ha/manager_status` and"
                    + " `nodes/*/lrm_status` in `/etc/pve`");

    static ClusterFiles of(Sections sections) {
        return new ClusterFiles(
                sections.file("corosync.conf"),
                sections.text("vmlist").then(text -> parsed(() -> Guest.list(text))),
                sections.file("manager")
                        .then(manager -> sections.text("agents")
                                .then(agents -> parsed(() -> HighAvailability.of(manager, agents)))),
                sections.text("authority").then(AuthorityCertificate::parse),
                sections.text("now").then(text -> parsed(() -> Long.valueOf(text))));
    }

    private static <T> Reading<T> parsed(java.util.function.Supplier<T> parser) {
        try {
            return Reading.known(parser.get());
        } catch (IllegalArgumentException e) {
            return new Reading.Unknown<>(String.valueOf(e.getMessage()));
        }
    }
}
