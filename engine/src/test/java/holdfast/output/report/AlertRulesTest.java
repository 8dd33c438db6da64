package holdfast.output.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.process.Subprocess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Evaluates docs/reference/alerts.yml with promtool. */
@Tag("prometheus")
final class AlertRulesTest {

    private static final String CASES = """
            rule_files: [alerts.yml]
            tests:
              - interval: 1m
                input_series:
                  - series: holdfast_check_problem{series="a",node="pve1",cluster="c",check="sshd.root-login",severity="high",status="fail"}
                    values: 1x5
                  - series: holdfast_check_problem{series="a",node="pve2",cluster="c",check="sshd.root-login",severity="high",status="waived"}
                    values: 1x5
                  - series: holdfast_check_problem{series="a",cluster="c",check="cluster.quorum",severity="critical",status="fail"}
                    values: 1x5
                alert_rule_test:
                  - eval_time: 2m
                    alertname: HoldfastHigh
                    exp_alerts:
                      - exp_labels: {series: a, node: pve1, cluster: c, check: sshd.root-login, severity: warning, status: fail}
                        exp_annotations:
                          summary: sshd.root-login (high) fails on pve1.
                          description: "To see the details and the advice, run this in the project's directory: holdfast scan -v --checks sshd.root-login"
                  - eval_time: 2m
                    alertname: HoldfastCritical
                    exp_alerts:
                      - exp_labels: {series: a, cluster: c, check: cluster.quorum, severity: critical, status: fail}
                        exp_annotations:
                          summary: cluster.quorum (critical) fails on cluster c.
                          description: "To see the details and the advice, run this in the project's directory: holdfast scan -v --checks cluster.quorum"
              - interval: 1m
                input_series:
                  - series: holdfast_check_problem{series="a",cluster="c",check="config.drift",severity="high",status="fail"}
                    values: 1x5
                  - series: holdfast_run_started_timestamp_seconds{series="a"}
                    values: 1798791838.7x5
                alert_rule_test:
                  - eval_time: 2m
                    alertname: HoldfastHigh
                    exp_alerts:
                      - exp_labels: {series: a, cluster: c, check: config.drift, severity: warning, status: fail}
                        exp_annotations:
                          summary: config.drift (high) fails on cluster c.
                          description: "To see the details and the advice, run this on the scan's machine, with the scan's --store: holdfast report show -v 20270101T082358"
              - interval: 1m
                input_series:
                  - series: holdfast_run_finished_timestamp_seconds{series="a"}
                    values: 0x10 stale
                  - series: holdfast_run_finished_timestamp_seconds{series="b"}
                    values: 0x40 stale
                promql_expr_test:
                  - eval_time: 9m
                    expr: count(ALERTS)
                    exp_samples: []
                  - eval_time: 30m
                    expr: count by (alertname, series) (ALERTS{alertstate="firing"})
                    exp_samples:
                      - {labels: '{alertname="HoldfastSeriesDisappeared",series="a"}', value: 1}
                  - eval_time: 60m
                    expr: count(ALERTS{alertstate="firing",alertname="HoldfastMetricsAbsent"})
                    exp_samples:
                      - {labels: '{}', value: 1}
            """;

    @Test
    void alertsNameTheCheckAndFireWhenTheSeriesDisappears(@TempDir Path directory) throws Exception {
        Files.copy(Path.of("../docs/reference/alerts.yml"), directory.resolve("alerts.yml"));
        Path cases = Files.writeString(directory.resolve("cases.yml"), CASES);

        Subprocess.Result result = Subprocess.run(
                new ProcessBuilder("promtool", "test", "rules", cases.toString()).redirectErrorStream(true),
                Duration.ofMinutes(2),
                100_000,
                100_000);

        assertThat(result.exitStatus()).as(new String(result.output(), UTF_8)).isZero();
    }
}
