"""Emulated Debian machines with systemd, libvirt and AppArmor, which can install the package."""

import os
import subprocess
import sys

from demo_cluster import ROOT, ClusterCase, eventually, run
from npm_tools import TOOLS

sys.path.append(str(ROOT / "tests/lab"))
from hosts import prefix  # noqa: E402

IMAGE = TOOLS / "debian-host"
IMAGE_SCRIPT = ROOT / "tests/install/host_image.sh"
HOSTS = {"host-a": "10.77.0.1", "host-b": "10.77.0.2"}
MACHINES = HOSTS | {"filer": "10.77.0.3"}
SSH = ["-i", str(IMAGE / "key"), "-F", "none", "-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null",
       "-oLogLevel=error", "-oConnectTimeout=30", "-oUser=root"]
KERNEL_OPTIONS = "root=/dev/vda rw console=ttyS0 no_timer_check mitigations=off"
BOOT_LIMIT_S = 900  # for emulated machines that share their CPUs with other tests


def package():
    return next((ROOT / "build/packages").glob("dwcp_*.deb"))


def build_image():
    os.environ["PATH"] += os.pathsep + str(prefix.qemu().parent)
    recipe, stamp = IMAGE_SCRIPT.read_text() + run("dpkg-deb", "--field", package(), "Depends"), IMAGE / "recipe"
    if stamp.exists() and stamp.read_text() == recipe:
        return
    IMAGE.mkdir(parents=True, exist_ok=True)
    if not (IMAGE / "key").exists():
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", IMAGE / "key")
    subprocess.run([IMAGE_SCRIPT], env=os.environ | {"IMAGE_DIR": str(IMAGE)}, check=True)
    stamp.write_text(recipe)


def make_network():
    with open("/proc/net/route") as routes:
        assert not routes.readlines()[1:], "run this test by ./dwcp test --integration"
    run("sh", "-ec", "ip link add lab type bridge; ip address add 10.77.0.254/24 dev lab; ip link set lab up")
    for host in MACHINES:
        run("sh", "-ec", f"ip tuntap add {host} mode tap; ip link set {host} master lab up")


class MachineCase(ClusterCase):
    def on(self, host, script):
        return run("ssh", *SSH, MACHINES[host], "set -e\n" + script, stdin=subprocess.DEVNULL)

    def await_boot(self, host):
        probe = ["ssh", *SSH, MACHINES[host], "systemctl is-system-running --wait"]
        try:
            eventually(lambda: subprocess.run(probe, capture_output=True).stdout.strip() in (b"running", b"degraded"),
                       BOOT_LIMIT_S)
        except AssertionError:
            console = (self.folder / f"{host}.log").read_text(errors="replace")
            self.fail(f"{host} has not booted; its console ends with:\n{console[-4000:]}")

    def power_on(self, hosts, kernel_options=""):
        self.machines = {}
        for number, host in enumerate(hosts, 1):
            self.machines[host] = self.spawn(
                "qemu-system-x86_64", "-machine", "q35", "-accel", "tcg", "-cpu", "Westmere", "-m", "2048",
                "-display", "none", "-serial", f"file:{self.folder / host}.log",
                "-drive", f"file={IMAGE / 'root.img'},format=raw,if=virtio,snapshot=on",
                "-nic", f"tap,ifname={host},script=no,downscript=no,model=virtio,mac=52:54:00:00:00:0{number}",
                "-kernel", IMAGE / "vmlinuz", "-initrd", IMAGE / "initrd.img",
                "-append", f"{KERNEL_OPTIONS} systemd.hostname={host} {kernel_options}")
        for host in hosts:
            self.await_boot(host)
            run("scp", *SSH, package(), f"{MACHINES[host]}:/srv/packages/")
            self.on(host, "cd /srv/packages; apt-ftparchive packages . >Packages; apt-get -qq update")
