# Thirty hosts, of which ten have a guest. Guests are tiny and links slow, so that a migration's time is that of its
# transfer, and hundreds of seeds stay cheap.
seed: 1
duration: 15min
mode: datacenter
fidelity: fleet
cluster: {voters: 3}

topology:
  fabric: {racks: 3, hosts: 10, rate: 200Mbit/s, host: {cores: 2, memory: 64MiB}}

vms:
  guest:
    host: 'host-1-*'
    memory: 2MiB
    vcpus: 1
    content: {zero: 0%, repetitive: 0%, low_entropy: 0%, random: 100%}
    dirty: {pattern: bursty, rate: 500kB/s, working_set: 512KiB}

engine: {streams: 1, delta_cache: 0B, match_window: 0B, compress: false, security: plain-text}
