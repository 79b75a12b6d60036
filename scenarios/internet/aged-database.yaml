name: internet/aged-database
about: The destination finds a buffer pool on the shared disk although it is not aligned to pages
include: ../common/aged-guest.yaml

vms:
  server: {aged: postgresql}

events:
  - {name: indexed, at: 100ms, index: {vm: server, to: b}}
  - {after: indexed, migrate: {vm: server, to: b}}

expect:
  - migrations.completed == 1
  - memory.wrong_pages == 0
  - hde.class_bytes.disk > 44MiB  # the page cache is 35 MiB
  - migration.downtime_s < 300ms
