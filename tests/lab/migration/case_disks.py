"""No disk is damaged, whatever storage the hosts have, and whatever the operator asks for."""
import contextlib
import hashlib
import json
import os
import signal
import stat
from pathlib import Path

from hosts import Disk, Failed, Guest, Load, Wan, wait_until
from hosts.process import run
from stage import Stage

IMAGES = "/var/lib/libvirt/images"


@contextlib.contextmanager
def monitor_logged():
    """libvirtd writes down what it tells QEMU."""
    os.environ["LIBVIRT_LOG_FILTERS"] = "1:qemu.qemu_monitor"
    try:
        yield
    finally:
        del os.environ["LIBVIRT_LOG_FILTERS"]


def copied_disks(host):
    """How often libvirtd had QEMU copy a disk to the other host."""
    log = host.path("/var/log/libvirt/libvirtd.log").read_text(errors="replace")
    if "QEMU_MONITOR" not in log:
        raise Failed("libvirtd does not log what it tells QEMU")
    return sum("blockdev-mirror" in line and "QEMU_MONITOR_SEND_MSG" in line for line in log.splitlines())


class Shared(Disk):
    """Storage that both hosts reach: `source` is the disk's element in the guest's definition."""

    def __init__(self, kind, source):
        super().__init__(format="raw")
        self.kind, self.source = kind, source

    def create(self, host):
        pass

    def xml(self):
        return (f"<disk type='{self.kind}' device='disk'><driver name='qemu' type='raw' cache='none'/>{self.source}"
                "<target dev='vda' bus='virtio'/></disk>")


def there_and_back(disk, settings="", link=None):
    """With --copy-storage and without; nothing is copied, and no write is lost."""
    with monitor_logged(), Stage(link=link, load=Load(fill=32, disk=10, span=32), disk=disk, settings=settings) as stage:
        for options in (["--copy-storage"], []):
            source = stage.here()
            stage.move(*options)
            if copied := copied_disks(source):
                raise Failed(f"{copied} disks were copied onto themselves")
        return f"{stage.must_be_whole()}"


@contextlib.contextmanager
def storage_of_both():
    """A folder that both hosts see, with an image of 256 MiB."""
    folder = Path("/var/tmp") / f"dwcp-storage-{os.getpid()}"
    folder.mkdir()
    folder.chmod(0o755)
    try:
        run(["qemu-img", "create", "-q", "-f", "raw", str(folder / "disk.raw"), "256M"])
        yield folder
    finally:
        run(["rm", "-rf", str(folder)])  # a server that is ending takes its own files away


@contextlib.contextmanager
def disk_of_all():
    """A server of network block devices, which every host's QEMU reaches."""
    with storage_of_both() as folder:
        socket, pid = folder / "socket", folder / "pid"
        run(["qemu-nbd", "--fork", "--persistent", "--shared=0", "--cache=none", "-f", "raw", "-k", str(socket),
             f"--pid-file={pid}", str(folder / "disk.raw")])
        try:
            socket.chmod(0o777)
            yield Shared("network", f"<source protocol='nbd'><host transport='unix' socket='{socket}'/></source>")
        finally:
            os.kill(int(pid.read_text()), signal.SIGTERM)


def in_the_network(short):
    """Both QEMUs use a server of network block devices."""
    with disk_of_all() as disk:
        return there_and_back(disk, link=Wan("rate=100Mbit/s"))


def one_device(short):
    """A block device that both hosts have, as a SAN's: one of this machine's kernel."""
    with storage_of_both() as folder:
        device = run(["losetup", "--find", "--show", "--direct-io=on", str(folder / "disk.raw")]).stdout.strip()
        try:
            os.mknod(folder / "lun", stat.S_IFBLK, os.stat(device).st_rdev)
            (folder / "lun").chmod(0o666)
            return there_and_back(Shared("block", f"<source dev='{folder}/lun'/>"),
                                  settings=f"libvirt: {{disk_folders: [{folder}]}}\n")
        finally:
            run(["losetup", "--detach", device])


def refused_untouched(stage, expected, *options):
    """The migration must not begin, in words that say `expected`; the guest runs on, and its disk is whole."""
    report = stage.agents[stage.lab.a].migrate(stage.guest.name, stage.lab.b, *options, limit=60)
    reason = report.get("reason") or report.get("error") or str(report)
    if report.get("outcome") == "completed" or expected not in reason:
        raise Failed(f"expected a refusal with '{expected}', got {report}")
    if stage.here() is not stage.lab.a:
        raise Failed(f"the guest is not where it was: {stage.guest.states()}")
    return reason


