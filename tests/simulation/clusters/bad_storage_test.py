"""Each fault of stored data by itself. The checkers judge what boots, what is listed, and what is deleted."""
import unittest

from harness import ScenarioTest, at, outage, vm

URL = "s3://recovery"
FROM = {"vm": "web", "from": URL}
DISK = {"size": "256KiB", "filled": "75%", "writes": 1, "write_size": "8KiB"}
KINDS = "replace", "cut", "delete", "change"


def replicated(to, keep="1min"):
    return {"web": vm("c", "64KiB", disks={"vda": DISK}, replicate={"to": to, "rpo": "4s", "keep": keep})}


def lose(seconds):
    return at(seconds, lose={"host": "c", "confirm": False})


class Replicas(ScenarioTest):
    defaults = {"vms": replicated("b"), "duration": "5min"}

    def test_a_tampered_replica_is_repaired(self):
        for how in KINDS:
            with self.subTest(how):
                self.play(faults=[at(10, tamper={"vm": "web", "how": how})], events=[at(30, drill="web")],
                          expect=["drills.passed == 1"])

    def test_a_tampered_replica_does_not_start(self):
        for how in KINDS:
            with self.subTest(how):
                self.play(faults=[lose(10), at(12, tamper={"vm": "web", "how": how})],
                          events=[at(25, via="b", failover={"vm": "web", "confirm_lost": True})],
                          expect=["requests.refused == 1", "failovers.completed == 0", "vms.running == 0"])

    def test_a_wrong_read_costs_no_point(self):
        self.play(faults=[at(10, tamper={"vm": "web", "how": "misread"})],
                  events=[at(20, drill={"vm": "web", "point": "8s"})], expect=["drills.passed == 1"])

    def test_a_clock_step_costs_no_point(self):
        for step in "ahead", "behind":
            with self.subTest(step):
                self.play(faults=[at(10, clock={"host": "b", step: "3h"}), lose(20)],
                          events=[at(35, via="b", failover={"vm": "web", "confirm_lost": True})],
                          expect=["failover.data_loss_s <= 4"])


class Buckets(ScenarioTest):
    defaults = {"agent": {"buckets": {"offsite": {"url": URL}}}, "vms": replicated(URL), "duration": "5min"}

    def test_wrong_reads_cost_no_point(self):
        self.play(faults=[outage(15, "kill", "c", 1), at(15, buckets={"wrong_reads": "100%", "for": "15s"})],
                  events=[at(55, drill={**FROM, "point": "10s"})], expect=["drills.passed == 1"])

    def test_a_clock_step_costs_no_point(self):
        self.play(faults=[at(15, clock={"host": "c", "ahead": "3h", "for": "10s"})],
                  events=[at(35, drill=FROM)], expect=["drills.passed == 1"])

    def test_points_continue_while_deletes_are_denied(self):
        self.play(vms=replicated(URL, keep="6s"), faults=[at(8, buckets={"denied_deletes": "100%"})],
                  events=[at(35, drill=FROM)], expect=["replication.rpo_misses == 0", "drill.data_age_s <= 4"])

    def test_an_immutable_bucket_lets_no_second_copy_start(self):
        self.play(faults=[at(8, buckets={"immutable": True}), at(15, cut={"link": "to-c", "for": "50s"})],
                  events=[at(30, via="a", failover={**FROM, "confirm_lost": True})],
                  expect=["requests.refused == 1", "failovers.completed == 0"])

    def test_a_returning_writer_adds_no_point(self):
        self.play(faults=[at(12, returning_writer={"host": "c", "for": "45s", "rejoin_after": "30s"})],
                  events=[at(27, via="a", failover={**FROM, "confirm_lost": True}), at(100, via="b", drill=FROM)],
                  expect=["failovers.completed == 1", "drills.passed == 1"])


if __name__ == "__main__":
    unittest.main()
