"""Remedies as data: each is provoked, sent as the finding gives it, and resolves its problem."""

import json
import socket
import subprocess
import unittest

from demo_cluster import PROGRAM, eventually
from replication_case import ReplicationCase


class Remedies(ReplicationCase):
    def start_cluster(self, **layout):
        super().start_cluster(**layout)
        self.certificates = {"admin": self.pki, "operator": self.user("operator")}

    def found(self, text):
        return [one for one in self.get("/v1/health")["findings"] if text in one["message"]]

    def resolve(self, text, remedy):
        """For a remedy that needs the operator's choice, and so is only advice."""
        eventually(lambda: self.found(text))
        remedy()
        eventually(lambda: not self.found(text))

    def offered(self, path):
        return [one for one in self.get("/v1/health")["findings"] if path in (one["operation"] or {}).get("path", "")]

    def apply(self, path):
        finding, = eventually(lambda: self.offered(path))
        operation = finding["operation"]
        self.call(operation["method"], operation["path"], json.loads(operation["body"]) if operation["body"] else None,
                  pki=self.certificates.get(operation["role"]))
        eventually(lambda: not self.offered(path))
        return finding

    def lose(self, host):
        self.order(f"power-off {host}")
        eventually(lambda: self.get(f"/v1/hosts/{host}")["state"] == "dead"
                   and self.get("/v1/registry")["leader"] not in ("", host))

    def test_a_protected_guest_is_named_until_the_loss_is_confirmed(self):
        self.start_cluster()
        self.dwcp("protect", "web-1")
        self.lose("host-a")
        finding, = eventually(lambda: self.offered("/lost"))
        self.assertIn("web-1", finding["message"])
        self.assertIn(finding["operation"]["command"], " ".join(self.dwcp("doctor", status=1).split()))
        self.apply("/lost")
        eventually(lambda: self.get("/v1/guests/web-1")["host"] != "host-a")

    def test_a_failover_and_then_the_old_disks(self):
        self.start_cluster(sites=3)
        self.dwcp("replicate", "web-1", "--to", "host-b", "--rpo", "2s", "--wait")
        self.lose("host-a")
        self.apply("/failovers")
        eventually(lambda: self.get("/v1/guests/web-1")["host"] == "host-b")
        self.order("start host-a")
        self.assertTrue(self.apply("/discard")["operation"]["destructive"])
        self.assertEqual(self.replication("web-1")["preserved"], [])

    def test_a_failed_drill(self):
        self.start_cluster(sites=3)
        self.add_hooks("host-b", bad="exit 3")
        eventually(lambda: self.request("PUT", "/v1/guests/web-1/replication", {"to": "host-b"}).status == 200)
        eventually(lambda: self.replication("web-1")["point_count"] > 0)
        self.dwcp("drill", "web-1", "--check", "bad", status=1)
        self.apply("/drills")
        eventually(lambda: self.replication("web-1")["drills"][-1]["state"] == "passed")

    def test_advice_on_hosts_and_replicas_works(self):
        self.start_cluster(hosts=6, sites=3)
        self.dwcp("replicate", "web-1", "--to", "host-b", "--rpo", "2s", "--wait")
        self.resolve("are both in site", lambda: self.dwcp("replicate", "web-1", "--to", "host-d", "--wait"))
        self.order("kill host-d")
        self.resolve("misses its RPO", lambda: self.dwcp("replicate", "web-1", "--to", "host-e"))
        self.resolve("is unreachable", lambda: self.order("start host-d"))

    def test_advice_on_a_failed_hook_and_on_the_quorum_works(self):
        self.start_cluster(sites=3)
        self.add_hooks("host-b", dns="exit 1")
        self.dwcp("replicate", "web-1", "--to", "host-b", "--hook", "dns", "--wait")
        self.lose("host-a")
        self.dwcp("failover", "web-1", "--confirm-lost", status=1)
        self.resolve("would end the quorum: 2 of 3", lambda: self.order("start host-a"))
        self.resolve("hook failed", lambda: self.dwcp("replicate", "web-1", "--to", "host-a"))

    def test_no_failover_is_advised_without_a_replica(self):
        self.start_cluster(hosts=6, sites=3)
        self.dwcp("replicate", "web-1", "--to", "host-b", "--rpo", "2s", "--wait")
        self.order("power-off host-b")
        self.lose("host-a")

        def advice():
            return [one for one in self.get("/v1/health")["findings"]
                    if one["host"] == "host-a" and "web-1" in one["message"]]

        found = eventually(advice)
        self.assertEqual([one for one in found if one["operation"] or "dwcp failover" in one["remedy"]], [])

    def test_status_in_a_pipe_names_the_flag_for_other_hosts(self):
        self.start_cluster()
        done = subprocess.run([PROGRAM, "status", "web-1", "--socket", self.hosts["host-c"]["socket"]],
                              capture_output=True, text=True)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("--cluster", done.stderr)
        self.assertIn("host-a", self.dwcp("status", "web-1", "--cluster"))

    def test_try_takes_orders_from_a_socket(self):
        ours, theirs = map(self.enterContext, socket.socketpair())
        process = self.spawn(PROGRAM, *"try --json --no-page --hosts 2 --guests 0 --folder".split(), self.folder / "c",
                             stdin=theirs, stdout=subprocess.PIPE)
        process.stdout.readline()
        ours.sendall(b"kill host-b\n")
        self.assertEqual(json.loads(process.stdout.readline()), {"killed": "host-b"})


if __name__ == "__main__":
    unittest.main()
