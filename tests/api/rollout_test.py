"""`dwcp rollout` and the Python client, with real hook programs."""

import sys

from demo_cluster import ROOT, eventually
from replication_case import ReplicationCase

sys.path.insert(0, str(ROOT / "bindings/python"))
import dwcp  # noqa: E402

NOTE = 'echo "$DWCP_EVENT $DWCP_HOST" >> calls'


class Rollout(ReplicationCase):
    def calls(self):
        return (self.folder / "calls").read_text().splitlines()

    def test_from_the_dry_run_to_a_rollback(self):
        self.start_cluster()
        self.check_refusals()
        self.add_hooks("host-a", up=f"test -e fixed || {{ echo mirror is down; exit 3; }}; {NOTE}", note=NOTE)
        # The machine's speed must not decide the result.
        start = "rollout --hook up --check note --host host-a --wait-for exit --max-slowdown 10000".split()
        eventually(lambda: self.request("POST", "/v1/rollout", {"hook": "up", "hosts": ["host-a"], "dry_run": True})
                   .json.get("reason") == "")
        plan = self.dwcp(*start, "--dry-run", "--window", "saturday, Sun 22:00 - 4:00", "--json")
        self.assertCountEqual([move["guest"] for move in plan["moves"]], ["web-1", "db-1"])
        self.assertTrue(plan["window"].endswith("+05:30"))

        self.assertIn("mirror is down", self.dwcp(*start, status=1))
        self.assertIn("rollout is paused", self.dwcp("doctor"))
        self.assertIn("rollout cancel", self.dwcp(*start, status=1))
        self.assertFalse(self.get("/v1/hosts/host-a", via="host-a")["takes_guests"])
        (self.folder / "fixed").touch()
        self.assertEqual(self.dwcp("rollout", "--resume", "--json", via="host-b")["state"], "completed")
        with dwcp.connect(socket=self.hosts["host-c"]["socket"]) as cluster:
            cluster.rollout.roll_back("note")
            self.assertEqual(cluster.rollout.wait(timeout=120)["state"], "rolled_back")
            self.assertRaises(dwcp.Conflict, cluster.rollout.finalize)
            self.assertEqual(cluster.rollout.start("up", stages=[50, 100], dry_run=True)["stages"], 2)
        self.assertEqual(self.calls(), ["rollout host-a", "rollout-check host-a", "rollback host-a"])
        self.assertTrue(self.get("/v1/hosts/host-a", via="host-a")["takes_guests"])

    def check_refusals(self):
        for field, values in {"stages": ["", "50,10,100", "10,50", "0,100", "ten,100"], "at_once": [0, 17],
                              "window": ["22:00", "25:00-26:00", "Mon- 1-2", "1-1", "1-2 CET"], "hosts": [[]],
                              "wait_for": ["ever"], "soak_s": [-1], "command": ["true"], "hook": [""]}.items():
            for value in values:
                response = self.request("POST", "/v1/rollout", {"hook": "up", field: value})
                self.assertEqual(response.status, 400, (field, value))
                self.assertIn(field, response.json["detail"])
        self.assertIn("has no hook '/bin/true'", self.dwcp("rollout", "--hook", "/bin/true", status=1))
        self.assertEqual(self.request("GET", "/v1/rollout").status, 404)
