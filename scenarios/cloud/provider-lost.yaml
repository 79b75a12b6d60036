name: cloud/provider-lost
about: A provider is lost with its disks; its guests are restored from a bucket that throttles and cuts requests
include: ../common/rented-hosts.yaml

x-guest: &guest
  memory: 1MiB
  vcpus: 1
  disks:
    vda: {size: 2MiB, filled: 50%, writes: 1, write_size: 4KiB}
    vdb: {size: 1MiB, filled: 10%, writes: 0.7, write_size: 4KiB}
  replicate: {to: 's3://recovery/dwcp', rpo: 20s, keep: 30s}
vms:
  web: {<<: *guest, host: us-1}
  db: {<<: *guest, host: us-2}

faults:
  - {at: 10s, buckets: {errors: 10%, cuts: 5%}}
  - {at: 50s, lose: {site: cloud-us, confirm: false}}

events:
  - {at: 70s, via: base-1, failover: {vm: web, from: 's3://recovery/dwcp', confirm_lost: true}}
  - {at: 70s, via: eu-1, name: restored, failover: {vm: db, from: 's3://recovery/dwcp', confirm_lost: true}}
  - {after: restored, delay: 20s, via: base-2, drill: {vm: db, from: 's3://recovery/dwcp'}}

expect:
  - failovers.completed == 2
  - failover.data_loss_s <= 20
  - failover.recovery_s <= 70  # 20 s until the operator acts, and three missed heartbeats
  - drill.data_age_s <= 20
  - vms.running == 2
  - vms.doubled == 0
