package holdfast.model.quorum;

import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.GuestStarts;
import holdfast.model.proxmox.MemberLoad;
import holdfast.model.proxmox.MigrationPrecondition;
import holdfast.model.quorum.QuorumDecision.Decision;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Reading;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whether guests could run on other members, based on what the members report. */
final class HeadroomTest {
    private final Map<String, GuestStarts> starts = new HashMap<>();

    private static final String NFS = "scsi0: nas:1/disk.qcow2\n";

    private final Map<String, String> files = new LinkedHashMap<>();
    private final Map<String, Reading<MemberLoad>> others = new LinkedHashMap<>();
    private final Map<String, String> excluded = new LinkedHashMap<>();

    private Optional<Migration> migration = Optional.empty();
    private String model = "GenuineIntel 6 85";
    private String flags = "sse2 avx2 pti";
    private String paths = "";
    private String options = "";

    /** Returns the obstacles as a maintenance states them, or as a quorum report does. */
    private Map<String, String> obstacles(Headroom headroom) {
        Map<String, String> texts = new HashMap<>();
        headroom.stranded()
                .forEach((guest, obstacle) ->
                        texts.put(guest, migration.isPresent() ? obstacle.text() : obstacle.summary()));
        return texts;
    }

    @BeforeEach
    void setUpSharedAndLocalStorage() {
        for (String file : new String[] {"resources", "groups", "rules", "replication", "synced"}) {
            files.put(file, "");
        }
        files.put("mappings", "gpu pve3\n");
        files.put(
                "storages",
                "nfs: nas\n\nlvmthin: local-lvm\n\nzfspool: tank\n\nlvm: san\n\tshared 1\n\tnodes pve2,pve3\n");
    }

    /**
     * Returns a member's load.
     *
     * @param guests pairs of name and configuration
     */
    private Reading<MemberLoad> load(long freeMib, String interfaces, String... guests) {
        StringBuilder output = new StringBuilder(section("ceph-running", "")
                + section("ceph", "")
                + section("memory", "MemAvailable: %d kB\n".formatted(freeMib * 1024))
                + section("interfaces", interfaces.replace(' ', '\n'))
                + section("watchdog", "open\n"));
        files.forEach((name, text) -> output.append(text.isEmpty() ? absent(name) : section(name, text)));
        for (int i = 0; i < guests.length; i += 2) {
            output.append(section("guest " + guests[i], guests[i + 1]));
        }
        return MemberLoad.WITH_MIGRATION.read(new FakeSource()
                .outputs("cluster.member-load", output + finished())
                .outputs(
                        "cluster.guest-needs",
                        section("model", model)
                                + section("flags", flags)
                                + section("paths", paths)
                                + section("guests", options)
                                + finished()));
    }

    private void other(String name, long freeMib, String... guests) {
        others.put(name, load(freeMib, "eno1 vmbr0", guests));
    }

    private Headroom without(String... guests) {
        return Headroom.of(Map.of("pve2", load(0, "vmbr0", guests)), others, excluded, migration, starts);
    }

    @Test
    void memberWithoutGuestsIsGo() {
        assertThat(without().decision()).isEqualTo(Decision.GO);
        assertThat(without().reasons()).isEmpty();
    }

    @Test
    void guestsThatFitAreGoWithMemoryTotals() {
        other("pve1", 8192);
        other("pve3", 4096);
        Headroom fits =
                without("vm:1", "memory: 4096\n" + NFS, "vm:2", "memory: 8192\nnet0: virtio=x,bridge=vmbr0\n" + NFS);
        assertThat(fits.decision()).isEqualTo(Decision.GO);
        assertThat(fits.reasons())
                .containsExactly("2 guests on pve2 need 12 GiB, and the other members have 12 GiB free");
    }

    @Test
    void guestsAreSpreadOverMembersWithMostFreeMemory() {
        other("pve1", 8192);
        other("pve3", 6144);
        String guest = "memory: 3072\n" + NFS;
        assertThat(without("vm:1", guest, "vm:2", guest, "vm:3", guest).targets())
                .isEqualTo(Map.of("vm:1", "pve1", "vm:2", "pve3", "vm:3", "pve1"));
    }

