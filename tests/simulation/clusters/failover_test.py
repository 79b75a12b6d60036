"""Protected guests run again, and dwcp never starts a second copy. The checkers assert both in every test."""
import itertools
import unittest

from harness import FENCED, ROOT, Run, ScenarioTest, at, outage, protected, star, vm


def virsh(seconds, command, **keys):
    return at(seconds, virsh={"do": command, "vm": "web", **keys})


def cut(seconds, host, lasting):
    return at(seconds, cut={"link": f"to-{host}", "for": f"{lasting}s"})


class Failover(ScenarioTest):
    defaults = {"vms": {"web": protected("c")}}

    def assert_never_restarted(self, run, host):
        self.assertEqual((run.copies("web"), run.events("registry.restarted")), ({host: "running"}, []))


class Virsh(Failover):
    def test_ownership_and_protection_follow_a_migration(self):
        run = self.play(faults=[virsh(10, "migrate", host="b"), at(20, lose="b")])
        self.assertEqual(len(run.events("registry.taken_over", **{"from": "b"})), 1)

    def test_an_unprotected_guest_is_not_stranded(self):
        run = self.play(vms={"web": vm("c")}, faults=[virsh(10, "migrate", host="b")],
                        events=[at(15, migrate={"vm": "web", "to": "a"})])
        self.assertEqual(run.moves, [("web", "b", "a")])

    def test_migration_while_the_agent_is_stopped(self):
        self.assert_never_restarted(
            self.play(faults=[outage(10, "kill", "c", 10), virsh(12, "migrate", host="b")]), "b")

    def test_migration_to_a_host_whose_agent_stays_down(self):
        for fault in [], [outage(14, "power", "c", 5)]:
            run = self.play(
                faults=[
                    outage(10, "kill", "c", 10),
                    outage(10, "kill", "b", 200),
                    virsh(12, "migrate", host="b"), *fault], events=[at(100, doctor="a")])
            self.assert_never_restarted(run, "b")
            self.assertIn("protection", run.findings())

    def test_the_recorded_owner_is_lost_after_a_migration(self):
        self.assert_never_restarted(
            self.play(faults=[at(10, kill="c"), virsh(12, "migrate", host="b"),
                              at(14, lose="c")]), "b")

    def test_a_silent_host_is_fenced_before_a_guest_starts(self):
        run = self.play(agent=FENCED, topology=star("abcde"),
                        faults=[at(10, kill="b"), at(10, kill="c"),
                                virsh(12, "migrate", host="b")], events=[at(200, status={})])
        self.assertCountEqual([fenced["host"] for fenced in run.events("world.host_fenced")], "bc")
        self.assertEqual(list(run.copies("web").values()), ["running"])

    def test_a_guest_that_is_shut_down_right_after_protect_stays_off(self):
        run = self.play(vms={"web": vm("c")}, events=[at(10, protect="web"), at(120, status={})],
                        faults=[virsh(10.2, "shutdown"), outage(20, "reboot", "c", 10), at(60, lose="c")])
        self.assertEqual(run.copies("web"), {})

    def test_a_shutdown_while_the_agent_is_stopped_is_respected(self):
        self.assertEqual(self.play(faults=[outage(10, "kill", "c", 10), virsh(12, "shutdown")]).copies("web"), {})


class SplitBrain(Failover):
    def assert_quarantined(self, run, host):
        self.assertEqual(run.copies("web")[host], "paused")
        self.assertCountEqual(run.copies("web").values(), ["paused", "running"])
        self.assertEqual(len(run.events("ha.double_run")), 1)
        self.assertIn("split_brain", run.findings())

    def test_a_false_lost_during_a_partition(self):
        for host in "acd":  # the leader, a voter, and a host without a vote
            for lasting in 30, 47, 200:
                with self.subTest(host=host, lasting=lasting):
                    run = self.play(topology=star("abcd"), vms={"web":
                                                                protected(host)}, faults=[cut(10, host, lasting)],
                                    events=[at(20, lost=host), at(lasting + 30, doctor="b")])
                    self.assert_quarantined(run, host)

    def test_back_before_the_agent_returns_and_restarts(self):
        run = self.play(faults=[outage(10, "kill", "c", 40), outage(70, "kill", "c", 2)],
                        events=[at(20, lost="c"), at(40, back="c"), at(90, doctor="a")])
        self.assert_quarantined(run, "c")

    def test_a_second_copy_from_virsh(self):
        self.assert_quarantined(self.play(faults=[virsh(10, "start", host="a")], events=[at(20, doctor="b")]), "a")

    def test_lost_is_refused_for_a_host_that_has_just_returned(self):
        run = self.play(faults=[outage(10, "kill", "c", 30)],
                        events=[at(39.9, doctor="a"), at(40.2, lost="c", via="a")], expect=["requests.refused == 1"])
        self.assert_never_restarted(run, "c")

    def test_a_restored_state_directory(self):
        for hosts, restored in ("ab", "a"), ("abc", "a"), ("abcd", "abc"):
            with self.subTest(hosts=hosts, restored=restored):
                run = self.play(
                    topology=star(hosts), vms={"web": protected("a")},
                    faults=[at(30, restore_state={"host": host, "age": "20s"}) for host in restored],
                    events=[at(20, migrate={"vm": "web", "to": hosts[-1]}),
                            at(120, migrate={"vm": "web", "to": "a"})])
                self.assert_never_restarted(run, "a")

    def test_a_host_restored_to_when_it_was_the_only_voter_rejoins(self):
        for saved_at, down in itertools.product((0.5, 1.2, 1.8, 2.4), (10, 400)):
            with self.subTest(saved_at=saved_at, down=down):
                restore = {"host": "a", "age": f"{20 - saved_at}s", "restart_after": f"{down}s"}
                run = self.play(topology=star("abcd"), agent=FENCED, vms={"web": protected("a")},
                                faults=[at(20, restore_state=restore)],
                                events=[at(10, migrate={"vm": "web", "to": "c"}), at(down + 100, doctor="c")])
                self.assert_never_restarted(run, "c")
                self.assertEqual(run.findings(), set())

    def test_a_host_restored_to_before_the_others_joined_starts_nothing_in_isolation(self):
        for later in "bcd", "cd":
            with self.subTest(later=later):
                run = self.play(topology=star("abcd"), vms={"web": protected("a")},
                                faults=[at(80, restore_state={"host": "a", "age": "65s"}),
                                        *(cut(79, host, 60) for host in later)],
                                events=[*(at(20, join=host) for host in later),
                                        at(60, migrate={"vm": "web", "to": "c"}), at(250, doctor="a")])
                self.assert_never_restarted(run, "c")
                self.assertEqual(run.findings(), set())

    def test_a_restore_that_loses_a_hand_over(self):
        for host in "ac":
            for delay in range(50, 130, 10):
                run = self.play(events=[at(20, migrate={"vm": "web", "to": "a"})], expect=["migrations.completed >= 0"],
                                faults=[at(20 + delay / 1000, restore_state={"host": host, "age": "5s"})])
                self.assertEqual(list(run.copies("web").values()), ["running"])


