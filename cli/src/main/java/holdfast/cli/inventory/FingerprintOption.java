package holdfast.cli.inventory;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import holdfast.remote.node.HostKey;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The host keys that the user has confirmed on the command line. */
public final class FingerprintOption {

    @Option(
            names = "--fingerprint",
            paramLabel = "SHA256:HASH",
            description = "Accept a host key with this fingerprint, even if another one is known (repeatable)")
    @NotRepeated
    private List<String> fingerprints = new ArrayList<>();

    public void validate() {
        for (String fingerprint : fingerprints) {
            if (!fingerprint.matches("SHA256:[A-Za-z0-9+/]{43}")) {
                throw new UsageError(
                        "--fingerprint: '%s' is not a fingerprint; use the word that starts with SHA256: in the output of this command on the node: ssh-keygen -lf /etc/ssh/ssh_host_rsa_key.pub"
                                .formatted(Clean.line(fingerprint, TextSize.NAME)));
            }
        }
    }

    public boolean isGiven() {
        return !fingerprints.isEmpty();
    }

    boolean confirms(HostKey key) {
        return fingerprints.contains(key.fingerprint());
    }
}
