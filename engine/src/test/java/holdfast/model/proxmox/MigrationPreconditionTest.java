package holdfast.model.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.MigrationPrecondition.Disk;
import holdfast.remote.probe.ScriptFile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The results were recorded on Proxmox VE 9.1. */
class MigrationPreconditionTest {

    private static final String RECORDED = ScriptFile.beside(MigrationPreconditionTest.class, "preconditions.json");

    private static JsonNode json(String text, String name) {
        return JsonMapper.builder().build().readTree(text).path(name);
    }

    private static MigrationPrecondition of(String name) {
        return MigrationPrecondition.of(json(RECORDED, name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"shared", "cloudinit"})
    void vmWithoutLocalDataHasNoObstacle(String name) {
        assertThat(of(name)).isEqualTo(new MigrationPrecondition(Optional.empty(), Map.of(), List.of()));
    }

    @ParameterizedTest
    @CsvSource({"cdrom, with cdrom", "ivshmem, with ivshmem", "mapping, with usb0", "content, unrecognized"})
    void localResourceOrUnrecognizedResultIsObstacle(String name, String text) {
        assertThat(of(name).obstacle()).get().asString().contains(text);
    }

    @Test
    void onlyMembersWithCauseAreExcluded() {
        assertThat(of("mapping").lacking()).isEqualTo(Map.of("pve3", "the mapping for usb0"));
        assertThat(MigrationPrecondition.of(
                                json(RECORDED.replace("unavailable-resources", "blocking-ha-resources"), "mapping"))
                        .lacking())
                .isEmpty();
    }

    @Test
    void unusedDiskGetsItsSizeFromStorage() {
        Map<String, JsonNode> volumes = new HashMap<>();
        json(RECORDED, "content")
                .forEach(volume -> volumes.put(volume.path("volid").asString(), volume));
        assertThat(of("unused").sized(volumes).disks())
                .containsExactly(new Disk("local:133/vm-133-disk-5.raw", 64 << 20, 4096, true));
        assertThat(of("unused").sized(Map.of()).obstacle()).get().asString().contains("no size");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "size":1048576, | "referenced_in_snapshot":{"before":1},
            local:137/      | local:9000/base-9000-disk-0.qcow2/137/
            """)
    void diskWithSnapshotOrBaseCannotBeCopied(String recorded, String changed) {
        assertThat(MigrationPrecondition.of(json(RECORDED.replace(recorded, changed), "local"))
                        .disks())
                .singleElement()
                .matches(disk -> !disk.copyable());
    }

    @Test
    void inactiveVolumeOnLvmHasOnlyAnApproximateSize() {
        JsonNode volume = JsonMapper.shared().readTree("{\"approximate-size\": 4096}");

        assertThat(of("unused")
                        .sized(Map.of("local:133/vm-133-disk-5.raw", volume))
                        .disks())
                .extracting(Disk::bytes)
                .containsExactly(4096L);
    }

    @Test
    void containerNeedsTheVersionThatKeepsItsIdentity() {
        JsonNode result = JsonMapper.shared().readTree("""
                {"not-allowed-nodes": {"pve2": {"guest-identity-unsupported": {"required-version": "9.2.33", "version": "9.2.20"}}}}""");
        assertThat(MigrationPrecondition.ofContainer(result).lacking())
                .isEqualTo(Map.of("pve2", "Proxmox VE 9.2.33 or later"));
        assertThat(MigrationPrecondition.ofContainer(result.path("missing")).obstacle())
                .isPresent();
    }
}
