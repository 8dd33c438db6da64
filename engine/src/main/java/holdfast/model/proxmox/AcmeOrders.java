package holdfast.model.proxmox;

import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The orders of a node's ACME certificate.
 *
 * @param last the last order or renewal; empty if Proxmox VE has no record of one
 * @param missing the configured ACME plugins and account that do not exist
 */
public record AcmeOrders(Optional<Order> last, List<String> missing) {

    /**
     * A task that orders a certificate.
     *
     * @param started its start time
     * @param id its UPID, for {@code pvenode task log}
     * @param ended its status: {@code OK} or the error; empty while it runs
     */
    public record Order(Instant started, String id, String ended) {

        /** Whether the task ended with an error (pve-common, PVE::UPID). */
        public boolean failed() {
            return !ended.isEmpty() && !ended.matches("OK|WARNINGS: \\d+");
        }
    }

    /** Empty where no ACME service is set up. */
    public static final Probe<Optional<AcmeOrders>> PROBE = Certificates.probe(
            output -> output.ok() ? of(Sections.parse(output.stdout())) : Reading.unknown("%s", output.errorMessage()));

    private static Reading<Optional<AcmeOrders>> of(Sections sections) {
        Optional<Sections.Section> acme = sections.section("acme");
        // The last section shows that the output is complete.
        if (acme.isEmpty() || sections.section("pveproxy-ssl.key").isEmpty()) {
            return Reading.unknown("the certificate data is incomplete");
        }
        if (!acme.get().ok()) {
            return Reading.known(Optional.empty());
        }
        return sections.text("order")
                .then(order -> sections.text("missing")
                        .map(missing -> Optional.of(new AcmeOrders(
                                order(order.lines().toList()), missing.lines().toList()))));
    }

    private static Optional<Order> order(List<String> lines) {
        return lines.size() < 2
                ? Optional.empty()
                : Optional.of(new Order(
                        Instant.ofEpochSecond(Long.parseLong(lines.get(0))),
                        lines.get(1),
                        lines.size() > 2 ? lines.get(2) : ""));
    }
}
