name: cloud/burst-and-return
about: A site's guests burst to the cheapest rented hosts that residency allows, and return; their bucket follows them
include: ../common/rented-hosts.yaml
cluster: {rules: ['keep db in eu']}

x-guest: &guest {memory: 4MiB, vcpus: 1, disks: {vda: {size: 1MiB, filled: 50%, writes: 1, write_size: 4KiB}}}
vms:
  db: {<<: *guest, host: base-1, replicate: {to: 's3://recovery/dwcp', rpo: 20s, keep: 30s}}
  web: {<<: *guest, host: 'base-*', count: 1}

events:
  - {at: 10s, name: burst, evacuate: {site: own, minimize_cost: true, copy_disks: true, stay_closed: false}}
  - {after: burst, delay: 20s, name: back, rebalance: {minimize_cost: true, copy_disks: true}}
  - {after: back, delay: 15s, drill: {vm: db, from: 's3://recovery/dwcp'}}

expect:
  - migrations.completed == 8
  - migrations.rolled_back == 0
  - replication.rpo_misses == 0
  - drills.passed == 1
  - drill.data_age_s <= 20
  - vms.running == 4
