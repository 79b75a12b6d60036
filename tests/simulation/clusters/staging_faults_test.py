"""Staged migrations keep their orders through faults, clock corrections, drains and a small pool of workers."""
import unittest

from harness import at, outage, star, vm
from staging_test import UNFULFILLED, Staging, pauses, seconds, stage

IDLE = {"memory": "1MiB"}  # a host that no guest fits on


def evacuate(when=5, host="a", **options):
    return at(when, evacuate={"host": host, "stay_closed": True, **options})


def hosts_that_ran(run, guest="g"):
    return [change["host"] for change in run.events("guest.changed", vm=guest, state="running")]


class Workers(Staging):
    GUESTS = {f"g{n:02}": vm("a") for n in range(22)}

    def with_workers(self, workers, events, **keys):
        return self.play(topology=star("abc", "100Mbit/s", a={"max_workers": workers}), events=events,
                         **{"vms": self.GUESTS, **keys})

    @staticmethod
    def most_at_once(run, until=float("inf")):
        count = most = 0
        for record in run.records:
            if record["time_ns"] / 1e9 < until:
                count += {"migration.started": 1, "migration.ended": -1}.get(record["event"], 0)
                most = max(most, count)
        return most

    def test_a_plan_stages_what_fits_and_empties_the_host(self):
        for workers, staged, active in ((20, 10, 14), (8, 2, 4), (2, 0, 1), (32, 22, 22)):
            run = self.with_workers(workers, [evacuate(to=["b"], stage=True), at(20, switchover={})],
                                    expect=["evacuation.left_behind == 0"])
            self.assertEqual(self.most_at_once(run, until=20), staged)
            self.assertLessEqual(self.most_at_once(run), active)
            self.assertEqual(len(run.moves), len(self.GUESTS))
            self.assertGreaterEqual(min(pauses(run, guest)[0] for guest in self.GUESTS), 20)

    def test_a_deferred_guest_is_staged_when_there_is_room_and_blocks_no_ordinary_migration(self):
        guests = dict(list(self.GUESTS.items())[:3])
        run = self.with_workers(4, [stage(5, "g00"), stage(6, "g01"), at(20, migrate={"vm": "g02", "to": "b"}),
                                    at(40, cancel="g00"), at(60, switchover="g01")], vms=guests)
        self.assertLess(pauses(run, "g02")[0], 25)
        self.assertAlmostEqual(seconds(run.events("migration.started", vm="g01"))[0], 40, delta=1)
        self.assertAlmostEqual(pauses(run, "g01")[0], 60.5, delta=0.5)

    def test_staged_guests_take_turns_at_their_switchover(self):
        slow = {"switchover": "150ms"}
        run = self.play(topology=star("abc", a=slow, b=slow), vms=self.GUESTS,
                        events=[evacuate(to=["b"], stage=True), at(20, switchover={})])
        paused = most = 0
        for record in run.records:
            paused += {"migration.guest_stopped": 1, "migration.owner": -1}.get(record["event"], 0)
            most = max(most, paused)
        self.assertEqual(most, 4)  # two lanes, each with two switchovers in the limit of 300 ms
        self.assertLess(seconds(run.events("migration.owner"))[len(self.GUESTS) - 1], 25)

    def test_ordinary_migrations_keep_within_the_pool(self):
        run = self.with_workers(4, [evacuate(to=["b"])])
        self.assertEqual((self.most_at_once(run), len(run.moves)), (2, len(self.GUESTS)))