def of_another_guest(short):
    """A guest of host B that is off has its disk where this one's would arrive."""
    with Stage(load=Load(fill=32, disk=5, span=16), disk=Disk(mib=64, format="raw")) as stage:
        other = Guest(stage.lab, name="other", disk=stage.guest.disk)
        other.define(stage.lab.b)
        image = stage.lab.b.path(stage.guest.disk.path)
        image.write_bytes(os.urandom(64 << 20))
        before = hashlib.sha256(image.read_bytes()).digest()
        for options in (["--copy-storage"], ["--overwrite"]):
            reason = refused_untouched(stage, "guest 'other'", *options)
        if hashlib.sha256(image.read_bytes()).digest() != before:
            raise Failed("the other guest's disk was written over")
        stage.must_be_whole()
        return reason


def little_room(short):
    """1 GiB that takes nothing yet, and 296 MiB at host B, where another guest writes."""
    with Stage(load=Load(fill=32), disk=Disk(mib=1024, format="raw")) as stage:
        b = stage.lab.b
        b.run(["mount", "-t", "tmpfs", "-o", "size=296m", "tmpfs", IMAGES])
        neighbour = Guest(stage.lab, name="vm2", load=Load(fill=32, disk=10, span=64), disk=Disk("vm2", 64, "raw"))
        neighbour.start(b)
        neighbour.wait_filled()
        reason = refused_untouched(stage, "may grow", "--copy-storage")
        if b.run(["sh", "-c", f"ls {IMAGES}"]).stdout.split() != ["vm2.raw"]:
            raise Failed("something was left of the guest that did not come")
        if not (health := neighbour.check()).whole:
            raise Failed(f"the guest that was there took harm: {health}")
        return reason


def room_runs_out(short):
    """Somebody fills host B's file system under the copy. The write that fails there was answered at host A already."""
    load = Load(fill=32, disk=10, span=32)
    with Stage(link=Wan("delay=5ms,rate=50Mbit/s"), load=load, memory=128, disk=Disk(mib=64, format="raw")) as stage:
        a, b = stage.lab.a, stage.lab.b
        b.run(["mount", "-t", "tmpfs", "-o", "size=96m", "tmpfs", IMAGES])
        migration = stage.agents[a].begin(stage.guest.name, b, "--timeout", "1min")
        wait_until(lambda: int(b.run(["du", "-sm", IMAGES]).stdout.split()[0]) > 1, 60, "the copy to begin")
        b.run(["dd", "if=/dev/zero", f"of={IMAGES}/filler", "bs=1M", "count=96"], check=False)
        report = json.loads(migration.communicate(timeout=90)[0])
        if report["outcome"] != "rolled_back" or "No space left on device" not in report["reason"]:
            raise Failed(f"expected a roll-back for want of room, got {report}")
        if stage.settle() is not a:
            raise Failed(f"the guest is not where it was: {stage.guest.states()}")
        stage.must_be_whole()
        return report["reason"]


def local_ones_travel(short):
    """Without a flag: a raw disk of 512 MiB, with little in it, moves there, and back over what the guest left. It stays sparse."""
    load = Load(fill=32, disk=10, span=32)
    with Stage(load=load, disk=Disk(mib=512, format="raw")) as stage:
        taken = []
        for _ in range(2):
            stage.move()
            here = stage.here().path(stage.guest.disk.path)
            taken.append(here.stat().st_blocks >> 11)
            if taken[-1] > 2 * load.span:  # QEMU copies in blocks, of which the guest's may touch two
                raise Failed(f"a disk with {load.span} MiB in it takes {taken[-1]} MiB where it arrived")
        health = stage.must_be_whole()
        for host in stage.lab.hosts.values():
            if marks := list(host.path(IMAGES).glob(".dwcp*")):
                raise Failed(f"marks were left: {marks}")
        return f"{health}; its file takes {' and '.join(map(str, taken))} MiB"


def a_medium(short):
    """A CD image that host B lacks is refused, or taken out; it is back when the guest stays after all."""
    with Stage(load=Load(fill=32), disk=WithMedium()) as stage:
        a, b = stage.lab.a, stage.lab.b
        reason = refused_untouched(stage, "--eject")
        b.path(stage.guest.disk.path).write_text("of nobody")
        refused_untouched(stage, "--overwrite", "--eject")
        if "tools.iso" not in a.virsh("domblklist", "vm1"):
            raise Failed("the medium was taken out for a guest that stays")
        b.path(stage.guest.disk.path).unlink()
        stage.move("--eject")
        if "tools.iso" in b.virsh("domblklist", "vm1"):
            raise Failed("the medium is still in its drive")
        return reason


class WithMedium(Disk):
    def __init__(self):
        super().__init__(mib=64, format="raw")

    def create(self, host):
        super().create(host)
        host.path(f"{IMAGES}/tools.iso").write_bytes(bytes(1 << 20))

    def xml(self):
        return super().xml() + (f"<disk type='file' device='cdrom'><driver name='qemu' type='raw'/><source file='{IMAGES}/tools.iso'/>"
                                "<target dev='sda' bus='sata'/><readonly/></disk>")


CASES = [in_the_network, one_device, of_another_guest, little_room, room_runs_out, local_ones_travel, a_medium]
