name: cloud/bad-storage
about: Wrong reads, denied deletes, damaged objects and clock steps; no intact point goes early, and no second copy starts
include: ../common/three-small-hosts.yaml
agent:
  buckets:
    offsite: {url: 's3://recovery'}

x-disk: &disk {size: 256KiB, filled: 50%, writes: 1, write_size: 8KiB}
vms:
  web: {host: a, memory: 64KiB, disks: {vda: *disk}, replicate: {to: 's3://recovery', rpo: 6s, keep: 1h}}
  db: {host: c, memory: 64KiB, disks: {vda: *disk}, replicate: {to: 's3://recovery', rpo: 6s, keep: 20s}}

events:
  - {at: 20s, via: b, drill: {vm: web, from: 's3://recovery', point: 12s}}
  - {at: 32s, via: b, drill: {vm: web, from: 's3://recovery'}}
  # Only the bucket shows that db still runs.
  - {at: 60s, via: b, failover: {vm: db, from: 's3://recovery', confirm_lost: true}}
  - {at: 75s, name: verified, verify: web}
  - {after: verified, delay: 15s, via: b, drill: {vm: web, from: 's3://recovery'}}

faults:
  - {at: 45s, cut: {link: to-c, for: 50s}}
  - random: {from: 8s, until: 30s, count_min: 1, count_max: 4, outage_max: 2s, kinds: [kill, crash, tamper]}
  - random: {from: 8s, until: 30s, count_min: 1, count_max: 4, outage_max: 15s, kinds: [wrong_read, denied_delete, clock]}
  - random: {from: 45s, until: 58s, count_min: 0, count_max: 3, outage_max: 15s, kinds: [wrong_read, denied_delete, clock]}

expect:
  - vms.doubled == 0
  - failovers.completed == 0
  - drills.passed >= 1
  - requests.refused >= 1
