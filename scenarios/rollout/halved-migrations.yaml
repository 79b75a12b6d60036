name: rollout/halved-migrations
about: A release that halves the speed of migrations is stopped in the first stage and rolled back
include: ../common/thirty-hosts.yaml

events:
  - at: 4500ms
    rollout: {stages: [10, 50, 100], hosts_at_once: 16, soak: 1s, carry: true, release: {reboot: 500ms, speed: 50%}}

expect:
  - rollout.rolled_back == 1
  - rollout.stage == 1
  - rollout.hosts_rebooted <= 3
  - rollout.hosts_upgraded == 0
  - vms.running == 10
