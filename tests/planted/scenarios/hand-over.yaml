name: test/planted-hand-over
about: Guests that are handed over between hosts with slow disks, while links and machines fail
seed: 1
duration: 600s
mode: internet

topology:
  hosts: {a: {}, b: {}, c: {}}
  links:
    - {name: ab, between: [a, b], rate: 100Mbit/s, delay: 20ms}
    - {name: ac, between: [a, c], rate: 100Mbit/s, delay: 20ms}

vms:
  small: {host: a, memory: 2MiB, vcpus: 1, dirty: {pattern: zipf, rate: 1MB/s, working_set: 1MiB}}
  other: {host: a, memory: 2MiB, vcpus: 1}

engine: {streams: 2, resume_timeout: 10s}

events:
  - at: 100ms
    migrate: {vm: small, to: b, policy: {switchover_timeout: 2s}}
  - at: 120ms
    migrate: {vm: other, to: c, policy: {switchover_timeout: 2s}}

# The slow sync keeps a decision undurable for long enough that about one seed in twenty crashes its host then.
faults:
  - at: 0s
    storage: {host: a, sync: 400ms}
  - random: {from: 900ms, until: 2500ms, count_min: 1, count_max: 4, outage_max: 4s}

expect:
  - vms.lost == 0
  - vms.doubled == 0
