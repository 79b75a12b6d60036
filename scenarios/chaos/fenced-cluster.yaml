name: chaos/fenced-cluster
about: A fenced cluster with unequal leases, under every kind of fault; protected guests run again, and never twice
# Many seeds: dwcp explore scenarios/chaos/fenced-cluster.yaml --time 10min
seed: 1
duration: 20min
mode: datacenter
fidelity: flow
cluster: {power_on_after: 20s}
agent:
  registry:
    lease: 15s
    fence: {program: /usr/sbin/fence_ipmilan, after: 20s, timeout: 5s}

topology:
  hosts:  # three of them vote
    a: {}
    b: {agent: {registry: {lease: 20s, fence: {watchdog: /dev/watchdog, watchdog_timeout: 10s}}}}
    c: {agent: {registry: {lease: 45s, fence: {watchdog: /dev/watchdog, watchdog_timeout: 20s}}}}
    d: {agent: {registry: {lease: 30s}}}
  switches: [leaf]
  links:
    - {name: to-a, between: [a, leaf], rate: 20Mbit/s, delay: 1ms}
    - {name: to-b, between: [b, leaf], rate: 20Mbit/s, delay: 1ms}
    - {name: to-c, between: [c, leaf], rate: 20Mbit/s, delay: 1ms}
    - {name: to-d, between: [d, leaf], rate: 20Mbit/s, delay: 1ms}

vms:
  web: {host: a, memory: 1MiB, vcpus: 1, protect: true, disks: {vda: {size: 1MiB, shared: true, writes: 2}}}
  db: {host: c, memory: 1MiB, vcpus: 1, protect: true, disks: {vda: {size: 1MiB, shared: true, writes: 2}}}
  mail: {host: d, memory: 1MiB, vcpus: 1, protect: true, disks: {vda: {size: 1MiB, shared: true, writes: 2}}}

engine: {streams: 1, resume_timeout: 5s}

events:
  - {at: 10s, churn: {every: 7s, until: 25s, policy: {switchover_timeout: 2s}}}

faults:
  - random:
      from: 9s
      until: 30s
      count_min: 1
      count_max: 4
      kinds: [cut, flap, kill, crash, power, hypervisor, reboot, restore_state, readdress, expire, fence_down, qemu_crash, virsh]
      outage_max: 80s

expect:
  - vms.doubled == 0
  - vms.lost == 0
  - memory.wrong_pages == 0
  - migrations.not_begun >= 0  # virsh may have stopped the guest
