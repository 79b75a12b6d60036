name: regressions/restored-voter-no-quorum
about: A restored voter does not take over while the others lack a quorum
seed: 5044
duration: 20min
fidelity: flow

topology:
  hosts:
    a: {}
    b:
      agent:
        registry:
          fence: {watchdog: /dev/watchdog, watchdog_timeout: 10s}
          lease: 20s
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
    - {name: to-b, between: [b, leaf], rate: 20Mbit/s, delay: 1ms}
    - {name: to-c, between: [c, leaf], rate: 20Mbit/s, delay: 1ms}
    - {name: to-d, between: [d, leaf], rate: 20Mbit/s, delay: 1ms}

vms:
  db: {host: c, memory: 1MiB, protect: true}

events:
  - at: 10s
    churn:
      every: 7s
      until: 25s
      policy: {switchover_timeout: 2s}

faults:
  - {at: 17800ms, kill: {host: b, restart_after: 45s}}
  - {at: 19900ms, restore_state: {host: a, age: 18291156392ns, restart_after: 39296698208ns}}

cluster: {power_on_after: 20s}

agent:
  registry:
    fence: {after: 20s, program: /usr/sbin/fence_ipmilan, timeout: 5s}
    lease: 15s
