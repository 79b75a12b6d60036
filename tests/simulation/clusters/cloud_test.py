"""Buckets and prices. The checkers audit the bucket after each commit and deletion, and compare recovered disks."""
import unittest

from harness import ScenarioTest, at, outage, star, vm

URL = "s3://recovery/dwcp"
DISK = {"size": "1MiB", "filled": "50%", "writes": 1, "write_size": "8KiB"}
FROM = {"vm": "web", "from": URL}
LOSE = at(20, lose={"host": "c", "confirm": False})


def archived(disk=None, **settings):
    return {"web": vm("c", disks={"vda": DISK | (disk or {})}, replicate={"to": URL, "rpo": "8s", **settings})}


def sizes(run):
    return [record["bytes"] for record in run.events("replication.archived")]


def bucket(**keys):
    return {"buckets": {"offsite": {"url": URL, "place": ["eu"], **keys}}}


class Buckets(ScenarioTest):
    defaults = {"agent": bucket(), "duration": "5min", "vms": archived()}

    def test_restarts_and_migrations_upload_no_unchanged_data(self):
        run = self.play(vms=archived({"writes": 0}), faults=[outage(10, "kill", "c", 1), at(20, qemu_crash="web")],
                        events=[at(30, migrate={"vm": "web", "to": "a", "copy_disks": True}), at(45, drill=FROM)],
                        expect=["replication.resyncs == 2", "drills.passed == 1"])
        self.assertGreater(sizes(run)[0], 500_000)
        self.assertLess(max(sizes(run)[1:]), 1000)

    def test_a_replica_and_a_bucket_keep_their_own_change_tracking(self):
        self.play(events=[at(5, replicate={"vm": "web", "to": "b", "rpo": "4s"}), at(30, via="a", drill=FROM),
                          at(35, drill="web")],
                  expect=["replication.resyncs == 0", "drills.passed == 2", "drill.data_age_s <= 8"])

    def test_a_stopped_guest_gets_a_last_round_before_its_rpo(self):
        run = self.play(vms=archived(rpo="1h"), faults=[at(30, virsh={"do": "shutdown", "vm": "web"})],
                        events=[at(15, sync="web"), at(45, via="a", drill=FROM)], expect=["drill.data_age_s == 0"])
        self.assertEqual(len(sizes(run)), 3)

    def test_earlier_points_stay_until_they_expire(self):
        earlier = {**FROM, "point": "12s"}
        self.play(vms=archived(keep="25s"), events=[at(28, drill=earlier), at(45, drill=earlier)],
                  expect=["drills.passed == 1", "drill.data_age_s >= 14", "requests.refused == 1"])

    def test_a_slow_first_upload_of_several_segments_goes_through_the_spool(self):
        run = self.play(agent=bucket(rate_limit="40Mbit/s"),
                        vms=archived({"size": "100MiB", "filled": "90%"}, rpo="1h"),
                        events=[at(40, drill=FROM)], expect=["drills.passed == 1"])
        self.assertGreater(run.events("replication.archived")[0]["took_ns"], 12e9)

    def test_an_outage_is_reported_and_needs_no_resync(self):
        run = self.play(faults=[at(10, buckets={"errors": "100%", "for": "50s"})],
                        events=[at(55, doctor="a"), at(90, drill=FROM)],
                        expect=["replication.rpo_misses == 1", "replication.resyncs == 0", "drill.data_age_s <= 8"])
        self.assertEqual(run.findings(), {"replication"})

    def test_residency_rules_bind_buckets(self):
        run = self.play(topology=star("abc", c={"has": ["eu", "paris"]}), cluster={"rules": ["keep w* in eu"]},
                        events=[at(15, rules={"add": "keep web in paris"}), at(20, replicate={"vm": "web", "to": URL}),
                                at(30, doctor="a")], expect=["requests.refused == 1"])
        self.assertLess(run.events("replication.archived")[-1]["time_ns"], 16e9)
        self.assertIn("replication", run.findings())

    def test_a_guest_that_may_still_run_is_not_started(self):
        cut_off = at(20, cut={"link": "to-c", "for": "60s"})  # only its heartbeat in the bucket shows that it runs
        for faults, confirmed, reason in ([], True, "runs on host"), ([cut_off], True, "keeps reporting"), (
                [LOSE], False, "--confirm-lost"):
            with self.subTest(reason):
                run = self.play(faults=faults, events=[at(45, via="a", failover={**FROM, "confirm_lost": confirmed})],
                                expect=["requests.refused == 1", "failovers.completed == 0", "vms.running >= 0"])
                self.assertIn(reason, run.events("replication.failed")[-1]["reason"])

    def test_of_two_restores_only_one_starts_the_guest(self):
        self.play(faults=[LOSE], events=[at(45, via=host, failover={**FROM, "confirm_lost": True}) for host in "ab"],
                  expect=["requests.refused == 1", "failovers.completed == 1", "failover.data_loss_s <= 8"])

    def test_a_restore_survives_a_power_loss(self):
        restore = {**FROM, "confirm_lost": True}
        self.play(faults=[LOSE, outage(47, "power", "a", 2)],
                  events=[at(45, via="a", failover=restore), at(70, via="a", failover=restore)],
                  expect=["requests.refused == 1", "failovers.completed == 1"])


def rented(price, memory="1GiB", egress=0, **keys):
    place = {"provider": "north", "price_per_hour": price, "egress_price_per_gib": egress}
    return {"memory": memory, "agent": {"place": place}, **keys}


class Prices(ScenarioTest):
    def destinations(self, event, rules=(), **hosts):
        run = self.play(topology=star(hosts, **hosts), vms={f"web-{n}": vm("a") for n in range(4)},
                        cluster={"rules": list(rules)}, events=[at(8, **event)])
        return {to for _, _, to in run.moves}

    def test_an_evacuation_rents_the_cheapest_hosts_that_fit(self):
        drain = {"evacuate": {"host": "a", "minimize_cost": True}}
        hosts = {"a": {}, "b": rented(3, has=["eu"]), "c": rented(1), "d": rented(2)}
        self.assertEqual(self.destinations(drain, **hosts), {"c"})
        self.assertEqual(self.destinations(drain, ["keep web-1 in eu"], **hosts), {"b"})
        self.assertEqual(self.destinations(drain, ["apart web-1 web-2"], **hosts), {"c", "d"})
        self.assertEqual(self.destinations(drain, **hosts | {"c": rented(2, "2MiB"), "d": rented(2, "2MiB")}), {"b"})

    def test_guests_return_unless_egress_costs_more_than_a_day_of_rent(self):
        back = {"rebalance": {"minimize_cost": True}}
        self.assertEqual(self.destinations(back, a=rented(1, egress=6000), b={}, c=rented(0.5)), {"c"})
        self.assertEqual(self.destinations(back, a=rented(1, egress=6000), b={}, c=rented(2)), {"b"})
        self.assertEqual(self.destinations(back, a=rented(1, egress=6300), b={}, c=rented(2)), set())


if __name__ == "__main__":
    unittest.main()
