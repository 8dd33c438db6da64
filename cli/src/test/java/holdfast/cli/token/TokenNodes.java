package holdfast.cli.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.embedded.PracticeCluster;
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
        boolean there;
        try {
            Process perl = new ProcessBuilder("perl", "-MJSON::PP", "-MDigest::SHA", "-e", "1")
                    .redirectErrorStream(true)
                    .start();
            perl.getInputStream().readAllBytes();
            there = perl.waitFor() == 0;
        } catch (IOException e) {
            there = false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        assumeTrue(there, "this machine has no perl with JSON::PP and Digest::SHA: embedded nodes have no pveum");
    }

    /** Starts a cluster that rejects requests immediately instead of after three seconds. */
    public static PracticeCluster start(int size) throws IOException {
        return PracticeCluster.start(size)
                .share("/etc/holdfast-lab/refusal-delay", "0.05\n")
                .share("/etc/holdfast-lab/lock-patience", "0.2\n");
    }

    /** Runs a subcommand as ops, with sudo. */
    static Invocation token(PracticeCluster cluster, String... more) {
        List<String> words = new ArrayList<>(List.of("token"));
        words.addAll(List.of(more));
        words.addAll(with(cluster));
        return Program.of(cluster).run(words);
    }

    public static List<String> with(PracticeCluster cluster) {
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
    public static String says(PracticeCluster cluster, int code, String... more) {
        Invocation said = token(cluster, more);
        assertThat(said.code()).as(said.out() + said.err()).isEqualTo(code);
        return (said.out() + said.err()).strip().replaceAll("\\s+", " ");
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