class Restart(Failover):
    def test_after_a_crash_also_while_the_agent_is_stopped(self):
        run = self.play(faults=[at(10, qemu_crash="web"), outage(30, "kill", "c", 10), at(35, qemu_crash="web")])
        self.assertEqual(len(run.events("registry.restarted")), 2)

    def test_a_crash_loop_backs_off_and_ends_although_the_agent_restarts(self):
        faults = [at(second, qemu_crash="web")
                  for second in range(10, 240, 4)] + [outage(second, "kill", "c", 1) for second in (30, 100)]
        run = self.play(faults=faults, events=[at(245, doctor="a"), at(250, protect="web", via="a")])
        starts = [start["time_ns"] / 1e9 for start in run.events("registry.restarted")]
        self.assertEqual([start < 250 for start in starts], [True] * 5 + [False])
        self.assertGreater(starts[4] - starts[3], 75)
        self.assertIn("protection", run.findings())

    def test_after_an_orderly_reboot(self):
        run = self.play(faults=[at(10, reboot={"host": "c", "shutdown": "30s"})])
        self.assertEqual((run.copies("web"), len(run.events("registry.restarted"))), ({"c": "running"}, 1))


class Fencing(Failover):
    defaults = {"agent": FENCED, "topology": star("abcd"), "vms": {"web": protected("d")}}

    def assert_failed_over(self, run):
        self.assertEqual([fenced["host"] for fenced in run.events("world.host_fenced")], ["d"])
        self.assertNotIn("d", run.copies("web"))

    def test_by_agents_that_restarted_after_the_failure(self):
        self.assert_failed_over(self.play(faults=[at(10, kill="d"), *(outage(11, "kill", host, 2) for host in "abc")]))

    def test_without_gossip(self):
        self.assert_failed_over(self.play(agent={**FENCED, "discovery": False}, faults=[at(200, kill="d")]))

    def test_a_lease_expires_although_the_agent_keeps_restarting(self):
        faults = [outage(10, "kill", host, 90)
                  for host in "abc"] + [outage(second, "kill", "d", 1) for second in range(11, 90, 7)]
        stopped, = self.play(faults=faults).events("guest.changed", state="absent")
        self.assertLess(stopped["time_ns"], 35e9)

    def test_survivors_wait_for_the_lease_of_the_lost_host(self):
        watchdog = {
            "registry":
            {"lease": "15s", "fence": {"watchdog": "/dev/watchdog", "watchdog_timeout": "10s", "after": "20s"}}}
        run = self.play(agent=watchdog, topology=star("abcd", d={"agent": {"registry": {"lease": "3min"}}}),
                        faults=[cut(30, "d", 400)])
        self.assertNotIn("d", run.copies("web"))

    def test_a_lease_covers_a_guest_in_hand_over(self):
        for delay in range(30, 150, 12):
            run = self.play(events=[at(20, migrate={"vm": "web", "to": "a"})],
                            faults=[cut(20 + delay / 1000, "d", 100)])
            stopped = run.events("guest.changed", host="d", state="absent")[0]
            self.assertLess(stopped["time_ns"], 36e9)

    def test_hosts_with_expired_certificates_fence_nobody(self):
        run = self.play(
            faults=[*(at(30, expire={"host": host, "for": "200s"}) for host in "abc"),
                    outage(40, "kill", "d", 2)], events=[at(100, doctor="a")])
        self.assertEqual(run.events("world.host_fenced"), [])
        self.assertIn("certificate", run.findings())

    def test_quorum_returns_without_the_first_host(self):
        self.assert_never_restarted(
            self.play(faults=[at(20, power="a"), *(outage(20, "kill", host, 2) for host in "bcd")],
                      events=[at(120, status={})]), "d")

    def test_a_drained_host_that_is_off_blocks_nothing(self):
        self.assert_failed_over(
            self.play(events=[at(10, close="b")], faults=[at(30, power="b"),
                                                          at(30, fence_down="b"),
                                                          at(40, power="d")]))


class ChaosRegressions(unittest.TestCase):
    def test_minimised_scenarios(self):
        files = sorted((ROOT / "tests/simulation/clusters/regressions").glob("*.yaml"))
        self.assertTrue(files)
        for file in files:
            with self.subTest(file.stem):
                run = Run(file)
                self.assertEqual(run.status, 0, (run.errors, run.result.get("violations")))


if __name__ == "__main__":
    unittest.main()
