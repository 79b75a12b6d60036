name: chaos/staging
about: Links, agents, machines and hypervisors fail while guests are staged, wait, and switch over
seed: 1
duration: 600s
mode: datacenter
cluster: {}

topology:
  hosts: {a: {}, b: {}, c: {}}
  links:
    - {name: ab, between: [a, b], rate: 20Mbit/s, delay: 2ms}
    - {name: bc, between: [b, c], rate: 20Mbit/s, delay: 5ms}
    - {name: ca, between: [c, a], rate: 20Mbit/s, delay: 5ms}

vms:
  local:
    host: a
    memory: 1MiB
    vcpus: 1
    dirty: {pattern: constant, rate: 100kB/s, working_set: 256KiB}
    disks: {vda: {size: 512KiB, filled: 50%, writes: 5}}
  shared:
    host: c
    memory: 1MiB
    vcpus: 1
    dirty: {pattern: zipf, rate: 100kB/s, working_set: 256KiB}
    disks: {vda: {size: 1MiB, shared: true, filled: 50%, writes: 5}}

engine: {streams: 1, resume_timeout: 1s}

events:
  - {at: 5s, migrate: {vm: local, to: b, copy_disks: true, stage: true, switchover_in: 2s, policy: {switchover_timeout: 2s}}}
  - {at: 5s, migrate: {vm: shared, to: b, stage: true, switchover_in: 6s, policy: {switchover_timeout: 2s}}}

faults:
  - random:
      from: 5s
      until: 7300ms
      count_min: 1
      count_max: 3
      kinds: [cut, flap, kill, crash, power, hypervisor]
      outage_max: 2s

expect:
  - vms.lost == 0
  - vms.doubled == 0
  - memory.wrong_pages == 0
