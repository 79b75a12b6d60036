"""Replication, failover and drills. In every test the checkers compare recovered disks with the source's history."""
import itertools
import unittest

from harness import ROOT, Run, ScenarioTest, at, outage, star, vm

FAST = {"registry": {"fence": {"profile": "fast", "watchdog": "/dev/watchdog"}},
        "hooks": {"good": "/usr/local/bin/update-dns", "bad": "/bin/false"}}
DISK = {"size": "1MiB", "filled": "50%", "writes": 2, "write_size": "8KiB"}


def replicated(disks=None, **settings):
    return vm("c", disks=disks or {"vda": DISK, "vdb": {**DISK, "writes": 0.7}}, replicate={"to": "b", **settings})


def lose(seconds):
    return at(seconds, lose={"host": "c", "confirm": False})


def failover(seconds, **keys):
    return at(seconds, failover={"vm": "web", "confirm_lost": True, **keys})


def times(run, event, **fields):
    return [record["time_ns"] / 1e9 for record in run.events(event, **fields)]


class Replication(ScenarioTest):
    defaults = {"agent": FAST, "duration": "5min", "vms": {"web": replicated()}}


class Rounds(Replication):
    def test_only_changes_are_sent_within_the_rpo(self):
        self.play(vms={"web": replicated(rpo="4s", quiesce=True)}, events=[at(60, drill="web")],
                  expect=["replication.lag_s <= 4", "replication.rpo_misses == 0", "drill.data_age_s <= 4",
                          "replication.sent_bytes < 2500000"])

    def test_only_a_restart_of_the_guest_needs_a_resync(self):
        for fault, resyncs in (outage(20, "kill", "c", 3), 0), (outage(20, "power", "b", 3), 0), (
                at(20, qemu_crash="web"), 1):
            with self.subTest(fault):
                self.play(faults=[fault], events=[at(60, drill="web")],
                          expect=[f"replication.resyncs == {resyncs}", "drill.data_age_s <= 10"])

    def test_a_dead_or_full_receiver_never_stops_the_guest(self):
        for fault in (outage(20, "power", "b", 40), at(20, storage={"host": "b", "full_for": "40s"})):
            with self.subTest(fault):
                run = self.play(vms={"web": replicated(max_data_loss="40s")}, faults=[fault],
                                events=[at(100, drill="web")],
                                expect=["replication.rpo_misses == 1", "replication.lag_s >= 40",
                                        "replication.resyncs == 0", "drill.data_age_s <= 10"])
                self.assertEqual(times(run, "guest.changed"), [0])

    def test_added_and_enlarged_disks(self):
        disks = {"vda": {**DISK, "grow": {"at": "20s", "size": "4MiB"}}, "vdb": {**DISK, "attach_at": "30s"}}
        self.play(vms={"web": replicated(disks)}, faults=[lose(60)],
                  events=[at(50, drill={"vm": "web", "point": "15s"}), failover(80)],
                  expect=["failover.data_loss_s <= 10", "drill.data_age_s >= 33"])

    def test_a_copy_that_takes_several_snapshots(self):
        self.play(topology=star("abc", rate="10Mbit/s"),
                  vms={"web": vm("c", disks={"vda": {"size": "64MiB", "filled": "75%", "writes": 2}})},
                  events=[at(1, name="copy", replicate={"vm": "web", "to": "b", "wait": True}),
                          {"after": "copy", "drill": "web"}], expect=["drills.passed == 1"])

    def test_stopping_ends_rounds_and_protection(self):
        run = self.play(vms={"web": replicated(max_data_loss="40s")}, faults=[outage(40, "power", "c", 60)],
                        events=[at(20, unreplicate="web"), at(30, drill="web")],
                        expect=["requests.refused == 1", "failovers.completed == 0"])
        self.assertLess(max(times(run, "replication.point")), 22)


