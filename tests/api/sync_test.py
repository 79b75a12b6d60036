"""Recovery points on request, through the command, the API and the Python module."""

import sys

from demo_cluster import ROOT, eventually
from mock_bucket import URLS, MockBucket
from replication_case import ReplicationCase

sys.path.insert(0, str(ROOT / "bindings/python"))
import dwcp  # noqa: E402

SYNCS = "/v1/guests/web-3/syncs"


class Sync(ReplicationCase):
    def points(self):
        return tuple(self.get(f"/v1/guests/web-3/{sink}")["point_count"] for sink in ("replication", "archive"))

    def test_each_sink_gets_its_own_point(self):
        bucket = MockBucket(self)
        self.start_cluster(sites=3)
        bucket.configure(self, "host-c")
        eventually(lambda: self.request("GET", "/v1/guests/web-3").status == 200)
        self.assertEqual(self.request("POST", SYNCS, {}).status, 404, "it is not replicated")
        self.dwcp("replicate", "web-3", "--to", URLS[0], "--rpo", "1h", "--wait")
        self.assertEqual(self.dwcp("replicate", "web-3", "--sync", "--json", via="host-a")["to"], URLS[0])
        self.dwcp("replicate", "web-3", "--to", "host-b", "--rpo", "1h", "--keep", "1min", "--wait")
        self.assertEqual(self.points(), (1, 2))
        self.assertIn("host-b", self.dwcp("replicate", "web-3", "--sync", via="host-a"))
        self.assertEqual(self.points(), (2, 2))
        cluster = dwcp.connect(socket=self.hosts["host-b"]["socket"])
        self.assertEqual(cluster.archives.sync("web-3")["state"], "succeeded")
        self.assertEqual(self.points(), (2, 3))
        done = cluster.replication.sync("web-3")
        self.assertEqual((done["state"], done["to"]), ("succeeded", "host-b"))

        for words in ("--sync",), ("web-3", "--sync", "--off"), ("web-3", "--sync", "--rpo", "5s"):
            self.dwcp("replicate", *words, status=2)
        self.assertEqual(self.request("POST", SYNCS, {}, pki=self.user("viewer")).status, 403)
        self.assertEqual(self.request("POST", SYNCS, {"bucket": "yes"}).status, 400)
        for unknown in "x", "replica-", "bucket-99999999999999999999999", done["id"].replace("replica", "bucket"):
            self.assertEqual(self.request("GET", f"{SYNCS}/{unknown}").status, 404, unknown)
        last = self.call("POST", SYNCS, {"last": True})["id"]
        eventually(lambda: self.get(f"{SYNCS}/{last}")["state"] == "failed")
        with self.assertRaisesRegex(dwcp.ClusterError, "is active"):
            cluster.replication.failover("web-3")
