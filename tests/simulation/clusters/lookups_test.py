"""The index that whole agents keep by themselves. The checkers compare every page."""
import unittest

from harness import ScenarioTest, at, vm

MIB = 1 << 20
DISK = {"size": "32MiB", "filled": "50%", "writes": 1}


class OwnIndex(ScenarioTest):
    defaults = {"mode": "internet"}

    def test_pages_leave_while_the_hypervisor_starts(self):
        guests = {"web": vm("a", "24MiB", page_cache="30%", disks={"vda": {**DISK, "shared": True}})}
        link = {"name": "wan", "between": ["a", "b"], "rate": "20Mbit/s", "delay": "20ms"}
        quick, slow = (self.play(topology={"hosts": {"a": {"setup": setup}, "b": {}}, "links": [link]}, vms=guests,
                                 cluster=None, events=[at(20, migrate={"vm": "web", "to": "b"})])
                       for setup in ("1ms", "1s"))
        self.assertGreater(slow.events("migration.head_start")[0]["bytes"], MIB / 2)
        (first,), (second,) = quick.result["migrations"], slow.result["migrations"]
        self.assertLess(second["total_time_s"], first["total_time_s"] + 0.8)
        self.assertLess(second["bytes_wire"], first["bytes_wire"] * 1.1)

    def test_lookups_continue_while_queries_wait_behind_pages(self):
        guests = {"web": vm("a", "48MiB", page_cache="30%", disks={"vda": {**DISK, "shared": True}})}
        for setup, queue in ("1ms", "64KiB"), ("1s", "1MiB"):
            link = {"name": "wan", "between": ["a", "b"], "rate": "10Mbit/s", "delay": "1ms", "queue": queue}
            with self.subTest(setup=setup):
                run = self.play(topology={"hosts": {"a": {"setup": setup}, "b": {}}, "links": [link]}, vms=guests,
                                cluster=None, events=[at(20, migrate={"vm": "web", "to": "b"})])
                self.assertEqual([change["active"] for change in run.events("migration.lookups")], [True])
                self.assertLess(run.result["migrations"][0]["bytes_wire"], 8 * MIB)

    def test_replication_keeps_the_index_current(self):
        run = self.play(vms={"web": vm("a", "4MiB", page_cache="50%", disks={"vda": DISK}, replicate={"to": "c"})},
                        events=[at(90, status={})])
        self.assertEqual(len(run.events("migration.image_indexed")), 1)
        self.assertTrue(0 < sum(update["bytes"] for update in run.events("migration.index_updated")) < 8 * MIB)

    def test_indexing_begins_although_the_first_probes_fail(self):
        """An agent probes after each survey of its guests: at 10 s, and then once a minute."""
        run = self.play(mode=None, vms={"web": vm("a", "4MiB", page_cache="50%", disks={"vda": DISK})},
                        faults=[at(begin, cut={"link": "to-a", "for": "15s"}) for begin in (10, 70, 130)],
                        events=[at(300, status={})])
        self.assertEqual(len(run.events("path.not_probed")), 3)
        self.assertEqual(len(run.events("migration.image_indexed")), 1)


if __name__ == "__main__":
    unittest.main()
