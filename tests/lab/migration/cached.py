"""Idle guests that go to a host with a content cache. Shared with bench/peers/cache."""
from pathlib import Path
from typing import Any

from bare import IMAGES, define, expect, expect_completed, file_disk
from replicated_pair import ReplicatedPair

SETTINGS = {"B": "cache: {size: 1GiB}\n"}


def cache(pair: ReplicatedPair, *words: str) -> Any:
    return pair.agents[pair.lab.b].ask("cache", *words, "--json", limit=300)


def segments(pair: ReplicatedPair) -> list[Path]:
    return sorted(Path(pair.lab.b.folder).glob("agent/disks/cache/*.segment"))


def start(pair: ReplicatedPair, name: str, image: Path, image_format: str = "raw") -> None:
    host, path = pair.lab.a, f"{IMAGES}/{name}.img"
    host.run(["qemu-img", "convert", "-f", "raw", "-O", image_format, str(image), path], timeout=300)
    define(pair.lab, host, name, file_disk(path, image_format))
    host.virsh("start", name)


def warm(pair: ReplicatedPair, image: Path) -> None:
    pair.lab.b.run(["qemu-img", "convert", "-f", "raw", "-O", "qcow2", str(image), f"{IMAGES}/base.qcow2"], timeout=300)
    job = cache(pair, "warm", f"{IMAGES}/base.qcow2")["warming"]
    expect(job["state"] == "completed", f"warming failed: {job}")


def expect_equal(pair: ReplicatedPair, image: Path, copy: str) -> None:
    pair.lab.b.run(["qemu-img", "compare", "-U", str(image), f"{IMAGES}/{copy}"], timeout=300)


def migrate(pair: ReplicatedPair, name: str, image: Path, *options: str) -> int:
    """Checks the disk that arrives, and returns the link's traffic in both directions."""
    before = pair.link_bytes()
    expect_completed(pair.agents[pair.lab.a].migrate(name, pair.lab.b, *options))
    traffic = pair.link_bytes() - before
    pair.lab.b.virsh("destroy", name)
    expect_equal(pair, image, f"{name}.img")
    return int(traffic)


def replicate(pair: ReplicatedPair, name: str, image: Path) -> int:
    """As migrate(), for the first copy."""
    before = pair.link_bytes()
    uuid = pair.replicate(name, "--to", "B", "--wait")["uuid"]
    traffic = pair.link_bytes() - before
    replica, = pair.lab.b.path(IMAGES).glob(f".dwcp-replica-{uuid}-vda-*")
    expect_equal(pair, image, replica.name)
    pair.replicate(name, "--off")
    pair.lab.a.virsh("destroy", name)
    return int(traffic)
