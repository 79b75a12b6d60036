"""Measurements on the lab's guest, which writes to its disk and checks it."""
import os
import time
from collections.abc import Iterator
from pathlib import Path
from statistics import mean
from typing import Any

from bare import expect, expect_completed
from hosts import Disk, Guest, Lab, Load, Veth, Wan, wait_until
from replicated_pair import RandomDisk, replicated_pair

INTERVAL_S = 15
WRITES_PER_MIB = 16
MOVED_DISK = RandomDisk("mover", 4096, "qcow2")
WAN, WAN_FOR_FIRST_COPY = "rate=100Mbit/s,delay=25ms", "rate=1Gbit/s,delay=25ms"


def start(lab: Lab, disk: Disk, mib_per_s: int, span: int) -> Guest:
    load = Load(fill=32, dirty=1, working_set=2, check=3, tick_ms=20, beat_ms=50, disk=mib_per_s, span=span)
    guest = Guest(lab, disk.name, memory=256, load=load, disk=disk)
    guest.start(lab.a)
    guest.wait_filled()
    return guest


def achieved_rate(guest: Any) -> float:
    wait_until(lambda: "dwritten" in guest.listener.report, 60, "the guest's first disk report")
    writes, begin = guest.listener.report["dwritten"], guest.listener.report_time
    time.sleep(INTERVAL_S)
    return float((guest.listener.report["dwritten"] - writes) / WRITES_PER_MIB / (guest.listener.report_time - begin))


def write_rate() -> Iterator[dict[str, Any]]:
    with replicated_pair(Veth("100mbit")) as pair:
        for name, wanted in (("paced at 8 MiB/s", 8), ("unlimited", 100_000)):
            guest = start(pair.lab, RandomDisk(f"writer-{wanted}", 64, "raw"), wanted, span=64)
            before = achieved_rate(guest)
            pair.replicate(guest.name, "--to", "B", "--wait")
            ours = mean(achieved_rate(guest) for _ in range(2))
            pair.replicate(guest.name, "--off")
            time.sleep(3)
            alone = mean([before, achieved_rate(guest)])
            guest.destroy()
            yield {"case": f"Guest write rate, {name}", "unit": "MiB/s", "ours": ours, "peers": {"unreplicated": alone},
                   "target": "at least 90 %", "met": ours >= 0.9 * alone}


def start_mover(lab: Lab, mib_per_s: int) -> Guest:
    guest = start(lab, MOVED_DISK, mib_per_s, span=8)
    lab.a.path(MOVED_DISK.path + ".data").unlink()
    return guest


def move_by_dwcp(link: Any, after_first_copy: str = "") -> dict[str, Any]:
    with replicated_pair(link) as pair:
        lab, guest = pair.lab, start_mover(pair.lab, 1)
        pair.replicate(guest.name, "--to", "B", "--wait")
        if after_first_copy:
            link.set(after_first_copy)
        pair.wait_for_point(guest.name, lab.a)
        before, begin = pair.link_bytes(), time.monotonic()
        report = pair.agents[lab.a].migrate(guest.name, lab.b, limit=900)
        seconds, sent, load = time.monotonic() - begin, pair.link_bytes() - before, os.getloadavg()[0]
        expect_completed(report)
        expect(guest.check().whole, "the migration damaged the guest")
        guest.destroy()
        return {"ours": seconds, "link_bytes": sent, "report": report, "load": load}


def move_by_virsh(link: Any) -> float:
    with Lab(link) as lab:
        # QEMU's mirror may never catch up with a writing guest over a long path, so this one leaves its disk alone.
        guest = start_mover(lab, 0)
        Disk.create(MOVED_DISK, lab.b)
        begin = time.monotonic()
        guest.migrate(lab.b, "--copy-storage-all", timeout=900)
        seconds = time.monotonic() - begin
        guest.destroy()
        return seconds


def move_row(link: str, dwcp: dict[str, Any], virsh: float) -> dict[str, Any]:
    return {"case": f"Migration with 2 GiB of data, {link}", "unit": "s", "peers": {"virsh": virsh},
            "target": "5 times faster", "met": 5 * dwcp["ours"] <= virsh, **dwcp}


def wan(options: str) -> Wan:
    built = Path(os.environ.get("DWCP_BUILD", "")) / "bench/peers/replication/bench_peers_replication"
    return Wan(options, program=built if built.exists() else None)


def move_over_wan() -> Iterator[dict[str, Any]]:
    yield move_row("100 Mbit/s, 50 ms RTT", move_by_dwcp(wan(WAN_FOR_FIRST_COPY), WAN), move_by_virsh(wan(WAN)))


def move_over_lan() -> Iterator[dict[str, Any]]:
    yield move_row("1 Gbit/s", move_by_dwcp(Veth("1gbit")), move_by_virsh(Veth("1gbit")))
