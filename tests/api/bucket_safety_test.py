"""Buckets that answer wrongly, fill up, are immutable or have two writers, and the command `dwcp archive`."""

import sys
from pathlib import Path

from demo_cluster import PROGRAM, ROOT, eventually, run
from mock_bucket import URLS, Handler, MockBucket, error
from replication_case import ReplicationCase

sys.path.insert(0, str(ROOT / "bindings/python"))
import dwcp  # noqa: E402

S3 = URLS[0]


class RuledHandler(Handler):
    """The server's `rule(request, key, body)` may answer in place of the store."""

    def execute(self, key, query, body):
        return self.server.rule(self, key, body) or super().execute(key, query, body)


def flipped(data):
    return bytes([data[0] ^ 1]) + data[1:]


class NewCluster(ReplicationCase):
    """Has the bucket on host-b, and runs no web-3: every `dwcp try` starts with the same guests, so host-c is off."""

    def __init__(self, case):
        super().__init__()
        self.setUp()
        case.addCleanup(self.doCleanups)
        self.start_cluster(sites=3)
        case.bucket.configure(self, "host-b")
        self.order("power-off host-c")
        eventually(lambda: self.request("GET", "/v1/hosts/host-c", via="host-a").json["state"] == "dead")
        eventually(lambda: self.request("GET", f"/v1/bucket?url={S3}&host=host-b", via="host-a").status == 200)

    def restore(self, status):
        return self.dwcp("restore", S3, "web-3", "--start", "--confirm-lost", status=status, via="host-b")


