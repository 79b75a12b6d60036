name: drills/quorum-loss
about: Two of three hosts die; after a minute the operator recovers the registry and replaces them
# Runbook: docs/runbooks.md#recover-from-quorum-loss
include: ../common/drill-cluster.yaml

faults:
  - {at: 30s, power: b}
  - {at: 30s, power: c}

events:
  - {at: 90s, name: diagnosed, doctor: a}
  - {after: diagnosed, name: recovered, recover: a}
  - {after: recovered, name: b-removed, remove: b, via: a}
  - {after: b-removed, name: c-removed, remove: c, via: a}
  - {after: c-removed, delay: 15s, name: compared, status: {}}
  - {after: compared, name: b-replaced, join: b}
  - {after: b-replaced, name: c-replaced, join: c}
  - {after: c-replaced, delay: 15s, name: checked, doctor: a}
  - {after: checked, migrate: {vm: db, to: b}}

expect:
  - slo.mttd_s < 20
  - slo.mttr_s < 80
  - slo.incidents == 3  # the quorum, and each host
  - slo.open_incidents == 0
  - evidence.findings == 0
  - vms.running == 2
  - migrations.completed == 1
