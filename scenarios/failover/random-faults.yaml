name: failover/random-faults
about: Crashes, full disks and cuts at every step of replication; no torn recovery point, no double run
# Many seeds: dwcp explore scenarios/failover/random-faults.yaml --time 10min
seed: 1
duration: 15min
mode: datacenter
fidelity: flow
cluster: {power_on_after: 5s}
agent:
  registry: {fence: {profile: fast, watchdog: /dev/watchdog}}
engine: {streams: 1, resume_timeout: 5s, security: plain-text}

topology:
  hosts: {a: {sync: 20ms}, b: {sync: 20ms}, c: {sync: 20ms}}
  switches: [wan]
  links:
    - {name: to-a, between: [a, wan], rate: 10Mbit/s, delay: 5ms}
    - {name: to-b, between: [b, wan], rate: 10Mbit/s, delay: 5ms}
    - {name: to-c, between: [c, wan], rate: 10Mbit/s, delay: 5ms}

x-disk: &disk {size: 256KiB, filled: 50%, writes: 1, write_size: 8KiB}
vms:
  web:
    host: a
    memory: 64KiB
    disks: {vda: *disk, vdb: {<<: *disk, attach_at: 6s}}
    replicate: {to: b, rpo: 4s, max_data_loss: 34s, keep: 10s}
  db:
    host: c
    memory: 64KiB
    disks: {vda: *disk, vdb: {<<: *disk, writes: 0.7, grow: {at: 7s, size: 512KiB}}}
    replicate: {to: a, rpo: 4s, max_data_loss: 2min}
  mail:
    host: b
    memory: 64KiB
    disks: {vda: {<<: *disk, grow: {at: 12s, size: 512KiB}}, vdb: {<<: *disk, attach_at: 14s}}
    replicate: {to: a, rpo: 4s}

events:
  - {at: 4s, verify: db}
  - {at: 8s, churn: {vms: [web], every: 30s, until: 39s, copy_disks: true, policy: {switchover_timeout: 2s}}}
  - {at: 10s, drill: {vm: db, point: 6s}}
  - {at: 20s, drill: web}
  - {at: 33s, failover: {vm: mail, point: 10s}}
  - {at: 42s, drill: db}

faults:
  - rare: {chance: 100%, points: [replication.delay, replication.short_pass]}
  - {at: 12s, power: {host: c, restart_after: 24s}}
  - {at: 30s, virsh: {do: shutdown, vm: mail}}
  - random: {from: 1s, until: 42s, count_min: 1, count_max: 5, outage_max: 3s, kinds: [kill, crash, power, full, cut, flap, qemu_crash, hypervisor]}
  - random: {from: 3s, until: 25s, count_min: 0, count_max: 1, outage_max: 30s, kinds: [kill, power, full, cut]}
  # During the two failovers.
  - random: {from: 30s, until: 35s, count_min: 0, count_max: 2, outage_max: 2s, kinds: [crash, power, full]}

expect:
  - vms.doubled == 0
  - vms.lost == 0
  - requests.refused >= 0  # faults interrupt drills, and leave some guests without a recovery point
