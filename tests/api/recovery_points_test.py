"""Point numbers, scrubs and the commit of a failover, through the command, the API and the Python module."""

import sys

from demo_cluster import ROOT, eventually
from replication_case import ReplicationCase

sys.path.insert(0, str(ROOT / "bindings/python"))
import dwcp  # noqa: E402


class RecoveryPoints(ReplicationCase):
    def test_a_numbered_point_starts_and_the_others_stay_until_the_commit(self):
        self.start_cluster(sites=3)
        module = dwcp.connect(socket=self.hosts["host-c"]["socket"]).replication
        module.start("web-1", "host-b", rpo_s=2, keep_s=120, wait=True)
        eventually(lambda: self.replication("web-1")["point_count"] > 2)
        checked = module.scrub("web-1")
        self.assertTrue(checked["checked_at"])
        self.assertEqual((checked["damage_found_bytes"], checked["points"][0]["sequence"]), (0, 1))
        self.assertEqual(self.dwcp("replicate", "web-1", "--scrub", "--json")["damaged_bytes"], 0)
        self.assertEqual(module.drill("web-1", sequence=1)[0]["drill"]["state"], "passed")

        for words in ("drill web-1 --point 0", "drill web-1 --point #9999", "drill --site site-1 --point 1",
                      "drill web-1 --point 99999999999999999999999", "failover --commit", "replicate --scrub",
                      "failover web-1 --commit --point 1", "replicate web-1 --scrub --verify"):
            self.dwcp(*words.split(), status=2)
        for body in {"sequence": -1}, {"sequence": "1"}, {"sequence": 1, "point": checked["newest_point"]}:
            self.assertEqual(self.request("POST", "/v1/failovers", {"guest": "web-1", **body}).status, 400, body)
        viewer = self.user("viewer")
        for action in "scrub", "commit":
            target = f"/v1/guests/web-1/replication/{action}"
            self.assertEqual(self.request("POST", target, pki=viewer).status, 403)

        self.order("power-off host-a")
        eventually(lambda: self.replication("web-1")["state"] == "source_unreachable"
                   and self.get("/v1/registry")["leader"] in ("host-b", "host-c"))
        points = self.replication("web-1")["points"]
        started, = module.failover("web-1", sequence=2, confirm_lost=True)
        self.assertEqual((started["point"], started["kept_point_count"]), (points[1]["time"], len(points)))
        self.assertEqual(self.replication("web-1")["kept_points"], points)
        job = {"id": started["job"], "action": "failover", "state": "succeeded", "point": points[1]["time"],
               "error": ""}
        self.assertEqual(self.replication("web-1")["jobs"], [job])
        self.dwcp("failover", "web-1", "--point", "1", status=1)  # the guest runs
        self.assertEqual(module.commit("web-1")["kept_points"], [])
