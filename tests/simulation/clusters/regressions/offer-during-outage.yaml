name: regressions/offer-during-outage
about: An outage during the offer does not bypass the registry
seed: 2425
duration: 20min
fidelity: flow

topology:
  hosts:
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
    - {name: to-b, between: [b, leaf], rate: 20Mbit/s, delay: 1ms}
    - {name: to-c, between: [c, leaf], rate: 20Mbit/s, delay: 1ms}

vms:
  db: {host: c, memory: 1MiB, protect: true}

engine: {resume_timeout: 5s}

events:
  - at: 10s
    churn:
      every: 7s
      until: 25s
      policy: {switchover_timeout: 2s}

faults:
  - {at: 9700ms, hypervisor: {host: b, answers: never, for: 7600ms}}
  - {at: 17s, cut: {link: to-b, for: 7400ms}}

cluster: {power_on_after: 20s}

agent:
  registry:
    fence: {after: 20s, program: /usr/sbin/fence_ipmilan, timeout: 5s}
    lease: 15s
