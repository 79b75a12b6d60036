name: regressions/restored-destination
about: The source does not resume stale memory after the destination was restored
seed: 5732
duration: 20min
fidelity: flow

topology:
  hosts:
    a: {}
    c:
      agent:
        registry:
          fence: {watchdog: /dev/watchdog, watchdog_timeout: 20s}
          lease: 45s
    d:
      agent:
        registry: {lease: 30s}
  switches: [leaf]
  links:
    - {name: to-a, between: [a, leaf], rate: 20Mbit/s, delay: 1ms}
    - {name: to-c, between: [c, leaf], rate: 20Mbit/s, delay: 1ms}
    - {name: to-d, between: [d, leaf], rate: 20Mbit/s, delay: 1ms}

vms:
  mail:
    host: d
    memory: 1MiB
    disks:
      vda: {size: 1MiB, shared: true, writes: 2}
    protect: true
  web: {host: a, memory: 1MiB, protect: true}

events:
  - at: 10s
    churn:
      every: 7s
      until: 25s
      policy: {switchover_timeout: 2s}

faults:
  - {at: 17040ms, hypervisor: {host: d, answers: never, for: 1s}}
  - {at: 18s, restore_state: {host: c, age: 6944469277ns, restart_after: 47333657482ns}}

cluster: {power_on_after: 20s}

agent:
  registry:
    fence: {after: 20s, program: /usr/sbin/fence_ipmilan, timeout: 5s}
    lease: 15s
