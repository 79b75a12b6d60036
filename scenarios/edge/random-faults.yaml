name: edge/random-faults
about: Guests move between core and edge through crashes, cuts and address changes; each keeps exactly one owner
# Many seeds: dwcp explore scenarios/edge/random-faults.yaml --time 10min
include: ../common/edge-sites.yaml
duration: 30min
engine: {resume_timeout: 30s}
vms:
  pos: {host: shop-1, memory: 512KiB, vcpus: 1}
  sign: {host: kiosk, memory: 512KiB, vcpus: 1}
  stock: {host: core-1, memory: 512KiB, vcpus: 1}

events:
  - {at: 6s, churn: {every: 2s, until: 40s, policy: {downtime: 2s}}}

faults:
  - random: {from: 6s, until: 40s, count_min: 2, count_max: 8, outage_max: 15s, kinds: [kill, crash, cut, flap, readdress]}

expect:
  - vms.doubled == 0
  - vms.running == 3
  - migrations.completed >= 0  # faults may interrupt them all
  - edge.connected == 3
