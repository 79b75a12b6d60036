# Three core hosts, a shop with two hosts on a LAN, and a kiosk on a thin link. Both sites are behind NAT.
fidelity: flow
cluster: {}
topology:
  mtu: 1500B
  sites: [shop]
  hosts:
    core-1: {}
    core-2: {}
    core-3: {}
    shop-1: {edge: true, site: shop}
    shop-2: {edge: true, site: shop}
    kiosk: {edge: true}
  switches: [internet, lan]
  links:
    - {between: [core-*, internet], rate: 1Gbit/s, delay: 1ms}
    - {between: [shop-*, lan], rate: 1Gbit/s, delay: 100us}
    - {name: shop-uplink, between: [lan, internet], rate: 20Mbit/s, delay: 15ms}
    - {name: kiosk-uplink, between: [kiosk, internet], rate: 1Mbit/s, delay: 40ms}
