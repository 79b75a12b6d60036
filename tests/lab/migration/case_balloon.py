"""A guest's balloon is inflated for its migration. However that ends, the guest gets its memory back."""
import contextlib
import re
import shutil
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from agents import Agents
from bare import expect, expect_completed
from hosts import Guest, Lab, Load, Veth, initramfs, kernel, setup, wait_until

MEMORY_MIB, SIZE_MIB = 640, 600  # an operator has taken the difference


def initramfs_with_driver():
    with kernel.unpacked() as package, tempfile.TemporaryDirectory() as directory:
        [driver] = package.glob("lib/modules/*/kernel/**/virtio_balloon.ko")
        (Path(directory) / "modules").mkdir()
        shutil.copy(driver, Path(directory) / f"modules/{len(kernel.MODULES):02}.ko")
        return setup.seen_by_hosts(initramfs.initramfs(kernel.kernel(), Path(directory)))


def size_mib(host, guest):
    return int(re.search(r"actual (\d+)", host.virsh("dommemstat", guest.name))[1]) >> 10


def expect_restored(guest, host, mib=SIZE_MIB):
    wait_until(lambda: guest.states() == {host.name: "running", guest.lab.other(host).name: None}, 90, "one guest")
    wait_until(lambda: size_mib(host, guest) == mib, 60, "the guest to get its memory back")
    wait_until(lambda: not list(guest.lab.folder.glob("*/agent/disks/balloons/*")), 30, "the records to be removed")


@contextlib.contextmanager
def ballooned(count=1):
    with Lab(Veth("200mbit")) as lab, Agents(lab, "libvirt: {reclaim_free_memory: true}\n") as agents:
        load = Load(fill=96, dirty=1, working_set=4)
        guests = [Guest(lab, name=f"guest{n}", memory=MEMORY_MIB, load=load) for n in range(count)]
        image = initramfs_with_driver()
        for guest in guests:
            guest.balloon, guest.initramfs = True, image
            guest.start(lab.a)
            guest.wait_filled()
            lab.a.virsh("setmem", guest.name, f"{SIZE_MIB}M", "--live")
            expect_restored(guest, lab.a)
        yield guests, agents
        for guest in guests:
            health = guest.check()
            expect(health.whole, f"{guest.name} was damaged: {health}")


def begin(guest, agents):
    source = guest.host()
    migration = agents[source].begin(guest.name, guest.lab.other(source))
    wait_until(lambda: size_mib(source, guest) < SIZE_MIB / 2, 30, "the balloon to inflate")
    return migration


def there_and_back(short):
    with ballooned() as ([guest], agents):
        lab = guest.lab
        begin(guest, agents).communicate(timeout=120)
        expect_restored(guest, lab.b)
        expect_completed(agents[lab.b].migrate(guest.name, lab.a, "--post-copy"))
        expect_restored(guest, lab.a)
        return "the size that the operator had set is restored on both hosts"


def failures(short):
    with ballooned() as ([guest], agents):
        lab = guest.lab
        for victim in (None, lab.a, lab.b):
            migration = begin(guest, agents)
            if victim:
                agents[victim].kill()
                agents[victim].start()
            else:
                agents[lab.a].command("cancel", guest.name).communicate(timeout=60)
            migration.communicate(timeout=120)
            # If the source had chosen pass-through, it retries once after the destination's restart.
            retried = victim is lab.b and '"migration.begins_anew"' in agents[lab.a].log()
            expect((migration.returncode == 0) == retried, f"dwcp migrate exited with {migration.returncode}")
            expect_restored(guest, lab.b if retried else lab.a)
        return "restored after a cancellation, and after a crash of either agent"


def destination_dies_as_owner(short):
    with ballooned() as ([guest], agents):
        lab = guest.lab
        migration = begin(guest, agents)
        wait_until(lambda: '"migration.owner"' in agents[lab.b].log(), 60, "the switchover", step=0.001)
        agents[lab.b].kill()
        agents[lab.b].start()
        migration.communicate(timeout=120)
        expect_restored(guest, lab.b)
        return "restored by the restarted agent"


def right_after_a_cancellation(short):
    """The next migration starts while the balloon still deflates, as a retry does."""
    rounds = 2 if short else 6
    with ballooned(4) as (guests, agents):
        lab = guests[0].lab
        source = agents[lab.a]

        def events(name, guest):
            return sum(f'"{name}"' in line and f'"{guest.name}"' in line for line in source.log().splitlines())

        def reports(guest):
            return events("libvirt.balloon_inflated", guest) + events("libvirt.balloon_failed", guest)

        def repeat(guest):
            for done in range(rounds):
                migration = source.begin(guest.name, lab.b)
                wait_until(lambda done=done: reports(guest) > done, 30,
                           f"migration {done + 1} of {guest.name} to report its balloon")
                source.command("cancel", guest.name).communicate(timeout=60)
                migration.communicate(timeout=120)

        with ThreadPoolExecutor(len(guests)) as pool:
            list(pool.map(repeat, guests))
        for guest in guests:
            expect_restored(guest, lab.a)
        inflated = [events("libvirt.balloon_inflated", guest) for guest in guests]
        expect(min(inflated) > 1, f"a balloon was never inflated again: {inflated}")
        return f"inflated in {sum(inflated)} of {rounds * len(guests)} migrations"


def paused_at_the_rollback(short):
    """A paused guest cannot take its memory back. Once it has, no record may override a size that is set later."""
    rounds, later_mib = 2 if short else 20, SIZE_MIB - 40
    with ballooned(4) as (guests, agents):
        lab = guests[0].lab
        source = agents[lab.a]

        def roll_back_paused(guest):
            migration = begin(guest, agents)
            lab.a.virsh("suspend", guest.name)
            source.command("cancel", guest.name).communicate(timeout=60)
            migration.communicate(timeout=120)
            expect(guest.states()[lab.a.name] == "paused", f"{guest.name} is not paused: {guest.states()}")

        for _ in range(rounds):
            with ThreadPoolExecutor(len(guests)) as pool:
                list(pool.map(roll_back_paused, guests))
            for guest in guests:
                lab.a.virsh("resume", guest.name)
            for guest in guests:
                expect_restored(guest, lab.a)
        for guest in guests:
            lab.a.virsh("setmem", guest.name, f"{later_mib}M", "--live")
            wait_until(lambda guest=guest: size_mib(lab.a, guest) == later_mib, 60, "the operator's size")
        for guest in guests:
            expect_completed(source.migrate(guest.name, lab.b))
        for guest in guests:
            expect_restored(guest, lab.b, later_mib)
        return f"{rounds * len(guests)} rollbacks; the size that was set afterwards arrived"


CASES = [there_and_back, failures, destination_dies_as_owner, right_after_a_cancellation, paused_at_the_rollback]
