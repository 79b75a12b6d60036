"""Counting runs, and going on after one that fails."""
import contextlib
import io
import pathlib
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[5] / "bench/peers/common"))
from tally import NotCompleted, Tally, completed  # noqa: E402


class Script:
    """Subjects are numbered from 1. A run's result is its number and its subject's."""

    def __init__(self, runs=(), setups=(), verifications=()):
        self.failing_runs, self.failing_setups, self.failing_verifications = runs, setups, verifications
        self.runs, self.subjects, self.closed = 0, 0, []

    @contextlib.contextmanager
    def setup(self):
        self.subjects += 1
        if self.subjects in self.failing_setups:
            raise RuntimeError("no boot")
        try:
            yield self.subjects
        finally:
            self.closed.append(self.subjects)

    def measure(self, subject):
        self.runs += 1
        if self.runs in self.failing_runs:
            raise NotCompleted(f"run {self.runs}")
        return self.runs, subject

    def verify(self, subject):
        if subject in self.failing_verifications:
            raise RuntimeError("damaged")


class Counting(unittest.TestCase):
    def setUp(self):
        self.printed = self.enterContext(contextlib.redirect_stderr(io.StringIO()))
        self.tally = Tally()

    def repeat(self, times, script):
        results = self.tally.repeat(times, script.setup, script.measure, script.verify)
        self.assertEqual((self.tally.completed, self.tally.fields()["total_runs"]), (len(results), times))
        return results

    def test_runs_share_a_subject_until_one_fails(self):
        script = Script(runs={2, 5})
        self.assertEqual(self.repeat(5, script), [(1, 1), (3, 2), (4, 2)])
        self.assertEqual((self.tally.failures, script.closed), (["run 2", "run 5"], [1, 2]))
        self.assertFalse(self.tally.has_errors)

    def test_a_setup_that_fails_costs_one_run(self):
        self.assertEqual(self.repeat(3, Script(setups={1, 2})), [(1, 3)])
        self.assertTrue(self.tally.has_errors)

    def test_damage_fails_every_run_of_its_subject(self):
        self.assertEqual(self.repeat(4, Script(runs={3}, verifications={1})), [(4, 2)])
        self.assertTrue(all("damaged" in reason for reason in self.tally.failures))
        self.assertIn("run 3", self.tally.failures[2])
        self.assertTrue(self.tally.has_errors)

    def test_parts_count_in_the_whole_and_reasons_are_not_cut(self):
        reason = "begins" + " and goes on\n" * 1000 + "ends"
        part = self.tally.part("far")
        for report in {"outcome": "failed", "reason": reason}, {"outcome": "completed"}:
            with part.run():
                completed(report)
        self.assertEqual(part.fields(), {"completed_runs": 1, "total_runs": 2, "failures": [f"failed: {reason}"]})
        self.assertEqual(self.tally.failures, [f"far: failed: {reason}"])
        self.assertIn("1 of 2", str(self.tally))
        self.assertEqual(self.printed.getvalue().count(reason), 1)

    def test_a_program_s_output_and_a_defect_s_place_are_part_of_the_reason(self):
        with self.tally.run():
            subprocess.run(["sh", "-c", "echo $((6 * 7)) >&2; exit 3"], capture_output=True, check=True)
        with self.tally.run():
            raise KeyError("downtime_s")
        self.assertIn("42", self.tally.failures[0])
        self.assertIn("tally_test.py", self.tally.failures[1])

    def test_an_interrupt_ends_the_bench(self):
        with self.assertRaises(KeyboardInterrupt), self.tally.run():
            raise KeyboardInterrupt


if __name__ == "__main__":
    unittest.main()
