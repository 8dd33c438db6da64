package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Attribution;
import holdfast.base.text.Cidr;
import holdfast.inventory.Inventory;
import holdfast.inventory.InventoryContext;
import holdfast.model.policy.GuardedEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.record.NodeRecord;
import holdfast.operation.fix.planning.ProjectHistory.Commits;
import holdfast.operation.journal.JournalDirectory;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a project has had follows the content of its commits, and not their IDs. */
@Tag("integration")
final class ProjectPastTest {

    private static final String WITHOUT = "firewall: { admin_networks: [192.0.2.0/24] }\n";
    private static final String WITH = "firewall: { admin_networks: [192.0.2.0/24, 198.51.100.0/24] }\n";
    private static final GuardedEntry NETWORK = new GuardedEntry(
            PolicyKeys.FIREWALL_ADMIN_NETWORKS, Cidr.parse("198.51.100.0/24").orElseThrow());
    private static final String UNKNOWN_COMMIT = "1".repeat(40);
    private static final Instant EARLIER = Instant.parse("2020-01-01T00:00:00Z");

    @TempDir
    private Path directory;

    private Clone project;

    @BeforeEach
    void commitAProject() {
        project = new Clone(directory.resolve("project"))
                .write("inventory.yml", "all: { hosts: { pve1: {}, pve2: {} } }\n")
                .policy(WITHOUT)
                .init();
        project.commit();
    }

    private ProjectPast past(Clone clone) {
        List<String> sources =
                List.of(clone.directory().resolve("inventory.yml").toString());
        List<Path> policies = List.of(clone.directory().resolve("policy.yml"));
        return new ProjectPast(
                new CommittedPolicies.Inputs(sources, List.of(), policies, InventoryContext.ofThisProcess()),
                Inventory.load(sources, List.of(), policies),
                new JournalDirectory(directory.resolve("runs")));
    }

    private boolean hasHad(Clone clone) {
        return past(clone).hasHad("pve1", NETWORK);
    }

    private boolean hasAddedSince(Clone clone, String commit, Instant time) {
        NodeRecord removal = new NodeRecord(
                "20270101T000000Z-abcdef",
                "",
                time,
                time,
                NodeRecord.State.CONFIRMED,
                "fix",
                new Attribution("bob", "bob", Optional.of(commit), Optional.empty()),
                "",
                "laptop",
                Optional.empty(),
                List.of(),
                List.of(),
                List.of());
        return past(clone).hasAddedSince(removal, "pve1", NETWORK);
    }

    @Test
    void fetchedCommitDoesNotCountUntilItIsMerged() {
        Clone behind = project.cloneAs("behind");
        project.policy(WITH).commit();
        behind.git("fetch", "-q");
        assertThat(hasHad(behind)).isFalse();

        behind.git("pull", "-q");
        assertThat(hasHad(behind.policy(WITHOUT))).isTrue();
    }

    @Test
    void revertedEntryCounts() {
        project.git("revert", "--no-edit", project.policy(WITH).commit());

        assertThat(hasHad(project)).isTrue();
    }

    @Test
    void squashMergedEntryCounts() {
        project.git("switch", "-qc", "topic");
        project.policy(WITH).commit();
        project.git("switch", "-q", "main");
        project.git("merge", "-q", "--squash", "topic");
        project.commit();
        project.git("branch", "-qD", "topic");
        project.policy(WITHOUT).commit();

        assertThat(hasHad(project)).isTrue();
    }

    @Test
    void rebasedEntryCounts() {
        Clone other = project.cloneAs("other");
        other.policy(WITH).commit();
        project.write("README", "The fleet\n").commit();
        other.git("pull", "-q", "--rebase");
        other.policy(WITHOUT).commit();

        assertThat(hasHad(other)).isTrue();
    }

    @Test
    void entryCountsOnlyForTheHostsThatHadIt() {
        project.policy(WITHOUT + "overrides: { pve2: { firewall: { admin_networks: [198.51.100.0/24] } } }")
                .commit();
        project.policy(WITHOUT + "# 198.51.100.0/24\n").commit();

        assertThat(hasHad(project)).isFalse();
        assertThat(past(project).hasHad("pve2", NETWORK)).isTrue();
    }

    @Test
    void entryInDeletedHostVariablesCounts() {
        project.write("host_vars/pve1.yml", "holdfast:\n  " + WITH).commit();
        project.git("rm", "-qr", "host_vars");

        assertThat(hasHad(project)).isTrue();
    }

    @Test
    void entryCountsAlthoughItsCommitHadAnError() {
        project.policy(WITH + "no_such_key: 1\n").commit();

        assertThat(hasHad(project.policy(WITHOUT))).isTrue();
    }

    @Test
    void shallowCloneKnowsOnlyItsCommits() {
        project.policy(WITH).commit();
        project.policy(WITHOUT).commit();
        Clone shallow = project.cloneAs("shallow", "--depth=1");
        assertThat(hasHad(shallow)).isFalse();
        assertThat(past(shallow).commits()).isEqualTo(Commits.SHALLOW_CLONE);

        shallow.git("pull", "-q", "--unshallow");
        assertThat(hasHad(shallow)).isTrue();
    }

    @Test
    void repositoryWithoutCommitsHasHadNothing() {
        Clone empty = new Clone(directory.resolve("empty"))
                .write("inventory.yml", "all: { hosts: { pve1: {} } }\n")
                .policy(WITHOUT);
        assertThat(past(empty).commits()).isEqualTo(Commits.NO_REPOSITORY);

        ProjectPast past = past(empty.init());
        assertThat(past.hasHad("pve1", NETWORK)).isFalse();
        assertThat(past.commits()).isEqualTo(Commits.ALL);
    }

    @Test
    void entryIsNewerThanARunOnlyIfTheRunsCommitLacksIt() {
        String before = project.git("rev-parse", "HEAD");
        String adding = project.policy(WITH).commit();

        assertThat(hasAddedSince(project, before, EARLIER)).isTrue();
        // Such a run had removed the entry in its work tree.
        assertThat(hasAddedSince(project, adding, EARLIER)).isFalse();
        assertThat(hasAddedSince(project, UNKNOWN_COMMIT, EARLIER)).isFalse();
    }

    @Test
    void revertOfARemovalIsNewerThanOnlyTheEarlierRuns() {
        project.policy(WITH).commit();
        project.git("revert", "--no-edit", project.policy(WITHOUT).commit());

        assertThat(hasAddedSince(project, UNKNOWN_COMMIT, EARLIER)).isTrue();
        assertThat(hasAddedSince(project, UNKNOWN_COMMIT, Instant.now().plusSeconds(3600)))
                .isFalse();
    }

    @Test
    void entryInAnUntrackedFileIsNeverNewerThanARun() {
        String commit = project.write(".gitignore", "host_vars\n").commit();
        project.write("host_vars/pve1.yml", "holdfast:\n  " + WITH);

        assertThat(hasAddedSince(project, commit, EARLIER)).isFalse();
    }
}