class BucketSafety(ReplicationCase):
    def setUp(self):
        super().setUp()
        self.bucket = MockBucket(self)
        self.bucket.RequestHandlerClass, self.bucket.rule = RuledHandler, lambda *_: None
        self.start_cluster(sites=3)
        self.bucket.configure(self, "host-c")
        eventually(lambda: self.request("GET", "/v1/guests/web-3").status == 200)

    def access(self, **settings):
        return [f"--{name.replace('_', '-')}={value}" for name, value in (self.bucket.settings | settings).items()]

    def direct(self, *words, **settings):
        return self.dwcp(*words, *self.access(**settings))

    def image(self, directory, *words, **settings):
        result = self.direct("restore", S3, "--image", self.folder / directory, "--json", *words, **settings)
        return Path(result["images"][0]).read_bytes()

    def points(self):
        return [int(key[-10:]) for key in self.bucket.keys("/points/")]

    def await_points(self, count):
        wanted = self.points()[-1] + count
        eventually(lambda: self.points()[-1] >= wanted)

    def replicate(self, points, keep="7d"):
        self.dwcp("replicate", "web-3", "--to", S3, "--rpo", "2s", "--keep", keep, "--wait")
        self.await_points(points - 1)

    def status(self):
        return self.get("/v1/guests/web-3/archive", via="host-a")

    def test_bad_downloads_delete_no_point_and_end_no_restore(self):
        self.replicate(4)
        self.order("kill host-c")
        before, first, seen = self.points(), self.image("before", "--point", "1"), set()

        def spoil_first_download(request, key, _):
            if request.command == "GET" and key in self.bucket.objects and key not in seen:
                seen.add(key)
                return 200, b"" if len(seen) % 2 else flipped(self.bucket.objects[key])
        self.bucket.rule = spoil_first_download
        self.order("start host-c")
        self.await_points(2)
        self.assertEqual(self.points()[:len(before)], before)
        self.assertEqual(self.status()["warning"], "")
        seen.clear()
        self.assertTrue(self.image("after", "--point", "1") == first)

    def test_a_full_bucket_is_pruned(self):
        self.replicate(1)
        # The demo guest mostly adds data. Only after a second full upload do its old points hold much of their own.
        pack = self.bucket.keys("/packs/")[0]
        self.bucket.rule = lambda request, key, _: key == pack and "Range" in request.headers and (206, b"")
        self.dwcp("replicate", "web-3", "--verify", status=1)
        self.await_points(3)

        def size():
            return sum(map(len, list(self.bucket.objects.values())))
        quota = size()
        self.bucket.rule = lambda request, key, body: (
            request.command == "PUT" and size() - len(self.bucket.objects.get(key, b"")) + len(body) > quota
            and error(403, "QuotaExceeded"))
        eventually(lambda: self.status()["state"] == "failing")
        self.dwcp("replicate", "web-3", "--keep", "off")
        eventually(lambda: len(self.points()) == 1)
        self.await_points(1)
        self.dwcp("archive", "check", S3)

    def test_a_returning_site_stops_and_says_so(self):
        self.replicate(2, keep="3s")
        self.order("kill host-c")
        new = NewCluster(self)
        new.restore(status=0)
        before, changes = dict(self.bucket.objects), []
        self.bucket.rule = lambda request, key, _: request.command != "GET" and changes.append(key)
        self.order("start host-c")
        eventually(lambda: self.status()["stale"])
        self.dwcp("replicate", "web-3", "--to", S3, "--keep", "off")
        self.assertIn("another cluster", self.dwcp("replicate", "web-3"))
        self.assertIn("another cluster", self.findings())
        self.assertEqual((changes, self.bucket.objects), ([], before))

        new.dwcp("replicate", "web-3", "--to", S3, "--rpo", "2s", "--wait", via="host-b")
        self.await_points(3)
        self.assertEqual([key for key in before if key not in self.bucket.objects], [])
        [guest] = self.direct("restore", S3, "--list", "--json")["guests"]
        self.assertEqual((guest["writer"], guest["epoch"]), ("host-b", 2))
        self.dwcp("replicate", "web-3", "--off")
        self.assertIn("still replicates", self.dwcp("replicate", "web-3", "--to", S3, status=1))

    def test_an_immutable_bucket_gets_points_and_starts_no_second_copy(self):
        self.bucket.rule = lambda request, key, _: (
            request.command != "GET" and key in self.bucket.objects and error(409, "BlobImmutableDueToPolicy"))
        self.replicate(2, keep="off")
        self.order("kill host-c")
        self.order("start host-c")
        self.await_points(2)
        eventually(lambda: "not deleted" in self.findings())
        self.dwcp("replicate", "web-3", "--rpo", "8s")
        new = NewCluster(self)
        self.assertIn("still runs", new.restore(status=1))
        self.order("power-off host-c")
        new.restore(status=0)

    def test_check_prune_and_rotate_key(self):
        self.replicate(6)
        self.dwcp("replicate", "web-3", "--off")
        eventually(lambda: self.get("/v1/archives")["archives"] == [])
        archives = dwcp.connect(socket=self.hosts["host-c"]["socket"]).archives
        objects, pack = self.bucket.objects, self.bucket.keys("/packs/")[0]
        newest = self.image("before", "--point", "6")
        for key in [key for key in objects if "/points/" not in key and "/packs/" not in key]:
            del objects[key]
        self.assertIn("rebuilt", self.direct("archive", "check", S3))
        intact, objects[pack] = objects[pack], flipped(objects[pack])
        self.assertIn(f"{pack} is damaged", self.dwcp("archive", "check", S3, "web-3", status=1))
        with self.assertRaises(dwcp.RecoveryFailed) as raised:
            archives.check(S3)
        self.assertEqual(raised.exception.guests[0]["damaged"][0]["sequence"], 1)
        objects[pack] = intact

        new_key, packs = self.folder / "new.key", self.bucket.keys("/packs/")
        new_key.touch(0o600)
        new_key.write_text("6b" * 32)
        self.assertEqual(archives.prune(S3, keep_s=0.001, dry_run=True)["guests"][0]["point_count"], 3)
        self.assertEqual(self.points()[0], 1)
        body = {"url": S3, "action": "prune"}
        self.assertEqual(self.request("POST", "/v1/bucket/maintenance", body, pki=self.user("operator")).status, 403)
        run(PROGRAM, "archive", "rotate-key", S3, "--new-key-file", new_key, *self.access())
        self.assertIn("wrong key", self.dwcp("archive", "check", S3, status=1))
        self.assertEqual(self.bucket.keys("/packs/"), packs)
        self.assertTrue(self.image("after", "--point", "6", key_file=new_key) == newest)
        self.direct("archive", "prune", S3, "--keep", "off", key_file=new_key)
        self.assertEqual(len(self.points()), 1)
        self.direct("archive", "check", S3, key_file=new_key)