    @Test
    void guestsArePackedIfSpreadingWouldStrandOne() {
        other("pve1", 6144);
        other("pve3", 4096);
        String small = "memory: 3072\n" + NFS;
        Headroom packed = without("vm:1", "memory: 4096\n" + NFS, "vm:2", small, "vm:3", small);
        assertThat(packed.decision()).isEqualTo(Decision.GO);
        assertThat(packed.targets()).isEqualTo(Map.of("vm:1", "pve3", "vm:2", "pve1", "vm:3", "pve1"));
    }

    @Test
    void fragmentedMemoryCannotHostLargeGuest() {
        other("pve1", 8192);
        other("pve3", 8192);
        Headroom tight = without("vm:1", "memory: 12288\nballoon: 2048\n" + NFS, "vm:2", "memory: 2048\n" + NFS);
        assertThat(tight.decision()).isEqualTo(Decision.NO_GO);
        assertThat(tight.stranded()).containsOnlyKeys("vm:1");
        assertThat(tight.reasons())
                .containsExactly(
                        "2 guests on pve2 need 14 GiB, and the other members have 16 GiB free: not enough memory for vm:1",
                        "with ballooning, the guests need at least 4.0 GiB");
    }

    @Test
    void localDisksBridgesAndDevicesPinGuests() {
        other("pve1", 65536);
        other("pve3", 65536);
        Headroom bound = without(
                "vm:1", "scsi0: local-lvm:vm-1-disk-0\n",
                "vm:2", "net0: virtio=x,bridge=vmbr9\n" + NFS,
                "vm:3", "hostpci0: 0000:01:00.0\n" + NFS,
                "vm:4", "hostpci0: mapping=gpu\nscsi0: san:vm-4-disk-0\n",
                "vm:5", "hostpci0: mapping=tpu\n" + NFS);
        assertThat(obstacles(bound))
                .containsOnly(
                        Map.entry("vm:1", "the disks in local-lvm"),
                        Map.entry("vm:2", "the bridge vmbr9"),
                        Map.entry("vm:3", "the device hostpci0"),
                        Map.entry("vm:5", "the mapping tpu"));
        assertThat(bound.reasons()).contains("no other member has the bridge vmbr9 for vm:2");
    }

    @Test
    void replicaMakesDiskAvailableOnTarget() {
        files.put("replication", "local: 1-0\n\ttarget pve3\n\nlocal: 2-0\n\ttarget pve3\n\tdisable\n");
        other("pve1", 8192);
        other("pve3", 8192);
        files.put("synced", "1 pve3\n2 pve3\n");
        String local = "scsi0: tank:vm-1-disk-0\n";
        assertThat(without("vm:1", local, "vm:2", local).stranded()).containsOnlyKeys("vm:2");
    }

    @Test
    void restrictedHaGroupsAndStrictRulesAreHonored() {
        files.put("resources", "vm: 1\n\tgroup two\n\nvm: 2\n\tgroup soft\n");
        files.put("groups", "group: two\n\tnodes pve2:2\n\trestricted 1\n\ngroup: soft\n\tnodes pve2\n");
        files.put("rules", """
                node-affinity: a
                	nodes pve2
                	resources vm:3
                	strict 1

                node-affinity: b
                	nodes pve2
                	resources vm:4

                node-affinity: c
                	disable
                	nodes pve2
                	resources vm:5
                	strict 1

                resource-affinity: apart
                	affinity negative
                	resources vm:6,vm:7

                resource-affinity: together
                	affinity positive
                	resources vm:8,vm:9
                """);
        other("pve1", 8192, "vm:7", NFS, "vm:9", NFS);
        Headroom ruled =
                without("vm:1", NFS, "vm:2", NFS, "vm:3", NFS, "vm:4", NFS, "vm:5", NFS, "vm:6", NFS, "vm:8", NFS);
        assertThat(obstacles(ruled))
                .containsOnlyKeys("vm:1", "vm:3", "vm:6")
                .containsEntry("vm:6", "a placement that the HA rules allow (apart)");
        other("pve3", 8192);
        assertThat(without("vm:6", NFS).decision()).isEqualTo(Decision.GO);
    }

