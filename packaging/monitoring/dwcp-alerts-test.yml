# promtool test rules dwcp-alerts-test.yml: each alert in a case of its own, with what must not set it off beside it.
rule_files: [dwcp-alerts.yml]
evaluation_interval: 1m

tests:
  - name: an agent that answers no more
    interval: 1m
    input_series:
      - {series: 'up{job="dwcp", instance="host-a"}', values: "1 1 0 0 0 0"}
      - {series: 'up{job="dwcp", instance="host-b"}', values: "1 0 1 0 1 1"}
      - {series: 'up{job="node", instance="host-c"}', values: "0x5"}
    alert_rule_test:
      - {alertname: DwcpAgentDown, eval_time: 3m, exp_alerts: []}
      - alertname: DwcpAgentDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: dwcp, instance: host-a}
            exp_annotations:
              summary: The agent of host-a does not answer
              description: Its guests keep running, but none can migrate from or to this host.

  - name: an agent that does not become ready, and one that needs a minute
    interval: 1m
    input_series:
      - {series: 'dwcp_ready{instance="host-a"}', values: "0x10"}
      - {series: 'dwcp_ready{instance="host-b"}', values: "0 0 1x8"}
    alert_rule_test:
      - {alertname: DwcpAgentNotReady, eval_time: 4m, exp_alerts: []}
      - alertname: DwcpAgentNotReady
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: host-a}
            exp_annotations:
              summary: The agent of host-a accepts no migrations
              description: The agent is recovering from its previous run. Run dwcp status there to see what it waits for.

  - name: an agent that begins again and again
    interval: 5m
    input_series:
      - {series: 'process_start_time_seconds{job="dwcp", instance="host-a"}', values: "100 100 400 700 1000 1000 1000"}
      - {series: 'process_start_time_seconds{job="dwcp", instance="host-b"}', values: "100 100 100 100 900 900 900"}
      - {series: 'process_start_time_seconds{job="node", instance="host-c"}', values: "100 200 300 400 500 600 700"}
    alert_rule_test:
      - alertname: DwcpAgentRestarts
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: dwcp, instance: host-a}
            exp_annotations:
              summary: The agent of host-a restarted 3 times in half an hour
              description: Run journalctl -u dwcp-agent there for the cause.

  - name: a dead host, of which one agent does not know yet
    interval: 1m
    input_series:
      - {series: 'dwcp_hosts{instance="host-a", state="dead"}', values: "0 1x9"}
      - {series: 'dwcp_hosts{instance="host-b", state="dead"}', values: "0x10"}
    alert_rule_test:
      - {alertname: DwcpHostDead, eval_time: 5m, exp_alerts: []}
      - alertname: DwcpHostDead
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "Hosts considered dead: 1"
              description: dwcp status on any host names them.

  - name: a cluster in two parts
    interval: 1m
    input_series:
      - {series: 'dwcp_hosts{instance="host-a", state="alive"}', values: "5 3x9"}
      - {series: 'dwcp_hosts{instance="host-b", state="alive"}', values: "5 2x9"}
    alert_rule_test:
      - {alertname: DwcpClusterSplit, eval_time: 0m, exp_alerts: []}
      - alertname: DwcpClusterSplit
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Agents disagree about which hosts are alive
              description: "Some agents reach 1 more than others do: the network may be partitioned."

  - name: a hand-over that waits, and one that is settled soon
    interval: 1m
    input_series:
      - {series: 'dwcp_hand_overs_unsettled{instance="host-a"}', values: "2x15"}
      - {series: 'dwcp_hand_overs_unsettled{instance="host-b"}', values: "1x5 0x9"}
    alert_rule_test:
      - alertname: DwcpHandOverUnsettled
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, instance: host-a}
            exp_annotations:
              summary: 2 guests of host-a have a hand-over in doubt
              description: They belong to exactly one host. dwcp status there shows which host each waits for; bring that host back.

  - name: half of the migrations fail
    interval: 10m
    input_series:
      - {series: 'dwcp_migrations_total{instance="host-a", outcome="completed"}', values: "0+2x12"}
      - {series: 'dwcp_migrations_total{instance="host-a", outcome="rolled_back"}', values: "0x6 2+2x5"}
    alert_rule_test:
      - {alertname: DwcpMigrationsFail, eval_time: 60m, exp_alerts: []}
      - alertname: DwcpMigrationsFail
        eval_time: 120m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 12 migrations of the last hour did not succeed
              description: The guests keep running on their source hosts, where dwcp status shows the reasons.

  - name: four fail of a hundred
    interval: 10m
    input_series:
      - {series: 'dwcp_migrations_total{instance="host-a", outcome="completed"}', values: "0+16x12"}
      - {series: 'dwcp_migrations_total{instance="host-a", outcome="failed"}', values: "0+1x12"}
    alert_rule_test:
      - {alertname: DwcpMigrationsFail, eval_time: 120m, exp_alerts: []}

  - name: a migration that stands still beside one that moves
    interval: 1m
    input_series:
      - {series: 'dwcp_migration_goodput_bits_per_second{instance="host-a", guest="web-1"}', values: "1e9 0x12"}
      - {series: 'dwcp_migration_remaining_bytes{instance="host-a", guest="web-1"}', values: "1e9x13"}
      - {series: 'dwcp_migration_goodput_bits_per_second{instance="host-a", guest="web-2"}', values: "1e9x13"}
      - {series: 'dwcp_migration_remaining_bytes{instance="host-a", guest="web-2"}', values: "1e9x13"}
    alert_rule_test:
      - {alertname: DwcpMigrationStandsStill, eval_time: 9m, exp_alerts: []}
      - alertname: DwcpMigrationStandsStill
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, instance: host-a, guest: web-1}
            exp_annotations:
              summary: web-1 is migrating from host-a, but the transfer has stalled
              description: The path may be down. The guest keeps running; dwcp cancel cancels the migration.

  - name: guests stand still for long
    interval: 10m
    input_series:
      - {series: 'dwcp_migration_downtime_seconds_bucket{instance="host-a", le="1"}', values: "0x12"}
      - {series: 'dwcp_migration_downtime_seconds_bucket{instance="host-a", le="5"}', values: "0+2x12"}
      - {series: 'dwcp_migration_downtime_seconds_bucket{instance="host-a", le="+Inf"}', values: "0+2x12"}
    alert_rule_test:
      - alertname: DwcpDowntimeLong
        eval_time: 90m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The 95th percentile of migration downtime is 4.8s
              description: Dirty rates exceed path throughput. Check migration.max_downtime and on_timeout.

  - name: guests stand still for a moment
    interval: 10m
    input_series:
      - {series: 'dwcp_migration_downtime_seconds_bucket{instance="host-a", le="1"}', values: "0+2x12"}
      - {series: 'dwcp_migration_downtime_seconds_bucket{instance="host-a", le="+Inf"}', values: "0+2x12"}
    alert_rule_test:
      - {alertname: DwcpDowntimeLong, eval_time: 90m, exp_alerts: []}

  - name: a path that loses, and one that hardly does
    interval: 1m
    input_series:
      - {series: 'dwcp_path_loss_ratio{instance="host-a", peer="host-b"}', values: "0.05x20"}
      - {series: 'dwcp_path_loss_ratio{instance="host-a", peer="host-c"}', values: "0.001x20"}
    alert_rule_test:
      - {alertname: DwcpPathLossy, eval_time: 10m, exp_alerts: []}
      - alertname: DwcpPathLossy
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, instance: host-a, peer: host-b}
            exp_annotations:
              summary: The path from host-a to host-b loses 5%

  - name: a certificate that expires in three days, and one that lasts
    interval: 1m
    input_series:
      - {series: 'dwcp_certificate_expiry_timestamp_seconds{instance="host-a"}', values: "259200x3"}
      - {series: 'dwcp_certificate_expiry_timestamp_seconds{instance="host-b"}', values: "31536000x3"}
    alert_rule_test:
      - alertname: DwcpCertificateExpires
        eval_time: 0m
        exp_alerts:
          - exp_labels: {severity: warning, instance: host-a}
            exp_annotations:
              summary: The certificate of host-a expires in 3d 0h 0m 0s
              description: Replace it using dwcp pki issue. The agent reloads it without a restart.

  - name: a short-lived certificate that is renewed in time
    interval: 1m
    input_series:
      - {series: 'dwcp_certificate_expiry_timestamp_seconds{instance="host-a"}', values: "3600x3"}
      - {series: 'dwcp_certificate_lifetime_left_ratio{instance="host-a"}', values: "0.4x3"}
    alert_rule_test:
      - {alertname: DwcpCertificateExpires, eval_time: 0m, exp_alerts: []}

  - name: errors raise alerts, and warnings do not
    interval: 1m
    input_series:
      - {series: 'dwcp_health_findings{instance="host-b", check="fence", severity="warning"}', values: "1x10"}
      - {series: 'dwcp_health_findings{instance="host-a", check="split_brain", severity="error"}', values: "1x10"}
      - {series: 'dwcp_health_findings{instance="host-a", check="quorum", severity="error"}', values: "1x10"}
      - {series: 'dwcp_health_findings{instance="host-a", check="protection", severity="error"}', values: "1x10"}
      - {series: 'dwcp_health_findings{instance="host-a", check="watchdog", severity="error"}', values: "1x10"}
      - {series: 'dwcp_health_findings{instance="host-a", check="registry", severity="error"}', values: "1x10"}
    alert_rule_test:
      - alertname: DwcpSplitBrain
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: host-a}
            exp_annotations: {summary: "A guest has a second copy, as seen from host-a", description: Run dwcp doctor there.}
      - alertname: DwcpNoQuorum
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: host-a}
            exp_annotations: {summary: "No quorum, as seen from host-a", description: Run dwcp doctor there.}
      - alertname: DwcpProtectedGuestAtRisk
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: host-a}
            exp_annotations: {summary: "A protected guest is down or cannot fail over, as seen from host-a", description: Run dwcp doctor there.}
      - alertname: DwcpFencingBroken
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: host-a}
            exp_annotations: {summary: "Fencing does not work, as seen from host-a", description: Run dwcp doctor there.}
      - alertname: DwcpStateNotWritable
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: host-a}
            exp_annotations: {summary: "The state directory is full or damaged, as seen from host-a", description: Run dwcp doctor there.}

  - name: a burn-rate alert fires once, however many hosts report it
    interval: 1m
    input_series:
      - {series: 'dwcp_slo_alert{instance="host-a", guest="db", uuid="1", severity="critical"}', values: "1x3"}
      - {series: 'dwcp_slo_alert{instance="host-b", guest="db", uuid="1", severity="critical"}', values: "1x3"}
    alert_rule_test:
      - alertname: DwcpErrorBudgetBurn
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, guest: db, uuid: "1"}
            exp_annotations: {summary: Guest db spends its error budget too fast, description: Run dwcp slo db.}

  - name: a missed RPO fires although the source host is gone, and a brief one does not
    interval: 1m
    input_series:
      - {series: 'dwcp_replication_rpo_missed{instance="host-a", guest="db", uuid="1"}', values: "0 0 stale"}
      - {series: 'dwcp_replication_rpo_missed{instance="host-b", guest="db", uuid="1"}', values: "0 0 1x5"}
      - {series: 'dwcp_replication_rpo_missed{instance="host-b", guest="web", uuid="2"}', values: "0x4 1 0"}
      - {series: 'dwcp_replication_failover_ready{instance="host-b", guest="db", uuid="1"}', values: "1x40"}
      - {series: 'dwcp_replication_failover_ready{instance="host-b", guest="web", uuid="2"}', values: "0x40"}
    alert_rule_test:
      - alertname: DwcpRpoMissed
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, guest: db, uuid: "1"}
            exp_annotations: {summary: The replica of db is older than its RPO, description: Run dwcp doctor.}
      - alertname: DwcpReplicaNotReady
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, guest: web, uuid: "2"}
            exp_annotations: {summary: Guest web could not fail over to its replica, description: Run dwcp replicate web.}
