name: scale/edge-offline-day
about: A shop is offline for a day, restarts an agent and migrates meanwhile, and loses nothing
duration: 25h
fidelity: flow
cluster: {}
topology:
  sites: [shop]
  hosts: {core: {}, shop-1: {edge: true, site: shop}, shop-2: {edge: true, site: shop}}
  switches: [lan]
  links:
    - {between: [shop-*, lan], rate: 1Gbit/s, delay: 100us}
    - {name: uplink, between: [lan, core], rate: 20Mbit/s, delay: 15ms}
vms:
  pos: {host: shop-1, memory: 4MiB, vcpus: 1}
  camera: {host: shop-1, memory: 4MiB, vcpus: 1}

faults:
  - {at: 1min, cut: {link: uplink, for: 24h}}
  - {at: 6h, crash: {host: shop-1, restart_after: 1min}}
  - {at: 18h, crash: {host: core, restart_after: 1min}}

events:
  - {at: 12h, migrate: {vm: pos, to: shop-2}}
  - {at: 1442min, name: reconciled, status: {}}
  - {after: reconciled, migrate: {vm: pos, to: core}}

expect:
  - migrations.completed == 2
  - memory.wrong_pages == 0
  - vms.running == 2
  - edge.connected == 2