class StoppedGuests(Replication):
    shutdown = at(30, virsh={"do": "shutdown", "vm": "web"})

    def test_a_planned_failover_loses_nothing(self):
        for faults in [], [outage(20, "kill", "b", 20)], [outage(29, "kill", "c", 5)]:
            with self.subTest(faults):
                self.play(vms={"web": replicated(rpo="1h")}, faults=[self.shutdown, *faults],
                          events=[failover(42 if faults else 30.5, confirm_lost=False)],
                          expect=["failovers.completed == 1", "failover.data_loss_s == 0"])

    def test_it_is_refused_if_the_last_round_cannot_be_stored(self):
        self.play(faults=[at(20, storage={"host": "b", "full_for": "4min"}), self.shutdown],
                  events=[failover(40, confirm_lost=False)],
                  expect=["requests.refused == 1", "failovers.completed == 0"])

    def test_one_last_round_and_no_alert(self):
        run = self.play(faults=[self.shutdown, outage(60, "kill", "c", 3)], events=[at(120, drill="web")],
                        expect=["drill.data_age_s == 0", "replication.rpo_misses == 0"])
        self.assertLess(max(times(run, "replication.point")), 37)

    def test_sync_makes_a_point_now(self):
        self.play(vms={"web": replicated(rpo="1h")},
                  events=[at(60, name="now", sync="web"), {"after": "now", "drill": "web"}],
                  expect=["replication.points == 2", "drill.data_age_s <= 3"])


class Retention(Replication):
    def test_failover_to_an_earlier_point(self):
        self.play(vms={"web": replicated(keep="2min")}, faults=[lose(60)], events=[failover(80, point="30s")],
                  expect=["failover.data_loss_s >= 28", "failover.data_loss_s <= 40"])

    def test_points_expire_by_age_and_by_space(self):
        for settings in {"keep": "40s"}, {"keep": "5min", "keep_space": "1MiB"}:
            with self.subTest(settings):
                self.play(vms={"web": replicated(**settings)},
                          events=[at(100, drill={"vm": "web", "point": "80s"}),
                                  at(110, drill={"vm": "web", "point": "20s"})],
                          expect=["drills.passed == 1", "requests.refused == 1", "drill.data_age_s <= 30"])


class Undo(Replication):
    shutdown = at(70, virsh={"do": "shutdown", "vm": "web"})
    again = at(80, failover={"vm": "web", "sequence": 1})

    def test_an_earlier_point_replaces_a_wrong_one_also_after_a_restart(self):
        run = self.play(vms={"web": replicated(keep="4min")},
                        faults=[lose(30), outage(60, "kill", "b", 2), self.shutdown],
                        events=[failover(50), self.again])
        first, second = run.events("replication.failed_over")
        self.assertGreater(first["point_ms"] - second["point_ms"], 15000)
        self.assertEqual(run.copies("web"), {"b": "running"})

    def test_power_off_stops_the_guest_only_for_a_point_that_starts(self):
        def undo(seconds, sequence, **keys):
            return at(seconds, failover={"vm": "web", "sequence": sequence, **keys})

        for protection in {}, {"max_data_loss": "1min"}:
            with self.subTest(protection):
                run = self.play(vms={"web": replicated(keep="4min", **protection)}, faults=[lose(30)],
                                events=[at(10, failover={"vm": "web", "sequence": 1, "power_off": True}),
                                        *([] if protection else [failover(50)]),
                                        undo(70, 1), undo(75, 9999, power_off=True), undo(80, 1, power_off=True)],
                                expect=["requests.refused == 3"])
                self.assertEqual([round(time) for time in times(run, "replication.powered_off")], [80])
                first, second = run.events("replication.failed_over")
                self.assertGreater(first["point_ms"] - second["point_ms"], 15000)
                self.assertEqual(run.copies("web"), {"b": "running"})

    def test_not_after_a_commit_or_the_end_of_keep(self):
        for keep, events in ("4min", [at(60, commit="web")]), ("15s", []):
            with self.subTest(keep):
                self.play(vms={"web": replicated(keep=keep)}, faults=[lose(12), self.shutdown],
                          events=[failover(40), *events, self.again],
                          expect=["failovers.completed == 1", "requests.refused == 1"])


