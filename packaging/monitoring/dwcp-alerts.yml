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
          description: Guests there run on, but none can be moved from or to it.

      - alert: DwcpAgentNotReady
        expr: dwcp_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The agent of {{ $labels.instance }} takes no migrations
          description: It settles what its former life left behind; dwcp status there says for what it waits.

      - alert: DwcpAgentRestarts
        expr: changes(process_start_time_seconds{job="dwcp"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: The agent of {{ $labels.instance }} began anew {{ $value }} times in half an hour
          description: journalctl -u dwcp-agent there says why.

      - alert: DwcpHostDead
        expr: max(dwcp_hosts{state="dead"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Hosts of the cluster that are taken for dead: {{ $value }}"
          description: dwcp status on any host names them.

      - alert: DwcpClusterSplit
        expr: max(dwcp_hosts{state="alive"}) - min(dwcp_hosts{state="alive"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Agents disagree about who is alive
          description: "Some agents reach {{ $value }} more than others do: a part of the network may be cut off."

      - alert: DwcpHandOverUnsettled
        expr: dwcp_hand_overs_unsettled > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} guests of {{ $labels.instance }} wait for another host's word"
          description: They belong to exactly one host. dwcp status there says for whom each waits; bring that host back.

      - alert: DwcpMigrationsFail
        expr: |
          sum(increase(dwcp_migrations_total{outcome=~"failed|rolled_back"}[1h])) > 3
            and sum(increase(dwcp_migrations_total{outcome=~"failed|rolled_back"}[1h]))
              > 0.2 * sum(increase(dwcp_migrations_total[1h]))
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | printf \"%.0f\" }} migrations of the last hour did not succeed"
          description: Their guests run on where they were; each migration's reason stands in dwcp status of its source.

      - alert: DwcpMigrationStandsStill
        expr: dwcp_migration_goodput_bits_per_second == 0 and dwcp_migration_remaining_bytes > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.guest }} is on its way from {{ $labels.instance }}, and nothing arrives"
          description: The path may be cut. The guest runs on, and dwcp cancel calls the migration off.

      - alert: DwcpDowntimeLong
        expr: histogram_quantile(0.95, sum by (le) (rate(dwcp_migration_downtime_seconds_bucket[1h]))) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: One guest in twenty stands still for {{ $value | humanizeDuration }} or more when it moves
          description: Guests write faster than paths carry; migration.max_downtime and on_timeout say what is done then.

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
          summary: The certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}
          description: dwcp pki issue makes a new one; written over the old one it is taken without a restart.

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

      - alert: DwcpStateNotWritable
        expr: max by (instance) (dwcp_health_findings{check=~"disk|registry", severity="error"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The state directory is full or damaged, as seen from {{ $labels.instance }}
          description: Run dwcp doctor there.
