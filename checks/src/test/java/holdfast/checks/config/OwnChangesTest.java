package holdfast.checks.config;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.access.UserEntry;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigChange.Kind;
import holdfast.remote.cached.ConfigSnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class OwnChangesTest {

    private static final String USERS = ConfigSnapshot.USERS;
    private static final String PACKAGES = "pve1:" + ConfigSnapshot.PACKAGES;
    private static final String ANN = "user:ann@pve:1:0::::::\n";

    private final Map<String, String> approved = new HashMap<>(Map.of(USERS, ANN, PACKAGES, ""));
    private final Map<String, String> now = new HashMap<>(approved);
    private final List<ConfigChange> changes = new ArrayList<>();

    private void add(Kind kind, String item, @Nullable String before, String after) {
        changes.add(new ConfigChange("one", "A", kind, item, ConfigChange.digest(before), Optional.of(after)));
    }

    private ChangeTriage compare(boolean accept) {
        var baseline = new ConfigSnapshot.Approved("first", Instant.EPOCH, approved, changes);
        ChangeTriage comparison =
                new ChangeTriage(baseline, now, Set.of(), DriftBench.policy(accept ? "accept" : "report"));
        comparison.compare(item -> true, new OwnRuns(Map.of()));
        return comparison;
    }

    private void disableAnn(String found) {
        add(Kind.FOUND, USERS, null, found);
        add(Kind.ACCESS, new UserEntry(UserEntry.Kind.USER, "ann@pve", "enable").key(), "1", "0");
        now.put(USERS, found.replace(":1:0:", ":0:0:"));
    }

    @Test
    void accessCommandIsRoutineAndItsManualReversalIsNot() {
        disableAnn(ANN);
        assertThat(compare(true).open()).isEmpty();
        assertThat(compare(true).listedChanges()).containsExactly("user ann@pve disabled");
        assertThat(compare(false).reportedRoutine()).hasSize(1);

        now.put(USERS, ANN);
        assertThat(compare(true).open()).map(ItemDifference::text).containsExactly("user ann@pve enabled");
    }

    @Test
    void earlierChangeOfTheSameFileIsReportedAsSuch() {
        disableAnn(ANN + "acl:1:/:ann@pve:Administrator:\n");
        ChangeTriage comparison = compare(true);
        assertThat(comparison.open()).map(ItemDifference::text).containsExactly("ann@pve got Administrator on /");
        assertThat(comparison.withRoutine.runAfter(comparison.open().getFirst()))
                .contains("A");
    }

    @Test
    void timerMayDisappearOnlyWithItsGrant() {
        String timer = "pve1:/etc/systemd/system/holdfast-grant-a1.service";
        String granted =
                ANN + "role:%1$s:VM.Audit:\nacl:1:/:ann@pve:%1$s:\n".formatted("holdfast-until-20270101T000000Z-x-a1");
        approved.putAll(Map.of(USERS, granted, timer, "x\n"));
        assertThat(compare(true).open()).isEmpty();
        assertThat(compare(false).open())
                .map(difference -> difference.item().key())
                .containsOnly(USERS);

        now.put(USERS, granted);
        assertThat(compare(true).open())
                .map(difference -> difference.item().key())
                .containsExactly(timer);
    }

    @Test
    void nameOfARollbackUnitAloneExplainsNothing() {
        now.put("pve1:/etc/systemd/system/holdfast-rollback-20270101T000000Z-a1b2c3.service", "x\n");
        assertThat(compare(true).open()).hasSize(1);
    }

    @Test
    void fixMayFollowAnUpgradeButNoEdit() {
        String file = "pve1:/etc/pam.d/su";
        approved.putAll(Map.of(file, "1\n", PACKAGES, "offered login 1\nshipped login /etc/pam.d/su\n"));
        now.put(file, "fixed\n");
        for (String state : List.of("shipped", "modified")) {
            changes.clear();
            add(Kind.FOUND, PACKAGES, null, "offered login 2\n" + state + " login /etc/pam.d/su\n");
            add(Kind.FOUND, file, null, "2\n");
            add(Kind.FIX, file, "2\n", "fixed\n");
            assertThat(compare(false).open().isEmpty()).as(state).isEqualTo(state.equals("shipped"));
        }
    }

    @Test
    void pamRuleThatAFixKeptIsDriftWithoutItsProfile() {
        String file = "pve1:/etc/pam.d/common-auth";
        String original = "auth required pam_unix.so\nlocal changes: none\n";
        String foreign = "auth sufficient pam_permit.so\n" + original;
        String fixed = "auth requisite pam_faillock.so\n" + foreign;
        approved.put(file, original);
        now.put(file, original.replace("none", "some"));
        assertThat(compare(true).open()).isEmpty();

        add(Kind.FOUND, file, null, foreign);
        add(Kind.FIX, file, foreign, fixed);
        now.put(file, fixed.replace("none", "some"));
        assertThat(compare(true).open())
                .map(difference -> difference.item().key())
                .containsExactly(file);
    }
}
