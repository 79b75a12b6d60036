# Five regions of two hosts, and 100 guests on local disks. Each region replicates to the next one.
# Delays are half of the median round trips in "Azure network round-trip latency statistics" (Microsoft, CC BY 4.0,
# https://learn.microsoft.com/azure/networking/azure-network-latency, 30 days up to 2 July 2026), from the first region
# of `between` to the second. The rates are assumptions.
seed: 1
duration: 10min
mode: internet
fidelity: flow
cluster: {voters: 5}
agent:
  registry: {fence: {profile: fast, watchdog: /dev/watchdog}}

topology:
  sites: [east-us, west-europe, brazil-south, japan-east, west-us]
  hosts:
    east-us-1: {site: east-us}
    east-us-2: {site: east-us}
    west-europe-1: {site: west-europe}
    west-europe-2: {site: west-europe}
    brazil-south-1: {site: brazil-south}
    brazil-south-2: {site: brazil-south}
    japan-east-1: {site: japan-east}
    japan-east-2: {site: japan-east}
    west-us-1: {site: west-us}
    west-us-2: {site: west-us}
  switches: [east-us, west-europe, brazil-south, japan-east, west-us]
  links:
    - {name: lan, between: ['east-us-*', east-us], rate: 10Gbit/s, delay: 50us}
    - {name: lan, between: ['west-europe-*', west-europe], rate: 10Gbit/s, delay: 50us}
    - {name: lan, between: ['brazil-south-*', brazil-south], rate: 10Gbit/s, delay: 50us}
    - {name: lan, between: ['japan-east-*', japan-east], rate: 10Gbit/s, delay: 50us}
    - {name: lan, between: ['west-us-*', west-us], rate: 10Gbit/s, delay: 50us}
    # The cost keeps traffic on the direct link.
    - {name: wan-weu-eus, between: [west-europe, east-us], rate: 1Gbit/s, delay: 43.5ms, cost: 1}
    - {name: wan-br-eus, between: [brazil-south, east-us], rate: 1Gbit/s, delay: 60ms, cost: 1}
    - {name: wan-jp-eus, between: [japan-east, east-us], rate: 1Gbit/s, delay: 85.5ms, cost: 1}
    - {name: wan-wus-eus, between: [west-us, east-us], rate: 1Gbit/s, delay: 37ms, cost: 1}
    - {name: wan-br-weu, between: [brazil-south, west-europe], rate: 1Gbit/s, delay: 93.5ms, cost: 1}
    - {name: wan-jp-weu, between: [japan-east, west-europe], rate: 1Gbit/s, delay: 116ms, cost: 1}
    - {name: wan-wus-weu, between: [west-us, west-europe], rate: 1Gbit/s, delay: 76.5ms, cost: 1}
    - {name: wan-jp-br, between: [japan-east, brazil-south], rate: 1Gbit/s, delay: 132ms, cost: 1}
    - {name: wan-wus-br, between: [west-us, brazil-south], rate: 1Gbit/s, delay: 87ms, cost: 1}
    - {name: wan-jp-wus, between: [japan-east, west-us], rate: 1Gbit/s, delay: 54ms, cost: 1}

x-guest: &guest
  count: 10
  memory: 1MiB
  vcpus: 1
  disks:
    vda: {size: 1MiB, filled: 25%, writes: 1, write_size: 4KiB}
    vdb: {size: 1MiB, filled: 10%, writes: 0.7, write_size: 4KiB}

vms:
  web: {<<: *guest, host: 'east-us-*', replicate: {to: west-europe, rpo: 10s, max_data_loss: 40s}}
  db: {<<: *guest, host: 'west-europe-*', replicate: {to: brazil-south, rpo: 10s, max_data_loss: 40s}}
  mail: {<<: *guest, host: 'brazil-south-*', replicate: {to: japan-east, rpo: 10s, max_data_loss: 40s}}
  shop: {<<: *guest, host: 'japan-east-*', replicate: {to: west-us, rpo: 10s, max_data_loss: 40s}}
  api: {<<: *guest, host: 'west-us-*', replicate: {to: east-us, rpo: 10s, max_data_loss: 40s}}
