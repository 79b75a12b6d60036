name: internet/aged-self-indexed
about: The source has indexed the disk by itself, and sends the locations of the page cache and the buffer pool
include: ../common/aged-guest.yaml

vms:
  server:
    aged: postgresql
    disks: {vda: {writes: 2}}

events:
  - {at: 16s, migrate: {vm: server, to: b}}

expect:
  - migrations.completed == 1
  - memory.wrong_pages == 0
  - hde.class_bytes.disk > 44MiB  # the page cache is 35 MiB
  - migration.downtime_s < 300ms
