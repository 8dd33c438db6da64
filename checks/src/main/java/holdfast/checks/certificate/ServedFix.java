package holdfast.checks.certificate;

import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.Optional;

/** The fixes of {@link Served}. */
final class ServedFix {

    private static final Remedy.Steps RELOAD = Remedy.steps(ApiEndpoint.RELOAD).settlingWithin(ApiEndpoint.SETTLE);

    private ServedFix() {}

    /** A fix after which this check still fails would be rolled back, together with that of certificate.expiry. */
    static Remedy repair(Served.Facts facts, Policy policy) {
        Remedy repair = facts.disk().repairServed();
        boolean isListening = facts.endpoint().foreign().isEmpty();
        if (repair instanceof Remedy.Refused || (isListening && !policy.get(PolicyKeys.CERTIFICATES_REQUIRE_TRUSTED))) {
            return repair;
        }
        return Remedy.refused(
                isListening
                        ? "the policy does not accept a certificate from the cluster CA"
                        : "pveproxy is not listening on its port",
                Advice.holdfast(
                        "repair the node certificate first", "fix --checks certificate.expiry,pveproxy.listening"));
    }

    /** No undo can bring back the certificate that pveproxy has in memory. */
    static Remedy reload(Served.Facts facts, Policy policy) {
        if (facts.files()
                .isServedFileExpired(policy.get(PolicyKeys.CERTIFICATES_CA_FILE).authorities(), facts.now())) {
            return Remedy.refused(
                    "reloading pveproxy would load an expired certificate",
                    CertificateText.resolveFirst("certificate.expiry"));
        }
        Optional<String> unread = facts.disk().keys().served().unread();
        if (unread.isPresent()) {
            return Remedy.refused(unread.get(), "scan again");
        }
        return RELOAD.noting("undo cannot restore the certificate that pveproxy has loaded now");
    }
}
