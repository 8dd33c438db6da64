package holdfast.remote.node.ssh;

import holdfast.base.text.Clean;
import java.io.IOException;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** A scan for one host key of a server. */
final class HostKeyScan {

    private final String type;
    private final CompletableFuture<PublicKey> key = new CompletableFuture<>();
    private volatile String offered = "";

    /**
     * Creates a scan.
     *
     * @param type the requested key type
     */
    HostKeyScan(String type) {
        this.type = type;
    }

    String type() {
        return type;
    }

    /** Completes with the key once the server has demonstrated possession of it. */
    CompletableFuture<PublicKey> key() {
        return key;
    }

    void seen(PublicKey presented) {
        key.complete(presented);
    }

    void offers(String algorithms) {
        offered = algorithms;
    }

    void lost(String reason) {
        key.completeExceptionally(new IOException(reason));
    }

    /** Whether the server advertised its host key algorithms and none is of this type. */
    boolean isAbsent() {
        return !offered.isEmpty()
                && Arrays.stream(offered.split(",", -1))
                        .noneMatch(name -> (name.startsWith("rsa-sha2-") && !name.contains("-cert-") ? "ssh-rsa" : name)
                                .equals(type));
    }

    /** The host key algorithms that the server advertised. */
    String offered() {
        return Clean.line(offered, 300);
    }
}
