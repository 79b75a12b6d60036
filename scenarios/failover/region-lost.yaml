name: failover/region-lost
about: Any one of five regions is lost; its guests run within 30 s, and lose at most 10 s of writes
# Nobody confirms the loss. The runs are identical until then, so one of them loses the leader.
include: ../common/five-regions.yaml

faults:
  - {at: 45s, lose: {site: east-us, confirm: false}}

sweep:
  faults.0.lose.site: [east-us, west-europe, brazil-south, japan-east, west-us]

expect:
  - failovers.completed == 20
  - failover.recovery_s <= 30
  - failover.data_loss_s <= 10
  - vms.running == 100
  - vms.doubled == 0
  - hosts.fenced == 0
