"""Guests migrate with the index that their agents have made, while their shared disks change under it.

Each disk is a copy of its guest's memory, and each guest checks that memory itself.
"""
import json
import os
import random
import shutil
import threading

import released
from aged.guest import own_kernel, share_storage
from agents import Agents
from bare import expect, expect_completed
from hosts import Disk, Guest, Lab, Load, Wan, initramfs, kernel, wait_until
from padded_index import pad

MIB = 1 << 20
LOAD = Load(fill=24, zero=0, text=0, dirty=0, check=2, beat_ms=50, tick_ms=50)
MEMORY_MIB, DISK_MIB = 128, 260  # less data gets no index


class SharedDisk(Disk):
    """Raw, raw behind an NBD server, or qcow2 on top of a raw or a compressed image."""
    shared = True

    def __init__(self, directory, name, kind, mib=DISK_MIB, port=10809):
        super().__init__(name, mib, "raw" if kind in ("raw", "nbd") else "qcow2")
        self.kind, self.file, self.raw = kind, directory / f"{name}.{self.format}", directory / f"{name}.raw"
        self.port, self.read_rates = port, {}  # of the NBD servers, in bytes per second by host
        other_data = os.urandom(MIB)
        with open(self.raw, "wb") as image:
            image.seek(MEMORY_MIB * MIB)
            image.writelines([other_data] * mib)

    @property
    def path(self):
        return str(self.file)

    def xml(self):
        if self.kind != "nbd":
            return super().xml()
        return ("<disk type='network'><driver name='qemu' type='raw' cache='none'/><target dev='vda' bus='virtio'/>"
                f"<source protocol='nbd' name='disk'><host name='127.0.0.1' port='{self.port}'/></source></disk>")

    def copy_memory(self, guest):
        host, dump = guest.host(), "/var/lib/libvirt/qemu/memory"
        command = {"execute": "pmemsave", "arguments": {"val": 0, "size": MEMORY_MIB * MIB, "filename": dump}}
        host.virsh("qemu-monitor-command", guest.name, json.dumps(command))
        with open(self.raw, "r+b") as image:
            image.write(host.path(dump).read_bytes())

    def attach(self, guest):
        host = guest.host()
        for server in guest.lab.hosts.values() if self.kind == "nbd" else ():
            limit = f"throttle-group,id=limit,x-bps-read={self.read_rates.get(server, 0)}"
            image = f"driver=throttle,throttle-group=limit,file.driver=file,file.locking=off,file.filename={self.raw}"
            server.run(["qemu-nbd", "--fork", "--persistent", "--shared=0", "--bind=127.0.0.1", f"--port={self.port}",
                        "--export-name=disk", "--object", limit, "--image-opts", image])
        below = ["-F", "raw", "-b", self.raw]
        if self.kind == "compressed":
            below = ["-F", "qcow2", "-b", self.raw.with_suffix(".packed")]
            host.run(["qemu-img", "convert", "-c", "-f", "raw", "-O", "qcow2", "-o", "compression_type=zstd",
                      self.raw, below[-1]])
        if self.format != "raw":
            host.run(["qemu-img", "create", "-q", "-f", "qcow2", *below, self.file])
        host.path("/run/disk.xml").write_text(self.xml())
        host.virsh("attach-device", guest.name, "/run/disk.xml", "--live", "--config")


def overwrite_blocks(disks, stop):
    draw = random.Random(1)
    while not stop.wait(0.02):
        with open(draw.choice(disks).raw, "r+b") as image:
            os.pwrite(image.fileno(), draw.randbytes(8), draw.randrange(MEMORY_MIB * MIB))


def wait_indexed(agent):
    wait_until(lambda: all(guest["disk_index"] == "ready" for guest in agent.get("/v1/guests")["guests"]),
               240, f"host {agent.host.name} to index the disks", step=1)


