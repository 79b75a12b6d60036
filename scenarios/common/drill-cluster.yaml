# The cluster of the suite drills. Because it records history, each run ends with `dwcp slo` and `dwcp evidence`.
seed: 1
duration: 15min
mode: datacenter
fidelity: flow
cluster: {}
agent:
  history: {enabled: true}

topology:
  hosts: {a: {}, b: {}, c: {}}
  switches: [leaf]
  links:
    - {name: to-a, between: [a, leaf], rate: 1Gbit/s, delay: 100us}
    - {name: to-b, between: [b, leaf], rate: 1Gbit/s, delay: 100us}
    - {name: to-c, between: [c, leaf], rate: 1Gbit/s, delay: 100us}

vms:
  web: {host: a, memory: 1MiB, vcpus: 1, protect: true, disks: {vda: {size: 1MiB, shared: true, writes: 2}}}
  db: {host: b, memory: 1MiB, vcpus: 1, protect: true, disks: {vda: {size: 1MiB, shared: true, writes: 2}}}
