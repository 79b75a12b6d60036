"""Measures a case with a real guest."""
import contextlib
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import content
from case import warm_memory
from cases import DISK_MIB, TEXT, WORKING_SET_MIB, ZERO, Case, Link
from hosts import Disk, Failed, Guest, Lab, Load, Veth, Wan
from hosts.host import Host
from migration.agents import Agents
from tally import Tally, completed


class RandomDisk(Disk):  # type: ignore[misc]  # the lab has no annotations
    """Incompressible, like a modelled disk."""

    def __init__(self, data_mib: int) -> None:
        super().__init__(mib=DISK_MIB, format="raw")
        self.data_mib = data_mib

    def create(self, host: Host) -> None:
        super().create(host)
        with open(host.path(self.path), "r+b") as image:
            image.write(os.urandom(self.data_mib << 20))
            os.fsync(image.fileno())


def lab_with(link: Link, bench: str = "sim/calibration", congestion: str | None = None) -> Lab:
    if not link.rtt_ms:
        return Lab(Veth(f"{link.mbit}mbit"), congestion=congestion, libvirt="11")
    built = Path(os.environ.get("DWCP_BUILD", "")) / f"bench/{bench}/bench_{bench.replace('/', '_')}"
    options = f"rate={link.mbit}Mbit/s,delay={link.rtt_ms / 2:g}ms,loss={link.loss_percent}%"
    return Lab(Wan(options, program=built if built.exists() else None), congestion=congestion, libvirt="11")


def migrate(lab: Lab, guest: Guest, case: Case) -> Any:
    """Returns the API's record. The agents are new, so that they know neither the path nor the guest's pages."""
    source = guest.host()
    flags = ([] if case.kind == "auto" else [f"--{case.kind}"]) + (["--copy-storage"] if guest.disk else [])
    with Agents(lab) as agents:
        warm_memory(case.memory_mib)
        completed(agents[source].migrate(guest.name, lab.other(source), *flags))
        record = agents[source].get("/v1/migrations")["migrations"][0]
    if guest.disk:
        source.path(guest.disk.path).unlink(missing_ok=True)
    return record


def verify(guest: Guest) -> None:
    if not (health := guest.check()).whole:
        raise Failed(f"the guest is damaged: {health}")


def measure(case: Case, times: int, tally: Tally) -> dict[str, Any]:
    load = Load(
        fill=case.fill_mib,
        zero=ZERO,
        text=TEXT,
        dirty=case.dirty_mib_s,
        working_set=WORKING_SET_MIB,
        write=case.write,
        disk=case.disk_mib_s,
        span=2,
    )
    measured: dict[str, Any] = {}

    @contextlib.contextmanager
    def new_guest() -> Iterator[Guest]:
        with lab_with(case.link) as lab:
            disk = RandomDisk(case.disk_data_mib) if case.disk_data_mib else None
            guest = Guest(lab, case.name, case.memory_mib, load, disk)
            guest.start(lab.a)
            guest.wait_filled()
            memory = content.measure(guest)
            if memory.compressed is None:
                raise Failed("zstd is needed to measure the guest's memory: apt-get install zstd")
            measured["content"] = memory._asdict()
            yield guest
            guest.destroy()

    measured["migrations"] = tally.repeat(times, new_guest, lambda guest: migrate(guest.lab, guest, case), verify)
    return {**measured, **tally.fields()}