    @Test
    void unreachableMemberMayHaveCapacity() {
        other("pve1", 1024);
        others.put("pve3", Reading.unknown("no route"));
        assertThat(without("vm:1", "memory: 4096\n" + NFS).decision()).isEqualTo(Decision.CANNOT_TELL);
        assertThat(without("vm:1", "memory: 512\n" + NFS).decision()).isEqualTo(Decision.GO);
    }

    @Test
    void unknownGuestsAreNotTreatedAsNone() {
        other("pve1", 1024);
        assertThat(Headroom.of(Map.of("pve2", Reading.unknown("no route")), others, excluded, migration, starts)
                        .reasons())
                .containsExactly(
                        "could not determine whether the guests on pve2 can run elsewhere: pve2 did not report its running guests");
        // /etc/pve hung after the other sections were printed.
        Reading<MemberLoad> half = MemberLoad.PROBE.read(new FakeSource()
                .gives(
                        "cluster.member-load",
                        new Output(
                                124,
                                section("ceph-running", "osd.1\n")
                                        + section("ceph", "osd.1\n")
                                        + section("memory", "")
                                        + section("interfaces", "vmbr0\n")
                                        + section("watchdog", ""),
                                "")));
        assertThat(half.then(load -> Reading.known(load.cephRunning())))
                .isEqualTo(Reading.known(java.util.Set.of("osd.1")));
        assertThat(Headroom.of(Map.of("pve2", half), others, excluded, migration, starts)
                        .decision())
                .isEqualTo(Decision.CANNOT_TELL);
    }

    @Test
    void zfsCacheAboveMinimumCountsAsFree() {
        Reading<MemberLoad> load = MemberLoad.PROBE.read(new FakeSource()
                .outputs(
                        "cluster.member-load",
                        section("ceph-running", "")
                                + section("ceph", "")
                                + section(
                                        "memory",
                                        "MemAvailable:   1024 kB\nc_min                           4    1000\nsize                            4    5000\n")
                                + section("interfaces", "")
                                + section("watchdog", "")));
        assertThat(load.then(MemberLoad::memory)).isEqualTo(Reading.known(1024L * 1024 + 4000));
    }

    @Test
    void replicationJobWithoutRecentSuccessIsNoReplica() {
        files.put("replication", "local: 1-0\n\ttarget pve3\n");
        files.put("synced", "1 pve1\n11 pve3\n");
        other("pve3", 8192);
        Headroom never = without("vm:1", "scsi0: tank:vm-1-disk-0\n");
        assertThat(never.reasons()).containsExactly("no other member has an up-to-date replica for vm:1");
        assertThat(never.next().getFirst()).endsWith("pvesr status");
    }

    @Test
    void onlyZfsDisksWithoutReplicateOffAreReplicated() {
        files.put("replication", "local: 1-0\n\ttarget pve3\n");
        files.put("synced", "1 pve3\n");
        other("pve3", 8192);
        for (String second :
                new String[] {"local-lvm:vm-1-disk-1", "local:1/a.raw,replicate=0", "tank:vm-1-disk-1,replicate=0"}) {
            assertThat(without("vm:1", "scsi0: tank:vm-1-disk-0\nscsi1: " + second + "\n")
                            .decision())
                    .as(second)
                    .isEqualTo(Decision.NO_GO);
        }
    }

    @Test
    void localIsoImageMustBeEjected() {
        other("pve3", 8192);
        Headroom iso = without("vm:1", "ide2: local:iso/debian.iso,media=cdrom\n" + NFS);
        assertThat(iso.reasons()).containsExactly("no other member has the ISO image in local for vm:1");
        assertThat(iso.next().getFirst()).endsWith("qm set '1' --ide2 none,media=cdrom");
        assertThat(without("vm:1", "ide2: nas:iso/debian.iso,media=cdrom\nide3: none,media=cdrom\n")
                        .decision())
                .isEqualTo(Decision.GO);
    }

