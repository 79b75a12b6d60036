name: datacenter/staged-rack
about: A rack of 75 guests is staged ahead of its maintenance, and is empty seconds after the order
seed: 1
duration: 10min
mode: datacenter
fidelity: fleet

topology:
  hosts:
    old-1: {rack: old}
    old-2: {rack: old}
    old-3: {rack: old}
    old-4: {rack: old}
    old-5: {rack: old}
    new-1: {rack: new}
    new-2: {rack: new}
    new-3: {rack: new}
    new-4: {rack: new}
    new-5: {rack: new}
  switches: [leaf-old, leaf-new]
  links:
    - {name: uplink, between: [leaf-old, leaf-new], rate: 20Gbit/s, delay: 10us}
    - {name: port-old-1, between: [old-1, leaf-old], rate: 10Gbit/s, delay: 5us}
    - {name: port-old-2, between: [old-2, leaf-old], rate: 10Gbit/s, delay: 5us}
    - {name: port-old-3, between: [old-3, leaf-old], rate: 10Gbit/s, delay: 5us}
    - {name: port-old-4, between: [old-4, leaf-old], rate: 10Gbit/s, delay: 5us}
    - {name: port-old-5, between: [old-5, leaf-old], rate: 10Gbit/s, delay: 5us}
    - {name: port-new-1, between: [new-1, leaf-new], rate: 10Gbit/s, delay: 5us}
    - {name: port-new-2, between: [new-2, leaf-new], rate: 10Gbit/s, delay: 5us}
    - {name: port-new-3, between: [new-3, leaf-new], rate: 10Gbit/s, delay: 5us}
    - {name: port-new-4, between: [new-4, leaf-new], rate: 10Gbit/s, delay: 5us}
    - {name: port-new-5, between: [new-5, leaf-new], rate: 10Gbit/s, delay: 5us}

vms:
  guest:
    host: old-*
    count: 15
    memory: 1GiB
    vcpus: 1
    dirty: {pattern: zipf, rate: 1MB/s, working_set: 64MiB}

events:
  - {at: 1s, evacuate: {rack: old, at_once: 10, stage: true}}
  - {at: 40s, switchover: {}}

expect:
  - evacuation.finished == 75
  - evacuation.last_s < 49s  # ten seconds after the order
  - staging.switchover_s < 1s
  - vms.doubled == 0
