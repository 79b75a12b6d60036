"""dwcp evacuate and rebalance: paths that are tried, plans that are kept and simulated, and what programs read."""

from __future__ import annotations

import json
import signal
import time
import unittest
from pathlib import Path

from commands import ABORTED, PASSED, REFUSED, USAGE, CommandTest, http_refusal, line_of

PLANS, RUN, LOOK = "POST /v1/plans", "POST /v1/plans/5/run", "GET /v1/plans/5"
MIB = 1 << 20


def plan(*ways: str) -> dict:
    moves = [{"uuid": str(i), "guest": f"g{i}", "from": way[0], "to": way[1], "state": "planned"} for i, way in enumerate(ways)]
    return {"id": "5", "kind": "evacuate", "host": "a", "state": "planned", "moves": moves}


def forecast(guest: int, to: str, method: str = "GET") -> str:
    return f"{method} /v1/guests/{guest}/forecast?to={to}"


def cluster(memory: int) -> dict:
    hosts = [{"name": name, "memory_free_bytes": 4 * memory} for name in "ab"]
    guests = [{"uuid": str(i), "name": f"g{i}", "host": "a", "state": "running", "memory_bytes": memory} for i in range(2)]
    return {PLANS: plan("ab", "ab"), "GET /v1/state": {"hosts": hosts, "guests": guests, "paths": []}}


class Plans(CommandTest):
    def test_each_unknown_path_is_tried_once_and_then_it_is_planned_anew(self) -> None:
        answers = {PLANS: [plan("ab", "ab", "ac", "db"), plan("ac")], forecast(2, "c"): {"ends": "yes"}, forecast(3, "b"): {"ends": None}}
        self.assertEqual(self.command("evacuate a --dry-run --try-path --json", answers),
                         (PASSED, line_of(plan("ac")), "dwcp: probing the path from a to b\ndwcp: probing the path from d to b\n"))
        wanted = (PLANS, {"evacuate": "a"})
        self.assertEqual(self.asked, [wanted, forecast(0, "b"), forecast(0, "b", "POST"), forecast(2, "c"), forecast(3, "b"),
                                      forecast(3, "b", "POST"), wanted])

    def test_a_dry_run_without_moves_says_only_that(self) -> None:
        self.shows("evacuate a --dry-run", {PLANS: plan()})

    def test_who_detaches_gets_the_plan_as_it_has_begun(self) -> None:
        answers = {PLANS: plan("ab"), RUN: plan("ab") | {"state": "running"}}
        self.assertEqual(self.command("rebalance --detach --json", answers), (PASSED, line_of(answers[RUN]), ""))
        self.assertEqual(self.command("rebalance --detach", answers), (PASSED, "  g0  → b  0 B; destination: \n", ""))

    def test_ctrl_c_while_the_agent_is_asked_leaves_the_plan_running(self) -> None:
        status, shown, beside = self.command("rebalance --json", {PLANS: plan("ab"), RUN: plan("ab") | {"state": "running"}, LOOK: self.ctrl_c})
        self.assertEqual((status, shown, beside[:24]), (ABORTED, "", "dwcp: the plan continues"))

    def test_a_plan_is_kept_without_a_forecast_but_not_after_ctrl_c(self) -> None:
        words, kept = "evacuate a --dry-run --keep plan.yaml --json", self.folder / "plan.yaml"
        self.shows(words, cluster(MIB) | {forecast(0, "b"): self.ctrl_c}, ABORTED, "cancelled")
        self.assertFalse(kept.exists())
        answers = cluster(MIB) | {forecast(0, "b"): http_refusal(REFUSED, "no"), forecast(1, "b"): {"writes_bps": 8}}
        self.assertEqual(self.command(words, answers), (PASSED, line_of(answers[PLANS]), ""))
        self.assertEqual(["rate: 8bit/s" in line for line in kept.read_text().splitlines() if "vcpus" in line], [False, True])

    def test_a_plan_is_simulated_at_once(self) -> None:
        status, shown, beside = self.command("evacuate a --dry-run --keep plan.yaml --simulate", cluster(MIB))
        self.assertEqual(status, PASSED, beside)
        self.assertRegex(shown, r"^  g0  → b.*\n  g1  → b(.|\n)*live/evacuate")
        self.assertNotIn("runs it in the simulator", shown)
        self.assertNotIn('"live/evacuate"', shown)
        status, shown, beside = self.command("evacuate a --dry-run --keep other.yaml --simulate --json", cluster(MIB))
        self.assertEqual(status, PASSED, beside)
        self.assertIn('"live/evacuate"', json.dumps(json.loads(shown)))

    def test_ctrl_c_ends_the_simulation(self) -> None:
        self.start("evacuate a --dry-run --keep plan.yaml --simulate", cluster(1 << 40))  # long enough on any machine
        while self.process.poll() is None and b"\0run\0" not in Path(f"/proc/{self.process.pid}/cmdline").read_bytes():
            time.sleep(0.002)
        self.ctrl_c()
        status, _, beside = self.end()
        self.assertIn(status, (ABORTED, -signal.SIGINT), beside)

    def test_options_of_a_dry_run_need_one(self) -> None:
        for words in ("--keep plan.yaml", "--dry-run --simulate", "--try-path", "--within 1h --by 22:30"):
            self.assertEqual((self.command(f"evacuate a {words}", {})[0], self.asked), (USAGE, []), words)


if __name__ == "__main__":
    unittest.main()