    @Test
    void excludedMemberTakesNoGuests() {
        other("pve3", 8192);
        excluded.put("pve3", "in HA maintenance mode");
        assertThat(without("vm:1", NFS).decision()).isEqualTo(Decision.NO_GO);
        other("pve1", 256);
        assertThat(without("vm:1", NFS).reasons()).contains("pve3 cannot accept guests: it is in HA maintenance mode");
        other("pve1", 8192);
        assertThat(without("vm:1", NFS).decision()).isEqualTo(Decision.GO);
    }

    @Test
    void hostCpuNeedsSameProcessorButNotSameKernel() {
        options = "vm:1 cpu host\n";
        other("pve1", 8192);
        flags = "avx2 sse2 user_shstk";
        assertThat(without("vm:1", NFS).decision()).isEqualTo(Decision.GO);
        flags = "sse2 avx2 avx512f";
        assertThat(without("vm:1", NFS, "vm:2", NFS).reasons())
                .containsExactly("no other member has the same CPU (cpu: host) for vm:1");
        flags = "sse2 avx2";
        model = "AuthenticAMD 25 1";
        assertThat(without("vm:1", NFS).stranded()).containsOnlyKeys("vm:1");
        model = "";
        other("pve1", 8192);
        assertThat(without("vm:1", NFS).stranded()).containsOnlyKeys("vm:1");
    }

    @Test
    void containerNeedsItsMountsOnTarget() {
        options = "ct:1 mount /dev/net/tun\nct:2 mount /mnt/nas/media\nct:3 mount /srv/data\n";
        paths = "/dev/net/tun /dev\n/mnt/nas/media /\n";
        other("pve1", 8192);
        paths = "/dev/net/tun /dev\n/mnt/nas/media /mnt/nas\n/srv/data /\n";
        assertThat(obstacles(without("ct:1", "", "ct:2", "", "ct:3", "")))
                .isEqualTo(Map.of("ct:2", "the mount /mnt/nas/media", "ct:3", "the mount /srv/data"));
    }

    @Test
    void guestInheritsRulesOfResourcesThatItMustRunWith() {
        files.put("rules", """
                node-affinity: home
                	nodes pve2
                	resources vm:3
                	strict 1

                resource-affinity: second
                	affinity positive
                	resources vm:2,vm:3

                resource-affinity: first
                	affinity positive
                	resources vm:1,vm:2

                resource-affinity: pair
                	affinity positive
                	resources vm:4,vm:5

                resource-affinity: apart
                	affinity negative
                	resources vm:5,vm:6
                """);
        other("pve1", 8192, "vm:6", NFS);
        assertThat(without("vm:1", NFS, "vm:4", NFS, "vm:7", NFS).stranded()).containsOnlyKeys("vm:1", "vm:4");
    }

    /** Prepares a migration in which each member has 100 GiB to spare in each storage. */
    private void migrate(boolean copiesDisks, Map<String, MigrationPrecondition> preconditions) {
        Map<String, Long> storages = Map.of("nas", 0L, "local-lvm", 100L << 30, "tank", 100L << 30);
        migration = Optional.of(
                new Migration(preconditions, Map.of("pve1", storages, "pve3", storages), copiesDisks, Set.of()));
    }

    private static MigrationPrecondition disk(String volume, long gibibytes, boolean copyable) {
        return new MigrationPrecondition(
                Optional.empty(),
                Map.of(),
                List.of(new MigrationPrecondition.Disk(volume, gibibytes << 30, 0, copyable)));
    }

    @Test
    void everyMemberThatHaMayChooseMustTakeGuest() {
        files.put("resources", "vm: 1\n");
        other("pve1", 1024);
        other("pve3", 65536);
        String large = "memory: 8192\n" + NFS;
        assertThat(without("vm:1", large).decision()).isEqualTo(Decision.GO);
        migrate(false, Map.of());
        assertThat(without("vm:1", large, "vm:2", large).stranded())
                .isEqualTo(Map.of("vm:1", new MoveObstacle.HaChoice("pve1", GuestNeed.MEMORY)));

        for (String rule : List.of("nodes pve3", "nodes pve1:1,pve2:9,pve3:2", "nodes pve1\n\taffinity negative")) {
            files.put("rules", "node-affinity: a\n\tresources vm:1\n\t" + rule + "\n");
            other("pve1", 1024);
            assertThat(without("vm:1", large).targets()).as(rule).containsEntry("vm:1", "pve3");
        }
        files.put("rules", "node-affinity: a\n\tresources vm:1\n\tnodes pve2\n");
        other("pve1", 1024);
        assertThat(without("vm:1", large).stranded()).containsOnlyKeys("vm:1");
    }

