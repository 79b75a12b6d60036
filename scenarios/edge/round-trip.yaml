name: edge/round-trip
about: A guest moves from the core to a shop, through a relay to a kiosk at 1 Mbit/s, and back, while addresses change and relays die
include: ../common/edge-sites.yaml
duration: 20min
vms:
  pos: {host: core-1, memory: 16MiB, vcpus: 1, dirty: {pattern: zipf, rate: 10kB/s}}

x-policy: &policy {downtime: 2s}
events:
  - {at: 10s, name: out, migrate: {vm: pos, to: shop-1, policy: *policy}}
  - {after: out, name: across, migrate: {vm: pos, to: kiosk, policy: *policy}}
  - {after: across, migrate: {vm: pos, to: core-2, policy: *policy}}

faults:
  - {at: 11.5s, readdress: shop-1}
  - {at: 20s, kill: {host: core-1, restart_after: 4s}}
  - {at: 25s, kill: {host: core-2, restart_after: 4s}}
  - {at: 30s, kill: {host: core-3, restart_after: 4s}}

expect:
  - migrations.completed == 3
  - edge.relayed_bytes > 1000000
  - edge.reconnect_s <= 60
  - edge.connected == 3
