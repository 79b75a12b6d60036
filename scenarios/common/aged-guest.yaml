# An aged guest whose disk both hosts can read, and a line of 100 Mbit/s with a round trip of 50 ms.
seed: 1
duration: 120s
mode: internet

topology:
  hosts:
    a: {}
    b: {}
  links:
    - {name: wan, between: [a, b], rate: 100Mbit/s, delay: 25ms}

vms:
  server:
    host: a
    memory: 64MiB
    dirty: {pattern: zipf, rate: 200kB/s, working_set: 1MiB}
    disks: {vda: {size: 256MiB, filled: 50%, shared: true, writes: 20}}
