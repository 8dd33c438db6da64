package holdfast.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import holdfast.cli.Invocation;
import holdfast.cli.replay.Replay;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.output.report.AccessReport;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Simulated and recorded clusters with users, and helpers that run {@code holdfast access} on them. */
public final class AccessNodes {

    /** A typical cluster: an administrator group, a deploy token, a pool and a former employee. */
    static final String USER_CFG = """
            user:root@pam:1:0::::::
            user:alice@pve:1:0:Alice:Ops:alice@example.com:::
            user:bob@pve:1:0::::::
            user:carol@pve:0:0:::::left in spring:
            user:ci@pve:1:0::::::
            token:ci@pve!deploy:1893456000:1:owner=ops purpose="nightly deploy" created=2026-10-01:
            token:alice@pve!laptop:0:0::

            group:admins:alice@pve:Administrators:
            group:operators:bob@pve,carol@pve::

            pool:web::100,101:local:

            role:Backup:VM.Backup,Datastore.AllocateSpace:

            acl:1:/:@admins:Administrator:
            acl:1:/pool/web:@operators:PVEVMUser:
            acl:1:/storage:bob@pve:Backup:
            acl:1:/vms:ci@pve:PVEVMAdmin:
            acl:0:/vms/100:ci@pve!deploy:PVEVMAdmin:
            acl:1:/vms/200:@operators:NoAccess:
            """;

    private AccessNodes() {}

    /** Gives every node this {@code user.cfg}, and the package version that determines how it is parsed. */
    static SimulatedCluster with(SimulatedCluster cluster, String users) {
        for (SimulatedNode node : cluster.nodes()) {
            node.file("/bin/dpkg-query", "#!/bin/sh\necho libpve-access-control 8.2.3 installed\n")
                    .file("/etc/pve/user.cfg", users)
                    .file("/etc/pve/storage.cfg", "dir: local\n\tpath /var/lib/vz\n\nzfspool: tank\n\tpool tank\n");
        }
        return cluster;
    }

    /** A recorded cluster with this {@code user.cfg}, two storages and six guests. */
    static Replay recorded(Path directory, String users) {
        String guests = Stream.of(100, 101, 102, 200, 201, 202)
                .map(id ->
                        "\"%d\": { \"node\": \"pve%d\", \"type\": \"qemu\", \"version\": 1 }".formatted(id, id / 100))
                .collect(Collectors.joining(",\n"));
        return with(Replay.of(Replay.PVE8, directory), users)
                .section("access.files", "storages", "local\ntank")
                .section("access.files", "guests", "{\"version\": 3, \"ids\": {\n%s}}".formatted(guests));
    }

    static Replay with(Replay cluster, String users) {
        return cluster.section("access.files", "users", users);
    }

    static Invocation access(Replay cluster, String... more) {
        return cluster.run(Stream.concat(Stream.of("access"), Stream.of(more)).toArray(String[]::new));
    }

    public static Invocation access(SimulatedCluster cluster, String... more) {
        List<String> words = new ArrayList<>(List.of("access"));
        words.addAll(List.of(more));
        words.addAll(List.of(
                "-i", cluster.inventory().toString(), "-F", cluster.sshConfig().toString(), "--timeout", "2"));
        return Invocation.of(words.toArray(String[]::new));
    }

    /** Returns the JSON output after validating it against its schema. */
    public static JsonNode json(Invocation run) {
        try (InputStream schema =
                Objects.requireNonNull(AccessReport.class.getResourceAsStream(AccessReport.SCHEMA_RESOURCE))) {
            assertThat(SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                            .getSchema(schema)
                            .validate(run.out(), InputFormat.JSON))
                    .isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return run.json();
    }
}
