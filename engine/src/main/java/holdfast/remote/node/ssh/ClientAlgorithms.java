package holdfast.remote.node.ssh;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.sshd.common.NamedResource;

/** Compares a server's algorithms with those that holdfast proposes by default. */
public final class ClientAlgorithms {

    private ClientAlgorithms() {}

    /**
     * Returns the keywords of sshd, in lower case, whose lists have no algorithm in common with holdfast's.
     *
     * @param server returns the list of a keyword
     */
    public static List<String> withoutMatch(Function<String, List<String>> server) {
        List<String> keywords = new ArrayList<>();
        if (common(Algorithms.KEX, server.apply("kexalgorithms")).isEmpty()) {
            keywords.add("kexalgorithms");
        }
        List<String> ciphers = common(Algorithms.CIPHERS, server.apply("ciphers"));
        if (ciphers.isEmpty()) {
            keywords.add("ciphers");
        }
        // The other ciphers authenticate their data themselves.
        boolean needsMac = !ciphers.isEmpty() && ciphers.getFirst().endsWith("-ctr");
        if (needsMac && common(Algorithms.MACS, server.apply("macs")).isEmpty()) {
            keywords.add("macs");
        }
        return keywords;
    }

    private static List<String> common(List<? extends NamedResource> own, List<String> offered) {
        return own.stream()
                .map(NamedResource::getName)
                .filter(offered::contains)
                .toList();
    }
}
