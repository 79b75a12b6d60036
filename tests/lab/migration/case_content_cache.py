"""Disk copies and replication skip what the destination's content cache has, whatever state that is in."""
import os
from pathlib import Path

from bare import IMAGES, expect
from cached import SETTINGS, cache, migrate, replicate, segments, start, warm
from hosts import Veth
from replicated_pair import MIB, ReplicatedPair, replicated_pair

DATA = 32 * MIB


def shifted_images(pair: ReplicatedPair) -> tuple[Path, Path]:
    first, second = (Path(pair.lab.a.folder).parent / name for name in ("first.raw", "second.raw"))
    data = os.urandom(DATA)
    first.write_bytes(bytes(MIB) + data)
    second.write_bytes(bytes(12 << 10) + data + bytes(MIB - (12 << 10)) + os.urandom(512))
    return first, second


def warmed(short: bool) -> str:
    with replicated_pair(Veth(), SETTINGS) as pair:
        first, second = shifted_images(pair)
        warm(pair, first)
        start(pair, "moved", second, "qcow2")
        start(pair, "replicated", second)
        traffic = migrate(pair, "moved", second, "--sync-writes"), replicate(pair, "replicated", second)
        expect(max(traffic) < DATA // 4, f"{traffic} bytes were sent for {DATA} cached ones")

        pair.lab.b.run(["qemu-img", "create", "-f", "qcow2", "-F", "qcow2", "-b", "base.qcow2", f"{IMAGES}/overlay"])
        for image, reason in (first, "disk_folders"), (f"{IMAGES}/overlay", "backing"), (f"{IMAGES}/none", "no image"):
            error = pair.agents[pair.lab.b].command("cache", "warm", str(image)).communicate(timeout=60)[1]
            expect(reason in error, f"expected '{reason}' for {image}, got {error}")
        return f"{traffic[0] >> 10} and {traffic[1] >> 10} KiB sent for {DATA // MIB} MiB of shifted data"


def damaged(short: bool) -> str:
    with replicated_pair(Veth(), SETTINGS) as pair:
        first, second = shifted_images(pair)
        start(pair, "first", first)
        migrate(pair, "first", first)
        pair.agents[pair.lab.b].kill()
        pair.agents[pair.lab.b].start()
        for index, transfer in enumerate((migrate, replicate)):
            start(pair, transfer.__name__, second)
            before = cache(pair, "status")["damaged_bytes"]
            rotten, truncated, deleted = segments(pair)[3 * index:3 * index + 3]
            with open(rotten, "r+b") as file:
                file.seek(MIB)
                file.write(b"bit rot")
            os.truncate(truncated, MIB)
            deleted.unlink()
            traffic = transfer(pair, transfer.__name__, second)
            lost = cache(pair, "status")["damaged_bytes"] - before
            expect(0 < lost < traffic < DATA // 2, f"{traffic} bytes were sent for {lost} damaged ones")
        return "rotten, truncated and deleted segments were sent again; both disks are identical"


def compressed_misses(short: bool) -> str:
    with replicated_pair(Veth(), SETTINGS) as pair:
        first, second = shifted_images(pair)
        warm(pair, first)
        with open(second, "r+b") as file:
            for offset in range(0, DATA, 8192):
                os.pwrite(file.fileno(), os.urandom(16) * 256, offset)
        start(pair, "moved", second)
        traffic = migrate(pair, "moved", second)
        expect(traffic < DATA // 8, f"{traffic} bytes were sent for {DATA // 2} repetitive ones")
        return f"{traffic >> 10} KiB sent for {DATA // MIB // 2} MiB of repetitive new blocks"


CASES = [warmed, damaged, compressed_misses]
