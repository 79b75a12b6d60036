"""What real object stores do, against a mock. Where a host name is needed, the mock is also the client's proxy."""

import os
import subprocess
import time
from pathlib import Path

from demo_cluster import PROGRAM, eventually
from mock_bucket import SECRET, URLS, MockBucket, error
from replication_case import ReplicationCase

S3 = URLS[0]


class Providers(ReplicationCase):
    def setUp(self):
        super().setUp()
        self.bucket = MockBucket(self)
        self.start_cluster(hosts=2, sites=2)
        self.bucket.configure(self, "host-a")
        eventually(lambda: self.request("GET", "/v1/guests/web-1", via="host-a").status == 200)

    def get(self, target, via="host-a"):
        return super().get(target, via=via)

    def replicate(self, status=0):
        return self.dwcp("replicate", "web-1", "--to", S3, "--wait", status=status, via="host-a")

    def upload_one_point(self):
        self.replicate()
        self.order("kill host-a")

    def restore(self, *words, status=0, variables=None, **settings):
        settings = {name: value for name, value in (self.bucket.settings | settings).items() if value}
        flags = [f"--{name.replace('_', '-')}={value}" for name, value in settings.items()]
        environment = {"HOME": str(self.folder), "PATH": os.environ["PATH"], "TZ": "UTC",
                       "http_proxy": self.bucket.settings["endpoint"], "https_proxy": self.bucket.settings["endpoint"]}
        done = subprocess.run([PROGRAM, "restore", S3, *words, *flags], capture_output=True, text=True,
                              env=environment | (variables or {}))
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def reject_downloads(self, *responses, lasting=False):
        pending = list(responses)

        def fault(method, key):
            if method == "GET" and "/packs/" in key and pending:
                return pending[0] if lasting else pending.pop()
        self.bucket.fault = fault
        return pending

    def test_the_advice_fits_the_error(self):
        for response, status, advice in ((error(501, "NotImplemented"), 2, "conditional writes"),
                                         (error(507, "XMinioStorageFull"), 1, "quota"),
                                         (error(400, "ExpiredToken"), 1, "renew")):
            self.bucket.conditional_write_error = response
            self.assertIn(advice, self.replicate(status))
        self.bucket.conditional_write_error = None
        self.upload_one_point()
        for response, status, advice in ((error(403, "InvalidObjectState"), 1, "archive tier"),
                                         ((301, b"", "x-amz-bucket-region: eu-west-3"), 1, "region eu-west-3")):
            self.reject_downloads(response, lasting=True)
            self.assertIn(advice, self.restore("--verify", status=status))

    def test_one_bad_response_does_not_end_a_restore_and_no_redirect_is_followed(self):
        self.upload_one_point()
        for response in (error(503, "SlowDown"), error(400, "ExpiredToken"), (522, b""), error(403, "AccessDenied"),
                         (404, b"<html>"), (307, b"", "Location: http://elsewhere.test/box/")):
            pending = self.reject_downloads(response)
            self.restore("--verify")
            self.assertEqual(pending, [])
        self.assertEqual({host for host, _ in self.bucket.requests}, {f"127.0.0.1:{self.bucket.server_port}"})

    def test_a_virtual_host_and_the_standard_settings(self):
        self.upload_one_point()
        self.bucket.virtual_host = "box.store.test"
        self.restore("--verify", endpoint="http://box.store.test")

        (self.folder / ".aws").mkdir()
        (self.folder / ".aws/config").write_text("[profile p]\nregion = far-1\nendpoint_url = http://store.test\n"
                                                 "s3 =\n  addressing_style = virtual\n")
        (self.folder / ".aws/credentials").touch(0o600)
        (self.folder / ".aws/credentials").write_text(f"[p]\naws_access_key_id=test\naws_secret_access_key={SECRET}\n")
        for variables, region in ({}, "far-1"), ({"AWS_REGION": "near-2"}, "near-2"):
            self.restore("--verify", endpoint="", credentials_file="", variables={"AWS_PROFILE": "p"} | variables)
            host, authorization = self.bucket.requests[-1]
            self.assertEqual((host, authorization.split("/")[2]), ("box.store.test", region))

    def test_locked_versions_restore_after_everything_was_overwritten_or_deleted(self):
        self.upload_one_point()
        self.restore("--image", self.folder / "before")
        intact = time.time()
        for number, key in enumerate(self.bucket.keys("")):
            self.bucket.versions.append((key, b"ransom" if number % 2 else None, intact + 5))
        self.bucket.objects.clear()
        self.restore("--verify", status=2)
        self.restore("--image", self.folder / "after", "--as-of", time.strftime("%F %T", time.gmtime(intact)))
        before, after = (Path(self.folder, name, "web-1-vda.img").read_bytes() for name in ("before", "after"))
        self.assertTrue(before == after and any(after))
