package holdfast.cli.token;

import static holdfast.cli.token.TokenNodes.output;
import static holdfast.cli.token.TokenNodes.token;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.JsonSchemas;
import holdfast.cli.OwnState;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class TokenReportTest extends OwnState {

    private static final String ID = "olga.operator@pve!deploy";

    @Test
    void listAndDiagnosisMatchTheSchema(@TempDir Path secrets) throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            output(
                    cluster,
                    0,
                    TokenNodes.create(
                            ID, "--secret-file", secrets.resolve("one").toString()));
            String list = token(cluster, "list", "--format", "json").out();
            String diagnosis =
                    token(cluster, "diagnose", ID, "--format", "json").out();

            for (String json : new String[] {list, diagnosis}) {
                assertThat(json).contains(ID);
                assertThat(JsonSchemas.errors(TokenReport.SCHEMA_RESOURCE, json))
                        .isEmpty();
            }
        }
    }
}
