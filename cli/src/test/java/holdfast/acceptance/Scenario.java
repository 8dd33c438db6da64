package holdfast.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

/**
 * The base of every class in {@code holdfast.acceptance.scenario}. Each test method is a scenario. It runs on the cluster
 * of {@code ./verify --against}, and otherwise on the lab's container nodes.
 *
 * <p>A scenario tells {@link #cleanUp} what it will change, and fails if anything else differs afterward. A failed
 * assumption makes it "not run". Its message appears in the result, so it must have no address or secret.
 */
@Tag("containers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
public abstract class Scenario {

    private static @Nullable TestCluster ownersCluster;

    protected TestCluster cluster;
    protected Client client;
    protected CleanUp cleanUp;
    protected Holdfast holdfast;
    protected Guests guests;

    static void runOn(TestCluster cluster) {
        ownersCluster = cluster;
    }

    @BeforeAll
    final void openCluster() throws IOException {
        if (ownersCluster != null) {
            cluster = ownersCluster;
        } else {
            Path parent =
                    Files.createDirectories(Path.of("target", "acceptance").toAbsolutePath());
            cluster = LabCluster.open(
                    new Workspace(Files.createTempDirectory(parent, getClass().getSimpleName())));
        }
        client = new Client(cluster);
        cleanUp = new CleanUp(cluster);
    }

    @BeforeEach
    final void begin(TestInfo test) throws IOException {
        String name = test.getTestMethod().orElseThrow().getName();
        cluster.workspace().log("===== " + name);
        holdfast = new Holdfast(
                cluster, client, Files.createTempDirectory(cluster.workspace().directory(), name + "-"));
        guests = new Guests(cluster, cleanUp);
        if (cleanUp.isPending()) {
            assertThat(cleanUp.finish())
                    .as("differences after the clean-up of the previous scenario")
                    .isEmpty();
        }
        cleanUp.begin();
    }

    @AfterEach
    final void finish() {
        holdfast.close();
        cluster.workspace().log("===== clean-up");
        assertThat(cleanUp.finish()).as("differences after the clean-up").isEmpty();
    }

    @AfterAll
    final void closeCluster() {
        if (ownersCluster == null) {
            cluster.close();
        }
    }
}
