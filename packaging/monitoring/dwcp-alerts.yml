# Alerts for Prometheus. What each means, and what to do: docs/monitoring.md. promtool test rules dwcp-alerts-test.yml tries them.
groups:
  - name: dwcp
    rules:
      - alert: DwcpAgentDown
        expr: up{job="dwcp"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The agent of {{ $labels.instance }} does not answer
          description: Its guests keep running, but none can migrate from or to this host.

      - alert: DwcpAgentNotReady
        expr: dwcp_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The agent of {{ $labels.instance }} accepts no migrations
          description: The agent is recovering from its previous run. Run dwcp status there to see what it waits for.

      - alert: DwcpAgentRestarts
        expr: changes(process_start_time_seconds{job="dwcp"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: The agent of {{ $labels.instance }} restarted {{ $value }} times in half an hour
          description: Run journalctl -u dwcp-agent there for the cause.

      - alert: DwcpHostDead
        expr: max(dwcp_hosts{state="dead"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Hosts considered dead: {{ $value }}"
          description: dwcp status on any host names them.

      - alert: DwcpClusterSplit
        expr: max(dwcp_hosts{state="alive"}) - min(dwcp_hosts{state="alive"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Agents disagree about which hosts are alive
          description: "Some agents reach {{ $value }} more than others do: the network may be partitioned."

      - alert: DwcpHandOverUnsettled
        expr: dwcp_hand_overs_unsettled > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} guests of {{ $labels.instance }} have a hand-over in doubt"
          description: They belong to exactly one host. dwcp status there shows which host each waits for; bring that host back.

      - alert: DwcpMigrationsFail
        expr: |
          sum(increase(dwcp_migrations_total{outcome=~"failed|rolled_back"}[1h])) > 3
            and sum(increase(dwcp_migrations_total{outcome=~"failed|rolled_back"}[1h]))
              > 0.2 * sum(increase(dwcp_migrations_total[1h]))
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | printf \"%.0f\" }} migrations of the last hour did not succeed"
          description: The guests keep running on their source hosts, where dwcp status shows the reasons.

      - alert: DwcpMigrationStandsStill
        expr: dwcp_migration_goodput_bits_per_second == 0 and dwcp_migration_remaining_bytes > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.guest }} is migrating from {{ $labels.instance }}, but the transfer has stalled"
          description: The path may be down. The guest keeps running; dwcp cancel cancels the migration.

      - alert: DwcpDowntimeLong
        expr: histogram_quantile(0.95, sum by (le) (rate(dwcp_migration_downtime_seconds_bucket[1h]))) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The 95th percentile of migration downtime is {{ $value | humanizeDuration }}
          description: Dirty rates exceed path throughput. Check migration.max_downtime and on_timeout.

      - alert: DwcpPathLossy
        expr: dwcp_path_loss_ratio > 0.02
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The path from {{ $labels.instance }} to {{ $labels.peer }} loses {{ $value | humanizePercentage }}

      - alert: DwcpCertificateExpires
        expr: |
          (dwcp_certificate_expiry_timestamp_seconds - time() and dwcp_certificate_lifetime_left_ratio < 0.2)
            or (dwcp_certificate_expiry_timestamp_seconds - time() < 7 * 86400 unless dwcp_certificate_lifetime_left_ratio)
        labels: {severity: warning}
        annotations:
          summary: The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}
          description: Replace it using dwcp pki issue. The agent reloads it without a restart.

      - alert: DwcpSplitBrain
        expr: max by (instance) (dwcp_health_findings{check=~"split_brain", severity="error"}) > 0
        labels: {severity: critical}
        annotations:
          summary: A guest has a second copy, as seen from {{ $labels.instance }}
          description: Run dwcp doctor there.

      - alert: DwcpNoQuorum
        expr: max by (instance) (dwcp_health_findings{check=~"quorum", severity="error"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No quorum, as seen from {{ $labels.instance }}
          description: Run dwcp doctor there.

      - alert: DwcpProtectedGuestAtRisk
        expr: max by (instance) (dwcp_health_findings{check=~"protection", severity="error"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A protected guest is down or cannot fail over, as seen from {{ $labels.instance }}
          description: Run dwcp doctor there.

      - alert: DwcpFencingBroken
        expr: max by (instance) (dwcp_health_findings{check=~"fence|watchdog", severity="error"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Fencing does not work, as seen from {{ $labels.instance }}
          description: Run dwcp doctor there.

      # The agents evaluate the windows, and set the severity.
      - alert: DwcpErrorBudgetBurn
        expr: max by (guest, uuid, severity) (dwcp_slo_alert) > 0
        annotations:
          summary: Guest {{ $labels.guest }} spends its error budget too fast
          description: Run dwcp slo {{ $labels.guest }}.

      - alert: DwcpStateNotWritable
        expr: max by (instance) (dwcp_health_findings{check=~"disk|registry", severity="error"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The state directory is full or damaged, as seen from {{ $labels.instance }}
          description: Run dwcp doctor there.

      # The guest's host and the replica's host both report these, so they fire when either one is gone.
      - alert: DwcpRpoMissed
        expr: max by (guest, uuid) (dwcp_replication_rpo_missed) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The replica of {{ $labels.guest }} is older than its RPO
          description: Run dwcp doctor.

      - alert: DwcpReplicaNotReady
        expr: max by (guest, uuid) (dwcp_replication_failover_ready) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Guest {{ $labels.guest }} could not fail over to its replica
          description: Run dwcp replicate {{ $labels.guest }}.
