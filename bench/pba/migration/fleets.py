"""Random evacuations at fleet fidelity, each from its number alone: fast links, many cores, several guests at once."""

import random
from typing import Any

Json = dict[str, Any]


def guest_of(draw: random.Random, host: str) -> Json:
    zero, text, noise = draw.choice([2, 5, 30]), draw.randint(0, 40), draw.randint(0, 30)
    shares = {"zero": zero, "repetitive": text, "low_entropy": 100 - zero - text - noise, "random": noise}
    return {
        "host": host,
        "memory": f"{draw.choice([512, 1024, 1024, 2048, 4096])}MiB",
        "content": {kind: f"{share}%" for kind, share in shares.items()},
        "dirty": {"pattern": "zipf", "rate": f"{draw.choice([2, 5, 20, 20, 100])}MB/s", "working_set": "256MiB"},
    }


def fleet_of(number: int) -> Json:
    draw = random.Random(f"fleet {number}")
    hosts = draw.choice([1, 2, 3])
    fabric = {
        "racks": 2,
        "hosts": hosts,
        "rate": draw.choice(["1Gbit/s", "10Gbit/s", "10Gbit/s", "25Gbit/s", "25Gbit/s", "100Gbit/s"]),
        "oversubscription": draw.choice([1, 1, 2]),
        "delay": "25us",
        "host": {"cores": draw.choice([4, 8, 16, 32, 64]), "memory": "256GiB", "transport_cost": draw.random() < 0.7},
    }
    sources = [f"host-1-{i + 1}" for i in range(hosts)]
    return {
        "name": f"forecasts/fleet-{number}",
        "seed": number,
        "duration": "1h",
        "fidelity": "fleet",
        "topology": {"fabric": fabric},
        "vms": {f"vm-{i}": guest_of(draw, sources[i % hosts]) for i in range(12)},
        "events": [{"at": "10s", "evacuate": {"host": "host-1-*", "at_once": draw.choice([1, 2, 4])}}],
    }
