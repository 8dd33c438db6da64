package holdfast.lab.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * One cluster of three nodes for each release, shared by all tests of a JVM. Tests run one after the other and do not
 * close it.
 *
 * <p>Every request restores the state after the first boot, so a test does not have to clean up. If that is not possible,
 * because a test has changed mounts, network interfaces or corosync.conf, or has removed a package, the cluster is
 * replaced.
 */
public final class SharedCluster {

    private static final Map<Release, RealCluster> CLUSTERS = new EnumMap<>(Release.class);
    private static final String SNAPSHOT = script();

    private SharedCluster() {}

    /** Returns the cluster in its freshly installed state. */
    public static synchronized RealCluster fresh(Release release) {
        RealCluster used = CLUSTERS.get(release);
        if (used != null) {
            try {
                run(used, "restore_files");
                run(used, "restore_services");
                return used;
            } catch (RuntimeException e) {
                System.getLogger(SharedCluster.class.getName())
                        .log(
                                System.Logger.Level.INFO,
                                "Replacing the {0} cluster: {1}",
                                release,
                                String.valueOf(e.getMessage()).replace(SNAPSHOT, ""));
                CLUSTERS.remove(release);
                used.close();
            }
        }
        RealCluster started = RealCluster.start(3, release);
        run(started, "save");
        CLUSTERS.put(release, started);
        return started;
    }

    /** Returns the cluster after {@link RealCluster#harden}. */
    public static RealCluster hardened(Release release) {
        RealCluster cluster = fresh(release);
        cluster.harden();
        return cluster;
    }

    private static void run(RealCluster cluster, String call) {
        cluster.onEveryNode(node -> node.sh(SNAPSHOT + call));
    }

    private static String script() {
        try (InputStream in = Objects.requireNonNull(SharedCluster.class.getResourceAsStream("snapshot.sh"))) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
