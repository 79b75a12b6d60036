"""Guests on a real Ceph cluster, which runs beside host B. Host A is at another site."""
import contextlib
import time
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

from bare import expect
from case_own_index import LOAD, MEMORY_MIB, SharedDisk, move_all, wait_indexed
from case_registry import confirm_lost
from case_replication import RemoteSite
from hosts import Guest, Lab, Load, wait_until
from hosts.ceph import Ceph
from replicated import VM, cluster, disks_of, guest_io, next_point
from shapes import shell
from staged import succeed, wait_known

WRITING = Load(fill=8, dirty=0, working_set=1, check=2, beat_ms=50, tick_ms=50, disk=1, span=2)


@contextlib.contextmanager
def sites():
    with (Lab(RemoteSite("delay=5ms,rate=200Mbit/s"), libvirt="debian13") as lab,
          Ceph(lab.folder / "ceph", lab["C"].address, ["ip", "netns", "exec", lab["C"].namespace]) as ceph,
          cluster(lab) as (a, b)):
        for agent in a, b:
            shell(agent.host, ceph.secret_script())
        yield ceph, a, b


def start_all(agent, guests):
    for guest in guests:
        guest.start(agent.host)
    for guest in guests:
        guest.wait_filled()
    wait_known(agent, *(guest.name for guest in guests))


def writer(ceph, lab, name):
    ceph.run("rbd", "create", "--size=32M", f"vms/{name}")
    return Guest(lab, name, 128, WRITING, SimpleNamespace(xml=lambda: ceph.disk_xml(name), create=lambda host: None))


def expect_whole(guests):
    with ThreadPoolExecutor(len(guests)) as pool:
        for guest, health in zip(guests, pool.map(Guest.check, guests)):
            expect(health.whole, f"{guest.name} is damaged: {health}")


def many_guests(short):
    """Three guests have their memory on their disks. The fourth writes, so RBD's exclusive lock moves with it."""
    with sites() as (ceph, a, b):
        cached = [Guest(a.lab, f"vm{number}", MEMORY_MIB, LOAD) for number in range(3)]
        guests = [*cached, writer(ceph, a.lab, "writer")]
        start_all(a, guests)
        for guest in cached:
            image = SharedDisk(a.lab.folder, guest.name, "raw", mib=0)
            image.copy_memory(guest)
            ceph.run("rbd", "import", image.raw, f"vms/{guest.name}")
            a.host.path("/run/disk.xml").write_text(ceph.disk_xml(guest.name))
            a.host.virsh("attach-device", guest.name, "/run/disk.xml", "--live", "--config")
        wait_indexed(a)
        for guest in cached:  # a killed reader stays listed for 30 s, and blocks 'rbd rm'
            wait_until(lambda: ceph.run("rbd", "status", f"vms/{guest.name}").count("watcher=") == 1, 10,
                       f"QEMU to be the only client of {guest.name}'s disk", step=1)
        found, seconds = [], []
        for source, target in [(a, b), (b, a)] * (1 if short else 10):
            began = time.monotonic()
            found.append(move_all(guests, source, target))
            seconds.append(time.monotonic() - began)
        expect_whole(guests)
        best = [max(one) for one in zip(*found[::2])][:len(cached)]
        expect(min(best) > LOAD.fill, f"too few MiB were read from Ceph: {found}")
        return (f"{len(found) * len(guests)} migrations; up to {best} MiB from disk; a round took at most "
                f"{max(seconds[::2]):.0f} s towards the storage and {max(seconds[1::2]):.0f} s away from it")


def replication(short):
    """After a failover, the guest's local file equals the image that Ceph exports."""
    with sites() as (ceph, a, b):
        guest = writer(ceph, a.lab, VM)
        guest.load = LOAD
        start_all(a, [guest])
        succeed(a, "replicate", VM, "--to", "B", "--rpo", "5s", "--wait")
        for number in range(1, 4):
            guest_io(a.host, "vda", f"write -P {number} {number}M 3M")
            next_point(a)
        a.host.kill()
        confirm_lost(b, "A")
        succeed(b, "failover", VM, "--confirm-lost", limit=300)
        a.host.start()
        a.start()
        expect(guest.host() is b.host, f"{guest.states()}")
        exported = a.lab.folder / "exported.raw"
        ceph.run("rbd", "export", f"vms/{VM}", exported)
        b.host.run(["qemu-io", "-f", "raw", "-c", "read -P 3 3M 3M", exported])
        b.host.run(["qemu-img", "compare", "-U", exported, disks_of(b.host)["vda"]])
        return f"it runs on {disks_of(b.host)['vda']}"


def failover(short):
    """The lost host holds the images' exclusive locks. Its guests boot on the other one, and write again."""
    with sites() as (ceph, a, b):
        guests = [writer(ceph, a.lab, f"vm{number}") for number in range(4)]
        start_all(a, guests)
        for guest in guests:
            succeed(a, "protect", guest.name)
            expect(ceph.run("rbd", "lock", "list", f"vms/{guest.name}"), f"{guest.name} holds no lock")
        a.host.kill()
        began = time.monotonic()
        confirm_lost(b, "A")
        for guest in guests:
            wait_until(lambda: guest.listener.beats[-1].host == "B", 240, f"{guest.name} to boot on B", step=0.5)
            guest.mark()
        took = time.monotonic() - began
        a.host.start()
        a.start()
        expect_whole(guests)
        expect(all(guest.host() is b.host for guest in guests), "a guest has left B")
        return f"{len(guests)} guests ran again after {took:.0f} s"


CASES = [many_guests, replication, failover]
