name: internet/aged-slow-storage
about: The destination's storage becomes slower than the link, so the source sends the pages
include: ../common/aged-guest.yaml

vms:
  server: {page_cache: 82%}

events:
  - {at: 100ms, index: {vm: server, to: b}}
  - {at: 5s, migrate: {vm: server, to: b}}

faults:
  - {at: 4s, storage: {host: b, rate: 10Mbit/s}}

expect:
  - migrations.completed == 1
  - memory.wrong_pages == 0
  - migration.total_time_s < 6s  # reading the pages would take 44 s
  - migration.downtime_s < 300ms
