"""A model of paths in Python changes what a simulation forecasts."""

from __future__ import annotations

import subprocess
import unittest

import dwcp
from support import SMALL, FolderCase


def forecast(result: dwcp.Result) -> dict:
    return result.data["migrations"][0]["forecast"]["before"]


def simulate(forecaster=None, **options):
    slow = {"topology.links.path.rate": "50Mbit/s", "vms.guest.memory": "16MiB"}
    return dwcp.simulate(SMALL, set=slow, forecaster=forecaster, report=False, **options)


class Forecaster(FolderCase):
    def test_a_gloomy_one_makes_forecasts_longer_and_the_result_says_whose_they_are(self) -> None:
        asked: list[dwcp.PathSeen] = []

        def gloomy(path: dwcp.PathSeen) -> float:
            asked.append(path)
            return path.rate_bps.likely / 10

        ours, theirs = simulate(), simulate(gloomy)
        self.assertGreater(forecast(theirs)["total_time_s"]["likely"], 3 * forecast(ours)["total_time_s"]["likely"])
        self.assertEqual(forecast(theirs)["known"]["rate_by_forecaster"], 1)
        self.assertNotIn("rate_by_forecaster", forecast(ours)["known"])
        self.assertEqual((asked[-1].source, asked[-1].destination), ("a", "b"))
        self.assertLessEqual(asked[-1].seen[-1].time_s, asked[-1].time_s)
        self.assertEqual((ours.folder / "events.jsonl").read_bytes(), (theirs.folder / "events.jsonl").read_bytes())

    def test_an_interval_is_taken_as_it_is_also_by_runs_side_by_side(self) -> None:
        for result in simulate(lambda path: (1e6, 2e6, 4e6), seeds=[1, 2], jobs=2):
            known = forecast(result)["known"]
            self.assertEqual([known[f"rate_p{part}_bps"] for part in (5, 50, 95)], [1e6, 2e6, 4e6])

    def test_none_leaves_it_to_the_mixture(self) -> None:
        self.assertEqual(forecast(simulate(lambda path: None)), forecast(simulate()))

    def test_what_it_raises_is_raised(self) -> None:
        with self.assertRaises(ZeroDivisionError):
            simulate(lambda path: 1 / 0)

    def test_what_is_no_rate_is_named(self) -> None:
        for wrong in ("fast", -1, float("nan"), (3e6, 2e6, 1e6), (1e6, 2e6)):
            with self.subTest(wrong), self.assertRaisesRegex(ValueError, "the forecaster returned .*; expected"):
                simulate(lambda path, wrong=wrong: wrong)
        with self.assertRaisesRegex(TypeError, "forecaster=7"):
            simulate(7)

    def test_the_program_says_when_nobody_listens(self) -> None:
        command = [dwcp.find_program(), "run", SMALL, "--forecaster", self.folder / "nobody", "--out", self.folder]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn("no forecaster listens at", done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
