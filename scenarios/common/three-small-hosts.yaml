# The cheapest cluster that replicates, for scenarios that run under many seeds.
seed: 1
duration: 15min
mode: datacenter
fidelity: flow
cluster: {}
engine: {streams: 1, resume_timeout: 5s, security: plain-text}

topology:
  hosts: {a: {}, b: {}, c: {}}
  switches: [lan]
  links:
    - {name: to-a, between: [a, lan], rate: 100Mbit/s, delay: 1ms}
    - {name: to-b, between: [b, lan], rate: 100Mbit/s, delay: 1ms}
    - {name: to-c, between: [c, lan], rate: 100Mbit/s, delay: 1ms}
