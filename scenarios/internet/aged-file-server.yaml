name: internet/aged-file-server
about: Most of a file server's memory is page cache, which the destination reads from the shared disk
include: ../common/aged-guest.yaml

vms:
  server: {aged: nginx}

events:
  - {name: indexed, at: 100ms, index: {vm: server, to: b}}
  - {after: indexed, migrate: {vm: server, to: b}}

expect:
  - migrations.completed == 1
  - memory.wrong_pages == 0
  - hde.class_bytes.disk > 48MiB
  - migration.downtime_s < 300ms
