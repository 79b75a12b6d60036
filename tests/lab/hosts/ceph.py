"""A Ceph cluster of one monitor and one OSD, with cephx and the pool `vms`, from Debian's packages."""
import contextlib
import subprocess
import uuid
from collections.abc import Sequence
from pathlib import Path

from . import apt, cache
from .process import run

SECRET = "ce900000-0000-4000-8000-000000000001"
CONFIGURATION = """[global]
fsid = {fsid}
mon_host = {address}
public_addr = {address}
keyring = {home}/keyring
run_dir = {home}
admin_socket = ""
crash_dir = {home}/crash
log_file = {home}/$name.log
mon_cluster_log_file = {home}/cluster.log
mon_data = {home}/mon
osd_data = {home}/osd
plugin_dir = {libraries}/ceph
erasure_code_dir = {libraries}/ceph/erasure-code
osd_class_dir = {libraries}/rados-classes
osd_pool_default_size = 1
osd_crush_chooseleaf_type = 0
bluestore_block_size = 32G
"""
CAPABILITIES = {"mon.": {"mon": "allow *"},
                "client.admin": {"mon": "allow *", "osd": "allow *"},
                "client.libvirt": {"mon": "profile rbd", "osd": "profile rbd pool=vms"},
                "osd.0": {"mon": "allow profile osd", "osd": "allow *"}}


def unpacked() -> Path:
    target = cache.folder() / "ceph"
    with cache.alone("ceph"):
        if not target.exists():
            with cache.appearing(target) as into:
                apt.unpack_with_needs(["ceph-mon", "ceph-osd", "ceph-base", "ceph-common", "librados2"], into)
    return target


class Ceph(contextlib.ExitStack):
    """It runs for the length of a `with`. `launcher` precedes each command, to choose a network namespace."""

    def __init__(self, home: Path, address: str, launcher: Sequence[str] = ()) -> None:
        super().__init__()
        self.home, self.address = home, address
        root = unpacked()
        self.libraries = root / "usr/lib/x86_64-linux-gnu"
        self.launcher = [*launcher, "setpriv", "--pdeathsig", "KILL", "env", f"PATH={root}/usr/bin:/usr/bin",
                         f"LD_LIBRARY_PATH={self.libraries}:{self.libraries}/ceph:{root}/lib/x86_64-linux-gnu",
                         f"PYTHONPATH={root}/usr/lib/python3/dist-packages", f"CEPH_CONF={home}/ceph.conf"]

    def run(self, *command: object) -> str:
        return str(run([*self.launcher, *command], timeout=900).stdout.strip())

    def __enter__(self) -> "Ceph":
        (self.home / "osd").mkdir(parents=True)
        (self.home / "ceph.conf").write_text(CONFIGURATION.format(
            fsid=uuid.uuid4(), address=self.address, home=self.home, libraries=self.libraries))
        keyring, osd = self.home / "keyring", uuid.uuid4()
        self.run("ceph-authtool", "--create-keyring", keyring)
        for name, grants in CAPABILITIES.items():
            self.run("ceph-authtool", keyring, "--gen-key", "-n", name,
                     *(word for grant in grants.items() for word in ("--cap", *grant)))
        self.key = self.run("ceph-authtool", keyring, "-n", "client.libvirt", "--print-key")
        try:
            self._start("ceph-mon", "a")
            self.run("ceph", "--connect-timeout=60", "osd", "new", osd)
            self._start("ceph-osd", "0", "--osd-uuid", osd)
            self.run("ceph", "osd", "pool", "create", "vms", "8")
            self.run("rbd", "pool", "init", "vms")
        except BaseException:
            self.close()
            raise
        return self

    def _start(self, daemon: str, name: str, *options: object) -> None:
        self.run(daemon, "-i", name, "--mkfs", *options)
        log = self.enter_context((self.home / f"{daemon}.log").open("w"))
        process = subprocess.Popen([*self.launcher, daemon, "-i", name, "-f"], stdout=log, stderr=log)
        self.callback(self.enter_context(process).kill)

    def secret_script(self) -> str:
        """Shell commands that give a host's libvirt the key."""
        return (f"echo \"<secret><uuid>{SECRET}</uuid><usage type='ceph'><name>libvirt</name></usage></secret>\" "
                f">/run/ceph.xml; echo -n {self.key} >/run/ceph.key; "
                f"virsh 'secret-define /run/ceph.xml; secret-set-value {SECRET} --file /run/ceph.key'")

    def disk_xml(self, image: str, target: str = "vda") -> str:
        return ("<disk type='network' device='disk'><driver name='qemu' type='raw' cache='none'/>"
                f"<auth username='libvirt'><secret type='ceph' uuid='{SECRET}'/></auth>"
                f"<source protocol='rbd' name='vms/{image}'><host name='{self.address}'/></source>"
                f"<target dev='{target}' bus='virtio'/></disk>")
