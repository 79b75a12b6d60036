name: scale/edge-evacuation
about: 1,000 edge hosts each send a 2 GiB guest to five core hosts, over lossy links
duration: 4h
fidelity: flow
one_page_in: 512
cluster: {}
topology:
  hosts:
    core-1: {memory: 2TiB, cores: 1024}
    core-2: {memory: 2TiB, cores: 1024}
    core-3: {memory: 2TiB, cores: 1024}
    core-4: {memory: 2TiB, cores: 1024}
    core-5: {memory: 2TiB, cores: 1024}
  # Each rack stands for an access network. Each host is a site of its own.
  fabric: {racks: 10, hosts: 100, rate: 50Mbit/s, delay: 12ms, host: {edge: true, memory: 16GiB, cores: 4}}
  links:
    - {between: [core-*, spine], rate: 10Gbit/s, delay: 50us}
vms:
  pos: {host: host-*, memory: 2GiB, vcpus: 1, dirty: {pattern: zipf, rate: 500kB/s}}

faults:
  - {at: 0s, change: {link: port-*, loss: 0.1%}}

events:
  - {at: 30s, evacuate: {host: host-*, to: [core-*]}}

expect:
  - migrations.completed == 1000
  - vms.running == 1000
