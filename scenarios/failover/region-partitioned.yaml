name: failover/region-partitioned
about: A region is cut off for 30 s; its guests stop before they start elsewhere
include: ../common/five-regions.yaml
vms: {web: {count: 2}, db: {count: 2}, mail: {count: 2}, shop: {count: 2}, api: {count: 2}}

faults:
  - {at: 22s, partition: {nodes: ['brazil-south*'], for: 30s}}

expect:
  - failovers.completed == 4
  - vms.running == 20
  - vms.doubled == 0
