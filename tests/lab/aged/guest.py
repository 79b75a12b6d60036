"""An aged guest in the lab, on a disk that both hosts share."""
import hashlib
import re
import shutil
import signal
import socket
import sys
import tempfile
from pathlib import Path

from hosts import Disk, Failed, Guest, Lab, Load, apt, cache, initramfs, kernel, serial, setup, wait_until
from hosts.guest import Health
from hosts.host import Host

from .image import root_image

HERE = Path(__file__).resolve().parent
WORKLOADS = ("files", "postgresql", "mariadb", "heap", "encrypted")
CHECK_SOCKET = "/var/lib/libvirt/qemu/check.sock"
CHECK_PORT = f"<serial type='unix'><source mode='bind' path='{CHECK_SOCKET}'/><target port='1'/></serial>"
AGEING_LIMIT_S = 1800


def share_storage(lab: Lab) -> Path:
    """Returns a directory that both hosts see. Their libvirt must be 10.8 or newer to be told so."""
    directory = lab.folder / "shared"
    if not directory.exists():
        directory.mkdir(mode=0o755)
        for host in lab.hosts.values():
            with open(host.path("/etc/libvirt/qemu.conf"), "a") as settings:
                settings.write(f'shared_filesystems = ["{directory}"]\nremember_owner = 0\n')
            host.stop_libvirtd(signal.SIGTERM)
            wait_until(lambda: not host.path("/run/libvirtd.pid").exists(), 30, "libvirtd to exit")
            host.start_libvirtd()
    return directory


class Overlay(Disk):
    """A qcow2 file on top of `below`. Its XML includes the serial port that asks for a check."""

    def __init__(self, file: Path, below: Path, shared: bool) -> None:
        super().__init__()
        self.file, self.below, self.shared = file, below, shared

    @property
    def path(self) -> str:
        return str(self.file)

    def create(self, host: Host) -> None:
        backing = ["-F", self.below.suffix[1:], "-b", setup.seen_by_hosts(self.below)]
        host.run(["qemu-img", "create", "-q", "-f", "qcow2", *backing, self.file])

    def remove(self, host: Host) -> None:
        host.run(["rm", "-f", self.file])

    def xml(self) -> str:
        return super().xml() + CHECK_PORT


def application_image() -> Path:
    apt.install(["busybox-static"])
    with tempfile.TemporaryDirectory() as directory:
        shutil.copytree(HERE / "root", directory, dirs_exist_ok=True, ignore=shutil.ignore_patterns("__pycache__"))
        shutil.copy("/bin/busybox", directory)
        return Path(initramfs.initramfs(kernel.kernel(), Path(directory)))


def own_kernel() -> Path:
    """These hosts change owners without counting a file's users, which would break the counts of other labs."""
    copy = cache.folder() / "aged-vmlinux"
    with cache.alone(copy.name):
        if not copy.exists():
            shutil.copyfile(kernel.kernel() / "vmlinux", copy.with_suffix(".new")).rename(copy)
    return copy


class AgedGuest(Guest):
    """start() restores it, and ages it first if there is no saved state."""

    def __init__(self, lab: Lab, workload: str, memory: int = 1024, name: str = "vm1", shared: bool = True) -> None:
        super().__init__(lab, name, memory, Load(fill=1, dirty=0, check=0, tick_ms=10), cpu="Westmere")  # it has AES
        self.workload, self.root = workload, root_image()
        self.uuid = "a9ed0000-0000-4000-8000-000000000001"
        self.kernel, self.initramfs = setup.seen_by_hosts(own_kernel()), setup.seen_by_hosts(application_image())
        made_of = repr((name, memory, self.root.name, self.initramfs.name, lab.assets.qemu, self.command_line()))
        self.saved = cache.folder() / f"aged-{workload}-{hashlib.sha256(made_of.encode()).hexdigest()[:16]}"
        shared_directory = share_storage(lab)
        directory = shared_directory if shared else Path("/var/lib/libvirt/images")
        self.disk = Overlay(directory / f"{name}.qcow2", self.saved / "disk.qcow2", shared)

    def command_line(self) -> str:
        return f"{super().command_line()} aged={self.workload}"

    def start(self, host: Host) -> None:
        with cache.alone(self.saved.name):
            if not self.saved.exists():
                self._age(host)
        self.define(host)
        self.listener = serial.Listener({one.name: one.path(self.log) for one in self.lab.hosts.values()})
        state = setup.seen_by_hosts(self.saved / "state")
        host.virsh("restore", state, "--xml", f"/run/{self.name}.xml", timeout=600)

    def wait_filled(self, seconds: float = 300.0) -> None:
        """Waits until QEMU has translated the workload's code again, so that the heartbeat is even."""
        wait_until(lambda: len(self.listener.beats) >= 300, seconds, f"guest {self.name} to run")
        self.mark()

    def check(self, seconds: float = 600.0) -> Health:
        """Raises Failed if the guest finds a wrong page in its page cache, its database or its heap."""
        health = super().check(seconds)
        lines = len(self.listener.lines)
        with socket.socket(socket.AF_UNIX) as port:
            port.connect(str(self.host().path(CHECK_SOCKET)))
            port.sendall(b"check\n")
            said = self._wait_for("GUEST checked .*serving=.*", seconds, lines)
        found = dict(re.findall(r"(\w+)=(\d+)", said))
        verdict = [found.get(name) for name in ("wrong_pieces", "wrong_rows", "serving")]
        if verdict != ["0", "0", "1"] or found["cached_pages"] == "0":
            raise Failed(f"guest {self.name}: {said}")
        self.cached_pages = int(found["cached_pages"])
        return health

    def _wait_for(self, pattern: str, seconds: float, first_line: int = 0) -> str:
        def said() -> str:
            lines = [text for _, _, text in self.listener.lines[first_line:]]
            if any(re.search("GUEST error|Kernel panic|segfault|Traceback", line) for line in lines):
                raise Failed(f"guest {self.name}: " + "\n".join(lines[-20:]))
            return next((line for line in lines if re.search(pattern, line)), "")
        wait_until(said, seconds, f"guest {self.name} to say '{pattern}'", step=0.2)
        return said()

    def _age(self, host: Host) -> None:
        print(f"lab: ageing the guest '{self.workload}', some minutes", file=sys.stderr)
        disk = self.disk
        with cache.appearing(self.saved) as staging:
            self.disk = Overlay(setup.seen_by_hosts(staging / "disk.qcow2"), self.root, False)
            try:
                super().start(host)
                self._wait_for("GUEST aged", AGEING_LIMIT_S)
                host.virsh("save", self.name, setup.seen_by_hosts(staging / "state"), timeout=600)
            finally:
                self.destroy()
                self.disk = disk
