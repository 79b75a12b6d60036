name: chaos/disk-lookups
about: Blocks are overwritten, reads fail, stall or lie, and short hashes collide while the destination reads memory from disk
seed: 1
duration: 600s
mode: internet

topology:
  hosts:
    a: {}
    b: {}
  links:
    - {name: wan, between: [a, b], rate: 20Mbit/s, delay: 5ms}

vms:
  shared:
    host: a
    memory: 4MiB
    vcpus: 1
    page_cache: 45%
    buffer_pool: 40%
    dirty: {pattern: zipf, rate: 500kB/s, working_set: 1MiB}
    disks: {vda: {size: 4MiB, filled: 75%, shared: true, writes: 10}}
  local:
    host: a
    memory: 6MiB
    vcpus: 1
    page_cache: 80%
    dirty: {pattern: zipf, rate: 200kB/s, working_set: 512KiB}
    disks: {vda: {size: 1MiB, filled: 50%, writes: 2}}

engine: {streams: 2, resume_timeout: 10s}

events:
  - {name: indexed, at: 50ms, index: {vm: shared, to: b}}
  - {after: indexed, migrate: {vm: shared, to: b, policy: {switchover_timeout: 5s}}}
  - {at: 400ms, migrate: {vm: local, to: b, copy_disks: true, policy: {switchover_timeout: 5s}}}

faults:
  - rare: 20%
  - random: {from: 50ms, until: 3s, count_min: 0, count_max: 2, kinds: [cut, kill, crash], outage_max: 1s}

expect:
  - vms.lost == 0
  - vms.doubled == 0
  - memory.wrong_pages == 0
  - requests.refused >= 0  # the index, if a read fails or an agent is down
