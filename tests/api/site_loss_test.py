"""Drills, hooks, and the loss of a site."""

import re
import sys
from datetime import datetime
from pathlib import Path

from demo_cluster import ROOT, eventually
from replication_case import ReplicationCase

sys.path.insert(0, str(ROOT / "bindings/python"))
import dwcp  # noqa: E402


class SiteLoss(ReplicationCase):
    def setUp(self):
        super().setUp()
        self.start_cluster(sites=3)

    def test_drill_checks(self):
        self.add_hooks("host-b", good='test "$DWCP_EVENT $DWCP_VM" = "drill web-1"', bad="echo no database; exit 3",
                       slow="echo $$ >pid; exec sleep 600")
        client = dwcp.connect(socket=self.hosts["host-c"]["socket"]).replication
        point = client.start("web-1", "host-b", rpo_s=2, wait=True)["newest_point"]
        self.assertEqual(client.verify("web-1"), 0)
        client.drill("web-1", check="good", point=datetime.fromisoformat(point))
        with self.assertRaisesRegex(dwcp.RecoveryFailed, "no database"):
            client.drill(site="site-1", check="bad")
        eventually(lambda: "no database" in self.findings())
        self.dwcp("drill", "web-1", "--check", "slow", "--timeout", "1s", status=1)
        pid = self.folder / "pid"
        self.assertFalse(Path("/proc", pid.read_text().strip()).exists())
        pid.write_text("")
        self.dwcp("drill", "web-1", "--check", "slow", "--detach")
        process = Path("/proc", eventually(pid.read_text).strip())
        self.order("kill host-b")
        eventually(lambda: not process.exists())

    def test_manual_failover_to_an_earlier_point(self):
        self.add_hooks("host-b", dns='echo "$DWCP_VM $DWCP_FROM $DWCP_SITE" >called')
        self.dwcp("replicate", "db-1", "--to", "host-c", "--rpo", "4s", "--start-order", "2", "--wait")
        self.dwcp("replicate", "web-1", "--to", "host-b", "--rpo", "4s", "--hook", "dns", "--wait")
        eventually(lambda: self.replication("web-1")["point_count"] > 2)
        self.order("power-off host-a")
        self.order("kill host-c")  # it forgets all that host-a reported
        self.order("start host-c")
        eventually(lambda: re.search(r'rpo_missed{guest="web-1".*} 1', self.metrics("host-b")))
        eventually(lambda: "web-1 misses its RPO" in self.findings() and self.get("/v1/registry")["leader"])
        self.assertIn("--force", self.dwcp("replicate", "web-1", "--off", status=1))
        self.dwcp("failover", "web-1", status=1)

        oldest = self.replication("web-1")["oldest_point"]
        shown = re.findall(r"\d\d:\d\d:\d\d", self.dwcp("replicate", "web-1"))[-1]
        guests = self.dwcp("failover", "--site", "site-1", "--confirm-lost", "--point", shown, "--json")["guests"]
        self.assertEqual([(one["guest"], one["to"]) for one in guests], [("web-1", "host-b"), ("db-1", "host-c")])
        self.assertEqual(guests[0]["point"], oldest)
        self.assertEqual((self.folder / "called").read_text(), "web-1 host-a site-2\n")
        self.assertEqual(self.dwcp("replicate", "web-1", "--hook", "", "--json")["hook"], "")
        self.order("start host-a")
        eventually(lambda: "preserved" in self.findings())

    def test_a_failed_hook_fails_the_command(self):
        self.add_hooks("host-b", dns="echo zone locked; exit 1")
        self.dwcp("replicate", "web-1", "--to", "host-b", "--hook", "dns", "--wait")
        self.order("power-off host-a")
        self.assertIn("zone locked", self.dwcp("failover", "web-1", "--confirm-lost", status=1))
        eventually(lambda: "zone locked" in self.findings())

    def test_automatic_failover_and_failback(self):
        self.dwcp("replicate", "web-1", "--to", "site-2", "--max-data-loss", "1min", "--wait")
        self.order("power-off host-a")
        eventually(lambda: self.replication("web-1")["from"] == "host-b")
        self.order("start host-a")
        self.dwcp("replicate", "web-1", "--wait")
        self.dwcp("migrate", "web-1", "--to", "host-a")
        eventually(lambda: self.replication("web-1")["from"] == "host-a")
