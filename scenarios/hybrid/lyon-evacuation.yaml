name: hybrid/lyon-evacuation
about: Lyon's 46 GiB of guests leave before power works, over MPLS and an LTE backup, with a brown-out in the middle
duration: 1h
starts: 22:00
fidelity: fleet

topology:
  sites: [lyon, paris, geneva]
  hosts:
    lyon-1:   {site: lyon}
    lyon-2:   {site: lyon}
    paris-1:  {site: paris}
    geneva-1: {site: geneva, memory: 16GiB}
  switches: [mpls-lyon, mpls-paris, mpls-geneva, lte-lyon, lte-paris]
  links:
    - {between: [lyon-1, mpls-lyon], rate: 10Gbit/s, delay: 50us}
    - {between: [lyon-2, mpls-lyon], rate: 10Gbit/s, delay: 50us}
    - {between: [paris-1, mpls-paris], rate: 10Gbit/s, delay: 50us}
    - {between: [geneva-1, mpls-geneva], rate: 10Gbit/s, delay: 50us}
    - {between: [lyon-1, lte-lyon], rate: 1Gbit/s, delay: 50us}
    - {between: [lyon-2, lte-lyon], rate: 1Gbit/s, delay: 50us}
    - {between: [paris-1, lte-paris], rate: 1Gbit/s, delay: 50us}
    - {name: mpls, between: [mpls-lyon, mpls-paris], rate: 200Mbit/s, delay: 8ms}
    - {name: mpls-south, between: [mpls-paris, mpls-geneva], rate: 100Mbit/s, delay: 5ms}
    - {name: lte, between: [lte-lyon, lte-paris], rate: 40Mbit/s, delay: 35ms, jitter: 15ms, loss: 0.5%}

vms:
  dc:       {host: lyon-1, memory: 4GiB, priority: 10}
  files:    {host: lyon-1, memory: 8GiB}
  mail:     {host: lyon-1, memory: 6GiB}
  erp-db:   {host: lyon-1, memory: 12GiB, priority: 5, dirty: {pattern: zipf, rate: 4MB/s, working_set: 512MiB}}
  erp-app:  {host: lyon-1, memory: 6GiB, priority: 5}
  web:      {host: lyon-2, memory: 2GiB}
  print:    {host: lyon-2, memory: 1GiB}
  phone:    {host: lyon-2, memory: 2GiB}
  backup:   {host: lyon-2, memory: 4GiB}
  monitor:  {host: lyon-2, memory: 1GiB}

events:
  - at: 22:05
    evacuate: {site: lyon, by: 22:30, at_once: 2}

faults:
  - {at: 22:07, change: {link: mpls, rate: 10%, for: 2min}}

expect:
  - evacuation.left_behind == 0
  - evacuation.last_s < 25min
  - memory.wrong_pages == 0
