"""A `dwcp try` cluster whose hosts join again as edge hosts, with the commands that an operator uses."""

import json
import shlex
import shutil
import subprocess

from demo_cluster import PROGRAM, ClusterCase, eventually, run


class EdgeCase(ClusterCase):
    def request(self, *arguments, via="host-a", **options):
        return super().request(*arguments, via=via, **options)

    def on(self, host, *command):
        return subprocess.run([PROGRAM, *command, "--socket", self.hosts[host]["socket"]], capture_output=True,
                              text=True)

    def invite(self, *options):
        """The arguments of the join command."""
        printed = run(PROGRAM, "cluster", "invite", "--json", "--config", self.folder / "c/host-a/agent.yaml", *options)
        return shlex.split(json.loads(printed)["join"])[1:]

    def join(self, invitation, name, folder=None, listen="127.0.0.1:1"):
        folder = folder or self.folder / name
        return subprocess.run([PROGRAM, *invitation, "--node", name, "--listen", listen, "--folder", folder,
                               "--state", folder / "edge-state"], capture_output=True, text=True)

    def make_edge(self, name):
        self.call("POST", f"/v1/registry/leave?host={name}")
        self.order(f"kill {name}")
        eventually(lambda: self.request("GET", f"/v1/hosts/{name}").status == 404)
        folder, host = self.folder / "c" / name, self.hosts[name]
        (folder / "agent.yaml").unlink()
        shutil.rmtree(folder / "pki")
        joined = self.join(self.invite("--edge"), name, folder, host["endpoint"])
        self.assertEqual(joined.returncode, 0, joined.stderr)
        (folder / "edge-state").mkdir(exist_ok=True)
        with open(folder / "agent.yaml", "a") as file:
            print("control:", json.dumps({"socket": host["socket"]}), file=file)
        self.order(f"start {name}")
        eventually(lambda: self.request("GET", f"/v1/hosts/{name}").json.get("ready"))
