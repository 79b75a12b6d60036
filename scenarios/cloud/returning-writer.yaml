name: cloud/returning-writer
about: A host that was given up reaches the bucket again at any moment of the restore; its successor's points stay the newest
include: ../common/three-small-hosts.yaml
agent:
  buckets:
    offsite: {url: 's3://recovery'}

vms:
  db:
    host: c
    memory: 64KiB
    disks: {vda: {size: 256KiB, filled: 50%, writes: 1, write_size: 8KiB}}
    replicate: {to: 's3://recovery', rpo: 6s, keep: 40s}

events:
  - {at: 30s, via: a, failover: {vm: db, from: 's3://recovery', confirm_lost: true}}
  - {at: 125s, via: b, drill: {vm: db, from: 's3://recovery'}}

faults:
  - random: {from: 14s, until: 16s, count_min: 1, count_max: 1, outage_max: 70s, kinds: [returning_writer]}
  - random: {from: 10s, until: 90s, count_min: 0, count_max: 4, outage_max: 10s, kinds: [wrong_read, denied_delete, clock]}
  - random: {from: 50s, until: 90s, count_min: 0, count_max: 2, outage_max: 2s, kinds: [kill, crash]}

expect:
  - vms.running == 1
  - drills.passed == 1
  - requests.refused >= 0  # the restore, if the host returns in time
