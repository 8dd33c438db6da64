package holdfast.cli.scan;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.container.RealCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Scans a cluster of real containers as one of their users would. */
record RealScan(RealCluster cluster, Path directory) {

    /** Runs {@code holdfast scan --format json} as {@code user}, with more arguments. */
    Invocation as(String user, String... more) {
        return under("", user, more);
    }

    /**
     * Like {@link #as}, for nodes on which nothing hangs. The stand-in for pmxcfs serves one request at a time, and gets
     * little CPU time while the probes of three nodes compete with other tests. So the nodes are read one by one.
     */
    Invocation withoutTimeouts(String user) {
        return as(user, "-v", "--forks", "1", "--time-factor", "10");
    }

    /** Like {@link #as}, with additional policy rules. */
    Invocation under(String rules, String user, String... more) {
        try {
            Path inventory = Files.writeString(directory.resolve(user + ".yml"), cluster.inventory(user));
            Path config = Files.writeString(
                    directory.resolve("ssh_config"),
                    "Host *\n  UserKnownHostsFile %s\n  IdentityAgent none\n".formatted(cluster.knownHosts()));
            // Clock measurements are imprecise under load; skew detection is tested elsewhere.
            Path policy = Files.writeString(
                    directory.resolve("policy.yml"),
                    "time: { max_skew_ms: 20000 }\nhost: { root_users: [carl, noisy] }\n" + rules);
            List<String> words = new ArrayList<>(List.of(
                    "scan",
                    "-i",
                    inventory.toString(),
                    "-F",
                    config.toString(),
                    "--policy",
                    policy.toString(),
                    "--format",
                    "json"));
            words.addAll(List.of(more));
            // Probes have limits of a few seconds, which a node can exceed while other tests use all cores.
            if (!words.contains("--time-factor")) words.addAll(List.of("--time-factor", "3"));
            return Program.in(directory.resolve("state")).run(words);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
