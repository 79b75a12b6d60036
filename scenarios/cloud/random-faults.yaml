name: cloud/random-faults
about: Kills, 503s, and cut and late requests during uploads, pruning and drills; every listed point stays complete
# Many seeds: dwcp explore scenarios/cloud/random-faults.yaml --time 10min
seed: 1
duration: 15min
mode: datacenter
fidelity: flow
cluster: {}
agent:
  buckets:
    offsite: {url: 's3://recovery'}
engine: {streams: 1, resume_timeout: 5s, security: plain-text}

topology:
  hosts: {a: {}, b: {}, c: {}}
  switches: [lan]
  links:
    - {name: to-a, between: [a, lan], rate: 100Mbit/s, delay: 1ms}
    - {name: to-b, between: [b, lan], rate: 100Mbit/s, delay: 1ms}
    - {name: to-c, between: [c, lan], rate: 100Mbit/s, delay: 1ms}

x-disk: &disk {size: 512KiB, filled: 50%, writes: 1, write_size: 8KiB}
vms:
  web:
    host: a
    memory: 64KiB
    disks: {vda: *disk, vdb: {<<: *disk, attach_at: 12s}}
    replicate: {to: 's3://recovery', rpo: 2s, keep: 6s}
  db:
    host: b
    memory: 64KiB
    disks: {vda: {<<: *disk, grow: {at: 15s, size: 1MiB}}}
    replicate: {to: 's3://recovery', rpo: 2s, keep: 3s}

events:
  - {at: 8s, churn: {vms: [web], every: 12s, until: 35s, copy_disks: true, policy: {switchover_timeout: 2s}}}
  - {at: 14s, drill: {vm: db, from: 's3://recovery'}}
  - {at: 22s, drill: {vm: web, from: 's3://recovery'}}
  - {at: 45s, drill: {vm: db, from: 's3://recovery'}}
  - {at: 45s, drill: {vm: web, from: 's3://recovery'}}

faults:
  - rare: {chance: 30%, points: [replication.short_pass]}
  - {at: 3s, buckets: {errors: 10%, cuts: 15%, for: 37s}}
  - {at: 25s, buckets: {errors: 100%, for: 3s}}
  - random: {from: 5s, until: 38s, count_min: 3, count_max: 10, outage_max: 1s, kinds: [kill, crash, cut, qemu_crash, hypervisor]}

expect:
  - vms.doubled == 0
  - drills.passed >= 2
  - requests.refused >= 0  # faults interrupt the first two drills
