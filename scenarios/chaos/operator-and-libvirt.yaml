name: chaos/operator-and-libvirt
about: Guests are suspended, edited, rebooted and crash while they are staged or migrate, and libvirtd restarts
seed: 1
duration: 600s
mode: datacenter
cluster: {}

topology:
  # Host a has workers for two outgoing migrations, and three guests.
  hosts: {a: {max_workers: 4}, b: {}, c: {}}
  links:
    - {name: ab, between: [a, b], rate: 10Mbit/s, delay: 2ms, queue: 128KiB}
    - {name: bc, between: [b, c], rate: 10Mbit/s, delay: 5ms, queue: 128KiB}
    - {name: ca, between: [c, a], rate: 10Mbit/s, delay: 5ms, queue: 128KiB}

vms:
  local:
    host: a
    memory: 1MiB
    vcpus: 1
    dirty: {pattern: constant, rate: 100kB/s, working_set: 256KiB}
    disks: {vda: {size: 512KiB, filled: 50%, writes: 5}}
  shared:
    host: a
    memory: 1MiB
    vcpus: 1
    dirty: {pattern: zipf, rate: 100kB/s, working_set: 256KiB}
    disks: {vda: {size: 1MiB, shared: true, filled: 50%, writes: 5}}
  idle: {host: a, memory: 2MiB, vcpus: 1}
  back:
    host: b
    memory: 2MiB
    vcpus: 1
    dirty: {pattern: constant, rate: 100kB/s, working_set: 256KiB}

engine: {streams: 1, resume_timeout: 1s}

events:
  - {at: 5s, migrate: {vm: local, to: b, copy_disks: true, stage: true, switchover_in: 2s, policy: {switchover_timeout: 2s}}}
  - {at: 5s, migrate: {vm: shared, to: b, stage: true, switchover_in: 3s, policy: {switchover_timeout: 2s}}}
  - {at: 5500ms, migrate: {vm: idle, to: c, policy: {switchover_timeout: 2s}}}
  - {at: 6s, migrate: {vm: back, to: a, post_copy: true, policy: {switchover_timeout: 2s}}}

faults:
  - random:
      from: 5s
      until: 8200ms
      count_min: 2
      count_max: 8
      kinds: [suspend, edit, io_error, guest_reboot]
      outage_max: 2s
  - random:
      from: 5s
      until: 8200ms
      count_min: 0
      count_max: 2
      kinds: [libvirt_restart, incoming_crash, qemu_crash, kill, cut]
      outage_max: 2s

expect:
  - vms.lost == 0
  - vms.doubled == 0
  - memory.wrong_pages == 0
