"""Administration and plan options, against `dwcp try`."""

import subprocess
import tempfile
import time
import unittest
from datetime import datetime, timedelta

import dwcp
from trial import TrialCase


class Administration(TrialCase):
    def test_a_backup_restores_rules_and_protection(self):
        cluster = self.cluster()
        guest, _ = self.guest(cluster)
        rules = [cluster.add_rule(f"apart x{number} y{number}") for number in range(12)]
        cluster.admin.protect(guest)
        backup = cluster.admin.backup()
        cluster.admin.protect(guest, off=True)
        for rule in rules:
            cluster.remove_rule(rule)
        self.assertEqual(len(cluster.admin.restore(backup, dry_run=True)["restored"]), 13)
        self.assertEqual(len(cluster.admin.restore(backup)["restored"]), 13)
        self.assertEqual(cluster.admin.backup() | {"time": ""}, backup | {"time": ""})

    def test_health_and_revocations(self):
        admin = self.cluster().admin
        deadline = time.monotonic() + 30  # a host that is still joining has no quorum
        while not (health := admin.health())["healthy"] and time.monotonic() < deadline:
            time.sleep(0.25)
        self.assertTrue(health["healthy"], health)
        admin.revoke(serial="0a:bc")
        self.assertEqual(admin.pki()["revoked_serials"], ["0ABC"])
        for refused in admin.confirm_lost, admin.remove_host:
            self.assertRaises(dwcp.Conflict, refused, "host-b")
        self.assertRaises(dwcp.ClusterError, admin.rotate_ca, finish=True)

    def test_slo_and_evidence(self) -> None:
        cluster = self.cluster()
        guest, _ = self.guest(cluster)
        report, = cluster.admin.slo(guest, since=datetime.now() - timedelta(hours=1), timeline=True)["guests"]
        self.assertEqual((report["guest"], report["periods"][0]["state"]), (guest, "up"))
        with tempfile.TemporaryDirectory() as directory:
            self.assertEqual(cluster.admin.evidence(f"{directory}/bundle")["findings"], [])
            subprocess.run(["sha256sum", "--quiet", "-c", "SHA256SUMS"], cwd=f"{directory}/bundle", check=True)

    def test_a_cluster_without_edge_hosts_lists_none(self):
        status = self.cluster().admin.edges()
        self.assertEqual((status["role"], status["hosts"]), ("core", []))

    def test_modelled_hosts_have_no_cpu_baseline(self):
        baseline = self.cluster().admin.cpu_baseline()
        self.assertEqual((baseline["model"], baseline["hosts"]), ("", []))

    def test_an_evacuation_takes_the_options_of_plans_and_migrations(self):
        cluster = self.cluster()
        plan = cluster.evacuate(["host-a"], to="host-b", at_once=1, downtime_max_s=2, dry_run=True)
        self.assertEqual({move["to"] for move in plan.data["moves"]}, {"host-b"})
        self.assertRaisesRegex(dwcp.Error, "downtim", cluster.evacuate, "host-a", downtim=2, dry_run=True)


class RunningMigrations(TrialCase):
    def test_a_bandwidth_limit_is_lifted(self):
        cluster = self.cluster()
        guest, to = self.guest(cluster, large=True)
        migration = cluster.migrate(guest, to=to, bandwidth_max_bps=1e5)  # hours, unless it is lifted
        self.assertRaises(dwcp.ClusterError, migration.tune, post_copy=True)
        migration.tune(bandwidth_max_bps=0, downtime_max_s=5)
        migration.wait(timeout=120)
        self.assertEqual(self.host_of(cluster, guest), to)
        self.assertRaises(dwcp.ClusterError, migration.tune, downtime_max_s=1)

    def test_a_staged_guest_moves_at_its_switchover(self):
        cluster = self.cluster()
        guest, to = self.guest(cluster)
        migration = cluster.migrate(guest, to=to, stage=True, downtime_max_s=5)
        self.assertTrue(migration.wait_staged(timeout=120))
        self.assertNotEqual(self.host_of(cluster, guest), to)
        migration.switchover()
        migration.wait(timeout=120)
        self.assertEqual(self.host_of(cluster, guest), to)


if __name__ == "__main__":
    unittest.main()
