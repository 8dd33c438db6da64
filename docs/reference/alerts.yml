# Prometheus alerting rules for the metrics from `--report prometheus=FILE`. See docs/reference/reports.md for details.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastNotRunning
        expr: time() - holdfast_run_finished_timestamp_seconds > 26 * 3600
        labels: { severity: warning }
        annotations:
          summary: The last scan of {{ $labels.series }} is more than 26 hours old, so its metrics are stale.
      - alert: HoldfastMetricsAbsent
        expr: absent(holdfast_run_finished_timestamp_seconds)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Prometheus has no metrics of holdfast. Check the scan's --report file, and node_exporter on its machine.
      # For one of several fleets. The alert ends after two weeks, so that you can retire a fleet.
      - alert: HoldfastSeriesDisappeared
        expr: |
          max by (series) (max_over_time(holdfast_run_finished_timestamp_seconds[14d]))
            unless max by (series) (holdfast_run_finished_timestamp_seconds)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The metrics of {{ $labels.series }} have disappeared. Check the scan's --report file, and node_exporter on its machine.
      - alert: HoldfastMetricsUnreadable
        expr: node_textfile_scrape_error != 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: node_exporter on {{ $labels.instance }} cannot read a metrics file.
      - alert: HoldfastCritical
        expr: holdfast_check_problem{severity="critical", status="fail"}
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.check }} (critical) fails on {{ if $labels.node }}{{ $labels.node }}{{ else }}cluster {{ $labels.cluster }}{{ end }}.'
          # The details of config.drift need the history. A run's ID begins with its start time.
          description: &details >-
            To see the details and the advice, run this
            {{ if eq $labels.check "config.drift" }}on the scan's machine, with the scan's --store: holdfast report show -v
            {{ with printf "holdfast_run_started_timestamp_seconds{series=%q}" $labels.series | query }}
            {{- . | first | value | humanizeTimestamp | reReplaceAll " " "T" | reReplaceAll "[-:]" "" | printf "%.15s" }}{{ end }}
            {{- else }}in the project's directory: holdfast scan -v --checks {{ $labels.check }}{{ end }}
      - alert: HoldfastHigh
        expr: holdfast_check_problem{severity="high", status="fail"}
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.check }} (high) fails on {{ if $labels.node }}{{ $labels.node }}{{ else }}cluster {{ $labels.cluster }}{{ end }}.'
          description: *details
      - alert: HoldfastNodeUnread
        expr: holdfast_node_reached == 0 unless holdfast_node_waived_offline
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} could not be read in the last scan, so its state is unknown.'
      - alert: HoldfastDrift
        expr: sum by (series) (holdfast_drift_differences{kind=~"failing|changed|lost|untold"}) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.series }} has {{ $value }} regressions since the run it was compared with.'
      - alert: HoldfastWaiverExpired
        expr: holdfast_waiver_expired_failures > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.series }} has {{ $value }} failures with an expired waiver.'
      - alert: HoldfastWaiverExpiresSoon
        expr: holdfast_waiver_next_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: info }
        annotations:
          summary: A waiver in {{ $labels.series }} expires within two weeks.
