"""Guests of a lost host start elsewhere, among hosts as their operators leave them: something is missing, or somebody is wrong."""
import contextlib
import os
import stat
import time

from case_disks import Shared, storage_of_both
from case_registry import SETTLE_LIMIT, Scene, confirm_lost
from hosts import Failed, Load, apt, wait_until
from hosts.process import run

LOAD = Load(fill=64, dirty=5, working_set=8, disk=5, span=16)
NETWORK = "<network><name>office</name><forward mode='bridge'/><bridge name='br0'/></network>"
NIC = "<interface type='network'><source network='office'/><model type='virtio'/><rom enabled='no'/></interface>"
DEVICE = "/run/lun"  # of each host its own
FENCE = """registry:
  kind: hosts
  lease: 20s
  fence: {{program: {}, after: 40s}}
"""
# Whoever has the power switch, this test, sees the first file, and makes the second when that host is off.
SWITCH = """#!/bin/sh
while IFS='=' read -r key value; do [ "$key" != plug ] || host=$value; done
touch "{0}/wanted.$host"
for i in $(seq 300); do [ ! -e "{0}/off.$host" ] || exit 0; sleep 0.1; done
exit 1
"""
LOCKS = 'auto_disk_leases = 1\nrequire_lease_for_disks = 1\nfile_lockspace_dir = "{}"\n'


@contextlib.contextmanager
def served_file():
    """A file that all hosts have from one server, by a network file system."""
    apt.install(["qemu-system-common", "fuse3"])
    with storage_of_both() as storage:
        folder, pid = storage / "served", storage / "pid"
        folder.mkdir()
        file = folder / "web.raw"
        file.touch()
        run(["qemu-storage-daemon", "--daemonize", "--pidfile", pid, "--blockdev",
             f"driver=file,node-name=disk,filename={storage}/disk.raw", "--export",
             f"type=fuse,id=served,node-name=disk,mountpoint={file},writable=on,allow-other=on"])
        server = int(pid.read_text())
        try:
            yield file
        finally:
            run(["umount", "--lazy", file], check=False)
            with contextlib.suppress(ProcessLookupError):  # without its export it ends, or spins for ever
                os.kill(server, 9)


class OfOffice(Shared):
    """The disk of a guest with a NIC on libvirt's network 'office'."""

    def xml(self):
        return super().xml() + NIC


def make_network(*names):
    def prepare(lab):
        for host in (lab[name] for name in names):
            host.path("/run/office.xml").write_text(NETWORK)
            host.virsh("net-define", "/run/office.xml")
            host.virsh("net-start", "office")
    return prepare


def must_refuse(agent, expected, *command):
    process = agent.command(*command)
    _, said = process.communicate(timeout=60)
    if process.returncode == 0 or expected not in said:
        raise Failed(f"dwcp {' '.join(command)}: exit {process.returncode}, '{said}'; expected '{expected}'")


def told(agent, expected):
    """What the cluster says of the guest that runs nowhere, once it says `expected`."""
    def reason():
        waiting = agent.ask("cluster", "registry", "--json")["waiting"]
        return next((guest["text"] for guest in waiting if expected in guest["text"]), None)
    return wait_until(reason, SETTLE_LIMIT, f"'{expected}' to be told\n{agent.log()[-3000:]}", step=0.05)


def without_a_network(short):
    """The next host lacks the guest's network, and says so; the one after it starts the guest. The lost host comes back with it defined."""
    places = {"A": "place: {site: paris}\n", "B": "place: {site: paris}\n", "C": "place: {site: lyon}\n"}
    with served_file() as file, Scene(OfOffice("file", f"<source file='{file}'/>"), LOAD, make_network("A", "C"), settings=places) as scene:
        a, _, c = scene.agents.values()
        scene.protect()
        must_refuse(c, "no host 'AA'", "cluster", "lost", "AA", "--yes")
        must_refuse(c, "answers", "cluster", "lost", "A", "--yes")
        a.host.kill()
        confirm_lost(c, "A")
        begin = time.monotonic()
        said = told(c, "B could not start it: there is no active network 'office'")
        confirm_lost(c, "A")  # once more does no harm
        place, how = scene.must_boot_once(begin)
        a.host.start()
        a.start()
        wait_until(lambda: not c.ask("cluster", "registry", "--json")["lost"], 60, "host A to be back")
        states = scene.guest.states()
        if place != "C" or states != {"A": "shut off", "B": None, "C": "running"}:
            raise Failed(f"{states}\n{scene.logs()}")
        return f"{said}; {how}"


