name: failover/bad-storage
about: Tampered images, wrong reads, clock steps and a returning source; what boots is one instant, and intact points stay
include: ../common/three-small-hosts.yaml

x-disk: &disk {size: 128KiB, filled: 75%, writes: 1, write_size: 8KiB}
vms:
  web: {host: c, memory: 64KiB, disks: {vda: *disk, vdb: *disk}, replicate: {to: a, rpo: 4s, keep: 20s}}
  db: {host: c, memory: 64KiB, disks: {vda: *disk}, replicate: {to: b, rpo: 4s, keep: 1min}}

events:
  - {at: 14s, drill: {vm: db, point: 8s}}
  - {at: 18s, drill: web}
  - {at: 26s, drill: {vm: web, point: 20s}}
  - {at: 28s, drill: db}
  - {at: 48s, via: a, failover: {vm: web, confirm_lost: true}}
  - {at: 48s, via: b, failover: {vm: db, confirm_lost: true}}

faults:
  - random: {from: 6s, until: 40s, count_min: 0, count_max: 2, kinds: [tamper]}
  - random: {from: 6s, until: 48s, count_min: 1, count_max: 4, outage_max: 15s, kinds: [wrong_read, clock]}
  - random: {from: 6s, until: 30s, count_min: 0, count_max: 2, outage_max: 2s, kinds: [kill, crash]}
  - random: {from: 33s, until: 35s, count_min: 1, count_max: 1, outage_max: 10s, kinds: [returning_writer]}

expect:
  - vms.running == 2
  - requests.refused >= 0  # drills and failovers from damaged replicas
