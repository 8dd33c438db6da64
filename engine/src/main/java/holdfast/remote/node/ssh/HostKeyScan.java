package holdfast.remote.node.ssh;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.io.IOException;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A scan for one host key of a server. */
final class HostKeyScan {

    private final Set<String> types;
    private final CompletableFuture<PublicKey> key = new CompletableFuture<>();
    private volatile String offered = "";

    /**
     * Creates a scan.
     *
     * @param types the key types of which the server is to present one
     */
    HostKeyScan(Set<String> types) {
        this.types = Set.copyOf(types);
    }

    Set<String> types() {
        return types;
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

    /** Whether the server advertised its host key algorithms and none is of these types. */
    boolean isAbsent() {
        return !offered.isEmpty()
                && Arrays.stream(offered.split(",", -1)).noneMatch(name -> Algorithms.isKnown(name, types));
    }

    /** The host key algorithms that the server advertised. */
    String offered() {
        return Clean.line(offered, TextSize.VALUE);
    }
}
