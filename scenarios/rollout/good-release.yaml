name: rollout/good-release
about: A good release reaches all of 30 hosts, and is not rolled back
include: ../common/thirty-hosts.yaml

events:
  - at: 4500ms
    rollout: {stages: [10, 50, 100], hosts_at_once: 16, soak: 1s, carry: true, release: {reboot: 500ms}}

expect:
  - rollout.completed == 1
  - rollout.stage == 3
  - rollout.hosts_rebooted == 30
  - rollout.hosts_upgraded == 30
  - vms.running == 10
