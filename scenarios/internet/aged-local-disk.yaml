name: internet/aged-local-disk
about: The destination reads the page cache from the disk that the migration has just copied
include: ../common/aged-guest.yaml

vms:
  server:
    memory: 32MiB
    page_cache: 82%
    disks: {vda: {size: 32MiB, shared: false, writes: 2}}

events:
  - {at: 100ms, migrate: {vm: server, to: b, copy_disks: true}}

expect:
  - migrations.completed == 1
  - memory.wrong_pages == 0
  - hde.class_bytes.disk > 20MiB
