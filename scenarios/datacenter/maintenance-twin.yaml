name: datacenter/maintenance-twin
about: A host is drained, its agent restarts, and the cluster is rebalanced
# The same file runs on five agent processes: dwcp run scenarios/datacenter/maintenance-twin.yaml --set world=live
seed: 1
duration: 3min
mode: datacenter
cluster:
  rules: [apart db-1 db-2]

topology:
  hosts:
    a: {memory: 64MiB}
    b: {memory: 60MiB}
    c: {memory: 56MiB}
    d: {memory: 52MiB}
    e: {memory: 48MiB}
  switches: [leaf]
  links:
    - {between: [a, leaf], rate: 1Gbit/s, delay: 50us}
    - {between: [b, leaf], rate: 1Gbit/s, delay: 50us}
    - {between: [c, leaf], rate: 1Gbit/s, delay: 50us}
    - {between: [d, leaf], rate: 1Gbit/s, delay: 50us}
    - {between: [e, leaf], rate: 1Gbit/s, delay: 50us}

vms:
  db-1: {host: a, memory: 20MiB, vcpus: 1}
  web-1: {host: a, memory: 12MiB, vcpus: 1}
  db-2: {host: b, memory: 18MiB, vcpus: 1}
  web-2: {host: c, memory: 22MiB, vcpus: 1}
  web-3: {host: d, memory: 24MiB, vcpus: 1}
  web-4: {host: e, memory: 26MiB, vcpus: 1}

events:
  - {at: 2s, name: drained, evacuate: a}
  - {at: 20s, after: drained, name: released, release: a}
  - {after: released, delay: 4s, rebalance: {}}

faults:
  - {at: 18s, kill: {host: a, restart_after: 1s}}

expect:
  - evacuation.left_behind == 0
  - migrations.completed >= 3
  - agents.restarts == 1
