"""A `dwcp try --sites` cluster, driven through the commands."""

import json
import os
import subprocess

from demo_cluster import PROGRAM, ClusterCase


class ReplicationCase(ClusterCase):
    def dwcp(self, *words, status=0, via="host-c"):
        done = subprocess.run([PROGRAM, *words, "--socket", self.hosts[via]["socket"]], capture_output=True, text=True,
                              env=os.environ | {"TZ": "TEST-5:30"})
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return json.loads(done.stdout) if "--json" in words else done.stdout + done.stderr

    def replication(self, guest):
        return self.get(f"/v1/guests/{guest}/replication")

    def findings(self):
        return "\n".join(one["message"] for one in self.get("/v1/health")["findings"] if one["check"] == "replication")

    def metrics(self, host):
        return self.request("GET", "/metrics", via=host).text

    def add_hooks(self, host, **scripts):
        for name, script in scripts.items():
            (self.folder / name).write_text(f"#!/bin/sh\ncd {self.folder}\n{script}\n")
            (self.folder / name).chmod(0o755)
        self.order(f"kill {host}")
        with open(self.folder / f"c/{host}/agent.yaml", "a") as file:
            print("hooks:", json.dumps({name: str(self.folder / name) for name in scripts}), file=file)
        self.order(f"start {host}")
