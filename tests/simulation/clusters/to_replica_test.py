"""Migration to the host that has the guest's replica. The checkers compare every disk block."""
import unittest

from harness import ScenarioTest, at, outage, star, vm

DATA = 16 << 20
DISK = {"size": "16MiB", "filled": "50%", "writes": 1}


def migrate(seconds, to, **keys):
    return at(seconds, migrate={"vm": "web", "to": to, **keys})


def sent(run):
    return [move["bytes_wire"] for move in run.result["migrations"]]


class ToReplica(ScenarioTest):
    defaults = {"duration": "10min",
                "vms": {"web": vm("a", disks={"vda": DISK, "vdb": {**DISK, "write_size": "4KiB"}},
                                  replicate={"to": "c"})}}

    def test_only_the_replica_spares_the_full_copy_and_replication_reverses(self):
        run = self.play(events=[migrate(20, "c"), migrate(40, "a"), migrate(60, "b", copy_disks=True)])
        self.assertEqual(run.moves, [("web", "a", "c"), ("web", "c", "a"), ("web", "a", "b")])
        there, back, elsewhere = sent(run)
        self.assertLess(max(there, back), DATA / 8)
        self.assertGreater(elsewhere, DATA)

    def test_a_damaged_replica_does_not_reach_the_guest(self):
        run = self.play(faults=[at(19.9, storage={"host": "c", "corrupt_replica": "web"})], events=[migrate(20, "c")])
        self.assertEqual(run.copies("web"), {"c": "running"})

    def test_guest_and_replica_survive_an_interrupted_migration(self):
        for kind, host in ("kill", "a"), ("kill", "c"), ("power", "c"):
            with self.subTest(kind=kind, host=host):
                run = self.play(faults=[outage(21, kind, host, 2)],
                                events=[migrate(20, "c", policy={"bandwidth": "1Mbit/s"}), at(60, drill="web")],
                                expect=["drills.passed == 1", "replication.resyncs == 0"])
                self.assertEqual(run.copies("web"), {"a": "running"})

    def test_the_guest_fails_over_if_its_source_is_lost_midway(self):
        run = self.play(faults=[at(21, lose={"host": "a", "confirm": False})],
                        events=[migrate(20, "c", policy={"bandwidth": "1Mbit/s"}),
                                at(50, failover={"vm": "web", "confirm_lost": True})],
                        expect=["failover.data_loss_s <= 10"])
        self.assertEqual(run.copies("web"), {"c": "running"})

    def test_evacuation_prefers_the_replica_to_a_larger_host(self):
        run = self.play(topology=star("abc", b={"memory": "8GiB"}), events=[at(20, evacuate={"host": "a"})])
        self.assertEqual(run.moves, [("web", "a", "c")])


if __name__ == "__main__":
    unittest.main()
