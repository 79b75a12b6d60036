name: cloud/spot-notice
about: A spot host gets two minutes' notice, and its guests leave with their disks over a degraded link
include: ../common/rented-hosts.yaml

vms:
  batch:
    host: us-1
    count: 4
    memory: 16MiB
    vcpus: 1
    dirty: {pattern: zipf, rate: 100kB/s, working_set: 1MiB}
    disks: {vda: {size: 16MiB, filled: 75%, writes: 1, write_size: 4KiB}}

events:
  - {at: 10s, evacuate: {host: us-1, by: 130s, minimize_cost: true, copy_disks: true}}

faults:
  - {at: 5s, change: {link: own-us, rate: 20Mbit/s}}
  - {at: 130s, lose: us-1}

expect:
  - evacuation.finished == 4
  - evacuation.late == 0
  - vms.running == 4
  - vms.lost == 0