class Retarget(Replication):
    def test_the_previous_replica_starts_while_the_new_one_has_no_point(self):
        run = self.play(faults=[at(19, storage={"host": "a", "full_for": "12s"}), lose(30)],
                        events=[at(20, replicate={"vm": "web", "to": "a"}), at(50, unreplicate="web"), failover(60)],
                        expect=["requests.refused == 1", "failovers.completed == 1"])
        self.assertEqual(run.copies("web"), {"b": "running"})


class Failover(Replication):
    def test_it_is_automatic_only_by_request(self):
        self.play(faults=[lose(30)], events=[at(120, status={})], expect=["vms.running == 0"])

    def test_churn_of_a_guest_that_is_down_counts_as_refused(self):
        keys = {"faults": [lose(10)], "events": [at(11, churn={"vms": ["web"], "every": "1s", "until": "13s"})]}
        self.play(**keys, expect=["requests.refused == 1"])
        self.play(**keys, status=99)

    def test_a_stale_replica_needs_an_operator(self):
        run = self.play(vms={"web": replicated(max_data_loss="40s")}, events=[failover(150)],
                        faults=[at(20, storage={"host": "b", "full_for": "41s"}), lose(60)],
                        expect=["failover.data_loss_s > 30", "failover.recovery_s >= 90"])
        self.assertEqual(run.copies("web"), {"b": "running"})

    def test_a_running_guest_is_not_taken_over(self):
        self.play(events=[failover(30, confirm_lost=False)],
                  expect=["requests.refused == 1", "failovers.completed == 0"])

    def test_start_order_and_hooks(self):
        order = {"db": 1, "web": 2, "app": 3}
        vms = {name: replicated(max_data_loss="40s", start_order=number, hook="good", to="ab"[number % 2])
               for name, number in order.items()}
        run = self.play(vms=vms, faults=[lose(30)], expect=["failover.recovery_s <= 30"])
        self.assertEqual([change["vm"] for change in run.events("guest.changed", state="running")][3:], list(order))
        self.assertCountEqual([hook["vm"] for hook in run.events("world.hook", cause="failover")], order)

    def test_a_whole_site(self):
        topology = {**star("abc", b={"site": "west"}, c={"site": "east"}), "sites": ["east", "west"]}
        self.play(topology=topology, vms={"web": {**replicated(to="west"), "count": 3}}, faults=[lose(30)],
                  events=[at(20, drill={"site": "east"}), at(50, failover={"site": "east", "confirm_lost": True})],
                  expect=["drills.passed == 3", "failovers.completed == 3"])

    def test_an_old_owner_cannot_overwrite_the_new_one(self):
        run = self.play(faults=[at(20, cut={"link": "to-c", "for": "40s"})],
                        events=[failover(40), at(100, status={})], expect=["vms.doubled == 1"])
        self.assertLess(max(times(run, "replication.point", source="b/agent")), 21)
        self.assertEqual([host for host, state in run.copies("web").items() if state == "running"], ["b"])

    def test_failback_and_a_second_failover(self):
        run = self.play(vms={"web": replicated(max_data_loss="40s")}, faults=[outage(30, "power", "c", 40), lose(130)],
                        events=[at(95, discard="web"), at(100, recall={"vm": "web", "copy_disks": True})],
                        expect=["failovers.completed == 2", "failover.data_loss_s <= 10"])
        self.assertEqual(run.moves, [("web", "b", "c")])


