"""Two Debian machines with systemd, libvirt and AppArmor, from the package to a first migration, as the manual says."""

import json
import os
import re
import subprocess
import sys

from demo_cluster import ROOT, ClusterCase, eventually, run
from npm_tools import TOOLS
from servers import conda

sys.path.append(str(ROOT / "tests/lab"))
from hosts import prefix  # noqa: E402

IMAGE = TOOLS / "debian-host"
IMAGE_SCRIPT = ROOT / "tests/install/host_image.sh"
HOSTS = {"host-a": "10.77.0.1", "host-b": "10.77.0.2"}
SSH = ["-i", str(IMAGE / "key"), "-F", "none", "-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null",
       "-oLogLevel=error", "-oConnectTimeout=30", "-oUser=root"]
KERNEL_OPTIONS = "root=/dev/vda rw console=ttyS0 no_timer_check mitigations=off"
# It runs only firmware, since it is emulated inside an emulated host.
GUEST = """<domain type='qemu'><name>web-1</name><memory unit='MiB'>64</memory>
<os><type arch='x86_64' machine='pc'>hvm</type></os><features><acpi/></features>
<devices><disk type='file'><driver name='qemu' type='raw'/><source file='/var/lib/libvirt/images/web-1.img'/>
<target dev='vda' bus='virtio'/></disk></devices></domain>"""


def package():
    return next((ROOT / "build/packages").glob("dwcp_*.deb"))


def install(home):
    conda("ansible", "ansible-core")
    os.environ["PATH"] += os.pathsep + str(prefix.qemu().parent)
    recipe, stamp = IMAGE_SCRIPT.read_text() + run("dpkg-deb", "--field", package(), "Depends"), IMAGE / "recipe"
    if stamp.exists() and stamp.read_text() == recipe:
        return
    IMAGE.mkdir(parents=True, exist_ok=True)
    if not (IMAGE / "key").exists():
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", IMAGE / "key")
    subprocess.run([IMAGE_SCRIPT], env=os.environ | {"IMAGE_DIR": str(IMAGE)}, check=True)
    stamp.write_text(recipe)


def setUpModule():
    with open("/proc/net/route") as routes:
        assert not routes.readlines()[1:], "run this test by ./dwcp test --integration"
    run("sh", "-ec", "ip link add lab type bridge; ip address add 10.77.0.254/24 dev lab; ip link set lab up")
    for host in HOSTS:
        run("sh", "-ec", f"ip tuntap add {host} mode tap; ip link set {host} master lab up")


class StockHosts(ClusterCase):
    def on(self, host, script):
        return run("ssh", *SSH, HOSTS[host], "set -e\n" + script, stdin=subprocess.DEVNULL)

    def await_boot(self, host):
        probe = ["ssh", *SSH, HOSTS[host], "systemctl is-system-running --wait"]
        eventually(lambda: subprocess.run(probe, capture_output=True).stdout.strip() in (b"running", b"degraded"), 300)

    def boot(self, kernel_options=""):
        """The guest is started before dwcp is there, as on a host that is already in use."""
        for number, host in enumerate(HOSTS, 1):
            self.spawn("qemu-system-x86_64", "-machine", "q35", "-accel", "tcg", "-cpu", "Westmere", "-m", "2048",
                       "-display", "none", "-serial", f"file:{self.folder / host}.log",
                       "-drive", f"file={IMAGE / 'root.img'},format=raw,if=virtio,snapshot=on",
                       "-nic", f"tap,ifname={host},script=no,downscript=no,model=virtio,mac=52:54:00:00:00:0{number}",
                       "-kernel", IMAGE / "vmlinuz", "-initrd", IMAGE / "initrd.img",
                       "-append", f"{KERNEL_OPTIONS} systemd.hostname={host} {kernel_options}")
        for host, address in HOSTS.items():
            self.await_boot(host)
            run("scp", *SSH, package(), f"{address}:/srv/packages/")
            self.on(host, "cd /srv/packages; apt-ftparchive packages . >Packages; apt-get -qq update")
        self.on("host-a", "head -c 8M /dev/urandom >/var/lib/libvirt/images/web-1.img\n"
                          f'echo "{GUEST}" >web-1.xml; virsh define web-1.xml; virsh start web-1')

    def set_up_by_hand(self):
        for host in HOSTS:
            self.on(host, "apt-get install -y dwcp")
        invitation = self.on("host-a", "dwcp cluster init --name office --prepare")
        self.on("host-b", re.search(r"dwcp cluster join \S+ --token \S+", invitation)[0] + " --prepare")

    def migrate(self, source, destination, confined=True):
        digest = "sha256sum /var/lib/libvirt/images/web-1.img"
        before = self.on(source, digest)
        self.on(source, f"dwcp migrate web-1 --to {destination} --copy-storage --max-downtime 20s")  # emulated hosts
        self.assertEqual([self.on(host, "virsh list --name --state-running").split() for host in (source, destination)],
                         [[], ["web-1"]])
        self.assertEqual(self.on(destination, digest), before)
        self.assertEqual("(enforce)" in self.on(destination, "ps -o label= -p $(cat /run/libvirt/qemu/web-1.pid)"),
                         confined)
        for host in HOSTS:
            self.assertNotRegex(self.on(host, "dmesg"), r'DENIED.*dwcp')

    def test_two_commands_under_apparmor_and_after_a_reboot(self):
        self.boot()
        self.set_up_by_hand()
        self.migrate("host-a", "host-b")
        boot_id = self.on("host-a", "cat /proc/sys/kernel/random/boot_id; systemd-run --on-active=1 reboot")[:36]
        probe = ["ssh", *SSH, HOSTS["host-a"], "cat /proc/sys/kernel/random/boot_id"]
        eventually(lambda: subprocess.run(probe, capture_output=True, text=True).stdout[:36] not in ("", boot_id), 300)
        self.await_boot("host-a")
        self.assertEqual(json.loads(self.on("host-a", "dwcp cluster prepare --json"))["changes"], [])
        self.assertEqual(self.on("host-a", "sysctl -n vm.unprivileged_userfaultfd").strip(), "1")
        self.on("host-a", "rm -f /var/lib/libvirt/images/web-1.img")
        self.migrate("host-b", "host-a")

    def test_two_commands_without_apparmor(self):
        self.boot("apparmor=0")
        self.set_up_by_hand()
        self.migrate("host-a", "host-b", confined=False)

    def test_the_ansible_role_twice(self):
        self.boot()
        inventory = {"hosts": {host: {"ansible_host": address} for host, address in HOSTS.items()},
                     "vars": {"ansible_ssh_common_args": " ".join(SSH), "ansible_user": "root",
                              "ansible_pipelining": True, "ansible_timeout": 60}}
        (self.folder / "inventory.json").write_text(json.dumps({"all": inventory}))
        play = {"hosts": "all", "gather_facts": False, "roles": [str(ROOT / "packaging/ansible/roles/dwcp")]}
        (self.folder / "play.json").write_text(json.dumps([play]))
        for changes in True, False:
            output = run("ansible-playbook", "-i", "inventory.json", "play.json", cwd=self.folder,
                         stdin=subprocess.DEVNULL)
            self.assertEqual([int(count) > 0 for count in re.findall(r"changed=(\d+)", output)], [changes] * 2, output)
        self.migrate("host-a", "host-b")
