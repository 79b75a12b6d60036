"""Staged migrations, plans and rollouts."""
import unittest

from harness import FENCED, ScenarioTest, at, outage, protected, star, vm

UNFULFILLED = 99
RANDOM = {"zero": "0%", "repetitive": "0%", "low_entropy": "0%", "random": "100%"}


def writer(rate="100kB/s", memory="16MiB", host="a", **keys):
    dirty = {"pattern": "constant", "rate": rate, "working_set": "4MiB", "changed": "100%"}
    return vm(host, memory, content=RANDOM, dirty=dirty, **keys)


def stage(seconds=5, guest="g", **options):
    return at(seconds, migrate={"vm": guest, "to": "b", "stage": True, **options})


def seconds(records):
    return [record["time_ns"] / 1e9 for record in records]


def pauses(run, guest="g"):
    return seconds(run.events("guest.changed", vm=guest, host="a", state="paused"))


class Staging(ScenarioTest):
    defaults = {"topology": star("abc", "20Mbit/s"), "vms": {"g": writer()}, "engine": {"streams": 2}}

    def assert_switched(self, run, when, guest="g"):
        self.assertEqual(run.copies(guest), {"b": "running"})
        [paused] = pauses(run, guest)
        self.assertTrue(when <= paused < when + 1, paused)
        self.assertLess(run.result["migrations"][-1]["staging"]["switchover_s"], 1)


class OneGuest(Staging):
    def test_it_waits_for_the_order_whether_it_writes_or_not(self):
        for guest in (writer(), vm("a", "16MiB", content=RANDOM)):
            run = self.play(vms={"g": guest}, events=[stage(), at(700, via="c", switchover="g")])
            self.assert_switched(run, 700)
            self.assertEqual([one["state"] for one in run.events("migration.staging")], ["ready"])

    def test_a_schedule_can_be_moved(self):
        run = self.play(events=[stage(switchover_in="40s"), at(30, switchover={"vm": "g", "in": "30s"})])
        self.assert_switched(run, 60)

    def test_an_order_during_the_first_pass_finishes_it(self):
        run = self.play(events=[stage(), at(6, switchover="g")])
        self.assertEqual((run.moves, run.result["migrations"][0]["staging"]["first_pass_s"]), ([("g", "a", "b")], 0))

    def test_its_disks_are_kept_current_too(self):
        guest = writer(disks={"vda": {"size": "8MiB", "filled": "50%", "writes": 2}})
        self.assert_switched(self.play(vms={"g": guest}, events=[stage(copy_disks=True), at(60, switchover="g")]), 60)

    def test_cancel_and_the_time_limit_drop_it(self):
        for events, status in (([stage(), at(30, cancel="g")], 0), ([stage(stage_limit="25s")], UNFULFILLED)):
            run = self.play(events=events, status=status)
            self.assertEqual((run.copies("g"), pauses(run)), ({"a": "running"}, []))
            self.assertAlmostEqual(seconds(run.events("node.job_ended"))[0], 30, delta=1)

    def test_timeouts_count_from_the_order(self):
        self.assert_switched(self.play(events=[stage(policy={"timeout": "20s"}), at(60, switchover="g")]), 60)

    def test_a_fast_writer_is_not_ready_and_not_throttled_before_the_order(self):
        run = self.play(vms={"g": writer("10MB/s")}, events=[stage(), at(120, switchover="g")])
        self.assertEqual(run.events("migration.staging")[-1]["state"], "not_ready")
        [restarted] = seconds(run.events("migration.begins_anew"))
        self.assertGreater(restarted, 120)
        self.assertGreater(run.result["migrations"][0]["throttle_percent"], 0)
        self.assertEqual(run.copies("g"), {"b": "running"})

    def test_an_ordinary_migration_goes_first(self):
        guests = {"g": writer(memory="64MiB"), "other": writer(memory="32MiB")}
        other = at(12, migrate={"vm": "other", "to": "b"})
        alone = self.play(vms=guests, events=[other]).result["migrations"][0]["total_time_s"]
        run = self.play(vms=guests, events=[stage(), other, at(120, switchover="g")], agent={"limits": {"outgoing": 1}})
        other = next(one for one in run.result["migrations"] if one["vm"] == "other")
        self.assertLess(other["total_time_s"], 1.3 * alone)

    def test_it_takes_the_destinations_memory(self):
        run = self.play(topology=star("abc", b={"memory": "24MiB"}), vms={"g": writer(), "late": writer(host="c")},
                        events=[stage(), at(30, evacuate={"host": "c", "to": ["b"]}), at(60, switchover="g")],
                        expect=["evacuation.left_behind == 1"])
        self.assertEqual(run.moves, [("g", "a", "b")])


