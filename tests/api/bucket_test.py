"""The commands for object storage, against a mock. tests/lab/migration/case_buckets.py uses emulators."""

import collections
import itertools
import sys
import threading
from pathlib import Path

from demo_cluster import ROOT, eventually
from mock_bucket import URLS, MockBucket
from replication_case import ReplicationCase

sys.path.insert(0, str(ROOT / "bindings/python"))
import dwcp  # noqa: E402

S3 = URLS[0]


class Buckets(ReplicationCase):
    def setUp(self):
        super().setUp()
        self.bucket = MockBucket(self)
        self.start_cluster(sites=3)
        self.bucket.configure(self, "host-c")
        eventually(lambda: self.request("GET", "/v1/guests/web-3").status == 200)

    def direct(self, *words, url=S3, status=0, **settings):
        flags = [f"--{name.replace('_', '-')}={value}" for name, value in (self.bucket.settings | settings).items()]
        return self.dwcp("restore", url, *words, *flags, status=status)

    def image(self, directory, *words):
        result = self.direct("--image", self.folder / directory, "--json", *words)
        return Path(result["images"][0]).read_bytes(), result

    def await_points(self, count):
        def newest():
            return int(self.bucket.keys("/points/")[-1][-10:])
        wanted = newest() + count
        eventually(lambda: newest() >= wanted)

    def test_each_provider_with_failing_requests(self):
        faults = itertools.cycle([None, None, "throttle", None, None, "cut request", None, None, None, "cut response"])
        for url in URLS:
            self.bucket.fault = lambda *_: next(faults)
            self.dwcp("replicate", "web-3", "--to", url, "--rpo", "2s", "--wait")
            eventually(lambda: self.dwcp("replicate", "web-3", "--json", via="host-a")["point_count"] > 3)
            self.assertEqual(self.dwcp("drill", "web-3", "--json")["url"], url)
            self.assertGreater(len(self.direct("web-3", "--list", "--json", url=url)["guests"][0]["points"]), 3)
        self.assertIn(URLS[-1], self.dwcp("replicate", via="host-a"))
        self.assertIn('dwcp_archive_lag_seconds{guest="web-3"', self.metrics("host-c"))
        self.assertIn("already has", self.dwcp("restore", S3, "--start", "--confirm-lost", status=1))
        self.dwcp("replicate", "web-3", "--off")
        self.assertEqual(self.dwcp("replicate", "--json")["archives"], [])
        self.dwcp("restore", URLS[-1], "--verify")

    def test_a_response_that_ends_within_its_headers_is_retried(self):
        self.dwcp("replicate", "web-3", "--to", S3, "--wait")
        attempts = collections.defaultdict(itertools.count)
        self.bucket.fault = lambda *request: next(attempts[request]) == 0 and "cut headers"
        self.direct("--verify")

    def test_python_restores_the_guest_of_a_lost_host(self):
        self.bucket.configure(self, "host-b")
        archives = dwcp.connect(socket=self.hosts["host-b"]["socket"]).archives
        eventually(lambda: self.request("GET", "/v1/guests/web-3", via="host-b").status == 200)
        archives.start("web-3", S3, rpo_s=2, wait=True)
        self.assertTrue(archives.contents(S3, "web-3")[0]["points"])
        with self.assertRaisesRegex(dwcp.RecoveryFailed, "still runs"):
            archives.restore(S3, start=True, confirm_lost=True)
        for job in archives.drill, archives.verify, archives.discard:
            self.assertEqual(job(S3)["action"], job.__name__)
        self.order("power-off host-c")
        self.assertIn("dwcp restore", self.dwcp("failover", "web-3", status=2, via="host-b"))
        eventually(lambda: self.get("/v1/hosts/host-c", via="host-b")["state"] == "dead")
        archives.restore(S3, start=True, confirm_lost=True)
        eventually(lambda: [(one["from"], one["state"]) for one in archives.all()] == [("host-b", "replicating")])
        self.assertEqual(archives.stop("web-3")["state"], "stopped")

    def test_a_cluster_backup_restores_both_the_replica_and_the_bucket(self):
        file = str(self.folder / "backup.json")
        self.dwcp("replicate", "web-3", "--to", S3, "--rpo", "1min", "--keep", "2h")
        self.dwcp("replicate", "web-3", "--to", "host-b")
        self.dwcp("cluster", "backup", file)
        self.dwcp("replicate", "web-3", "--off")
        eventually(lambda: self.request("GET", "/v1/guests/web-3/replication").status == 404)
        for via in "host-c", "host-a":
            self.dwcp("replicate", "web-3", "--bucket", "--off")
            self.dwcp("cluster", "restore", file, "--yes", via=via)
            archive = self.get("/v1/guests/web-3/archive")
            self.assertEqual([archive[key] for key in ("to", "rpo_s", "keep_s")], [S3, 60, 7200])
        self.assertEqual(self.replication("web-3")["to"], "host-b")
        self.assertEqual(self.dwcp("cluster", "restore", file, "--json")["restored"], [])

    def test_https_needs_a_trusted_certificate_for_the_endpoint(self):
        self.bucket = MockBucket(self, tls=True)
        self.bucket.configure(self, "host-b")
        eventually(lambda: self.request("GET", "/v1/guests/web-2", via="host-b").status == 200)
        self.dwcp("replicate", "web-2", "--to", S3, "--wait", via="host-b")
        self.direct("--verify")
        other_name = self.bucket.settings["endpoint"].replace("127.0.0.1", "localhost")
        self.assertIn("localhost", self.direct("--list", status=2, endpoint=other_name))
        del self.bucket.settings["authorities"]
        self.assertIn("'authorities'", self.direct("--list", status=2))

    def test_mistakes_are_named(self):
        self.assertIn("'buckets'", self.dwcp("replicate", "web-3", "--to", "s3://other", status=2))
        self.bucket.honours_conditions = False
        self.assertIn("conditional writes", self.dwcp("replicate", "web-3", "--to", S3, status=1))
        other = self.folder / "other"
        other.touch(0o600)
        for text, setting, status, expected in (
                ("ab" * 32, "key_file", 1, "wrong key"), ("secret", "key_file", 2, "64 hexadecimal"),
                ("AWS_ACCESS_KEY_ID=test\nAWS_SECRET_ACCESS_KEY=no", "credentials_file", 1, "AccessDenied"),
                ("", "credentials_file", 2, "AWS_ACCESS_KEY_ID")):
            other.write_text(text)
            self.assertIn(expected, self.direct("--list", status=status, **{setting: other}))
        self.assertIn("NoSuchBucket", self.direct("--list", url="s3://absent", status=2))
        self.assertIn("prefix", self.direct("--list", url="s3://box/typo", status=2))

    def test_damage_is_named_and_repaired(self):
        self.dwcp("replicate", "web-3", "--to", S3, "--wait")
        objects, [pack] = self.bucket.objects, self.bucket.keys("/packs/")
        intact = objects.pop(pack)
        self.assertIn(f"{pack} is missing", self.direct("--verify", status=1))
        for data, how in (intact[:1000], "truncated"), (bytes([intact[0] ^ 1]) + intact[1:], "damaged"):
            objects[pack] = data
            self.assertIn(f"{pack} is {how}", self.direct("--image", self.folder, status=1))
        self.assertEqual(list(self.folder.glob("*.img")), [])
        self.dwcp("replicate", "web-3", "--verify", status=1, via="host-a")
        eventually(lambda: len(self.bucket.keys("/points/")) == 2)
        self.direct("--verify")

        first, second = self.bucket.keys("/points/")
        objects.update({pack: intact, second: objects[first]})
        self.assertIn(f"{second} is damaged", self.direct("--verify", status=1))
        self.direct("--verify", "--point", self.direct("--list", "--json", status=1)["guests"][0]["newest_point"])

    def test_an_image_resumes_from_any_contents(self):
        self.dwcp("replicate", "web-3", "--to", S3, "--wait")
        whole, first = self.image("first")
        stored = b"".join(self.bucket.objects.values())
        self.assertTrue(b"web-3" not in stored and whole.lstrip(b"\0")[100:132] not in stored)
        self.assertIn("exists", self.direct("--image", self.folder / "first", status=1))
        megabyte = 1 << 20
        (self.folder / "web-3-vda.img.partial").write_bytes(b"x" * megabyte + whole[megabyte:-megabyte]
                                                            + b"x" * 2 * megabyte)
        self.bucket.fault = lambda method, key: method != "GET" and "deny"
        resumed, second = self.image(".")
        self.assertTrue(resumed == whole)
        self.assertLess(second["downloaded_bytes"], first["downloaded_bytes"] / 2)
        self.assertIn("pruning", second["warning"])

    def test_pruning_spares_a_point_while_it_is_read(self):
        self.dwcp("replicate", "web-3", "--to", S3, "--wait")
        [point] = self.bucket.keys("/points/")
        reading, proceed = threading.Event(), threading.Event()

        def stall_first_download(method, key):
            if method == "GET" and "/packs/" in key and not reading.is_set():
                reading.set()
                proceed.wait()
        self.bucket.fault = stall_first_download
        job = self.dwcp("restore", S3, "--verify", "--detach", "--json")
        self.assertTrue(reading.wait(90))
        self.dwcp("replicate", "web-3", "--rpo", "2s", "--keep", "off")
        self.await_points(3)
        self.assertIn(point, self.bucket.keys("/points/"))
        proceed.set()
        eventually(lambda: self.get(f"/v1/recoveries/{job['id']}", via="host-a")["state"] == "succeeded")
        eventually(lambda: len(self.bucket.keys("/points/")) == 1)

    def test_a_kill_at_each_step_leaves_only_points_that_restore(self):
        self.dwcp("replicate", "web-3", "--to", S3, "--rpo", "2s", "--keep", "3s", "--wait")
        for step in ("PUT", "/packs/"), ("PUT", "/points/"), ("DELETE", "/points/"), ("DELETE", "/packs/"):
            reached, killed = threading.Event(), threading.Event()

            def stall(method, key):
                if method == step[0] and step[1] in key:
                    reached.set()
                    killed.wait()
                    return "cut request"
            self.bucket.fault = stall
            if step == ("DELETE", "/packs/"):  # as an interrupted upload leaves it
                self.bucket.objects[self.bucket.keys("/packs/")[0] + "00"] = b"orphan"
            self.assertTrue(reached.wait(90))
            self.order("kill host-c")
            self.bucket.fault = lambda *_: None
            killed.set()
            for point in self.direct("web-3", "--list", "--json")["guests"][0]["points"]:
                self.direct("--verify", "--point", point["time"])
            self.order("start host-c")
        eventually(lambda: b"orphan" not in list(self.bucket.objects.values()))
