name: edge/content-cache
about: Two guests of one image reach a shop over 10 Mbit/s; its warmed cache survives a restart and bit rot
fidelity: flow
mode: internet
duration: 10min

topology:
  hosts:
    core: {memory: 4GiB}
    shop: {memory: 4GiB, agent: {cache: {size: 64MiB}}}
  links:
    - {name: uplink, between: [core, shop], rate: 10Mbit/s, delay: 20ms}

vms:
  till: {host: core, memory: 2MiB, disks: {vda: {size: 64MiB, filled: 50%, image: debian, writes: 2, write_size: 4KiB}}}
  stock: {host: core, memory: 2MiB, disks: {vda: {size: 64MiB, filled: 50%, image: debian, writes: 2, write_size: 4KiB}}}

faults:
  - {at: 20s, kill: {host: shop, restart_after: 2s}}
  - {at: 25s, storage: {host: shop, corrupt_cache: true}}

events:
  - {at: 1s, warm_cache: {host: shop, image: debian}}
  - {at: 5s, migrate: {vm: till, to: shop, copy_disks: true}}
  - {at: 30s, migrate: {vm: stock, to: shop, copy_disks: true}}

expect:
  - migrations.completed == 2
  - cache.hit_ratio >= 0.87
  - cache.damaged_bytes > 0
  - migration.total_time_s < 13  # a full copy of one disk takes 27 s
