name: drills/expired-certificate
about: A certificate cannot be renewed and expires; after a minute the operator installs one, and no guest stops
# Runbook: docs/runbooks.md#renew-certificates
include: ../common/drill-cluster.yaml

faults:
  - {at: 30s, expire: {host: b, for: 61s}}  # then the operator issues a new one

events:
  - {at: 90s, doctor: b}
  - {at: 130s, name: checked, doctor: a}
  - {after: checked, migrate: {vm: web, to: b}}

expect:
  - slo.mttd_s < 20
  - slo.mttr_s < 90
  - slo.outage_s == 0
  - slo.unknown_s < 1
  - slo.open_incidents == 0
  - vms.running == 2
  - migrations.completed == 1
