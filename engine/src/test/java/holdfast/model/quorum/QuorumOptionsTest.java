package holdfast.model.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.CorosyncConf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

final class QuorumOptionsTest {

    @ParameterizedTest
    @CsvFileSource(resources = "/corosync/starts.csv", numLinesToSkip = 1)
    void ruleAgreesWithRealStarts(String votes, String options, String debian12, String debian13) {
        String predicted = QuorumOptions.error(file(votes, options)).isPresent() ? "20" : "runs";

        assertThat(predicted).isEqualTo(debian12).isEqualTo(debian13);
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/corosync/starts.csv", numLinesToSkip = 1)
    void advisedEditsLeaveNoConflict(String votes, String options) {
        String edited = options;
        for (QuorumOptions.Conflict conflict : QuorumOptions.conflicts(CorosyncConf.parse(file(votes, options)))) {
            edited = conflict.correction().equals("add 'votes: 1' to the device section")
                    ? edited + " device.votes=1"
                    : edited.replaceFirst(conflict.correction().replace("remove ", "") + "=\\d+", "");
        }

        assertThat(QuorumOptions.error(file(votes, edited))).isEmpty();
    }

    private static String file(String votes, String options) {
        String nodes = votes.replaceAll("\\d+", "node {\nquorum_votes: $0\n}\n");
        String quorum = options.replaceAll("device\\.(\\S+)", "device{ $1 }")
                .replace(' ', '\n')
                .replace("=", ": ");
        return "nodelist {\n%s}\nquorum {\nprovider: corosync_votequorum\n%s\n}\n".formatted(nodes, quorum);
    }
}
