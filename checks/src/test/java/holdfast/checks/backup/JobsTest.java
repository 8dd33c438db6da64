package holdfast.checks.backup;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.testkit.CheckBench;
import holdfast.testkit.RecordedMember;
import holdfast.testkit.Transcripts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JobsTest {

    private static final String GUESTS =
            "{\"ids\": {\"100\": {\"node\": \"pve1\", \"type\": \"qemu\"}, \"201\": {\"node\": \"pve1\", \"type\": \"lxc\"}}}";

    private int release = 8;
    private String files = section("vmlist", GUESTS);

    private CheckBench node(String jobs) {
        return bench(
                new Jobs(),
                RecordedMember.of("quorate", "pve1")
                        .outputs("cluster.files", files + finished())
                        .outputs(
                                "node.facts",
                                section("kernel", "6.8.12-11-pve")
                                        + section("os-release", "PRETTY_NAME=\"Debian GNU/Linux\"")
                                        + section("packages", "pve-manager %d.2.1 installed".formatted(release)))
                        .outputs("backup.jobs", jobs));
    }

    private CheckBench job(String options, String storage, String defaults) {
        return node(section("jobs", "vzdump: j\n" + options)
                + section("results", "")
                + section("storages", storage)
                + section("defaults", "node: defaults\n" + defaults)
                + section("pools", "pool: p\n\tvmid 100\n")
                + finished());
    }

    @ParameterizedTest
    @ValueSource(strings = {"guests-pve8", "guests-pve9"})
    void recordedJobsPassAndEachFaultIsNamed(String release) {
        node(Transcripts.read(release + "/jobs.txt"))
                .passes("2 guests in 1 enabled job")
                .neverPassesUnread()
                .detectsMutations();
        node(Transcripts.read(release + "/jobs-faulty.txt"))
                .fails("")
                .showing("the last scheduled run of job nightly failed on pve1")
                .showing("job off is disabled")
                .showing("job keep keeps all backups")
                .showing("ct:201 is in no backup job");
    }

    @Test
    void aRunThatNeverEndsFails() {
        node(Transcripts.read("guests-pve9/jobs.txt")
                        .replaceFirst("(?s)#: results.*?#=", "#: results\nnightly stuck\n#="))
                .fails("for more than two days");
    }

    @Test
    void theJobOverridesTheStorageWhichOverridesTheNode() {
        String keep = "\tprune-backups keep-last=3\n";
        String all = "\tprune-backups keep-all=1\n";
        job("\tall 1\n", "dir: local\n" + keep, all).passes();
        job("\tall 1\n", "dir: local\n", keep).passes();
        job("\tall 1\n", "dir: local\n" + all, keep).fails("keeps all backups");
        job("\tall 1\n" + all, "dir: local\n" + keep, "").fails("keeps all backups");
        job("\tall 1\n\tremove 0\n" + keep, "dir: local\n", "").fails("keeps all backups");
        job("\tall 1\n\tprune-backups keep-last=0\n", "dir: local\n", "").fails("keeps all backups");
        job("\tall 1\n\tstorage far\n", "pbs: far\n", "").passes("Proxmox Backup Server is not checked");
    }

    @Test
    void maxfilesIsARetentionOnlyBeforeVersion9() {
        String old = "\tmaxfiles 3\n";
        job("\tall 1\n", "dir: local\n" + old, "").passes();
        release = 9;
        job("\tall 1\n", "dir: local\n" + old, "").fails("has no maxfiles").advising("keep-last=3");
        job("\tall 1\n", "dir: local\n", old).fails("has no maxfiles");
        job("\tall 1\n", "dir: local\n" + old, "\tprune-backups keep-last=3\n").passes();
    }

    @Test
    void cronJobWithMaxfilesCannotStartOnVersion9() {
        String jobs = Transcripts.read("guests-pve9/jobs.txt")
                .replace("#: jobs\n", "#: jobs\nvzdump: vzdump.cron/1\n\tall 1\n\tmaxfiles 2\n\n");
        node(jobs).passes();
        release = 9;
        node(jobs).fails("rejects --maxfiles");
    }

    @Test
    void poolsNodesAndExemptionsDecideWhichGuestsAreInAJob() {
        String keep = "\tmaxfiles 3\n";
        job("\tpool p\n" + keep, "", "").fails("ct:201 is in no backup job").notShowing("vm:100");
        job("\tall 1\n\tnode pve2\n" + keep, "", "").fails("vm:100 is in no backup job");
        job("\tvmid 100\n" + keep, "", "")
                .under("backup: {guests_without: [201]}")
                .passes("exempted by policy");
    }

    private CheckBench guestsOn(String node, String sharedFile, String selection) {
        files = sharedFile + section("vmlist", GUESTS.replace("pve1", node));
        return job("\t%s\n\tmaxfiles 3\n".formatted(selection), "", "");
    }

    @Test
    void guestsOfFormerNodeAreNamedAlthoughJobSelectsThem() {
        guestsOn("old", absent("corosync.conf"), "all 1")
                .fails("vm:100 belongs to the former node old")
                .withSubjects("no-node ct:201", "no-node vm:100")
                .advising("mv /etc/pve/nodes/old/qemu-server/*.conf /etc/pve/qemu-server/")
                .advising("mv /etc/pve/nodes/old/lxc/*.conf /etc/pve/lxc/");
    }

    @Test
    void guestOfFormerNodeKeepsItsSubjectButIsNotSentToJob() {
        guestsOn("old", absent("corosync.conf"), "vmid 100")
                .withSubjects("no-job ct:201", "no-node ct:201", "no-node vm:100")
                .notAdvising("to a job");
    }

    @Test
    void unscannedMemberOfEitherCorosyncConfIsNoFormerNode() {
        guestsOn("pve3", absent("corosync.conf"), "all 1").passes();
        guestsOn("pve4", section("corosync.conf", "nodelist {\nnode {\nname: pve4\n}\n}\n"), "all 1")
                .passes();
    }

    @Test
    void unlistedNodeIsUnknownIfSharedFileIsInvalid() {
        guestsOn("pve4", section("corosync.conf", "nodelist {\n"), "all 1").isUnknown("corosync.conf");
    }
}
