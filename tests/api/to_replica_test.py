"""Forecasts of a migration to the guest's replica."""

from replication_case import ReplicationCase


class ToReplica(ReplicationCase):
    def forecast_bytes(self, host):
        return self.dwcp("migrate", "web-1", "--to", host, "--dry-run", "--try-path", "--encode", "--copy-storage",
                         "--max-downtime", "10s", "--json", via="host-a")["bytes_wire"]["likely"]

    def test_only_the_forecast_for_the_replica_omits_the_disks(self):
        self.start_cluster(sites=3)
        self.dwcp("replicate", "web-1", "--to", "host-b", "--wait")
        self.assertLess(self.forecast_bytes("host-b") + 3e6, self.forecast_bytes("host-c"))
