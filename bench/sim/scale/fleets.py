"""Scenarios at production size."""
import random
from typing import Any

Json = dict[str, Any]
WORKING = {"pattern": "zipf", "rate": "20MB/s", "working_set": "512MiB"}


def link(one: str, other: str, rate: str, delay: str = "5us", **keys: str) -> Json:
    return {"between": [one, other], "rate": rate, "delay": delay, **keys}


def database(gibibytes: int) -> Json:
    return {
        "topology": {"hosts": {host: {"memory": "1TiB", "cores": 32} for host in "ab"},
                     "links": [link("a", "b", "25Gbit/s", "25us")]},
        "vms": {"db": {"host": "a", "memory": f"{gibibytes}GiB", "vcpus": 32,
                       "content": {"zero": "5%", "repetitive": "15%", "low_entropy": "60%", "random": "20%"},
                       "dirty": {"pattern": "zipf", "rate": "400MB/s", "working_set": f"{gibibytes // 2}GiB"}}},
        "events": [{"at": "1s", "migrate": {"vm": "db", "to": "b"}}]}


def rack(one_vm_in: int = 1) -> Json:
    """300 VMs with 3.3 TiB leave 20 hosts for 20 others."""
    sizes = ([2] * 41 + [4] * 73 + [8] * 95 + [16] * 43 + [32] * 48)[one_vm_in // 2::one_vm_in]
    random.Random(1).shuffle(sizes)
    racks = "r1", "r2"
    return {
        "cluster": {},
        "topology": {"hosts": {f"{name}-{i:02}": {"rack": name, "memory": "512GiB", "cores": 64}
                               for name in racks for i in range(20)},
                     "switches": ["tor-r1", "tor-r2", "spine"],
                     "links": [link(f"{name}-*", f"tor-{name}", "25Gbit/s") for name in racks] + [
                         link("tor-*", "spine", "100Gbit/s")]},
        "vms": {f"vm-{i:03}": {"host": f"r1-{i % 20:02}", "memory": f"{size}GiB", "vcpus": 2, "dirty": WORKING}
                for i, size in enumerate(sizes)},
        "events": [{"at": "30s", "evacuate": {"rack": "r1", "at_once": 40}}]}


def soak() -> Json:
    return {
        "cluster": {},
        "topology": {"fabric": {"racks": 2, "hosts": 5, "rate": "25Gbit/s", "host": {"memory": "256GiB"}}},
        "vms": {"vm": {"host": "host-*", "count": 3, "memory": "8GiB", "dirty": WORKING}},
        "events": [{"at": "1min", "churn": {"every": "15min", "until": "24h"}}]}


def edge(sites: int) -> Json:
    return {
        "cluster": {},
        "topology": {"hosts": {**{f"dc-{i}": {"memory": "2TiB", "cores": 1024} for i in (1, 2, 3)},
                               **{f"edge-{i:04}": {"memory": "16GiB", "cores": 4} for i in range(sites)}},
                     "switches": ["hub"],
                     "links": [link("dc-*", "hub", "10Gbit/s", "50us")] + [
                         link(f"edge-{i:04}", "hub", "50Mbit/s", f"{10 + i % 30}ms", loss="0.1%")
                         for i in range(sites)]},
        "vms": {"pos": {"host": "edge-*", "memory": "2GiB", "vcpus": 1,
                        "dirty": {"pattern": "zipf", "rate": "500kB/s"}}},
        "events": [{"at": "30s", "evacuate": {"host": "edge-*", "to": ["dc-*"]}}]}


# With each scenario, its target in CPU seconds on a machine that runs first-migration in 3 s.
FLEETS = {"db64": (database(64), 30), "db512": (database(512), 90), "rack20-tenth": (rack(10), 300),
          "rack20": (rack(), 300), "soak": (soak(), 360), "edge200": (edge(200), 300)}
