"""Two clustered hosts that replicate to each other, and disks with data. Shared with bench/peers/replication."""
import contextlib
import os
import time
from collections.abc import Iterator
from typing import Any

from case_cluster import joined
from hosts import Disk, Failed, Host, Lab, wait_until

MIB = 1 << 20


class ReplicatedPair:
    def __init__(self, lab: Lab, settings: dict[str, str] | None) -> None:
        self.lab = lab
        self.agents = {member.host: member for member in joined(lab, settings)}

    def replicate(self, guest: str, *options: str) -> Any:
        return self.agents[self.lab.a].ask("replicate", guest, *options, "--json", limit=900)

    def wait_for_point(self, guest: str, source: Host) -> None:
        """Until the other host has everything that the guest wrote before this call."""
        begin = time.monotonic()

        def caught_up() -> bool:
            elapsed = time.monotonic() - begin
            status = self.agents[source].get(f"/v1/guests/{guest}/replication")
            lag = status.get("lag_s")
            return bool(status.get("from") == source.name and lag is not None and lag < elapsed)
        wait_until(caught_up, 200, f"a new recovery point of {guest}", step=1)

    def link_bytes(self) -> int:
        return int(self.lab.a.bytes_sent() + self.lab.b.bytes_sent())


@contextlib.contextmanager
def replicated_pair(link: Any, settings: dict[str, str] | None = None,
                    libvirt: str | None = None) -> Iterator[ReplicatedPair]:
    with Lab(link, libvirt=libvirt) as lab:
        pair = ReplicatedPair(lab, settings)
        try:
            yield pair
        except Failed as failure:
            logs = "".join(f"\n== agent {host.name}\n{agent.log()[-3000:]}" for host, agent in pair.agents.items())
            raise Failed(f"{failure}{logs}") from None
        finally:
            for agent in pair.agents.values():
                agent.stop()


class RandomDisk(Disk):
    """The first half holds incompressible data. PATH.data keeps the initial contents."""

    def create(self, host: Host) -> None:
        with open(host.path(self.path + ".data"), "wb") as data:
            data.writelines(os.urandom(MIB) for _ in range(self.mib // 2))
            data.truncate(self.mib * MIB)
        host.run(["qemu-img", "convert", "-t", "none", "-f", "raw", "-O", self.format, self.path + ".data", self.path],
                 timeout=300)
