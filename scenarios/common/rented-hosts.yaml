# Three own hosts, and two providers with two rented hosts each. The prices are examples.
seed: 1
duration: 10min
mode: internet
fidelity: flow
cluster: {voters: 3}
agent:
  buckets:
    offsite: {url: 's3://recovery/dwcp', place: [eu]}

x-eu: &eu
  site: cloud-eu
  has: [eu]
  memory: 1GiB
  agent: {place: {provider: north, price_per_hour: 0.9, egress_price_per_gib: 0.09}}
x-us: &us
  site: cloud-us
  memory: 1GiB
  agent: {place: {provider: west, price_per_hour: 0.4, egress_price_per_gib: 0.12}}

topology:
  sites: [own, cloud-eu, cloud-us]
  hosts:
    base-1: {site: own, has: [eu], memory: 256MiB}
    base-2: {site: own, has: [eu], memory: 256MiB}
    base-3: {site: own, has: [eu], memory: 256MiB}
    eu-1: *eu
    eu-2: *eu
    us-1: *us
    us-2: *us
  switches: [own, cloud-eu, cloud-us]
  links:
    - {name: lan, between: ['base-*', own], rate: 10Gbit/s, delay: 50us}
    - {name: lan, between: ['eu-*', cloud-eu], rate: 10Gbit/s, delay: 100us}
    - {name: lan, between: ['us-*', cloud-us], rate: 10Gbit/s, delay: 100us}
    - {name: own-eu, between: [own, cloud-eu], rate: 200Mbit/s, delay: 8ms, cost: 1}
    - {name: own-us, between: [own, cloud-us], rate: 200Mbit/s, delay: 45ms, cost: 1}
    - {name: eu-us, between: [cloud-eu, cloud-us], rate: 1Gbit/s, delay: 43ms, cost: 1}
