"""The Ansible role on two hosts that are directories of this machine. The test starts the agent in systemd's place."""

import json
import re
import subprocess

from demo_cluster import PROGRAM, ROOT, ClusterCase, eventually, run
from servers import conda


def install(home):
    conda("ansible", "ansible-core")


class Role(ClusterCase):
    def play(self, *options):
        """Returns the number of changes by host."""
        output = run("ansible-playbook", "-i", "inventory.json", "play.json", *options, cwd=self.folder,
                     stdin=subprocess.DEVNULL)
        return {host: int(count) for host, count in re.findall(r"(\w+) +: ok=\d+ +changed=(\d+)", output)}

    def test_a_second_run_changes_nothing(self):
        hosts = {name: {"dwcp_listen": f"127.0.0.1:{port}", "dwcp_root": str(self.folder / name),
                        "dwcp_folder": str(self.folder / name / "etc/dwcp"),
                        "dwcp_state": str(self.folder / name / "state")}
                 for name, port in (("a", 4700), ("b", 4701))}
        shared = {"ansible_connection": "local", "ansible_python_interpreter": "{{ ansible_playbook_python }}",
                  "ansible_remote_tmp": str(self.folder), "dwcp_program": PROGRAM, "dwcp_packages": [],
                  "dwcp_first_host": "a"}
        (self.folder / "inventory.json").write_text(json.dumps({"all": {"hosts": hosts, "vars": shared}}))
        play = {"hosts": "all", "gather_facts": False, "roles": [str(ROOT / "packaging/ansible/roles/dwcp")]}
        (self.folder / "play.json").write_text(json.dumps([play]))
        profile = self.folder / "b/etc/apparmor.d/abstractions/libvirt-qemu"
        profile.parent.mkdir(parents=True)
        profile.touch()

        self.assertTrue(self.play("--limit", "a")["a"])
        control, settings = self.folder / "a.sock", self.folder / "a/etc/dwcp/agent.yaml"
        settings.write_text(f"{settings.read_text()}control: {{socket: {control}}}\n")
        self.spawn(PROGRAM, "agent", "--witness", "--config", settings)
        eventually(control.exists)
        changes = self.play()
        self.assertEqual((changes["a"], changes["b"] > 0), (0, True))
        self.assertEqual(*(sorted(self.folder.glob("?/etc/dwcp/pki/ca.pem"))[at].read_text() for at in (0, 1)))
        self.assertIn("dwcp", (self.folder / "b/etc/apparmor.d/local/abstractions/libvirt-qemu").read_text())
        self.assertEqual(self.play(), {"a": 0, "b": 0})
