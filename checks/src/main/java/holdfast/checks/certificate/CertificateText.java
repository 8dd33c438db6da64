package holdfast.checks.certificate;

import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Service;
import java.time.Instant;

/** Parts of messages and advice that the certificate checks share. */
final class CertificateText {

    private CertificateText() {}

    /** Returns the date in UTC, such as 2027-01-31. */
    static String day(Instant instant) {
        return instant.toString().substring(0, 10);
    }

    /** Returns a step whose command also reloads pveproxy. */
    static Advice reloading(String instruction, String command) {
        return Advice.onNode(instruction, command).loading(Service.PVEPROXY.reload());
    }
}
