name: regressions/restored-voter-double-run
about: A host restored to when it was the only voter starts no second copy
seed: 6957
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
  web: {host: a, memory: 1MiB, protect: true}

faults:
  - {at: 17s, restore_state: {host: a, age: 14964765724ns, restart_after: 74220713806ns}}
  - {at: 25800ms, expire: {host: c, for: 65976193208ns}}

cluster: {power_on_after: 20s}

agent:
  registry:
    fence: {after: 20s, program: /usr/sbin/fence_ipmilan, timeout: 5s}
    lease: 15s
