package holdfast.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AdmissionTest {

    private static final String UNMARKED = "cluster test\nmember pve1\nmember pve2\nca 1a2b\n";
    private static final String MARKED = UNMARKED + """
            marked yes
            marker # For tests only.
            marker cluster: test
            marker storages: nas local-lvm
            marker vmids: 9000-9019
            storage nas
            storage local-lvm
            """;

    private static List<String> refusals(String first, String second) {
        return Admission.refusals(List.of(new Survey("name pve1\n" + first), new Survey("name pve2\n" + second)));
    }

    @Test
    void markedClusterMayShareAStorageOutsideItsRange() {
        assertThat(refusals(
                        MARKED + "volume 8999 nas:8999/vm-8999-disk-0.raw\nvolume 9020 nas:vm-9020-disk-0\n", MARKED))
                .isEmpty();
    }

    @Test
    void allReasonsAreGivenAtOnce() {
        String inUse = "guest 100\nmember pve3\n";

        assertThat(refusals(MARKED + inUse + "volume 9019 nas:vm-9019-disk-0\n", UNMARKED + inUse))
                .satisfiesExactly(
                        reason -> assertThat(reason).contains("pve3 was not read"),
                        reason -> assertThat(reason).contains("volume nas:vm-9019-disk-0"),
                        reason -> assertThat(reason).contains("pve2 has no " + Marker.PATH),
                        reason -> assertThat(reason).contains("guest 100"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster test    | cluster production | belongs to 'production'
            ca 1a2b         | ca 3c4d            | different clusters
            ca 1a2b         | other              | /etc/pve cannot be read on pve2
            9000-9019       | 9000-9029          | markers differ
            9000-9019       | 9019-9000          | vmids is not a range
            9000-9019       | all                | vmids is not a range
            marker vmids:   | other              | needs the keys
            marker vmids:   | marker cluster:    | repeats a key
            marker vmids:   | marker vmid:       | is unknown
            storage nas     | other              | storage nas cannot be listed on pve2
            """)
    void oneFaultyMemberRefusesTheCluster(String correct, String faulty, String reason) {
        assertThat(refusals(MARKED, MARKED.replace(correct, faulty)))
                .singleElement()
                .asString()
                .contains(reason);
    }

    @Test
    void oldRecordIsNotReplayed() {
        assertThat(refusals(MARKED + "old-record /var/lib/record\n", MARKED))
                .singleElement()
                .asString()
                .contains("on pve1", "touch /var/lib/record");
    }

    @Test
    void guestOfAKilledRunIsNotForeign() {
        String guest = "guest 9000\ntagged 9000\nvolume 9000 nas:vm-9000-disk-0\n";

        assertThat(refusals(MARKED + guest + "recorded 9000\n", MARKED + guest)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"recorded 9000", "tagged 9000"})
    void guestNeedsBothTheRecordAndTheTag(String evidence) {
        assertThat(refusals(MARKED + "guest 9000\n" + evidence + "\n", MARKED))
                .singleElement()
                .asString()
                .contains("guest 9000");
    }
}
