name: regressions/restored-voter-split-log
about: A restored voter does not fork the log
seed: 4451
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
  mail: {host: d, memory: 1MiB, protect: true}

faults:
  - {at: 10090ms, restore_state: {host: a, age: 7794930398ns, restart_after: 64120918754ns}}
  - {at: 16s, kill: {host: b, restart_after: 4680ms}}

cluster: {power_on_after: 20s}

agent:
  registry:
    fence: {after: 20s, program: /usr/sbin/fence_ipmilan, timeout: 5s}
    lease: 15s
