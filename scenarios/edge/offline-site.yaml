name: edge/offline-site
about: A shop without its uplink restarts its agents and drains a host; the core catches up when the link returns
include: ../common/edge-sites.yaml
duration: 20min
vms:
  pos: {host: shop-1, memory: 4MiB, vcpus: 1}
  camera: {host: shop-1, memory: 4MiB, vcpus: 1}

faults:
  - {at: 10s, cut: {link: shop-uplink, for: 3min}}
  - {at: 60s, crash: {host: shop-1, restart_after: 5s}}
  - {at: 60s, crash: {host: shop-2, restart_after: 5s}}

events:
  - {at: 90s, via: shop-1, evacuate: {host: shop-1}}
  - {at: 100s, via: shop-2, status: {}}
  - {at: 191s, name: reconciled, status: {}}
  - {after: reconciled, migrate: {vm: pos, to: core-1}}

expect:
  - migrations.completed == 3
  - vms.running == 2
  - edge.connected == 3
