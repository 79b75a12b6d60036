"""User data that joins a rented host, and what its prices do to plans."""

import json
import os
import re
import textwrap

from demo_cluster import PROGRAM, eventually, run
from replication_case import ReplicationCase


class RentedHosts(ReplicationCase):
    def run_user_data(self, text):
        """As cloud-init would, with this test's directory as /etc/dwcp. Returns the calls of the stand-ins."""
        tools = self.folder / "bin"
        tools.mkdir()
        logged = f'echo "$0 $*" >>{self.folder}/calls'
        join = f'{PROGRAM} "$@" --node rented --listen 127.0.0.1:1 --folder {self.folder}/etc --state {self.folder}/var'
        dwcp = f'{logged}\ntest "$2" = prepare || {join}'
        for name, body in {"curl": logged, "apt-get": logged, "systemctl": logged, "dwcp": dwcp}.items():
            (tools / name).write_text(f"#!/bin/sh\n{body}\n")
            (tools / name).chmod(0o755)
        script, command = text.split("content: |\n")[1].split("runcmd:\n  - ")
        run("sh", "-c", textwrap.dedent(script).replace("/etc/dwcp", f"{self.folder}/etc"), *json.loads(command),
            env={"PATH": f"{tools}:{os.environ['PATH']}", "TMPDIR": self.folder})
        return (self.folder / "calls").read_text()

    def test_from_the_invitation_to_the_cost_of_a_plan(self):
        self.start_cluster()
        self.assertIn("price_per_hour", self.dwcp("rebalance", "--minimize-cost", "--dry-run", status=2))
        package = "https://127.0.0.1/it's $HOME.deb"
        invite = [PROGRAM, "cluster", "invite", "--config", self.folder / "c/host-a/agent.yaml", "--cloud-init",
                  "--package", package, *"--site cloud --provider north --price-per-hour 1.5".split(),
                  "--egress-price-per-gib", "0.5"]
        calls = self.run_user_data(run(*invite))
        self.assertIn(package, calls)
        self.assertIn("dwcp cluster prepare", calls)
        self.assertTrue((self.folder / "etc/pki/node.pem").exists())

        self.order("kill host-b")
        file, place = self.folder / "c/host-b/agent.yaml", (self.folder / "etc/agent.yaml").read_text().splitlines()[-1]
        file.write_text(re.sub(r"(?m)^place:.*(\n .*)*", place, file.read_text()))
        self.order("start host-b")
        eventually(lambda: (host := self.get("/v1/hosts/host-b"))["price"] and host["guests"] == 2)
        plan = self.dwcp("rebalance", "--minimize-cost", "--dry-run", "--json")
        self.assertEqual(plan["idle_hosts"], ["host-b"])
        memory = sum(move["memory_bytes"] for move in plan["moves"])
        self.assertEqual(plan["cost"], {"per_hour_before": 1.5, "per_hour_after": 0, "egress": 0.5 * memory / 2**30,
                                        "egress_bytes": memory, "memory_only": True})
        self.assertIn("1.50 → 0.00", self.dwcp("evacuate", "host-b", "--minimize-cost", "--dry-run"))
