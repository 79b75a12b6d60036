name: rollout/coordinator-lost
about: The host that runs a rollout is lost; its guest fails over, another agent continues, and the operator skips the host
seed: 1
duration: 20min
mode: datacenter
fidelity: flow
cluster: {rules: [apart twin-1 twin-2]}

topology:
  fabric: {racks: 1, hosts: 6, rate: 100Mbit/s, host: {cores: 2, memory: 64MiB}}

vms:
  twin-1: {host: host-1-5, memory: 1MiB, vcpus: 1, protect: true}
  twin-2: {host: host-1-6, memory: 1MiB, vcpus: 1, protect: true}
  web: {host: host-1-4, memory: 1MiB, vcpus: 1}

events:
  - {at: 10s, name: patch, via: host-1-6, rollout: {soak: 5s, release: {reboot: 10s}}}
  - {after: patch, rollout_action: {do: resume, skip: [host-1-6]}}

faults:
  - {at: 20s, lose: {host: host-1-6}}

expect:
  - rollout.completed == 1
  - rollout.hosts_upgraded == 5
  - vms.running == 3
