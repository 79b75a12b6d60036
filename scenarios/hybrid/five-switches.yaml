name: hybrid/five-switches
about: The only path changes between a campus network's figures and the internet's five times within five seconds
# A flapping routing decision. Estimates of the path are out of date as soon as they are made.
seed: 1
duration: 600s
mode: auto

topology:
  hosts:
    a: {}
    b: {}
  links:
    - name: route
      between: [a, b]
      rate: 1Gbit/s
      delay: 500us

vms:
  guest:
    host: a
    memory: 640MiB
    content: {zero: 10%, repetitive: 20%, low_entropy: 30%, random: 40%}
    dirty: {pattern: zipf, rate: 4MB/s, working_set: 32MiB}

events:
  - at: 100ms
    migrate: {vm: guest, to: b}

faults:
  - at: 500ms
    change: {link: route, rate: 100Mbit/s, delay: 30ms, loss: 0.1%}
  - at: 1500ms
    change: {link: route, rate: 1Gbit/s, delay: 500us, loss: 0%}
  - at: 2500ms
    change: {link: route, rate: 100Mbit/s, delay: 30ms, loss: 0.1%}
  - at: 3500ms
    change: {link: route, rate: 1Gbit/s, delay: 500us, loss: 0%}
  - at: 4500ms
    change: {link: route, rate: 100Mbit/s, delay: 30ms, loss: 0.1%}

expect:
  - migrations.completed == 1
  - memory.wrong_pages == 0
  - migration.total_time_s > 4.4s  # all five come under traffic
  - amst.bytes_resent == 0
  # 300 ms of what a line carries take ten times as long when it falls to a tenth just as the guest stops.
  - migration.downtime_s < 4s
