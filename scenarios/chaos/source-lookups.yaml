name: chaos/source-lookups
about: The source's own index is stale or wrong, and reads fail, stall or lie while the destination follows its locations
seed: 1
duration: 600s
mode: internet

topology:
  hosts:
    a: {setup: 200ms}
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
    disks: {vda: {size: 4MiB, filled: 75%, shared: true, writes: 2}}

engine: {streams: 2, resume_timeout: 10s}

events:
  - {at: 14s, migrate: {vm: shared, to: b, policy: {switchover_timeout: 5s}}}

faults:
  - rare: 20%
  - random: {from: 13.5s, until: 16s, count_min: 0, count_max: 2, kinds: [cut, kill, crash], outage_max: 1s}

expect:
  - vms.lost == 0
  - vms.doubled == 0
  - memory.wrong_pages == 0
