"""Staged rollouts. Every run also fails if a host is rebooted under a guest, or if a rule is broken."""
import collections
import random
import unittest

from harness import FENCED, ScenarioTest, at, outage, protected, star, vm

RANDOM = {"zero": "0%", "repetitive": "0%", "low_entropy": "0%", "random": "100%"}
COMPLETED, PAUSED = ["rollout.completed == 1"], ["rollout.paused == 1"]
ROLLED_BACK = ["rollout.rolled_back == 1", "rollout.stage == 1", "rollout.hosts_upgraded == 0"]


def rollout(release=None, **options):
    return at(10, name="start", rollout={"soak": "1s", "release": {"reboot": "3s", **(release or {})}, **options})


def then(action, after="start", **keys):
    return {"after": after, "name": action, "rollout_action": {"do": action, **keys}}


def hooks(run, program="install-release"):
    return [record["host"] for record in run.events("world.hook", program=program)]


def refusals(run):
    return " ".join(record["reason"] for record in run.events("api.request_refused"))


class Rollout(ScenarioTest):
    defaults = {"topology": star("abc", rate="20Mbit/s"), "engine": {"security": "plain-text", "streams": 1},
                "vms": {f"on-{host}": vm(host, content=RANDOM) for host in "abc"}}


class GoodRelease(Rollout):
    def test_each_hook_runs_once_and_nobody_is_fenced(self):
        run = self.play(vms={"db": protected("a"), "web": protected("b")}, agent=FENCED, engine=None,
                        events=[rollout({"reboot": "45s"})], expect=[*COMPLETED, "hosts.fenced == 0"])
        self.assertCountEqual(hooks(run), "abc")
        self.assertGreater(len(run.events("rollout.coordinator")), 1)

    def test_only_the_first_hosts_guests_move_twice(self):
        guests = {f"{host}{n}": vm(host) for host in "abcde" for n in (1, 2)}
        run = self.play(topology=star("abcde"), vms={**guests, "canary": vm("e")}, expect=COMPLETED,
                        cluster={"rules": ["apart b1 c1"]}, events=[rollout(trial_vm="canary")])
        moves = collections.Counter(guest for guest, _, _ in run.moves)
        self.assertLessEqual({guest for guest in guests if moves[guest] != 1}, {"a1", "a2"})

    def test_a_host_that_was_always_slow_is_no_regression(self):
        topology = star("abc")
        topology["links"][0]["rate"] = "10Mbit/s"
        self.play(topology=topology, events=[rollout()], expect=COMPLETED)

    def test_a_network_that_slows_down_for_all_only_pauses(self):
        self.play(events=[rollout({"reboot": "20s"})], faults=[at(25, change={"link": "all", "rate": "5Mbit/s"})],
                  expect=[*PAUSED, "rollout.hosts_upgraded == 1"])

    def test_a_closed_host_stays_closed(self):
        run = self.play(topology=star("abcd"),
                        events=[at(5, close="d"), rollout(), {"after": "start", "rebalance": {}}],
                        expect=["rollout.hosts_upgraded == 4"])
        self.assertNotIn("d", [to for _, _, to in run.moves])

    def test_hosts_enter_maintenance_only_in_the_window(self):
        run = self.play(events=[rollout({"reboot": "1min"}, window="Sat-Wed 23:01-23:02 -01:00"),
                                at(180, rollout_action="cancel")], expect=["rollout.hosts_upgraded == 1"])
        self.assertGreaterEqual(run.events("rollout.step")[0]["time_ns"], 60e9)

    def test_killed_agents_repeat_no_hook(self):
        for host, second in ("c", 11), ("c", 14), ("a", 14), ("b", 22):
            with self.subTest(host=host, second=second):
                run = self.play(events=[rollout()], faults=[outage(second, "kill", host, 8)], expect=COMPLETED)
                self.assertCountEqual(hooks(run), "abc")


class BadRelease(Rollout):
    def test_evidence_against_the_release_rolls_back(self):
        for release in {"speed": "50%"}, {"breaks": "migrations"}, {"breaks": "check"}:
            with self.subTest(release):
                run = self.play(events=[rollout(release, host_timeout="20s")], expect=ROLLED_BACK)
                self.assertEqual((hooks(run), hooks(run, "remove-release")), (["a"], ["a"]))

    def test_it_pauses_where_it_cannot_roll_back_safely(self):
        for event in (rollout({"breaks": "boot"}, host_timeout="20s"), rollout({"breaks": "outgoing"}),
                      rollout({"speed": "50%"}, rollback=False)):
            with self.subTest(event):
                run = self.play(events=[event], expect=[*PAUSED, "rollout.hosts_rebooted == 1", "vms.running == 3"])
                self.assertEqual(hooks(run, "remove-release"), [])

    def test_a_defect_that_appears_during_the_soak_stops_the_next_stage(self):
        moves = [at(50 + 3 * n, migrate={"vm": "on-c", "to": "a"}) for n in range(8)]
        self.play(events=[rollout({"breaks": "migrations", "breaks_after": "20s"}, soak="1min"), *moves],
                  expect=["rollout.completed == 0", "rollout.hosts_rebooted == 1"])

    def test_a_failed_hook_is_repeated_on_resume_and_can_be_undone(self):
        run = self.play(events=[rollout({"breaks": "hook"}), then("resume"), then("roll_back", "resume")],
                        expect=ROLLED_BACK)
        self.assertEqual((hooks(run), hooks(run, "remove-release")), (["a", "a"], ["a"]))


