name: failover/lossy-wan
about: All links between the regions lose 5 % of their packets; nothing fails over
# For an hour: --set faults.0.change.for=1h
include: ../common/five-regions.yaml
vms: {web: {count: 2}, db: {count: 2}, mail: {count: 2}, shop: {count: 2}, api: {count: 2}}
duration: 2h

faults:
  - {at: 15s, change: {link: 'wan-*', loss: 5%, for: 45s}}

expect:
  - failovers.completed == 0
  - hosts.fenced == 0
  - replication.resyncs == 0  # a guest that was stopped and restarted would need one
  - vms.running == 20
