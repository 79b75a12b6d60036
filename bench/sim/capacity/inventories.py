"""Generated inventories, as the CSV that `dwcp scenario import` reads."""
import random
from collections.abc import Sequence

HEADER = "VM,Host,Cluster,Rack,Memory (GiB),vCPUs,Host memory (GiB)\n"


def inventory(seed: int, clusters: int, hosts: int, guests: int, sizes: Sequence[int], racks: int = 4) -> str:
    """`hosts` and `guests` are those of one cluster. Its racks are equal, and its hosts are at most half full."""
    draw, lines = random.Random(seed), [HEADER]
    memory = 2 * max(sizes) * -(-guests // hosts)
    for cluster in range(1, clusters + 1):
        for guest in range(guests):
            host, size = guest % hosts, draw.choice(sizes)
            lines.append(f"vm-{cluster}-{guest},host-{cluster}-{host},c{cluster},r{cluster}-{host % racks + 1},"
                         f"{size},{max(1, size // 4)},{memory}\n")
    return "".join(lines)