def two_and_a_witness(short):
    """Of two hosts one is lost; with the witness the other has a majority."""
    with served_file() as file, Scene(Shared("file", f"<source file='{file}'/>"), LOAD, witness="C") as scene:
        a, _, c = scene.agents.values()
        scene.protect()
        a.host.kill()
        confirm_lost(c, "A")
        return scene.must_boot_once(time.monotonic())[1]


@contextlib.contextmanager
def device_of_all():
    """A SAN's device. Each host has a node of its own, so that what QEMU locks on one host is free on the others."""
    with served_file() as file:
        device = run(["losetup", "--find", "--show", file]).stdout.strip()
        try:
            yield os.stat(device).st_rdev, file.parent.parent / "locks"
        finally:
            run(["losetup", "--detach", device])


def have_locks(number, locks):
    """All hosts have the device, and libvirt's lock manager with its files on common storage."""
    locks.mkdir()

    def prepare(lab):
        for host in lab.hosts.values():
            os.mknod(host.path(DEVICE), stat.S_IFBLK | 0o666, number)
            with open(host.path("/etc/libvirt/qemu.conf"), "a") as file:
                file.write('lock_manager = "lockd"\n')
            host.path("/etc/libvirt/qemu-lockd.conf").write_text(LOCKS.format(locks))
            host.run(["virtlockd", "--daemon"])
            host.stop_libvirtd()
            host.start_libvirtd()
    return prepare


def virtlockd(short):
    """A host is cut off, and somebody takes it for dead: its guest runs on, and elsewhere only when it is really off."""
    with device_of_all() as (number, locks), Scene(Shared("block", f"<source dev='{DEVICE}'/>"), LOAD, have_locks(number, locks)) as scene:
        a, b, c = scene.agents.values()
        for source, target in ((a, b), (b, a)):  # locks go with it
            if (report := source.migrate("web", target.host))["outcome"] != "completed":
                raise Failed(f"{report}\n{scene.logs()}")
        scene.protect()
        a.host.set_network(False)
        confirm_lost(c, "A")
        said = told(c, "is locked")
        out, err = c.command("status", "web", "--cluster").communicate(timeout=60)
        if "down:" not in out:
            raise Failed(f"dwcp status web: {out} {err}")
        if (states := scene.guest.states())["A"] != "running" or "running" in (states["B"], states["C"]) or not scene.guest.check().whole:
            raise Failed(f"{states}\n{scene.logs()}")
        a.host.kill()
        return f"{said}; {scene.must_boot_once(time.monotonic())[1]}"


def nobody_does_anything(short):
    """A host is cut off: it ends its protected guest, a program switches it off, and only then the guest starts elsewhere."""
    with served_file() as file:
        folder = file.parent.parent
        program = folder / "switch-off"
        program.write_text(SWITCH.format(folder))
        program.chmod(0o755)
        settings = dict.fromkeys("ABC", FENCE.format(program))
        with Scene(Shared("file", f"<source file='{file}'/>"), LOAD, settings=settings) as scene:
            a = scene.agents["A"]
            scene.protect()
            a.host.set_network(False)
            begin = time.monotonic()
            wait_until(lambda: scene.guest.states()["A"] == "shut off", 60, f"host A to end its guest\n{scene.logs()}")
            ended = time.monotonic() - begin
            wait_until((folder / "wanted.A").exists, 150, f"host A to be switched off\n{scene.logs()}")
            wanted = time.monotonic() - begin
            if "running" in (states := scene.guest.states()).values():
                raise Failed(f"{states}\n{scene.logs()}")
            a.host.kill()
            (folder / "off.A").touch()
            how = scene.must_boot_once(time.monotonic())[1]
            return f"host A ended it after {ended:.0f} s, and was to be switched off after {wanted:.0f} s; {how}"


CASES = [without_a_network, two_and_a_witness, virtlockd, nobody_does_anything]
