"""Settings, replica placement and refusals."""

from concurrent.futures import ThreadPoolExecutor

from demo_cluster import eventually
from replication_case import ReplicationCase

WEB = "/v1/guests/web-1/replication"


class Replication(ReplicationCase):
    def test_a_site_resolves_to_a_host(self):
        self.start_cluster(hosts=4, sites=2)

        def place(guest, to="site-2"):
            return self.call("PUT", f"/v1/guests/{guest}/replication", {"to": to})["to"]

        with ThreadPoolExecutor() as pool:
            first, second = pool.map(place, ["web-1", "db-1"])
        self.assertEqual({first, second}, {"host-c", "host-d"})
        self.call("POST", "/v1/rules", {"rule": "together web-1 web-2"})
        self.assertEqual(place("web-2"), first)
        self.call("POST", "/v1/rules", {"rule": "apart db-1 db-2"})
        self.call("POST", f"/v1/hosts/{first}/close")
        self.assertIn("apart db-1 db-2", self.dwcp("replicate", "db-2", "--to", "site-2", status=1))
        self.assertEqual(place("web-1"), first, "an existing replica stays")
        self.call("POST", f"/v1/hosts/{first}/release")
        self.assertEqual(place("db-2"), first)
        self.call("POST", "/v1/rules", {"rule": "keep db-3 in site-2"})
        self.assertIn("keep db-3", self.dwcp("replicate", "db-3", "--to", "site-1", status=1))
        self.assertEqual(place("db-3"), "host-d")
        place("web-3", "site-1")
        eventually(lambda: "both in site site-2" in (found := self.findings()) and "quorum" in found)

    def test_a_backup_restores_replication_in_the_current_direction(self):
        self.start_cluster(sites=3)
        file = str(self.folder / "backup.json")
        self.dwcp("replicate", "web-1", "--to", "host-b", "--rpo", "4s", "--max-data-loss", "10min", "--wait")
        saved = self.dwcp("cluster", "backup", file, "--json")
        self.assertEqual((saved["replicated"], saved["protected"]), (1, 0))
        self.dwcp("migrate", "web-1", "--to", "host-b", via="host-a")
        for via in "host-b", "host-c":
            self.dwcp("replicate", "web-1", "--off")
            eventually(lambda: self.request("GET", WEB).status == 404)
            self.assertEqual(len(self.dwcp("cluster", "restore", file, "--json", status=1)["restored"]), 1)
            self.dwcp("cluster", "restore", file, "--yes", via=via)
            restored = self.replication("web-1")
            self.assertEqual([restored[key] for key in ("from", "to", "rpo_s", "max_data_loss_s")],
                             ["host-b", "host-a", 4, 600])
        self.assertEqual(self.dwcp("cluster", "restore", file, "--json")["restored"], [])
        old = self.get("/v1/backup") | {"format": 1, "rules": ["apart web-1 web-2"]}
        del old["replicated"]
        self.assertEqual(len(self.call("POST", "/v1/restore", old)["restored"]), 1)

    def test_settings_and_refusals(self):
        self.start_cluster(sites=3)
        self.assertIn("--to", self.dwcp("replicate", "web-1", "--rpo", "5s", status=2))
        self.assertIn("site-3", self.dwcp("replicate", "web-1", "--to", "mars", status=2))
        made = self.dwcp("replicate", "web-1", "--to", "site-2", "--rpo", "2s", "--keep", "2h", "--wait", "--json")
        changed = self.dwcp("replicate", made["uuid"], "--start-order", "3", "--json")
        self.assertEqual([changed[key] for key in ("to", "rpo_s", "keep_s", "start_order")], ["host-b", 2, 7200, 3])
        self.assertEqual(self.dwcp("replicate", "web-1", "--verify", "--json")["repaired_bytes"], 0)
        self.assertIn("host-a → host-b", self.dwcp("status", "--cluster"))
        self.assertIn("host-a → host-b", self.dwcp("status", "web-1", via="host-a"))
        for words in ("replicate web-1 --off --rpo 5s", "replicate --off", "replicate web-1 --rpo 5", "drill",
                      "drill db-1", "drill --site site-2", "drill web-1 --point noon", "drill web-1 --timeout 0s",
                      "drill web-1 --point 2020-06-31T10:00", "drill web-1 --point 2999-01-01T10:00"):
            self.dwcp(*words.split(), status=2)
        for body in ({"rpo_s": "2s"}, {"rpo_s": -1}, {"rpo_s": 1e300}, {"rpo": 2}, {"start_order": 2**32}, "[]"):
            self.assertEqual(self.request("PUT", WEB, body).status, 400, body)
        for point in ("", "2026-01-01T25:00:00Z", "2026-01-01T10:00:00", "2026-01-01T10:00:00+1"):
            self.assertEqual(self.request("POST", "/v1/drills", {"guest": "web-1", "point": point}).status, 400, point)

        lost = {"guest": "web-1", "confirm_lost": True}
        self.assertEqual(self.request("PUT", WEB, {}, pki=self.user("viewer")).status, 403)
        self.assertEqual(self.request("POST", "/v1/failovers", lost, pki=self.user("operator")).status, 403)
        self.assertEqual(self.request("POST", "/v1/failovers", lost).status, 409, "its host is up")
        self.assertTrue(self.dwcp("failover", "--site", "site-1", "--json", status=1)["guests"][0]["error"])
        for via in self.hosts:
            self.call("POST", "/v1/drills", {"site": "site-1"}, {"Idempotency-Key": "once"}, via=via)
        self.assertEqual(len(self.replication("web-1")["drills"]), 1)
        eventually(lambda: any("/v1/drills" in file.read_text() for file in self.folder.glob("c/host-b/state/audit/*")))
        self.dwcp("replicate", "web-1", "--off")
        eventually(lambda: not self.get("/v1/replications")["replications"])
