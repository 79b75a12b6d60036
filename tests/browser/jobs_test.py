"""The daily jobs in the web UI, each judged through the API."""

import unittest

from page_case import By, PageCase, Select  # first: it extends the path, and skips without a browser

# isort: split
from demo_cluster import eventually
from mock_bucket import URLS, MockBucket


class Jobs(PageCase):
    def test_protect_stage_and_read_the_slo(self):
        self.start_cluster()
        self.call("POST", "/v1/hosts/host-c/close")
        self.open()
        self.shot("healthy")
        self.follow("Guests", "web-1")
        self.act("protection", "Protect")
        eventually(lambda: self.get("/v1/guests/web-1")["protected"])
        self.press("migration", "Stage")
        self.assertEqual([one.text for one in Select(self.field("to")).options], ["host-b"])
        self.confirm("Stage")
        self.shows("migration", "left")
        self.assertEqual(self.get("/v1/guests/web-1")["host"], "host-a")
        self.shot("guest")
        self.act("migration", "Switch over")
        eventually(lambda: self.get("/v1/guests/web-1")["host"] == "host-b")
        self.follow("SLOs")
        self.shows("availability", "web-1")
        self.shot("slo")

        viewer = self.user("viewer")
        self.open(self.hosts["host-c"]["endpoint"], "--certificate", viewer / "node.pem", "--key", viewer / "node.key",
                  "--ca", viewer / "ca.pem")
        for links, section in (["Guests", "db-1"], "protection"), (["Rollout"], "rollout"):
            self.follow(*links)
            self.until(lambda section=section: self.text(section))
            self.assertEqual({one.is_enabled() for one in self.driver.find_elements(By.CSS_SELECTOR, "#view button")},
                             {False})

    def test_replicate_fail_over_undo_and_commit(self):
        self.start_cluster(sites=3)
        self.open()
        self.follow("Guests", "web-1")
        self.act("replica", "Replicate", to="host-b", rpo_s="2")
        self.until(lambda: len(self.driver.find_elements(By.CSS_SELECTOR, "#replica .points button")) > 2)
        self.order("power-off host-a")
        eventually(lambda: self.get("/v1/registry")["leader"] in ("host-b", "host-c"))
        self.shows("guest", "dead")
        self.shows("outage", "site-1")
        self.shot("dead-host")
        self.act("replica", "Fail over", confirm_lost=True)
        eventually(lambda: self.get("/v1/guests/web-1")["host"] == "host-b")

        oldest = eventually(lambda: self.replication("web-1")["kept_points"])[0]
        self.shows("guest", "running")
        self.press("kept", "Undo")
        self.confirm("Start from", sequence=str(oldest["sequence"]))
        self.shot("undo")
        self.assertEqual([job["action"] for job in self.replication("web-1")["jobs"]], ["failover"],
                         "the power-off was not confirmed")
        self.confirm("Start from", power_off=True)
        eventually(lambda: [job["point"] for job in self.replication("web-1")["jobs"]
                            if (job["action"], job["state"]) == ("undo", "succeeded")] == [oldest["time"]])
        eventually(lambda: self.get("/v1/guests/web-1")["state"] == "running")
        self.assertIn(oldest, self.replication("web-1")["kept_points"])
        self.act("kept", "Commit", "Delete")
        self.assertEqual(self.replication("web-1")["kept_points"], [])

    def test_a_bucket(self):
        self.start_cluster(sites=3)
        bucket = MockBucket(self)
        for host in "host-a", "host-c":
            bucket.configure(self, host)
        eventually(lambda: all(host.get("ready") for host in self.get("/v1/hosts")["hosts"]))
        self.open()
        self.follow("Guests", "web-1")
        self.act("archive", "Replicate", to=URLS[0], rpo_s="2")
        self.shows("archive", "points")
        self.assertTrue(bucket.objects)
        self.follow("Buckets", URLS[0])
        self.press("bucket", "Verify")
        self.confirm("Verify")
        self.shows("confirm", "intact")
        self.press("confirm", "Close")
        self.press("bucket", "Prune")
        self.confirm("Preview")
        self.shows("confirm", "deletes 0")
        self.shot("bucket")
        self.press("confirm", "Close")

        self.order("power-off host-a")
        eventually(lambda: self.get("/v1/hosts/host-a")["state"] == "dead"
                   and self.get("/v1/registry")["leader"] in ("host-b", "host-c"))
        self.press("bucket", "Restore")
        self.confirm("Restore", host="host-c", start=True)
        self.shows("confirm", "is restored")
        eventually(lambda: [self.get("/v1/guests/web-1")[key] for key in ("host", "state")] == ["host-c", "running"])

    def test_a_rollout_that_fails(self):
        self.start_cluster()
        for host in self.hosts:
            self.add_hooks(host, up="echo mirror is down; exit 3")
        preview = {"hook": "up", "dry_run": True}
        eventually(lambda: self.request("POST", "/v1/rollout", preview).json.get("reason") == "")
        self.open()
        self.follow("Rollout")
        self.press("rollout", "Start")
        self.confirm("Preview", wait_for="exit")
        self.confirm("Start")
        self.shows("rollout", "mirror is down")
        self.shot("failed-rollout")
        self.follow("Overview")
        self.shows("rollout-now", "mirror is down")
        self.shot("rollout-on-overview")
        self.follow("Rollout 1: up")
        self.act("rollout", "Cancel")
        self.assertEqual(self.get("/v1/rollout")["state"], "cancelled")
        self.follow("Overview")
        self.until(lambda: not self.driver.find_element(By.ID, "rollout-now").is_displayed())


if __name__ == "__main__":
    unittest.main()