class Faults(Staging):
    def test_it_outlasts_outages_shorter_and_longer_than_the_session(self):
        for lasting, attempts in (("10s", 1), ("100s", 2)):
            run = self.play(engine={"streams": 2, "resume_timeout": "30s"}, events=[stage(), at(300, switchover="g")],
                            faults=[at(30, cut={"link": "to-b", "for": lasting})])
            self.assert_switched(run, 300)
            self.assertEqual(len(run.events("migration.staging", state="ready")), attempts)

    def test_it_starts_again_after_either_agent_is_killed_and_keeps_its_schedule(self):
        for host in "ab":
            run = self.play(events=[stage(switchover_in="115s"), at(150, status={})],
                            faults=[outage(30, "kill", host, 5)],
                            expect=["migrations.completed == 1", "migrations.unfinished >= 0"])
            self.assertEqual(run.copies("g"), {"b": "running"})
            self.assertAlmostEqual(pauses(run)[0], 120, delta=2)

    def test_a_cancelled_one_stays_cancelled_after_a_restart(self):
        run = self.play(events=[stage(), at(30, cancel="g"), at(90, status={})], faults=[outage(32, "kill", "a", 2)])
        self.assertEqual(run.events("staging.resumed"), [])

    def test_a_protected_guest_fails_over_from_its_lost_host(self):
        run = self.play(vms={"g": protected("a")}, agent=FENCED, events=[stage(20), at(200, status={})],
                        faults=[at(40, crash={"host": "a"})],
                        expect=["restarts.completed == 1", "migrations.unfinished >= 0"])
        self.assertEqual(list(run.copies("g").values()), ["running"])

    def test_a_paused_guest_is_not_staged_and_moves_at_the_order(self):
        run = self.play(events=[stage(10), at(40, switchover="g")],
                        faults=[at(5, virsh={"do": "suspend", "vm": "g", "for": "100s"})])
        self.assertGreaterEqual(seconds(run.events("migration.started"))[0], 40)
        self.assertEqual(run.moves, [("g", "a", "b")])


class Plans(Staging):
    GUESTS = {f"g{n}": writer("20kB/s", "4MiB", priority=int(n == 7)) for n in range(12)}

    def evacuate(self, *events, faults=(), **options):
        return self.play(vms=self.GUESTS, faults=list(faults),
                         events=[at(5, evacuate={"host": "a", "to": ["b"], "stage": True, **options}), *events],
                         expect=["evacuation.left_behind == 0", "migrations.unfinished >= 0"])

    def test_more_guests_than_slots_switch_over_together_and_in_order(self):
        run = self.evacuate(at(90, switchover={}))
        times = {guest: pauses(run, guest)[0] for guest in self.GUESTS}
        self.assertEqual(min(times, key=times.get), "g7")
        self.assertTrue(min(times.values()) >= 90 and max(times.values()) < 93, times)

    def test_a_scheduled_plan_outlives_its_agent(self):
        run = self.evacuate(faults=[outage(50, "kill", "a", 3)], switchover_in="145s")
        times = [pauses(run, guest)[-1] for guest in self.GUESTS]
        self.assertTrue(min(times) >= 149 and max(times) < 154, times)

    def test_a_rollout_stages_the_next_host_while_it_patches(self):
        run = self.play(topology=star("abcd", "20Mbit/s"),
                        vms={host: writer(memory="8MiB", host=host) for host in "abcd"},
                        events=[at(10, rollout={"soak": "1s", "release": {"reboot": "30s"}, "stage": True})],
                        expect=["rollout.completed == 1", "migrations.unfinished == 0"])
        staged = [one["staging"] for one in run.result["migrations"]
                  if "staging" in one and one["outcome"] == "completed"]
        self.assertGreaterEqual(len(staged), 3)
        self.assertLess(max(one["switchover_s"] for one in staged), 1)


if __name__ == "__main__":
    unittest.main()
