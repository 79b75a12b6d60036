name: internet/new-york-mumbai
about: "A web server goes from New York to Mumbai: 200 ms round trip, 10 ms of jitter"
# Cables lead around Europe and through the Red Sea, 187 to 215 ms.
seed: 1
duration: 600s
mode: internet

topology:
  sites: [here, there]
  hosts:
    near: {site: here}
    far: {site: there}
  links:
    - name: wan
      between: [near, far]
      rate: 1Gbit/s
      delay: 100ms
      jitter: 10ms
      loss: 0.05%

vms:
  web-1:
    host: near
    memory: 512MiB
    dirty: {pattern: zipf, rate: 4MB/s, working_set: 32MiB}

events:
  - at: 500ms
    migrate: {vm: web-1, to: far}

expect:
  - migrations.completed == 1
  - memory.wrong_pages == 0
  - migration.downtime_s < 900ms  # 310 ms where no segment is lost at the switchover