class Faults(Staging):
    FAULTS = ({"libvirt_restart": "a"}, {"libvirt_restart": "b"}, {"qemu_crash": {"vm": "g", "incoming": True}})

    def test_a_schedule_survives(self):
        for fault in self.FAULTS:
            run = self.play(events=[stage(switchover_in="95s")], faults=[at(30, **fault), at(60, **fault)])
            self.assert_switched(run, 100)
            self.assertEqual(len(run.events("migration.staging", state="ready")), 3)

    def test_an_order_survives(self):
        for fault in self.FAULTS:
            for when in (7, 30):  # in the first pass, and in the last drain
                run = self.play(events=[stage(switchover_in="1s" if when == 7 else "25s")],
                                faults=[at(when + 0.002, **fault)])
                self.assertEqual((run.copies("g"), len(run.events("staging.interrupted"))), ({"b": "running"}, 1))

    def test_it_ends_with_its_guest(self):
        run = self.play(events=[stage(switchover_in="95s")], faults=[at(30, destroy="g")])
        self.assertLess(seconds(run.events("node.job_ended"))[0], 35)

    def test_a_refusal_of_the_first_attempt_is_final(self):
        run = self.play(events=[at(2, close="b"), stage(switchover_in="95s")], status=UNFULFILLED)
        self.assertLess(seconds(run.events("node.job_ended"))[0], 7)

    def test_no_guest_is_paused_while_its_destination_is_silent(self):
        for cut in (26, 29.99):  # before the order the outage is known, or not
            run = self.play(events=[stage(switchover_in="25s")], faults=[at(cut, cut={"link": "to-b", "for": "40s"})])
            [paused] = pauses(run)
            self.assertTrue(cut + 40 < paused < cut + 60, paused)
            self.assertEqual((run.copies("g"), run.events("staging.interrupted")), ({"b": "running"}, []))

    def test_an_order_outlasts_the_session_and_is_not_retried_for_ever(self):
        engine = {"streams": 2, "resume_timeout": "60s"}
        run = self.play(engine=engine, events=[stage(switchover_in="25s")],
                        faults=[at(20, cut={"link": "to-b", "for": "90s"})])
        self.assertEqual((run.copies("g"), len(pauses(run))), ({"b": "running"}, 1))
        run = self.play(engine=engine, events=[stage(switchover_in="25s")],
                        faults=[at(20, cut={"link": "to-b", "for": "250s"})])
        self.assertEqual((run.copies("g"), pauses(run)), ({"a": "running"}, []))
        self.assertLess(seconds(run.events("node.job_ended"))[0], 200)

    def test_an_order_survives_a_restart_of_the_agent(self):
        run = self.play(events=[stage(), at(6, switchover="g"), at(90, status={})], faults=[outage(8, "kill", "a", 3)],
                        expect=["migrations.completed == 1", "migrations.unfinished >= 0"])
        self.assertEqual(run.copies("g"), {"b": "running"})

    def test_a_plan_turns_to_another_host_if_the_destination_is_gone_at_the_order(self):
        run = self.play(topology=star("abcd", "20Mbit/s", b={"memory": "2GiB"}, d=IDLE),
                        events=[evacuate(stage=True), at(60, via="a", switchover={})],
                        faults=[outage(40, "crash", "b", 300)],
                        expect=["evacuation.left_behind == 0"])
        self.assertEqual(run.moves, [("g", "a", "c")])
        self.assertLess(pauses(run)[0], 120)

    def test_cancel_does_not_wait_for_an_unreachable_destination(self):
        run = self.play(engine={"streams": 2, "resume_timeout": "10s"}, events=[stage(), at(45, via="a", cancel="g")],
                        faults=[at(20, cut={"link": "to-b", "for": "60s"})])
        self.assertAlmostEqual(seconds(run.events("node.job_ended"))[0], 45, delta=1)


class Restarts(Staging):
    def test_a_guest_that_is_shut_off_can_be_switched_over(self):
        run = self.play(vms={"g": vm("a")}, faults=[at(2, virsh={"do": "shutdown", "vm": "g"})],
                        events=[evacuate(8, to=["b"], stage=True, offline=True), at(30, via="c", switchover="g")])
        self.assertEqual(run.moves, [("g", "a", "b")])

    def test_a_plan_of_another_host_notices_a_switchover_that_completed_after_a_restart(self):
        topology = star("abcd", a={"rack": "r1"}, b={"rack": "r2"}, c={"rack": "r2"}, d={"rack": "r1"})
        for lasting in (3, 3.7, 4.4):
            run = self.play(topology=topology, vms={"g": vm("a")}, faults=[outage(29, "kill", "a", lasting)],
                            events=[at(5, via="c", evacuate={"rack": "r1", "to": ["b"], "stage": True,
                                                             "switchover_in": "25s"})],
                            expect=["evacuation.left_behind == 0", "migrations.unfinished >= 0"])
            self.assertEqual(run.copies("g"), {"b": "running"})
            self.assertLess(run.records[-1]["time_ns"] / 1e9, 100)

    def test_an_unsettled_hand_over_delays_no_other_order(self):
        keys = {"vms": {"g": vm("a"), "h": vm("a")},
                "expect": ["migrations.completed >= 1", "migrations.unfinished >= 0"]}
        events = [stage(switchover_in="25s"), at(6, migrate={"vm": "h", "to": "c", "stage": True,
                                                             "switchover_in": "54s"}), at(200, status={})]
        [decided] = seconds(self.play(events=events, **keys).events("migration.decided", vm="g"))
        run = self.play(events=events, **keys,
                        faults=[at(decided + 0.001, cut={"link": "to-b", "for": "100s"}),
                                outage(decided + 0.001, "kill", "a", 3)])
        self.assertAlmostEqual(pauses(run, "h")[-1], 61, delta=2)


