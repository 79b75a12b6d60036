"""Membership, certificates, backups and health over the life of a cluster."""
import unittest

from harness import FENCED, ROOT, Run, ScenarioTest, at, outage, protected, star, vm


class Lifecycle(ScenarioTest):
    defaults = {"vms": {"web": protected("b")}, "agent": FENCED}


class Membership(Lifecycle):
    def test_a_returned_host_is_alive_for_the_next_command(self):
        run = self.play(topology=star("ab"), vms={"web": vm("a")}, faults=[outage(10, "kill", "b", 40)],
                        events=[at(49.9, doctor="a"), at(50.2, evacuate="a")])
        self.assertEqual(run.moves, [("web", "a", "b")])

    def test_a_removed_host_is_gone_and_its_guests_fail_over(self):
        run = self.play(topology=star("abcd"), faults=[at(10, power="b")],
                        events=[at(15, remove="b"), at(40, doctor="c")])
        self.assertEqual(run.events("scenario.finding"), [])
        self.assertNotIn("b", run.copies("web"))

    def test_the_name_of_a_removed_host_can_join_again(self):
        run = self.play(faults=[at(10, power="c")],
                        events=[at(15, remove="c"),
                                at(30, join="c"),
                                at(60, migrate={"vm": "web", "to": "c"})])
        self.assertEqual(run.copies("web"), {"c": "running"})


class Certificates(Lifecycle):
    def test_renewal_replacement_of_all_hosts_and_ca_rotation_stop_no_guest(self):
        run = Run(ROOT / "scenarios/chaos/long-lived-cluster.yaml")
        self.assertEqual(run.status, 0, (run.errors, run.result.get("violations"), run.result.get("unmet")))
        for host in "old-1", "old-2", "old-3", "new-1", "new-2", "new-3":
            self.assertGreaterEqual(len(run.events("security.renewed", source=f"{host}/agent")), 3)
        self.assertEqual(
            run.events("registry.restarted") + run.events("registry.lease_over") + run.events("scenario.finding"), [])

    def test_a_lost_ca_is_replaced(self):
        run = self.play(topology=star("abcd"), cluster={"certificate_lifetime": "3min"}, faults=[at(10, power="a")],
                        events=[at(20, remove="a"), at(30, rotate_ca="c"), at(400, doctor="b")])
        self.assertEqual(run.events("scenario.finding"), [])

    def test_a_revoked_host_loses_its_connections_and_no_restore_readmits_it(self):
        run = self.play(topology=star("abcde"),
                        faults=[at(50, restore_state={"host": host, "age": "40s"}) for host in "abd"],
                        events=[at(20, revoke="c"), at(35, doctor="c"),
                                at(100, doctor="c")], vms={"web": vm("a")})
        self.assertEqual(len(run.events("scenario.finding", check="quorum", host="c")), 2)


class Backup(Lifecycle):
    def test_a_stale_backup_restores_protection_and_starts_nothing(self):
        run = self.play(vms={"web": protected("b"), "old": protected("b")},
                        faults=[at(25, virsh={"do": "shutdown", "vm": "old"}), at(60, lose="c")],
                        events=[at(10, backup="a"), at(15, unprotect="web"), at(15, unprotect="old"),
                                at(20, migrate={"vm": "web", "to": "c"}), at(30, restore="a")])
        self.assertEqual([start["vm"] for start in run.events("registry.restarted")], ["web"])


class Health(Lifecycle):
    def test_each_fault_is_found(self):
        causes = {"quorum": [outage(10, "kill", host, 30) for host in "bc"],
                  "fence": [at(1, fence_down="c")],
                  "disk": [at(10, storage={"host": "c", "capacity": "1KiB"})]}
        for check, faults in causes.items():
            self.assertIn(check, self.play(faults=faults, events=[at(30, doctor="a")]).findings())

    def test_a_host_that_is_finding_its_leader_has_no_error(self):
        run = self.play(faults=[outage(10, "kill", "c", 5)] + [outage(14, "kill", host, 2) for host in "ab"],
                        events=[at(15.5, doctor="c")])
        self.assertIn("quorum", run.findings("warning"))
        self.assertNotIn("quorum", run.findings())

    def test_missing_spare_capacity_is_a_warning(self):
        small = {"memory": "6MiB"}
        run = self.play(topology=star("abc", a=small, c=small), vms={"web": protected("b", memory="8MiB")},
                        events=[at(10, doctor="a")])
        self.assertEqual((run.findings(), run.findings("warning")), (set(), {"redundancy"}))


if __name__ == "__main__":
    unittest.main()
