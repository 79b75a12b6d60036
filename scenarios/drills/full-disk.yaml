name: drills/full-disk
about: A state directory fills up; after a minute the operator frees space, and no guest stops
# Runbook: docs/runbooks.md#free-a-full-state-directory
include: ../common/drill-cluster.yaml

faults:
  - {at: 30s, storage: {host: b, capacity: 1KiB}}
  - {at: 91s, storage: {host: b, capacity: 1GiB}}  # the operator frees space

events:
  - {at: 90s, doctor: a}
  - {at: 110s, name: checked, doctor: a}
  - {after: checked, migrate: {vm: web, to: b}}

expect:
  - slo.mttd_s < 20
  - slo.mttr_s < 90
  - slo.outage_s == 0
  - slo.unknown_s < 1
  - slo.open_incidents == 0
  - vms.running == 2
  - migrations.completed == 1
