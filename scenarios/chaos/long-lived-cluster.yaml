name: chaos/long-lived-cluster
about: Certificates renew every two minutes, every host is replaced and the CA is rotated, and no guest stops
seed: 1
duration: 30min
mode: datacenter
fidelity: flow
cluster: {certificate_lifetime: 3min}
agent:
  registry: {fence: {program: /usr/sbin/fence_ipmilan}}

topology:
  hosts: {old-1: {}, old-2: {}, old-3: {}, new-1: {}, new-2: {}, new-3: {}}
  switches: [leaf]
  links:
    - {between: [old-1, leaf], rate: 1Gbit/s, delay: 50us}
    - {between: [old-2, leaf], rate: 1Gbit/s, delay: 50us}
    - {between: [old-3, leaf], rate: 1Gbit/s, delay: 50us}
    - {between: [new-1, leaf], rate: 1Gbit/s, delay: 50us}
    - {between: [new-2, leaf], rate: 1Gbit/s, delay: 50us}
    - {between: [new-3, leaf], rate: 1Gbit/s, delay: 50us}

vms:
  web: {host: old-*, memory: 1MiB, vcpus: 1, protect: true}

events:
  - {at: 8min, name: joined-3, join: new-3}
  - {after: joined-3, delay: 10s, name: drained-3, evacuate: {host: old-3, to: [new-3], stay_closed: true}}
  - {after: drained-3, name: left-3, leave: old-3}
  - {after: left-3, delay: 10s, name: joined-2, join: new-2}
  - {after: joined-2, delay: 10s, name: drained-2, evacuate: {host: old-2, to: [new-2], stay_closed: true}}
  - {after: drained-2, name: left-2, leave: old-2}
  - {after: left-2, delay: 10s, name: joined-1, join: new-1}
  - {after: joined-1, delay: 10s, name: rotated, rotate_ca: new-1}
  - {after: rotated, delay: 10s, name: drained-1, evacuate: {host: old-1, to: [new-1], stay_closed: true}}
  - {after: drained-1, name: left-1, leave: old-1}
  - {after: left-1, delay: 8min, name: checked, doctor: new-2}

expect:
  - migrations.completed == 3
  - vms.running == 3
  - hosts.fenced == 0
