"""`dwcp cluster prepare`, on the files of a made-up host."""

import json
import subprocess

from demo_cluster import PROGRAM, ClusterCase

STOCK = {"etc/apparmor.d/abstractions/libvirt-qemu": "", "etc/apparmor.d/local/abstractions/libvirt-qemu": "/srv/** r,",
         "proc/sys/vm/unprivileged_userfaultfd": "0\n", "proc/sys/net/ipv4/tcp_rmem": "4096\t131072\t6291456\n",
         "proc/sys/net/ipv4/tcp_wmem": "4096\t16384\t134217728\n"}


class HostSetup(ClusterCase):
    def setUp(self):
        super().setUp()
        self.root = self.folder / "root"
        for name, text in STOCK.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)

    def cluster(self, *words, status=0):
        done = subprocess.run([PROGRAM, "cluster", *words, "--root", self.root, "--folder", self.folder / "etc",
                               "--state", self.folder / "state", "--json"], capture_output=True, text=True)
        self.assertEqual(done.returncode, status, done.stderr)
        return json.loads(done.stdout)["changes"] if done.stdout else done.stderr

    def files(self):
        return {str(file.relative_to(self.root)): file.read_text() for file in self.root.rglob("*") if file.is_file()}

    def test_only_what_is_missing_is_changed_and_only_on_request(self):
        listed = self.cluster("init", "--node", "a", "--listen", "127.0.0.1:1")
        self.assertEqual(self.cluster("prepare", "--check", status=1), listed)
        self.assertEqual(self.files(), STOCK)

        self.assertEqual(self.cluster("prepare"), [{**change, "done": True} for change in listed])
        self.assertEqual(self.files(), STOCK | {
            "etc/apparmor.d/local/abstractions/libvirt-qemu":
                '/srv/** r,\ninclude "/usr/share/dwcp/apparmor/libvirt-qemu"\n',
            "etc/sysctl.d/60-dwcp.conf": "vm.unprivileged_userfaultfd = 1\nnet.ipv4.tcp_rmem = 4096 131072 67108864\n"})
        self.assertEqual(self.cluster("prepare", "--check"), [])

    def test_init_prepares(self):
        self.assertTrue(self.cluster("init", "--node", "a", "--listen", "127.0.0.1:1", "--prepare"))
        self.assertEqual(self.cluster("prepare", "--check"), [])

    def test_a_host_name_holds_no_control_character(self):
        for name in "a\nb", "a\x1b[2J", "a\x7f":
            self.cluster("init", "--node", name, "--listen", "127.0.0.1:1", status=2)
            self.assertFalse((self.folder / "etc/agent.yaml").exists())
