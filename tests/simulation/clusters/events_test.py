"""Scenario events are requests to the agents' API."""
import unittest

from harness import ScenarioTest, star, vm

UNFULFILLED, INVALID = 99, 104
THREE = {"one": vm("a", "3MiB"), "two": vm("a", "2MiB"), "tiny": vm("a", priority=1)}


def concurrency(run):
    running = most = 0
    for record in run.records:
        running += {"migration.started": 1, "node.job_ended": -1}.get(record["event"], 0)
        most = max(most, running)
    return most


class Plans(ScenarioTest):
    defaults = {"vms": THREE}

    def test_an_evacuation_avoids_a_host_whose_agent_is_down(self):
        run = self.play(topology=star("abcd", d={"memory": "4GiB"}), events=[{"at": "60s", "evacuate": "a"}],
                        faults=[{"at": "10s", "kill": "d"}])
        self.assertEqual(len(run.moves), 3)
        self.assertNotIn("d", [move["to"] for move in run.result["migrations"]])

    def test_concurrent_evacuations_do_not_swap_guests(self):
        run = self.play(vms={"one": vm("a"), "two": vm("b")}, events=[{"at": "5s", "evacuate": host} for host in "ab"])
        self.assertEqual([run.copies("one"), run.copies("two")], [{"c": "running"}] * 2)

    def test_guests_queue_at_a_busy_destination(self):
        sources = [f"h{number}" for number in range(12)]
        run = self.play(cluster=None, topology=star([*sources, "centre"], centre={"cores": 64}), vms={"g": vm("h*")},
                        events=[{"at": "1s", "evacuate": {"host": "h*", "to": ["centre"]}}])
        self.assertCountEqual([source for _, source, _ in run.moves], sources)

    def test_guests_start_by_priority_and_size(self):
        run = self.play(events=[{"at": "1s", "evacuate": {"host": "a", "at_once": 1}}])
        self.assertEqual([guest for guest, _, _ in run.moves], ["tiny", "one", "two"])
        self.assertEqual(concurrency(run), 1)

    def test_an_evacuation_keeps_rules(self):
        run = self.play(
            topology=star("abc", b={"memory": "64GiB"}), events=[{"at": "1s", "name": "rule", "rules": "apart one two"},
                                                                 {"after": "rule", "evacuate": "a"}])
        self.assertCountEqual([*run.copies("one"), *run.copies("two")], "bc")

    def test_a_wave_waits_for_the_previous_one(self):
        moves = [{"vm": "tiny", "to": "c", "wave": 2}, {"vm": "one", "to": "b"}, {"vm": "two", "to": "b"}]
        run = self.play(events=[{"at": "1s", "plan": {"moves": moves}}])
        self.assertEqual(run.moves[-1], ("tiny", "a", "c"))
        self.assertEqual(concurrency(run), 2)

    def test_a_planned_move_that_breaks_a_rule_is_not_made(self):
        moves = [{"vm": "one", "to": "b"}, {"vm": "tiny", "to": "b", "wave": 2}]
        run = self.play(UNFULFILLED, cluster={"rules": ["apart one tiny"]},
                        events=[{"at": "1s", "plan": {"moves": moves}}])
        self.assertEqual(run.moves, [("one", "a", "b")])

    def test_a_drained_host_refuses_guests_until_it_is_released(self):
        run = self.play(expect=["migrations.completed == 4", "migrations.rolled_back == 1"], events=[
            {"at": "1s", "name": "drained", "evacuate": "a"},
            {"after": "drained", "name": "refused", "recall": "one"},
            {"after": "refused", "name": "released", "release": "a", "via": "b"},
            {"after": "released", "recall": "tiny"}])
        self.assertNotIn("a", run.copies("one"))
        self.assertEqual(run.copies("tiny"), {"a": "running"})


class Requests(ScenarioTest):
    defaults = {"vms": THREE}
    move = [{"at": "5s", "migrate": {"vm": "one", "to": "b"}}]

    def test_a_migration_waits_for_its_agent(self):
        run = self.play(events=self.move, faults=[{"at": "4s", "kill": {"host": "a", "restart_after": "9s"}}])
        self.assertEqual(run.moves, [("one", "a", "b")])

    def test_a_migration_that_never_starts_fails_the_run(self):
        run = self.play(UNFULFILLED, cluster=None, events=self.move, faults=[{"at": "4s", "kill": "a"}])
        self.assertEqual((run.moves, len(run.result["migrations"])), ([], 1))

    def test_churn_ends_on_time(self):
        run = self.play(events=[{"at": "5s", "churn": {"every": "2s", "until": "10s", "vms": ["tiny"]}}])
        self.assertEqual([guest for guest, _, _ in run.moves], ["tiny"] * 3)

    def test_a_host_joins_and_another_leaves(self):
        run = self.play(topology=star("abcd"), events=[
            {"at": "5s", "name": "joined", "join": "d"},
            {"after": "joined", "delay": "5s", "name": "drained", "evacuate": {"host": "a", "to": ["d"]}},
            {"after": "drained", "name": "left", "leave": "a"},
            {"after": "left", "delay": "5s", "migrate": {"vm": "one", "to": "b"}}])
        self.assertEqual(run.moves[-1], ("one", "d", "b"))

    def test_a_refused_request_fails_the_run(self):
        run = self.play(UNFULFILLED, events=[{"at": "5s", "leave": "a"}])
        self.assertEqual(run.result["metrics"]["requests.refused"], 1)

    def test_agent_keys_apply_per_host(self):
        run = self.play(topology=star("abc", a={"agent": {"limits": {"outgoing": 1}}}),
                        events=[{"at": "1s", "evacuate": "a"}])
        self.assertEqual(concurrency(run), 1)

    def test_mistakes_are_named(self):
        self.assertIn("outgoin", self.play(INVALID, agent={"limits": {"outgoin": 1}}, events=self.move).errors)
        self.assertIn("'drained'", self.play(INVALID, events=[{"after": "drained", "release": "a"}]).errors)

    def test_a_host_is_found_at_its_new_address(self):
        run = self.play(vms={"one": vm("b")}, faults=[{"at": "10s", "readdress": "a"}],
                        events=[{"at": "60s", "migrate": {"vm": "one", "to": "a"}}])
        self.assertEqual(run.moves, [("one", "b", "a")])


if __name__ == "__main__":
    unittest.main()
