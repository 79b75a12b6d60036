name: drills/host-fenced
about: A host dies, and fencing fails its guest over without an operator; the repaired host returns
# Runbook: docs/runbooks.md#replace-a-dead-host
include: ../common/drill-cluster.yaml

agent:
  registry: {lease: 15s, fence: {program: /usr/sbin/fence_ipmilan, after: 20s}}

faults:
  - {at: 30s, power: {host: b, restart_after: 75s}}

events:
  - {at: 120s, name: checked, doctor: a}
  - {after: checked, migrate: {vm: web, to: b}}

expect:
  - slo.mttd_s < 20
  - slo.mttr_s < 60
  - slo.incidents == 1
  - hosts.fenced == 1
  - slo.open_incidents == 0
  - vms.running == 2
  - migrations.completed == 1