class Guards(Rollout):
    def refused(self, expected, **keys):
        run = self.play(**{"events": [rollout()], **keys}, expect=["requests.refused == 1"])
        self.assertIn(expected, refusals(run))
        return run

    def test_quorum_and_rules_are_checked_before_any_host_changes(self):
        for expected, cluster in ("no quorum", {"voters": 1}), ("cannot leave", {"rules": ["apart on-a on-b on-c"]}):
            self.assertEqual(self.refused(expected, cluster=cluster).events("rollout.step"), [])

    def test_failover_capacity(self):
        keys = {"vms": {"x": protected("a"), "y": protected("b")}, "cluster": {"rules": ["apart x y"]}}
        self.refused("could not fail over", **keys)
        self.play(events=[rollout(allow_degraded=True)], expect=COMPLETED, **keys)

    def test_a_host_refuses_its_hook_if_a_guest_arrives_after_the_drain(self):
        drained = self.play(events=[rollout(hosts=["a"])]).events("rollout.step", step="hook")[0]["time_ns"] / 1e9
        run = self.play(events=[rollout(hosts=["a"]), then("resume")], expect=COMPLETED,
                        faults=[at(drained, virsh={"do": "migrate", "vm": "on-c", "host": "a"})])
        self.assertIn("on-c", run.events("rollout.state", state="paused")[0]["reason"])

    def test_an_upgraded_host_that_fails_during_the_soak_pauses(self):
        self.play(events=[rollout(soak="30s")], faults=[outage(40, "kill", "a", 100)],
                  expect=[*PAUSED, "rollout.hosts_rebooted == 1"])

    def test_operators_who_drain_and_release_at_random_never_put_a_guest_under_a_hook(self):
        for seed in range(12):
            with self.subTest(seed=seed):
                dice, events = random.Random(seed), [rollout({"reboot": "10s"})]
                for second in sorted(dice.sample(range(11, 90), 24)):
                    host, guest = dice.choice("abcd"), f"on-{dice.choice('abc')}"
                    intrusion = [at(second, release=host), at(second + 0.3, migrate={"vm": guest, "to": host})]
                    drains = [at(second, close=host)], [at(second, evacuate={"host": host})]
                    events += dice.choices([intrusion, *drains], [6, 1, 1])[0]
                may_fail = ["requests.refused >= 0", "migrations.rolled_back >= 0", "evacuation.finished <= 24"]
                run = self.play(topology=star("abcd"), events=events,
                                expect=["vms.running == 3", "rollout.hosts_rebooted > 0", *may_fail])
                self.assertEqual(run.events("rollout.state", state="rolling_back"), [])

    def test_a_removed_host_is_skipped_before_and_after_its_turn(self):
        for host, patched in ("c", "abde"), ("d", "abcde"):
            run = self.play(topology=star("abcde"), events=[rollout(soak="1min"), at(60, remove=host)],
                            faults=[at(30, lose={"host": host})], expect=COMPLETED)
            self.assertCountEqual(hooks(run), patched)

    def test_pause_and_resume(self):
        run = self.play(events=[rollout(), at(11, rollout_action="pause"), at(40, rollout_action="resume")],
                        expect=COMPLETED)
        self.assertGreater(run.events("world.hook")[0]["time_ns"], 40e9)

    def test_a_rollback_waits_for_a_rebooting_host(self):
        self.play(events=[rollout({"reboot": "30s"}), at(30, rollout_action="roll_back")],
                  expect=[*ROLLED_BACK, "rollout.hosts_rebooted == 1"])

    def test_rollback_is_possible_until_the_rollout_is_final(self):
        run = self.play(events=[rollout(), then("roll_back")], expect=["rollout.hosts_upgraded == 0"])
        self.assertCountEqual(hooks(run, "remove-release"), "abc")
        self.refused("cannot be rolled back", events=[rollout(), then("finalize"), then("roll_back", "finalize")])

    def test_a_new_format_waits_for_all_members_and_for_finalization(self):
        def replicate(after):
            return {"after": after, "name": f"after-{after}", "replicate": {"vm": "db", "to": "b", "wait": True}}

        vms = {"db": vm("c", "2MiB", disks={"vda": {"size": "1MiB"}}), "web": vm("b")}
        self.refused("host 'a' runs 0.1", vms=vms,
                     events=[rollout({"version": "0.1.0"}, hosts=["a"]), then("finalize"), replicate("finalize")])
        run = self.refused("--finalize", vms=vms, events=[
            rollout(hosts=["a"]), replicate("start"), then("finalize", "after-start"), replicate("finalize")])
        self.assertGreater(run.result["metrics"]["replication.points"], 0)


if __name__ == "__main__":
    unittest.main()
