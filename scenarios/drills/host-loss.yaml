name: drills/host-loss
about: A host dies; after a minute the operator removes and replaces it
# Runbook: docs/runbooks.md#replace-a-dead-host
include: ../common/drill-cluster.yaml

faults:
  - {at: 30s, power: b}

events:
  - {at: 90s, name: diagnosed, doctor: a}
  - {after: diagnosed, name: removed, remove: b}
  - {after: removed, delay: 15s, name: failed-over, status: {}}
  - {after: failed-over, name: replaced, join: b}
  - {after: replaced, delay: 15s, name: checked, doctor: a}
  - {after: checked, migrate: {vm: db, to: b}}

expect:
  - slo.mttd_s < 20
  - slo.mttr_s < 80
  - slo.incidents == 1
  - slo.open_incidents == 0
  - evidence.findings == 0
  - vms.running == 2
  - migrations.completed == 1