class Pauses(Staging):
    PAUSES = (lambda **keys: {"virsh": {"do": "suspend", "vm": "g", **keys}},
              lambda **keys: {"io_error": {"vm": "g", **keys}})

    def test_a_paused_guest_moves_at_the_order_and_stays_paused(self):
        for pause in self.PAUSES:
            for when in (7, 30, 59.999, 60.002):
                run = self.play(events=[stage(switchover_in="55s")], faults=[at(when, **pause())])
                self.assertEqual(run.moves, [("g", "a", "b")])
                self.assertNotIn("b", hosts_that_ran(run))
                self.assertGreaterEqual(seconds(run.events("migration.decided"))[0], 60)

    def test_a_resumed_guest_is_staged_again(self):
        for pause in self.PAUSES:
            run = self.play(events=[stage(switchover_in="95s")], faults=[at(30, **pause(**{"for": "20s"}))])
            self.assertTrue(50 < seconds(run.events("migration.staging", state="ready"))[-1] < 70)
            self.assertEqual(run.copies("g"), {"b": "running"})
            self.assertLess(run.result["migrations"][-1]["staging"]["switchover_s"], 1)


class Clocks(Staging):
    def paused_at(self, events, *faults, **clock):
        run = self.play(vms={"g": vm("a")}, events=[*events, *([at(210, status={})] if faults else [])],
                        faults=[at(50, clock={"host": "a", **clock}), *faults],
                        expect=["migrations.completed == 1", "migrations.unfinished >= 0"])
        [paused] = pauses(run)
        return paused

    def test_a_time_of_day_follows_the_clock(self):
        for events in ([stage(switchover_at="200s")], [stage(), at(20, via="c", switchover={"vm": "g", "at": "200s"})],
                       [evacuate(stage=True, switchover_at="200s")], [evacuate(stage=True),
                                                                      at(20, switchover={"at": "200s"})]):
            for clock, due in (({"ahead": "100s"}, 100), ({"behind": "100s"}, 300), ({"ahead": "1h"}, 50)):
                self.assertAlmostEqual(self.paused_at(events, **clock), due + 1, delta=1.5)

    def test_a_delay_does_not(self):
        for events in ([stage(switchover_in="195s")],
                       [stage(switchover_at="120s"), at(20, switchover={"vm": "g", "in": "180s"})],
                       [evacuate(stage=True, switchover_in="195s")],
                       [evacuate(stage=True, switchover_at="120s"), at(20, switchover={"in": "180s"})]):
            for clock in ({"ahead": "1h"}, {"behind": "100s"}):
                self.assertAlmostEqual(self.paused_at(events, **clock), 201, delta=1.5)

    def test_both_keep_their_kind_through_a_restart(self):
        for restart in (outage(30, "kill", "a", 3), outage(70, "kill", "a", 3)):
            for event in (stage, lambda **keys: evacuate(stage=True, **keys)):
                self.assertAlmostEqual(self.paused_at([event(switchover_at="200s")], restart, ahead="100s"), 101,
                                       delta=2)
                self.assertAlmostEqual(self.paused_at([event(switchover_in="195s")], restart, ahead="100s"), 201,
                                       delta=2)


class Drains(Staging):
    def test_a_drain_redirects_the_guest_with_its_schedule(self):
        for when in (7, 30):  # in the first pass, and after it
            run = self.play(events=[stage(switchover_in="95s"), evacuate(when, "b")])
            self.assertEqual((run.copies("g"), hosts_that_ran(run)[1:]), ({"c": "running"}, ["c"]))
            self.assertAlmostEqual(pauses(run)[0], 100.5, delta=0.5)
            self.assertLess(seconds(run.events("migration.refused"))[0], when + 3)

    def test_a_deferred_guest_is_redirected_at_its_order(self):
        run = self.play(topology=star("abc", "20Mbit/s", a={"max_workers": 2}),
                        events=[stage(switchover_in="95s"), evacuate(30, "b")])
        self.assertEqual(run.copies("g"), {"c": "running"})

    def test_a_plan_redirects_within_its_destinations(self):
        topology = star("abcd", "20Mbit/s", b={"memory": "4GiB"}, c={"memory": "2GiB"})
        run = self.play(topology=topology,
                        events=[evacuate(stage=True, to=["b", "d"], switchover_in="95s"), evacuate(30, "b")],
                        expect=["evacuation.left_behind == 0"])
        self.assertEqual(run.moves, [("g", "a", "d")])
        self.assertAlmostEqual(pauses(run)[0], 100.5, delta=1)

    def test_without_another_host_it_waits_for_the_release(self):
        run = self.play(topology=star("abc", "20Mbit/s", c=IDLE),
                        events=[stage(switchover_in="145s"), evacuate(30, "b"), at(80, release="b")])
        self.assert_switched(run, 150)

    def test_no_guest_is_paused_for_a_host_that_was_closed_before_the_order(self):
        for closed in (30, 59.9):
            run = self.play(events=[stage(switchover_in="55s"), at(closed, close="b")], status=UNFULFILLED)
            self.assertEqual((run.copies("g"), pauses(run)), ({"a": "running"}, []))
            self.assertLess(seconds(run.events("node.job_ended"))[0], 75)

    def test_a_switchover_that_has_begun_is_not_turned_away(self):
        run = self.play(events=[stage(switchover_in="1s"), at(8, close="b")])
        self.assertEqual(run.copies("g"), {"b": "running"})


if __name__ == "__main__":
    unittest.main()
