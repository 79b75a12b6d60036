"""`dwcp cluster prepare`, on the files of a made-up host."""

import json
import subprocess

from demo_cluster import PROGRAM, ClusterCase

STOCK = {"etc/apparmor.d/abstractions/libvirt-qemu": "", "etc/apparmor.d/local/abstractions/libvirt-qemu": "/srv/** r,",
         "proc/sys/vm/unprivileged_userfaultfd": "0\n", "proc/sys/net/ipv4/tcp_rmem": "4096\t131072\t6291456\n",
         "proc/sys/net/ipv4/tcp_wmem": "4096\t16384\t134217728\n"}

WORKERS_RAISED = {
    b"": b"max_workers = 128\n",
    b"#max_workers = 200\n# a; max_workers = 200": b"#max_workers = 200\n# a; max_workers = 200\nmax_workers = 128\n",
    b"# caf\xe9\r\nmin_workers = 5": b"# caf\xe9\r\nmin_workers = 5\r\nmax_workers = 128\r\n",
    b"a = 1\r\n\t max_workers=20 \t# ours\r\nb = 2\r\n": b"a = 1\r\n\t max_workers=128 \t# ours\r\nb = 2\r\n",
    b"admin_max_workers = 200\nmax_workers_x = 200\n":
        b"admin_max_workers = 200\nmax_workers_x = 200\nmax_workers = 128\n",
    b"max_workers = 0\nmax_workers = 200\n": b"max_workers = 128\nmax_workers = 200\n",  # libvirt takes the first
    b'a = "#;max_workers=9"; max_workers = 127;b = 1': b'a = "#;max_workers=9"; max_workers = 128;b = 1',
    b'a = """\nmax_workers = 200\n"""\n': b'a = """\nmax_workers = 200\n"""\nmax_workers = 128\n',
}
WORKERS_KEPT = [b"max_workers = 128", b"# it's large\r\nmax_workers\t=\t+500#x\r\n",
                b"max_workers = 200\nmax_workers = 20\n", b"\xef\xbb\xbfmax_workers = 200\n"]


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

    def libvirt_file(self, content, name="libvirtd.conf"):
        file = self.root / "etc/libvirt" / name
        file.parent.mkdir(exist_ok=True)
        file.write_bytes(content)
        return file

    def listen(self, name):
        (self.root / "run/libvirt").mkdir(parents=True, exist_ok=True)
        (self.root / "run/libvirt" / name).touch()

    def test_max_workers_is_raised_and_the_rest_of_the_file_stays(self):
        for before, after in WORKERS_RAISED.items():
            with self.subTest(before):
                file = self.libvirt_file(before)
                self.cluster("prepare", "--check", status=1)
                self.assertEqual(file.read_bytes(), before)
                self.cluster("prepare")
                self.assertEqual(file.read_bytes(), after)
                self.assertEqual(self.cluster("prepare", "--check"), [])

    def test_max_workers_is_never_lowered(self):
        self.cluster("prepare")
        for content in WORKERS_KEPT:
            with self.subTest(content):
                file = self.libvirt_file(content)
                self.assertEqual(self.cluster("prepare"), [])
                self.assertEqual(file.read_bytes(), content)

    def test_a_value_that_libvirt_rejects_is_named_and_left(self):
        self.libvirt_file(b"max_workers =")
        self.assertIn("libvirtd.conf: line 1", str(self.cluster("init", "--node", "a", "--listen", "127.0.0.1:1")))
        for value in '"200"', "2e2", "-1", "1 000", "", "4294967296":
            with self.subTest(value):
                content = f"# workers\r\nmax_workers = {value}\r\n".encode()
                file = self.libvirt_file(content)
                self.assertIn(f"{file}: line 2: max_workers is '{value}'", self.cluster("prepare", status=2))
                self.assertEqual(file.read_bytes(), content)
        file = self.libvirt_file("max_workers = 200\n".encode("utf-16"))
        self.assertIn("UTF-8", self.cluster("prepare", status=2))
        self.assertEqual(file.read_text("utf-16"), "max_workers = 200\n")

    def test_the_daemon_that_listens_is_configured(self):
        monolithic = self.libvirt_file(b"")
        self.listen("libvirt-sock")
        self.listen("virtqemud-sock")
        self.cluster("prepare")
        self.assertEqual(monolithic.with_name("virtqemud.conf").read_text(), "max_workers = 128\n")
        self.assertEqual(monolithic.read_text(), "")

        (self.root / "run/libvirt/virtqemud-sock").unlink()
        self.cluster("prepare")
        self.assertEqual(monolithic.read_text(), "max_workers = 128\n")

    def test_an_image_gets_it_for_each_installed_daemon(self):
        files = [self.libvirt_file(b"", name) for name in ("libvirtd.conf", "virtqemud.conf")]
        self.cluster("prepare")
        self.assertEqual([file.read_text() for file in files], ["max_workers = 128\n"] * 2)

    def test_a_linked_configuration_keeps_its_link_and_mode(self):
        target = self.libvirt_file(b"max_workers = 5\n", "managed.conf")
        target.chmod(0o600)
        target.with_name("libvirtd.conf").symlink_to(target.name)
        self.cluster("prepare")
        self.assertTrue(target.with_name("libvirtd.conf").is_symlink())
        self.assertEqual((target.read_text(), target.stat().st_mode & 0o777), ("max_workers = 128\n", 0o600))

    def test_a_host_name_holds_no_control_character(self):
        for name in "a\nb", "a\x1b[2J", "a\x7f":
            self.cluster("init", "--node", name, "--listen", "127.0.0.1:1", status=2)
            self.assertFalse((self.folder / "etc/agent.yaml").exists())
