name: regressions/restored-peer-address
about: A restored host reaches a configured peer that has moved meanwhile
seed: 5436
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
  switches: [leaf]
  links:
    - {name: to-a, between: [a, leaf], rate: 20Mbit/s, delay: 1ms}
    - {name: to-b, between: [b, leaf], rate: 20Mbit/s, delay: 1ms}

vms:
  db: {host: c, memory: 1MiB, protect: true}

faults:
  - {at: 9260ms, restore_state: {host: b, age: 9248002084ns, restart_after: 79736648643ns}}
  - {at: 25s, readdress: {host: a, restart_after: 49999236818ns}}

cluster: {power_on_after: 20s}

agent:
  registry:
    fence: {after: 20s, program: /usr/sbin/fence_ipmilan, timeout: 5s}
    lease: 15s
