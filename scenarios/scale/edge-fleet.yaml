name: scale/edge-fleet
about: 1,000 idle edge hosts reconnect after all five core hosts have crashed
duration: 1h
fidelity: flow
cluster: {}
topology:
  hosts: {core-1: {}, core-2: {}, core-3: {}, core-4: {}, core-5: {}}
  # Each rack stands for an access network. Each host is a site of its own.
  fabric: {racks: 10, hosts: 100, rate: 50Mbit/s, delay: 10ms, host: {edge: true, memory: 16GiB, cores: 4}}
  links:
    - {between: [core-*, spine], rate: 10Gbit/s, delay: 50us}
vms:
  pos: {host: host-*, memory: 64KiB, vcpus: 1}

faults:
  - {at: 60s, crash: {host: core-1, restart_after: 60s}}
  - {at: 60s, crash: {host: core-2, restart_after: 60s}}
  - {at: 60s, crash: {host: core-3, restart_after: 60s}}
  - {at: 60s, crash: {host: core-4, restart_after: 60s}}
  - {at: 60s, crash: {host: core-5, restart_after: 60s}}

events:
  - {at: 10min, status: {}}

expect:
  - edge.connected == 1000
  - edge.reconnect_s <= 60
  - edge.bytes_per_day <= 10000000
