package holdfast.checks.certificate;

import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Service;
import java.time.Instant;

/** Parts of messages and advice that the certificate checks share. */
final class CertificateText {

    static final Advice REGISTER_ACCOUNT = Advice.onNode(
            "register an ACME account, unless the cluster has one", "pvenode acme account register default MAIL");

    private CertificateText() {}

    /** Returns the date in UTC, such as 2027-01-31. */
    static String day(Instant instant) {
        return instant.toString().substring(0, 10);
    }

    /** Returns the step for a fault that another check explains and repairs. */
    static Advice resolveFirst(String check) {
        return Advice.holdfast("first resolve the result of " + check, "scan --checks " + check);
    }

    /** Without {@code --force}, Proxmox VE refuses the order if the node has any custom certificate. */
    static Advice firstOrder(String instruction) {
        return reloading(instruction, "pvenode config set --acme domains=NAME && pvenode acme cert order --force 1");
    }

    /** Returns a step whose command also reloads pveproxy. */
    static Advice reloading(String instruction, String command) {
        return Advice.onNode(instruction, command).loading(Service.PVEPROXY.reload());
    }
}
