"""Measurements on a guest without an operating system. QEMU's monitor makes the writes, so each tool sees the same."""
import random
import re
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from bare import IMAGES, define, expect, file_disk
from hosts import Failed, Lab, Veth, apt
from replicated_pair import MIB, replicated_pair

Writes = list[tuple[int, bytes]]
GUEST, IMAGE = "idle", f"{IMAGES}/idle.img"
DEVICE = "/machine/peripheral/virtio-disk0/virtio-backend"
BLOCK, DATA, TIB = 4096, 256 * MIB, 1 << 40
RSYNC_OPTIONS: list[list[str]] = [[], ["--block-size=4096"]]


def system_files(size: int) -> bytes:
    data = bytearray()
    for directory in ("/usr/bin", "/usr/lib"):
        for file in sorted(Path(directory).rglob("*")):
            if file.is_file() and not file.is_symlink():
                data += file.read_bytes()[:4 * MIB]
            if len(data) >= size:
                return bytes(data[:size])
    raise Failed(f"/usr/bin and /usr/lib hold less than {size // MIB} MiB")


def start(lab: Lab, image_format: str, data: bytes, size: int) -> None:
    with open(lab.a.path(IMAGE + ".data"), "wb") as file:
        file.write(data)
        file.truncate(size)
    lab.a.run(["qemu-img", "convert", "-f", "raw", "-O", image_format, IMAGE + ".data", IMAGE])
    define(lab, lab.a, GUEST, file_disk(IMAGE, image_format))
    lab.a.virsh("start", GUEST)


def write(lab: Lab, writes: Writes) -> None:
    commands = []
    for index, (offset, data) in enumerate(writes):
        lab.a.path(f"/run/write-{index}").write_bytes(data)
        commands.append(f"write -q -s /run/write-{index} {offset} {len(data)}")
    lines = [f"qemu-monitor-command {GUEST} --hmp 'qemu-io -d {DEVICE} \"{one}\"'" for one in [*commands, "flush"]]
    for first in range(0, len(lines), 500):
        lab.a.virsh(";".join(lines[first:first + 500]))


def virtnbdbackup(lab: Lab, level: str) -> int:
    lab.a.run(["virtnbdbackup", "-U", "qemu:///system", "-d", GUEST, "-l", level, "--compress",
               "-o", f"{IMAGES}/backup", "-S", IMAGES, "-f", "/var/lib/libvirt/qemu/backup.sock"], timeout=300)
    newest = max(lab.a.path(f"{IMAGES}/backup").glob(f"vda.{level}*.data"), key=lambda one: float(one.stat().st_mtime))
    return int(newest.stat().st_size)


def rsync(lab: Lab, copy: str, options: list[str]) -> int:
    said = lab.a.run(["rsync", "-zI", "--inplace", "--no-whole-file", "--stats", "--no-h", *options, IMAGE, copy],
                     timeout=300).stdout
    return sum(int(count) for count in re.findall(r"Total bytes (?:sent|received): (\d+)", said))


def bytes_sent() -> Iterator[dict[str, Any]]:
    apt.install(["virtnbdbackup", "rsync"])
    data = system_files(DATA + 40 * MIB)
    new = data[DATA:]
    places = random.Random(1).sample(range(0, DATA, BLOCK), 2048)
    workloads = {"2,048 scattered 4 KiB writes": [(at, new[i * BLOCK:(i + 1) * BLOCK]) for i, at in enumerate(places)],
                 "32 MiB appended": [(DATA, new[8 * MIB:])]}
    peers = {}
    with Lab() as lab:
        start(lab, "qcow2", data[:DATA], 2 * DATA)
        virtnbdbackup(lab, "full")
        copies = {f"{IMAGE}.{index}": options for index, options in enumerate(RSYNC_OPTIONS)}
        for copy in copies:
            shutil.copyfile(lab.a.path(IMAGE), lab.a.path(copy))
        for name, writes in workloads.items():
            write(lab, writes)
            peers[name] = {"rsync": min(rsync(lab, copy, options) for copy, options in copies.items()) / MIB,
                           "virtnbdbackup": virtnbdbackup(lab, "inc") / MIB}
    with replicated_pair(Veth("100mbit")) as pair:
        start(pair.lab, "qcow2", data[:DATA], 2 * DATA)
        pair.replicate(GUEST, "--to", "B", "--wait")
        for name, writes in workloads.items():
            before, link_before = pair.replicate(GUEST)["sent_bytes"], pair.link_bytes()
            write(pair.lab, writes)
            pair.wait_for_point(GUEST, pair.lab.a)
            ours = (pair.replicate(GUEST)["sent_bytes"] - before) / MIB
            link = {"dwcp's link, all traffic,": (pair.link_bytes() - link_before) / MIB}
            yield {"case": f"Bytes for {name}", "unit": "MiB", "ours": ours, "peers": {**peers[name], **link},
                   "target": "fewer than both tools", "met": ours < min(peers[name].values())}
        expect(pair.replicate(GUEST, "--verify")["repaired_bytes"] == 0, "the replica differs from the disk")


def peak_memory(agent: Any) -> float:
    status = Path(f"/proc/{agent.process.inner_pid}/status").read_text()
    return int(re.findall(r"VmHWM:\s+(\d+)", status)[0]) / 1024


def agent_memory() -> Iterator[dict[str, Any]]:
    with replicated_pair(Veth(), {"B": "libvirt: {overcommit: true}\n"}) as pair:
        start(pair.lab, "raw", system_files(DATA), TIB)
        idle = {host: peak_memory(agent) for host, agent in pair.agents.items()}
        pair.replicate(GUEST, "--to", "B", "--wait")
        # This touches every page of a bitmap with one bit per block.
        write(pair.lab, [(at, random.Random(at).randbytes(BLOCK)) for at in range(0, TIB, 128 * MIB)])
        pair.wait_for_point(GUEST, pair.lab.a)
        expect(pair.replicate(GUEST, "--verify")["repaired_bytes"] == 0, "the replica differs from the disk")
        for role, host in (("source", pair.lab.a), ("replica", pair.lab.b)):
            peak = peak_memory(pair.agents[host])
            yield {"case": f"Peak memory of the {role}'s agent, 1 TiB disk", "unit": "MiB", "ours": peak,
                   "peers": {"idle": idle[host]}, "target": "at most 256 MiB", "met": peak <= 256}
