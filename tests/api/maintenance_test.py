"""Holds on maintenance mode, and commands that must not report success while a host is silent."""

import os
import time

from demo_cluster import eventually
from replication_case import ReplicationCase


class Maintenance(ReplicationCase):
    def host(self, name):
        return self.get(f"/v1/hosts/{name}", via=name)

    def running_on(self, name):
        return [one["name"] for one in self.get("/v1/guests?here", via=name)["guests"] if one["state"] == "running"]

    def wait_until_dead(self, name, via):
        eventually(lambda: self.get(f"/v1/hosts/{name}", via=via)["state"] == "dead")

    def test_a_release_cannot_open_a_host_whose_hook_runs(self):
        self.start_cluster()
        self.add_hooks("host-a", up="echo $$ >pid.new; mv pid.new pid; while [ ! -e done ]; do sleep 0.1; done")
        self.addCleanup((self.folder / "done").touch)
        request = {"hook": "up", "hosts": ["host-a"], "dry_run": True}
        eventually(lambda: self.request("POST", "/v1/rollout", request).json.get("reason") == "")
        self.dwcp(*"rollout start --hook up --host host-a --max-slowdown 10000 --detach".split())
        eventually((self.folder / "pid").exists)

        self.assertIn("rollout", self.dwcp("release", "host-a", status=1))
        self.dwcp("migrate", "web-3", "--to", "host-a", status=1)
        self.assertEqual(self.running_on("host-a"), [])

        # The agent returns without the reboot that the rollout waits for.
        self.order("kill host-a")
        self.order("start host-a")
        eventually(lambda: self.request("GET", "/v1/rollout").json.get("state") == "paused")
        self.assertIn("rollout", [hold["owner"] for hold in self.host("host-a")["holds"]])
        self.dwcp("release", "host-a", status=1)
        self.dwcp("rollout", "cancel")
        eventually(lambda: self.request("POST", "/v1/hosts/host-a/release").json.get("takes_guests"))

    def test_a_rack_is_drained_around_a_silent_host(self):
        self.start_cluster(hosts=4)
        eventually(lambda: len(self.get("/v1/hosts?rack=r2", via="host-a")["hosts"]) == 2)
        self.order("kill host-d")
        for wait in lambda: None, lambda: self.wait_until_dead("host-d", "host-a"):
            wait()
            self.assertIn("host-d", self.dwcp("evacuate", "--rack", "r2", status=1, via="host-a").splitlines()[-1])
            self.assertEqual(self.running_on("host-c"), [])
        self.order("start host-d")
        eventually(lambda: self.host("host-d")["holds"])
        self.dwcp("release", "host-d", via="host-a")
        self.assertTrue(self.host("host-d")["takes_guests"])

    def test_unobserved_time_fails_the_slo_check(self):
        self.start_cluster()

        def is_known_without_its_host():
            self.order("start host-a")
            time.sleep(8)  # other hosts copy its history every 5 s
            self.order("kill host-a")
            self.wait_until_dead("host-a", "host-c")
            return self.request("GET", "/v1/slo?guest=web-1").status == 200

        self.order("kill host-a")
        eventually(is_known_without_its_host)
        self.dwcp("slo", "web-1", "--check", status=1)

    def test_a_backup_is_written_through_links_and_pipes(self):
        self.start_cluster()
        link, pipe, real = (self.folder / name for name in ("link", "pipe", "real"))
        real.write_text("old")
        link.symlink_to(real)
        os.mkfifo(pipe)
        reader = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, reader)
        for target in link, pipe:
            self.dwcp("cluster", "backup", str(target))
        self.assertTrue(link.is_symlink() and pipe.is_fifo())
        self.assertNotEqual(real.read_bytes(), b"old")
        self.assertEqual(os.read(reader, 8), real.read_bytes()[:8])