def move_all(guests, source, target):
    """Returns the MiB that the destination read from each guest's disk."""
    clients = [source.command("migrate", guest.name, "--to", target.host.name, "--json") for guest in guests]
    reports = [json.loads(client.communicate(timeout=300)[0]) for client in clients]
    for report in reports:
        expect_completed(report)
    return [report["classes"].get("disk", {}).get("bytes_in", 0) // MIB for report in reports]


def start_guests(lab, directory, count):
    guests = [Guest(lab, f"vm{number}", MEMORY_MIB, LOAD) for number in range(count)]
    # These hosts change the owners of files, which other labs must not see.
    boot = [shutil.copy(file, directory) for file in (own_kernel(), initramfs.initramfs(kernel.kernel()))]
    for guest in guests:
        guest.kernel, guest.initramfs = boot
        guest.start(lab.a)
        guest.wait_filled()
    return guests


def many_guests(short):
    with Lab(Wan("delay=10ms,rate=200Mbit/s"), libvirt="11") as lab:
        directory = share_storage(lab)
        kinds = "raw", "overlay", "compressed", "nbd"
        guests = start_guests(lab, directory, len(kinds))
        disks = [SharedDisk(directory, guest.name, kind) for guest, kind in zip(guests, kinds)]
        for guest, disk in zip(guests, disks):
            disk.copy_memory(guest)
            disk.attach(guest)
        stop, found = threading.Event(), []
        writer = threading.Thread(target=overwrite_blocks, args=(disks, stop))
        with Agents(lab) as agents:
            source, target = agents[lab.a], agents[lab.b]
            writer.start()
            try:
                for _ in range(2 if short else 20):
                    wait_indexed(source)
                    found += move_all(guests, source, target)
                    source, target = target, source
                loads = (source.log() + target.log()).count('"migration.index_loaded"')
                expect(loads >= len(found), f"only {loads} of {len(found)} migrations used the source's index")
                early = (source.log() + target.log()).count('"migration.head_start"')
                expect(early > 0, "no migration sent pages while QEMU started")
                shutil.rmtree(next(source.host.folder.glob("agent/**/lookup-layers")))
                move_all(guests, source, target)
            finally:
                stop.set()
                writer.join()
        for guest in guests:
            health = guest.check()
            expect(health.whole, f"{guest.name} is damaged: {health}")
        # On a busy machine, lookups rightly stop when sending is faster.
        best = [max(found[number::len(guests)]) for number in range(len(guests))]
        expect(min(best) > LOAD.fill, f"too few MiB were read from disk: {found}")
        return f"{len(found)} migrations read {min(found)} to {max(found)} MiB from disk; {early} had a head start"


def oldest_libvirt(short):
    """Its QEMU pauses a guest whose stream has been read, even if pages still await a slow disk at the destination."""
    with Lab(Wan("delay=10ms,rate=200Mbit/s")) as lab:
        guests = start_guests(lab, lab.folder, 4)
        for number, (guest, rate) in enumerate(zip(guests, (0, 0, 8 * MIB, MIB))):
            disk = SharedDisk(lab.folder, guest.name, "nbd", port=10809 + number)
            disk.read_rates[lab.b] = rate
            disk.copy_memory(guest)
            disk.attach(guest)
        with Agents(lab) as agents:
            a, b = agents[lab.a], agents[lab.b]
            wait_indexed(a)
            found, pauses = [], []
            for source, target in [(a, b), (b, a)] * (1 if short else 10):
                for guest in guests:
                    guest.mark()
                found.append(move_all(guests, source, target))
                pauses.append([round(guest.gap().seconds, 1) for guest in guests])
        for guest in guests:
            health = guest.check()
            expect(health.whole, f"{guest.name} is damaged: {health}")
        best = [max(one) for one in zip(*found[::2])]
        expect(min(best[:2]) > LOAD.fill / 2, f"too few MiB were read from the fast disks: {found}")
        return (f"{len(found) * len(guests)} migrations; up to {best} MiB from disk, and pauses of up to "
                f"{[max(one) for one in zip(*pauses)]} s")


def move_one(disk_mib, is_stale, padded_to=0):
    with Lab(Wan("delay=10ms,rate=20Mbit/s"), libvirt="11") as lab:
        directory = share_storage(lab)
        guest, = start_guests(lab, directory, 1)
        disk = SharedDisk(directory, guest.name, "raw", disk_mib)
        if not is_stale:
            disk.copy_memory(guest)
        disk.attach(guest)
        with Agents(lab, "encoding: {index_per_second: 2GiB}\n") as agents:
            wait_indexed(agents[lab.a])
            if is_stale:
                disk.copy_memory(guest)
            if padded_to:
                agents[lab.a].kill()
                pad(next(lab.a.folder.glob("agent/**/lookup-layers/*")), padded_to)
                agents[lab.a].start()
                wait_until(lambda: "migration.index_ready" in agents[lab.a].log(), 240, "a sample", step=1)
            found, = move_all([guest], agents[lab.a], agents[lab.b])
            load, = (json.loads(line) for line in agents[lab.a].log().splitlines() if "migration.index_loaded" in line)
        health = guest.check()
        expect(health.whole, f"the guest is damaged: {health}")
        expect(found > LOAD.fill / 2, f"only {found} MiB were read from disk")
        return f"{found} MiB were read from disk; the index loaded in {load['took_ns'] / 1e9:.2f} s"


def stale(short):
    """The disk is rewritten after it was indexed, so the destination's scan must take over."""
    return move_one(DISK_MIB, is_stale=True)


def large_disk(short):
    """Its digests exceed the table, so the source loads those of the guest's memory."""
    return move_one(20 * 1024, is_stale=False)


def terabyte(short):
    return move_one(DISK_MIB, is_stale=False, padded_to=10**12)


@released.needed(released.BEFORE_OWN_INDEX)
def released_agent(short, old):
    """Only the new agent has a background index, so both directions must use the destination's."""
    with Lab(Wan("delay=10ms,rate=100Mbit/s"), libvirt="11") as lab:
        directory = share_storage(lab)
        kinds, found = ("raw", "overlay"), []
        guests = start_guests(lab, directory, len(kinds))
        for guest, kind in zip(guests, kinds):
            disk = SharedDisk(directory, guest.name, kind)
            disk.copy_memory(guest)
            disk.attach(guest)
        with Agents(lab, programs={"B": old}) as agents:
            source, target = agents[lab.a], agents[lab.b]
            wait_indexed(source)
            for _ in range(2 if short else 20):
                source.ask("migrate", guests[0].name, "--to", target.host.name, "--dry-run", "--index", "--json",
                           limit=120)
                found.append(move_all(guests, source, target)[0])
                source, target = target, source
        for guest in guests:
            health = guest.check()
            expect(health.whole, f"{guest.name} is damaged: {health}")
        expect(min(max(found[::2]), max(found[1::2])) > LOAD.fill / 2, f"too few MiB were read from disk: {found}")
        return f"{len(found) * len(guests)} migrations; the indexed guest read {min(found)} to {max(found)} MiB"


CASES = [many_guests, oldest_libvirt, stale, large_disk, terabyte, released_agent]
