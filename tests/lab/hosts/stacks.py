"""QEMU, libvirt and OVN of a newer Debian, unpacked into the lab's cache with all their dependencies."""
import tempfile
from pathlib import Path

from . import apt, cache

PACKAGES = ("libvirt-daemon libvirt-daemon-driver-qemu libvirt-daemon-driver-secret libvirt-daemon-driver-storage "
            "libvirt-daemon-driver-network libvirt-daemon-lock libvirt-daemon-plugin-lockd libvirt-clients "
            "qemu-system-x86 qemu-utils qemu-block-extra openvswitch-switch ovn-central ovn-host").split()
SUITES = {"debian13": "trixie", "newest": "sid"}
HOLD = ("-global", "migration.switchover-ack-legacy=on")  # without it, QEMU 11.1 cannot stage
QEMU = Path("/usr/bin/qemu-system-x86_64")


def overlay(stack: str) -> Path:
    """A directory whose usr/ goes over a host's."""
    target = cache.folder() / stack
    with cache.alone(stack):
        if target.exists():
            return target
        with tempfile.TemporaryDirectory(prefix=".apt.", dir=cache.folder()) as work, cache.appearing(target) as into:
            source = apt.Backports(Path(work))
            (Path(work) / "sources.list").write_text(
                f"deb [signed-by={apt.KEYRING}] {apt.debian_mirror()} {SUITES[stack]} main\n")
            (Path(work) / "status").touch()
            source.apt("update")
            source.apt("-o", f"Dir::State::status={work}/status", "install", "--download-only", "-y",
                       "--no-install-recommends", *PACKAGES)
            source.unpack(into)
    return target
