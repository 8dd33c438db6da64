package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cluster is still the approved one after Proxmox VE has renewed its CA. */
@Tag("exhaustive")
final class RenewedCaScenarioTest extends Scenario {

    private static final String CERTIFICATE = "/etc/pve/pve-root-ca.pem";
    private static final String CHECKS = "--checks=config.drift,access.approved-list";

    /** Earlier releases created the certificate without a key usage. */
    private static final String REMOVE_KEY_USAGE = """
            old=$(openssl x509 -x509toreq -in %1$s -key %2$s | openssl req -x509 -in /dev/stdin -key %2$s -days 3000) &&
                echo "$old" >%1$s""".formatted(CERTIFICATE, "/etc/pve/priv/pve-root-ca.key");

    private String drift(int code, List<String> scan) {
        return holdfast.expect(
                        code,
                        Stream.concat(scan.stream(), Stream.of("--since=approved", "--fail-on-drift"))
                                .toArray(String[]::new))
                .out();
    }

    private String fingerprint() {
        return cluster.first()
                .sh("openssl x509 -noout -fingerprint -sha256 -in %s | cut -d= -f2".formatted(CERTIFICATE))
                .strip();
    }

    @Test
    void renewedCaIsNoDriftAndKeepsItsAccessList() {
        Node node = cluster.first();
        assumeTrue(
                node.succeeds("perl -MPVE::Cluster::Setup -e 'exit !PVE::Cluster::Setup->can(q(renew_pveca_cert))'"),
                "this release does not renew its CA");
        cleanUp.restore(node, "", CERTIFICATE);
        cleanUp.restoreAccess();
        node.sh(REMOVE_KEY_USAGE);
        String approved = fingerprint();
        holdfast.usePolicy(holdfast.expect(0, "access", "export")
                .out()
                .replaceFirst("(?m)cluster: .*", "cluster: '%s'".formatted(approved)));
        String baseline = holdfast.files().directory().resolve("baseline.yml").toString();
        List<String> withHistory = List.of("scan", CHECKS);
        List<String> withFile = List.of("scan", CHECKS, "--baseline=" + baseline, "--store=none");
        holdfast.expect(0, "scan", CHECKS, "--propose-baseline=" + baseline);
        Invocation approval = holdfast.runOffline("approve", "last", "--why", "acceptance");
        assertThat(approval.code()).as(approval.err()).isZero();

        node.sh("pvecm updatecerts --silent");
        assertThat(fingerprint()).isNotEqualTo(approved);
        drift(0, withHistory);
        drift(0, withFile);
        holdfast.expect(0, "access", "diff");

        node.sh("pveum user add acceptance-unlisted@pve");
        assertThat(drift(1, withHistory)).contains("newly failing  access.approved-list");
        assertThat(drift(1, withFile)).contains("newly failing  access.approved-list");
    }
}
