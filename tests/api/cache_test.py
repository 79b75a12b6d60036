"""`dwcp cache` against another host's agent."""

from replication_case import ReplicationCase


class Cache(ReplicationCase):
    def test_warm_use_and_clear(self) -> None:
        self.start_cluster(sites=3)
        self.assertIn("cache: {size", self.dwcp("cache", "warm", "debian", status=1))
        self.enable_cache("host-b")
        there = ("--host", "host-b")
        self.assertIn("'debian'", self.dwcp("cache", "warm", "fedora", *there, status=2))
        stored = self.dwcp("cache", "warm", "debian", *there, "--json")["stored_bytes"]
        self.assertEqual(self.dwcp("cache", "warm", "debian", *there, "--json")["warming"]["added_bytes"], 0)
        self.dwcp("migrate", "web-1", "--to", "host-b", "--copy-storage", "--max-downtime", "10s", via="host-a")
        status = self.dwcp("cache", "status", *there, "--json")
        self.assertGreater(status["hit_bytes"], 0)
        self.assertEqual(status["hit_bytes"] + status["miss_bytes"], stored)
        self.assertRegex(self.metrics("host-b"), r"\ndwcp_cache_hit_bytes_total [1-9]")
        self.dwcp("cache", "clear", "--domain", "nobody", *there, status=2)
        self.assertEqual(self.dwcp("cache", "clear", *there, "--json")["stored_bytes"], 0)
