"""Everything that must be on the machine before a lab can be up; quick when it is there already."""
import os
from pathlib import Path
from typing import NamedTuple, Optional

from . import apt, cache, guest_agent, initramfs, kernel, prefix, stacks
from .process import Failed, run


class Assets(NamedTuple):
    qemu: Path       # the first four as the hosts see them
    kernel: Path
    efi_kernel: Path
    initramfs: Path
    modules: Optional[Path]  # of a QEMU that is not the system's
    overlay: Optional[Path]  # a libvirt to lay over the system's


def seen_by_hosts(path: Path) -> Path:
    """What lies in the cache is in /run/lab there (machine.sh), whoever may enter the folders above the cache."""
    folder = cache.folder()
    return Path("/run/lab") / path.relative_to(folder) if path.is_relative_to(folder) else path


def packages():
    lines = (Path(__file__).parent / "packages").read_text().splitlines()
    return [line.strip() for line in lines if line.strip() and not line.startswith("#")]


def must_be_root():
    if os.geteuid() != 0:
        raise Failed("the lab needs root: namespaces, devices, and libvirtd for the whole of a host")


def ready(libvirt=None) -> Assets:
    """libvirt: None for the system's, "11", or one of stacks.SUITES, which also bring their own QEMU."""
    must_be_root()
    if libvirt not in (None, "11", *stacks.SUITES):
        raise Failed(f"there is no libvirt '{libvirt}' for the lab; only 11, {', '.join(stacks.SUITES)}, or the system's")
    apt.install(packages())
    image = kernel.kernel()
    qemu = prefix.qemu()
    seen = map(seen_by_hosts, (qemu, image / "vmlinux", image / "vmlinuz", initramfs.initramfs(image)))
    if libvirt in stacks.SUITES:
        return Assets(*seen, None, stacks.overlay(libvirt))._replace(qemu=stacks.QEMU)
    return Assets(*seen, prefix.modules_of(qemu), prefix.private_libvirt() if libvirt else None)


def initramfs_with_agent() -> Path:
    """The guest's root with QEMU's guest agent in it, as the hosts see it."""
    return seen_by_hosts(initramfs.initramfs(kernel.kernel(), guest_agent.root()))


# What a host is made of (pair.py, machine.sh, tests/lab/wan), in namespaces that go with the command.
PROBE = """mount -t tmpfs tmpfs /mnt && mount --bind /mnt /srv && hostname lab &&
ip link add wan0 type veth peer name wan1 && ip tuntap add dev wan2 mode tap"""


def obstacle():
    """Why this machine cannot have the lab, in a sentence; None when it can. The guest's own build is no such matter."""
    try:
        must_be_root()
        apt.install(packages())
        kernel.kernel()
        prefix.qemu()
        probe = run(["unshare", "--mount", "--uts", "--ipc", "--pid", "--net", "--fork", "--kill-child", "--mount-proc",
                     "sh", "-c", PROBE], check=False)
    except (Failed, OSError) as why:
        return " ".join(str(why).split())
    if probe.returncode != 0:
        return f"namespaces with mounts and network devices of their own cannot be made here ({' '.join(probe.stderr.split())})"
    return None