class Lease(Replication):
    def test_a_host_that_reaches_no_voter_renews_it_through_another_host(self):
        links = [{"name": one + other, "between": [one, other], "rate": "100Mbit/s", "delay": "1ms"}
                 for one, other in itertools.combinations("abcde", 2)]
        topology = {"hosts": {host: {} for host in "abcde"}, "links": links}
        vms = {"web": {**replicated(to="d", max_data_loss="40s"), "host": "e"}}
        for unreachable, failovers in ("abc", 0), ("abcd", 1):
            with self.subTest(unreachable):
                run = self.play(topology=topology, vms=vms, events=[at(90, status={})],
                                faults=[at(30, cut={"link": f"{host}e", "for": "40s"}) for host in unreachable],
                                expect=[f"failovers.completed == {failovers}"])
                self.assertEqual(len(run.events("registry.lease_over")), failovers)


class InterruptedProtection(Replication):
    def test_a_guest_is_restarted_once_the_registry_has_its_flag(self):
        # With this seed the only voter crashes between the flag and the record, and the guest's lease expires.
        run = Run(ROOT / "scenarios/failover/random-faults.yaml", "--seed", "2342")
        self.assertEqual(run.status, 0, run.result.get("violations"))
        self.assertTrue(run.events("registry.lease_over", vm="db"))


class Voters(Replication):
    def test_a_member_that_is_replaced_by_another_site_keeps_using_the_registry(self):
        sites = {"a": "west", "b": "west", "c": "east", "d": "north"}
        topology = {**star("abcd", **{host: {"site": site} for host, site in sites.items()}),
                    "sites": sorted(set(sites.values()))}
        run = self.play(topology=topology, vms={"web": vm("b")},
                        events=[at(10, join="c"), at(10, join="d"), at(22, migrate={"vm": "web", "to": "c"})])
        self.assertGreater(max(times(run, "acp.members_change")), 10)
        self.assertLess(max(times(run, "guest.changed")), 26)


class Damage(Replication):
    corrupt = at(20, storage={"host": "b", "corrupt_replica": "web"})

    def test_a_damaged_replica_starts_only_if_the_operator_accepts_that(self):
        faults = [self.corrupt, lose(21)]
        self.play(faults=faults, events=[at(70, drill="web"), failover(80)],
                  expect=["drills.failed == 1", "requests.refused == 2", "failovers.completed == 0"])
        run = self.play(status=1, vms={"web": replicated(max_data_loss="40s")}, faults=faults,
                        events=[failover(100, accept_damage=True)])
        self.assertGreater(min(times(run, "replication.failed_over")), 100)
        self.assertEqual([found["checker"] for found in run.result["violations"]], ["recovered_disks"])

    def test_a_scrub_or_a_verification_repairs_it(self):
        for check in "scrub", "verify":
            with self.subTest(check):
                self.play(faults=[self.corrupt, lose(60)], events=[at(25, **{check: "web"}), failover(80)],
                          expect=["failovers.completed == 1", "replication.resyncs == 0"])

    def test_a_hook_decides_a_drill(self):
        for check, failed in ("good", 0), ("bad", 1):
            run = self.play(status=99 if failed else 0, events=[at(20, drill={"vm": "web", "check": check})])
            self.assertEqual(run.result["metrics"]["drills.failed"], failed)
            self.assertEqual(times(run, "guest.changed"), [0])


class Limits(Replication):
    def test_what_cannot_be_simulated_is_refused(self):
        def disk(**keys):
            return {"vms": {"web": replicated({"vda": {**DISK, **keys}})}}

        for keys, named in (
                ({"fidelity": "fleet"}, "fidelity: flow"), ({"cluster": None}, "cluster"), (disk(size="5GiB"), "GiB"),
                (disk(shared=True), "shared"), (disk(write_size="5KiB"), "write_size"),
                (disk(grow={"at": "1s", "size": "4KiB"}), "grows"), ({"vms": {"web": replicated(to="x")}}, "'x'"),
                ({"vms": {"web": vm("c")}, "events": [at(1, drill="web")]}, "replicate")):
            with self.subTest(named):
                self.assertIn(named, self.play(status=104, **keys).errors)


if __name__ == "__main__":
    unittest.main()
