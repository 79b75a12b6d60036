"""Enrolling edge hosts, and the limits of their certificates."""

import json
import time

from demo_cluster import eventually
from edge_case import EdgeCase


class Edge(EdgeCase):
    def test_an_invitation_keeps_its_role_site_count_and_lifetime(self):
        self.start_cluster(hosts=2)
        brief = self.invite("--edge", "--valid-for", "1s")
        shop = self.invite("--edge", "--site", "café", "--count", "2")
        attempts = [([word for word in shop if word != "--edge"], "as-core", False),
                    ([*self.invite(), "--edge"], "as-edge", False),
                    (shop, "host-b", False), (shop, "one", True), (shop, "one", False), (shop, "two", True),
                    (shop, "three", False), (self.invite("--edge"), "café", False), (self.invite(), "two", False)]
        for number, (invitation, name, works) in enumerate(attempts):
            done = self.join(invitation, name, self.folder / str(number))
            self.assertEqual(done.returncode == 0, works, (name, done.stderr))
        time.sleep(1)
        self.assertNotEqual(self.join(brief, "late").returncode, 0)
        self.order("kill host-a")
        self.order("start host-a")
        hosts = self.get("/v1/edge")["hosts"]
        self.assertEqual([(host["name"], host["site"], host["connected"]) for host in hosts],
                         [("one", "café", False), ("two", "café", False)])
        self.assertEqual(self.on("host-a", "cluster", "edges").returncode, 1)
        eventually(lambda: self.on("host-a", "cluster", "status").returncode == 0)

    def test_an_edge_host_is_managed_from_the_core_and_confined_to_its_site(self):
        self.start_cluster()
        for name in ("host-c", "host-b"):
            self.make_edge(name)
        for to in ("host-b", "host-c", "host-a"):
            done = self.on("host-a", "migrate", "web-1", "--to", to)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertGreater(self.get("/v1/edge")["relayed_bytes"], 0)
        self.assertIn('dwcp_edge_hosts{state="connected"} 2', self.request("GET", "/metrics").text)

        pki = self.folder / "c/host-b/pki"
        for path, methods in self.get("/v1/openapi.json")["paths"].items():
            for method in methods:
                self.assertEqual(self.request(method.upper(), path, pki=pki).status, 403, (method, path))
        seen = json.loads(self.on("host-b", "cluster", "status", "--json").stdout)
        self.assertEqual([host["name"] for host in seen["hosts"]], ["host-b"])
        for source, guest, to in (("host-b", "web-2", "host-a"), ("host-b", "web-2", self.hosts["host-c"]["endpoint"]),
                                  ("host-a", "web-1", self.hosts["host-b"]["endpoint"])):
            self.assertEqual(self.on(source, "migrate", guest, "--to", to).returncode, 1)
            self.assertEqual(self.get(f"/v1/guests/{guest}")["host"], source)

        self.assertEqual(self.on("host-a", "cluster", "remove", "host-b", "--yes").returncode, 0)
        self.assertEqual([host["name"] for host in self.get("/v1/edge")["hosts"]], ["host-c"])
        eventually(lambda: self.on("host-b", "cluster", "edges").returncode == 1)
        self.assertRaises(OSError, self.request, "GET", "/livez", pki=pki)
