"""Two Debian machines with systemd, libvirt and AppArmor, from the package to a first migration, as the manual says."""

import json
import re
import subprocess

from demo_cluster import ROOT, eventually, run
from machines import BOOT_LIMIT_S, HOSTS, SSH, MachineCase, build_image, make_network
from servers import conda

LIMIT_S = 5400
# It runs only firmware, since it is emulated inside an emulated host.
GUEST = """<domain type='qemu'><name>web-1</name><memory unit='MiB'>64</memory>
<os><type arch='x86_64' machine='pc'>hvm</type></os><features><acpi/></features>
<devices><disk type='file'><driver name='qemu' type='raw'/><source file='/var/lib/libvirt/images/web-1.img'/>
<target dev='vda' bus='virtio'/></disk></devices></domain>"""


def install(home):
    conda("ansible", "ansible-core")
    build_image()


def setUpModule():
    make_network()


class StockHosts(MachineCase):
    def boot(self, kernel_options=""):
        """The guest is started before dwcp is there, as on a host that is already in use."""
        self.power_on(HOSTS, kernel_options)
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
        eventually(lambda: subprocess.run(probe, capture_output=True, text=True).stdout[:36] not in ("", boot_id),
                   BOOT_LIMIT_S)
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