    @Test
    void haGuestsAddUpOnMemberWithFewestGuests() {
        files.put("resources", "vm: 1\n\nvm: 2\n");
        migrate(false, Map.of());
        String guest = "memory: 8192\n" + NFS;
        other("pve1", 10240);
        other("pve3", 65536, "vm:7", NFS, "vm:8", NFS, "vm:9", NFS);
        assertThat(without("vm:1", guest, "vm:2", guest).stranded()).containsOnlyKeys("vm:2");

        // Older versions count only the guests that HA manages.
        files.put("resources", "vm: 1\n\nvm: 2\n\nvm: 9\n\nvm: 8\n");
        other("pve1", 10240, "vm:3", NFS, "vm:4", NFS, "vm:5", NFS, "vm:6", NFS, "vm:7", NFS);
        other("pve3", 65536, "vm:8", NFS, "vm:9", NFS);
        assertThat(without("vm:1", guest, "vm:2", guest).stranded()).containsOnlyKeys("vm:2");
    }

    @Test
    void preconditionAddsObstaclesAndRemovesNone() {
        other("pve1", 8192);
        MigrationPrecondition none = new MigrationPrecondition(Optional.empty(), Map.of(), List.of());
        migrate(
                false,
                Map.of(
                        "vm:1",
                        MigrationPrecondition.failed("no such VM"),
                        "vm:2",
                        new MigrationPrecondition(Optional.empty(), Map.of("pve1", "the storage x"), List.of()),
                        "vm:3",
                        disk("local-lvm:vm-3-disk-9", 1, true),
                        "vm:4",
                        none,
                        "vm:5",
                        none));
        files.put("storages", files.get("storages") + "\nnfs: off\n");
        other("pve1", 8192);
        assertThat(obstacles(without(
                        "vm:1",
                        NFS,
                        "vm:2",
                        NFS,
                        "vm:3",
                        NFS,
                        "vm:4",
                        "usb0: host=1-1\n",
                        "vm:5",
                        "scsi0: off:5/a.raw\n")))
                .isEqualTo(Map.of(
                        "vm:1",
                        "Proxmox VE reports: no such VM",
                        "vm:2",
                        "the other members lack the storage x",
                        "vm:3",
                        "the other members lack the disks in local-lvm",
                        "vm:4",
                        "the other members lack the device usb0",
                        "vm:5",
                        "the other members lack the active storage off"));
        assertThat(obstacle(without("vm:3", "scsi0: local-lvm:vm-3-disk-0\n"), "vm:3")
                        .lacks(GuestNeed.Kind.DISKS))
                .isTrue();
    }

    @Test
    void copiedDisksAddUpPerStorage() {
        other("pve1", 8192);
        other("pve3", 4096);
        String local = "scsi0: local-lvm:disk\n";
        migrate(
                true,
                Map.of(
                        "vm:1", disk("local-lvm:vm-1-disk-0", 60, true),
                        "vm:2", disk("local-lvm:vm-2-disk-0", 60, true),
                        "vm:3", disk("local-lvm:vm-3-disk-0", 60, true),
                        "vm:4", disk("local-lvm:vm-4-disk-0", 1, false)));
        Headroom copied =
                without("vm:1", local, "vm:2", local, "vm:3", NFS, "vm:4", local, "ct:5", "rootfs: local-lvm:a\n");
        assertThat(copied.targets()).isEqualTo(Map.of("vm:1", "pve1", "vm:2", "pve3"));
        assertThat(obstacle(copied, "vm:3").text()).endsWith("space in local-lvm, of which 20 % must stay free");
        assertThat(obstacle(copied, "vm:4").text()).contains("has a snapshot");
    }

