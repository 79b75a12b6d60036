name: failover/failback
about: A region returns after a failover, becomes the replica, passes a drill, and gets a guest back
include: ../common/five-regions.yaml
vms: {web: {count: 2}, db: {count: 2}, mail: {count: 2}, shop: {count: 2}, api: {count: 2}}

faults:
  - {at: 22s, power: {host: japan-east-1, restart_after: 25s}}
  - {at: 22s, power: {host: japan-east-2, restart_after: 25s}}

events:
  - {at: 65s, name: drilled, drill: {site: west-us}}
  - {after: drilled, name: discarded, discard: shop-japan-east-1-1}
  - {after: discarded, name: back, recall: shop-japan-east-1-1}
  - {after: back, delay: 10s, drill: shop-japan-east-1-1}

expect:
  - failovers.completed == 4
  - migrations.completed == 1
  - drills.passed == 9
  - drill.data_age_s <= 10
  - vms.running == 20
