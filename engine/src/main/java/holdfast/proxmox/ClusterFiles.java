package holdfast.proxmox;

import holdfast.probe.Perl;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.probe.ScriptFile;
import holdfast.probe.Sections;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What {@code /etc/pve} says of the cluster, as one member shows it. All of it may hang or be gone, so nothing that
 * quorum is judged by comes from here.
 *
 * @param corosyncConf the text of {@code /etc/pve/corosync.conf}; empty where there is none
 * @param guests all guests of the cluster
 * @param highAvailability the HA stack's own word
 * @param authority the fingerprint of the cluster's CA, by which two clusters of one name are told apart
 * @param now the member's time when it read HA's status, in seconds since 1970
 */
public record ClusterFiles(
        Reading<Optional<String>> corosyncConf,
        Reading<List<Guest>> guests,
        Reading<HighAvailability> highAvailability,
        Reading<String> authority,
        Reading<Long> now) {

    /** What scripts in Perl need for the files of {@code /etc/pve}: {@code mounted}, {@code conf}, {@code certificates}. */
    public static final String COMMON = ScriptFile.beside(ClusterFiles.class, "etc-pve.pl");

    /** The limit decides how long a hung pmxcfs holds up an answer; a healthy one needs milliseconds. */
    public static final Probe<ClusterFiles> PROBE = Probe.any(
            "cluster.files",
            Perl.command(COMMON + ScriptFile.beside(ClusterFiles.class, "cluster-files.pl")),
            Duration.ofSeconds(4),
            output -> output.ok()
                    ? Reading.known(of(Sections.parse(output.stdout()).finished()))
                    : Reading.unknown("/etc/pve: %s", output.complaint()));

    static ClusterFiles of(Sections sections) {
        return new ClusterFiles(
                sections.file("corosync.conf"),
                sections.text("vmlist").then(text -> understood(() -> Guest.list(text))),
                sections.file("manager")
                        .then(manager -> sections.text("agents")
                                .then(agents -> understood(() -> HighAvailability.of(manager, agents)))),
                sections.text("authority")
                        .then(text -> Certificates.first("pve-root-ca.pem", text))
                        .then(certificate -> Reading.known(certificate.fingerprint())),
                sections.text("now").then(text -> understood(() -> Long.valueOf(text))));
    }

    private static <T> Reading<T> understood(java.util.function.Supplier<T> parser) {
        try {
            return Reading.known(parser.get());
        } catch (IllegalArgumentException e) {
            return new Reading.Unknown<>(String.valueOf(e.getMessage()));
        }
    }
}