    @Test
    void replicatedVmMovesOnlyToItsReplica() {
        files.put("replication", "local: 1-0\n\ttarget pve3\n");
        files.put("synced", "1 pve3\n");
        other("pve1", 65536);
        other("pve3", 8192);
        for (boolean copiesDisks : List.of(true, false)) {
            migrate(copiesDisks, Map.of("vm:1", disk("tank:vm-1-disk-0", 500, false)));
            assertThat(without("vm:1", "scsi0: tank:vm-1-disk-0\n").targets()).containsEntry("vm:1", "pve3");
        }
    }

    @Test
    void guestGoesOnlyToMemberThatCanStartIt() {
        other("pve1", 8192);
        other("pve3", 4096);
        GuestStarts lacksHookscript = GuestStarts.probe(List.of(), Map.of())
                .read(new FakeSource().outputs("guest.start", Transcripts.read("guest-start/target.txt")))
                .orThrow();
        starts.put("pve1", lacksHookscript);
        starts.put("pve3", GuestStarts.unread(List.of("vm:101"), "timed out"));
        assertThat(without("vm:101", NFS).targets()).isEqualTo(Map.of("vm:101", "pve3"));
        assertThat(without("vm:101", NFS).doubts(starts))
                .singleElement()
                .asString()
                .contains("pve3: timed out");

        starts.put("pve3", lacksHookscript);
        assertThat(obstacle(without("vm:101", NFS), "vm:101").text()).contains("local:snippets/hook.sh");
    }

    @Test
    void negativeAffinityIsNamedIfItIsTheOnlyObstacle() {
        files.put("resources", "vm: 1\n\nvm: 2\n");
        files.put("rules", "resource-affinity: k8s\n\taffinity negative\n\tresources vm:1,vm:2\n");
        migrate(false, Map.of());
        other("pve1", 8192, "vm:2", NFS);
        assertThat(obstacle(without("vm:1", NFS), "vm:1")).isEqualTo(new MoveObstacle.KeptApart(List.of("k8s")));
        assertThat(obstacle(without("vm:1", "net0: virtio=x,bridge=vmbr9\n" + NFS), "vm:1")
                        .text())
                .contains("k8s", "vmbr9");

        files.merge("rules", "\nnode-affinity: home\n\tnodes pve2\n\tresources vm:1\n\tstrict 1\n", String::concat);
        other("pve1", 8192, "vm:2", NFS);
        assertThat(obstacle(without("vm:1", NFS), "vm:1").text()).contains("(home, k8s)");
    }

    @Test
    void disabledReplicationJobStillRestrictsTheTarget() {
        files.put("replication", "local: 1-0\n\ttarget pve3\n\tdisable 1\n");
        other("pve1", 65536);
        other("pve3", 8192);
        migrate(true, Map.of("vm:1", disk("tank:vm-1-disk-0", 1, true)));

        assertThat(without("vm:1", "scsi0: tank:vm-1-disk-0\n").targets()).containsEntry("vm:1", "pve3");
    }

    @Test
    void containerWithGenericDeviceCanMove() {
        other("pve1", 8192);

        Headroom headroom = without(
                "ct:1",
                "dev0: /dev/net/tun\n",
                "ct:2",
                "dev0: mode=0666,path=/dev/fuse\n",
                "ct:3",
                "dev0: /dev/dri/card0\n");

        assertThat(headroom.stranded()).containsOnlyKeys("ct:3");
    }

    private static MoveObstacle obstacle(Headroom headroom, String guest) {
        return Objects.requireNonNull(headroom.stranded().get(guest), guest);
    }

    @Test
    void memberWithoutReturnIsTheLastChoice() {
        Map<String, Map<String, Long>> storages = Map.of("pve1", Map.of("nas", 0L), "pve3", Map.of("nas", 0L));
        migration = Optional.of(new Migration(Map.of(), storages, false, Set.of("pve3")));
        other("pve1", 10240);
        other("pve3", 65536);
        String large = "memory: 8192\n" + NFS;
        assertThat(without("vm:1", large, "vm:2", large).targets()).isEqualTo(Map.of("vm:1", "pve1", "vm:2", "pve3"));
    }
}
