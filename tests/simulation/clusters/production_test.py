"""Migrations that are long, overrun their pause, need escalation or are retuned, and guests that do not run."""
import unittest

from harness import FENCED, ScenarioTest, at, outage, protected, star, vm

UNFULFILLED = 99
RANDOM = {"zero": "0%", "repetitive": "0%", "low_entropy": "0%", "random": "100%"}


def writer(memory, rate, working_set):
    return vm("a", memory, content=RANDOM,
              dirty={"pattern": "constant", "rate": rate, "working_set": working_set, "changed": "100%"})


def migrate(**policy):
    return at(1, migrate={"vm": "g", "to": "b", "policy": {"not_converging": "cancel", **policy}})


class Convergence(ScenarioTest):
    defaults = {"cluster": None, "mode": "internet", "topology": star("ab", "20Mbit/s"),
                "engine": {"delta_cache": "0B", "match_window": "0B"}, "vms": {"g": writer("4MiB", "20MiB/s", "2MiB")}}

    def result(self, *events, **keys):
        return self.play(events=list(events), **keys).result["migrations"][-1]

    def test_periodic_bitmap_syncs_are_no_rounds(self):
        result = self.result(migrate(downtime="5s", throttle_max=0, rounds_max=12), topology=star("ab", "1Mbit/s"),
                             vms={"g": writer("32MiB", "48KiB/s", "32MiB")}, engine={"streams": 1, "delta_cache": "0B"})
        self.assertEqual(result["outcome"], "completed")
        self.assertGreater(result["total_time_s"], 350)

    def test_without_escalation_it_stays(self):
        self.assertIn("does not converge", self.result(migrate(throttle_max=0), status=UNFULFILLED)["reason"])

    def test_escalation_raises_the_limit_only_up_to_its_cap(self):
        self.assertTrue(0.3 < self.result(migrate(throttle_max=0, escalate="3s"))["downtime_s"] <= 3)
        self.assertEqual(self.result(migrate(throttle_max=0, escalate="400ms"), status=UNFULFILLED)["downtime_s"], 0)

    def test_escalation_ends_with_post_copy_where_allowed(self):
        run = self.play(events=[migrate(throttle_max=0, escalate="400ms", allow_post_copy=True)])
        self.assertIn("post-copy", run.events("migration.policy")[-1]["reason"])

    def test_a_change_ends_a_migration_that_does_not_converge(self):
        for change, policy in (({"downtime": "3s"}, {}), ({"post_copy": True}, {"allow_post_copy": True})):
            result = self.result(migrate(throttle_max=0, not_converging="go-on", **policy),
                                 at(11, via="b", tune={"vm": "g", **change}))
            self.assertTrue(10 < result["total_time_s"] < 15, result)

    def test_post_copy_must_have_been_allowed(self):
        run = self.play(events=[migrate(downtime="3s"), at(2, tune={"vm": "g", "post_copy": True})], status=UNFULFILLED)
        self.assertIn("--allow-post-copy", str(run.result))
        self.assertEqual(run.copies("g"), {"b": "running"})

    def test_a_bandwidth_limit_holds_until_it_is_lifted(self):
        idle = {"g": vm("a", "8MiB", content=RANDOM)}
        self.assertGreater(self.result(migrate(bandwidth="2Mbit/s"), vms=idle)["total_time_s"], 30)
        lifted = self.result(migrate(bandwidth="2Mbit/s"), at(6, tune={"vm": "g", "bandwidth": "0bit/s"}), vms=idle)
        self.assertLess(lifted["total_time_s"], 12)


class StoppedGuests(ScenarioTest):
    defaults = {"vms": {"paused": protected("a"), "off": protected("a")}, "agent": FENCED}
    STOPS = [at(20, virsh={"do": "suspend", "vm": "paused", "for": "200s"}),
             at(20, virsh={"do": "shutdown", "vm": "off", "for": "200s"})]

    def evacuate(self, *faults, **options):
        run = self.play(events=[at(30, evacuate={"host": "a", "to": ["b"], **options}), at(230, status={})],
                        faults=[*self.STOPS, *faults])
        starts = [change["time_ns"] for change in run.events("guest.changed", state="running")]
        self.assertEqual([time for time in starts if 20e9 < time < 220e9], [])
        return [run.copies("paused"), run.copies("off")]

    def test_they_move_and_keep_their_state(self):
        self.assertEqual(self.evacuate(outage(60, "kill", "b", 2), offline=True), [{"b": "running"}] * 2)

    def test_one_that_is_off_moves_only_on_request(self):
        self.assertEqual(self.evacuate(), [{"b": "running"}, {"a": "running"}])


class PathFailures(ScenarioTest):
    """Hosts a and b are joined by two paths."""
    defaults = {
        "mode": "internet", "vms": {name: vm("a", "4MiB", content=RANDOM) for name in "wxyz"},
        "topology": {"hosts": {"a": {}, "b": {}}, "links": [
            {"name": name, "between": ["a", "b"], "rate": "10Mbit/s", "delay": "5ms"} for name in ("one", "two")]}}

    def test_an_evacuation_continues_on_either_path(self):
        for link in ("one", "two"):
            for seconds in (15, 21):
                with self.subTest(link=link, cut_at=seconds):
                    run = self.play(events=[at(10, status={}), at(20, evacuate={"host": "a", "at_once": 1})],
                                    faults=[at(seconds, cut={"link": link, "for": "10min"})])
                    self.assertEqual(len(run.moves), 4)
                    self.assertEqual(run.events("cluster.host_seen", answers=False), [])

    def test_an_evacuation_outlasts_a_short_loss_of_both(self):
        for seconds in (21, 22, 23, 24):
            with self.subTest(cut_at=seconds):
                run = self.play(events=[at(20, evacuate={"host": "a", "at_once": 1})],
                                faults=[at(seconds, cut={"link": link, "for": "20s"}) for link in ("one", "two")])
                self.assertEqual(len(run.moves), 4)


if __name__ == "__main__":
    unittest.main()
