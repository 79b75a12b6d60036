name: datacenter/consolidation
about: Five VMs on four hosts are packed onto two, and the databases stay apart
seed: 1
duration: 1min
mode: datacenter
cluster: {rules: [apart db-1 db-2]}

topology:
  hosts:
    a: {memory: 128MiB}
    b: {memory: 128MiB}
    c: {memory: 128MiB}
    d: {memory: 128MiB}
  switches: [leaf]
  links:
    - {between: [a, leaf], rate: 1Gbit/s, delay: 50us}
    - {between: [b, leaf], rate: 1Gbit/s, delay: 50us}
    - {between: [c, leaf], rate: 1Gbit/s, delay: 50us}
    - {between: [d, leaf], rate: 1Gbit/s, delay: 50us}

vms:
  db-1: {host: a, memory: 20MiB, vcpus: 1}
  db-2: {host: b, memory: 20MiB, vcpus: 1}
  web-1: {host: c, memory: 8MiB, vcpus: 1}
  web-2: {host: c, memory: 8MiB, vcpus: 1}
  web-3: {host: d, memory: 8MiB, vcpus: 1}

events:
  - {at: 5s, rebalance: {consolidate: true}}

expect:
  - migrations.completed == 3
  - vms.doubled == 0
