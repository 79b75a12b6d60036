"""`dwcp slo` and `dwcp evidence` on simulated clusters. The checker slo_agrees also runs in each of them."""
import json
import unittest
from typing import Any

from harness import FENCED, ROOT, Run, ScenarioTest, at, outage, protected, star, vm

HISTORY = {"history": {"enabled": True}}


def report(run: Run) -> dict[str, Any]:
    return json.loads(run.events("scenario.slo")[0]["report"])


def states(run: Run) -> list[str]:
    return [period["state"] for period in report(run)["guests"][0]["periods"]]


def findings(run: Run) -> list[str]:
    return [note["item"] for note in run.events("scenario.evidence", list="findings")]


class Recorded(ScenarioTest):
    defaults = {"vms": {"web": protected("b")}, "agent": HISTORY}


class Availability(Recorded):
    def test_a_migration_is_a_pause_of_its_measured_length(self) -> None:
        run = self.play(events=[at(10, migrate={"vm": "web", "to": "c"}), at(20, status={})])
        self.assertEqual((states(run), report(run)["incidents"], findings(run)), (["up", "pause", "up"], [], []))
        self.assertAlmostEqual(report(run)["total"]["pause_s"], run.result["metrics"]["slo.true_downtime_s"],
                               delta=0.01)

    def test_time_without_any_agent_is_unknown_and_earlier_history_survives(self) -> None:
        run = self.play(faults=[outage(20, "crash", host, 30) for host in "abc"])
        total = report(run)["total"]
        self.assertEqual(states(run), ["up", "unknown", "up"])
        self.assertTrue(30 <= total["unknown_s"] <= 36, total)
        self.assertLess(total["availability_min"], 0.6)

    def test_time_with_a_hung_hypervisor_is_unknown(self) -> None:
        run = self.play(faults=[at(10, hypervisor={"host": "b", "answers": "never", "for": "40s"})])
        self.assertAlmostEqual(report(run)["total"]["unknown_s"], 40, delta=3)
        self.assertEqual([incident["kind"] for incident in report(run)["incidents"]], ["hypervisor"])

    def test_a_lost_host_is_an_outage_and_its_history_survives(self) -> None:
        run = self.play(topology=star("abcde"), agent=HISTORY | FENCED, vms={"web": protected("e")},
                        faults=[at(30, lose={"host": "e", "confirm": False})])
        (incident,), total = report(run)["incidents"], report(run)["total"]
        self.assertEqual(states(run)[:2], ["up", "outage"])
        self.assertEqual((incident["hosts"], incident["guests"]), (["e"], ["web"]))
        self.assertAlmostEqual(incident["recover_s"], run.result["metrics"]["slo.true_downtime_s"], delta=6)
        self.assertAlmostEqual(incident["recover_s"], total["outage_s"])
        self.assertTrue(0 < incident["detect_s"] < 20, incident)

    def test_a_crash_is_an_incident_and_a_shutdown_is_not(self) -> None:
        run = self.play(faults=[at(10.3, qemu_crash="web"), at(20, virsh={"do": "shutdown", "vm": "web"}),
                                outage(25, "power", "b", 2)])
        self.assertEqual((states(run)[:4], states(run)[-1]), (["up", "outage", "up", "stopped"], "stopped"))
        self.assertEqual([incident["kind"] for incident in report(run)["incidents"]], ["guest"])

    def test_a_guest_that_virsh_moved_out_of_sight_is_unknown(self) -> None:
        run = self.play(vms={"web": vm("b")}, events=[at(30, doctor="a")],
                        faults=[at(10, kill="c"), at(12, virsh={"do": "migrate", "vm": "web", "host": "c"})])
        self.assertEqual(states(run), ["up", "unknown"])

    def test_history_expires(self) -> None:
        run = self.play(topology=star("ab"), cluster=None, vms={"web": vm("a")}, events=[at(40, doctor="a")],
                        agent={"history": {"enabled": True, "keep": "1h"}},
                        faults=[at(20, clock={"host": host, "ahead": "2h"}) for host in "ab"])
        self.assertEqual(states(run), ["up"])
        self.assertAlmostEqual(report(run)["total"]["up_s"], 22, delta=3)


class Evidence(Recorded):
    def test_a_breach_counts_only_while_the_rule_is_in_force(self) -> None:
        for rule_time, expected in ((5, ["residency"]), (20, [])):
            run = self.play(topology=star("abc", b={"has": ["eu"]}), vms={"web": vm("c")},
                            events=[at(rule_time, rules={"add": "keep w* in eu"}),
                                    at(10, migrate={"vm": "web", "to": "b"}), at(25, status={})])
            self.assertEqual(findings(run), expected)

    def test_a_refused_migration_is_no_breach(self) -> None:
        run = self.play(cluster={"rules": ["keep web in b"]}, expect=["migrations.completed == 0"],
                        events=[at(5, close="c"), at(10, migrate={"vm": "web", "to": "c"})])
        self.assertEqual(findings(run), [])

    def test_a_bucket_has_a_location_and_drills(self) -> None:
        url = "s3://recovery/dwcp"
        run = self.play(agent=HISTORY | {"buckets": {"offsite": {"url": url, "place": ["eu"]}}},
                        topology=star("abc", c={"has": ["eu"]}), cluster={"rules": ["keep web in eu"]},
                        vms={"web": vm("c", disks={"vda": {"size": "1MiB"}}, replicate={"to": url})},
                        events=[at(10, via="c", drill={"vm": "web", "from": url}),
                                at(15, rules={"add": "keep web in c"}), at(20, status={})])
        self.assertEqual((findings(run), run.events("scenario.evidence", item="drills")), (["residency"], []))

    def test_a_replica_outside_the_rule_and_a_failed_drill_are_findings(self) -> None:
        run = self.play(agent=HISTORY | {"hooks": {"bad": "/bin/false"}}, cluster={"rules": ["keep web in c"]},
                        vms={"web": vm("c", disks={"vda": {"size": "1MiB"}}, replicate={"to": "b"})},
                        events=[at(15, drill={"vm": "web", "check": "bad"})], expect=["requests.refused == 1"])
        self.assertEqual(findings(run), ["residency", "drills"])

    def test_an_audit_log_that_was_rolled_back_is_found_by_other_hosts(self) -> None:
        run = self.play(vms={"web": vm("a")}, events=[at(15, close="c")],
                        faults=[at(30, restore_state={"host": "c", "age": "20s"})])
        self.assertEqual(findings(run), ["audit"])


class Drills(unittest.TestCase):
    def test_each_drill_reports_its_incident_and_ends_healthy(self) -> None:
        for name, kind in {"quorum-loss": "quorum", "full-disk": "disk", "expired-certificate": "certificate"}.items():
            with self.subTest(name):
                run = Run(ROOT / f"scenarios/drills/{name}.yaml")
                self.assertEqual(run.status, 0, run.errors)
                self.assertIn(kind, run.findings())
                incident, = (one for one in report(run)["incidents"] if one["kind"] == kind)
                self.assertGreater(incident["recover_s"], 55)  # the operator takes a minute


if __name__ == "__main__":
    unittest.main()
