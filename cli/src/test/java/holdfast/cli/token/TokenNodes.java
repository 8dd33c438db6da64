package holdfast.cli.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Starts embedded clusters on which tokens can be created and used, and runs {@code holdfast token} against them. */
public final class TokenNodes {

    private TokenNodes() {}

    /**
     * An embedded node's pveum and API are Perl programs, so tests that need them are skipped if a Perl module is
     * missing.
     */
    public static void assumePerl() {
        boolean available;
        try {
            Process perl = new ProcessBuilder("perl", "-MJSON::PP", "-MDigest::SHA", "-e", "1")
                    .redirectErrorStream(true)
                    .start();
            perl.getInputStream().readAllBytes();
            available = perl.waitFor() == 0;
        } catch (IOException e) {
            available = false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        assumeTrue(available, "this machine has no perl with JSON::PP and Digest::SHA: embedded nodes have no pveum");
    }

    /** Starts a cluster that rejects requests immediately instead of after three seconds. */
    public static SimulatedCluster start(int size) throws IOException {
        return SimulatedCluster.start(size)
                .share("/etc/holdfast-lab/refusal-delay", "0.05\n")
                .share("/etc/holdfast-lab/lock-patience", "0.2\n");
    }

    /** Runs a subcommand as ops, with sudo. */
    static Invocation token(SimulatedCluster cluster, String... more) {
        List<String> words = new ArrayList<>(List.of("token"));
        words.addAll(List.of(more));
        words.addAll(with(cluster));
        return Program.of(cluster).run(words);
    }

    public static List<String> with(SimulatedCluster cluster) {
        return List.of(
                "-i",
                cluster.inventory().toString(),
                "-F",
                cluster.sshConfig().toString(),
                "-u",
                "ops",
                "-b",
                "--timeout",
                "4");
    }

    /** Asserts the exit code, and returns all output as a single line. */
    public static String output(SimulatedCluster cluster, int code, String... more) {
        Invocation result = token(cluster, more);
        assertThat(result.code()).as(result.out() + result.err()).isEqualTo(code);
        return (result.out() + result.err()).strip().replaceAll("\\s+", " ");
    }

    /** Returns the arguments that create a token with a role that the operators have themselves. */
    public static String[] create(String id, String... more) {
        List<String> words = new ArrayList<>(List.of(
                "create",
                id,
                "--role",
                "PVEVMUser",
                "--path",
                "/pool/production",
                "--owner",
                "ops",
                "--purpose",
                "nightly deploy",
                "--expires",
                "30d"));
        words.addAll(List.of(more));
        return words.toArray(String[]::new);
    }
}
