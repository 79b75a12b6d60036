"""The migration bench with runs that fail. Its labs and measurements are scripted."""
import contextlib
import importlib.machinery
import importlib.util
import io
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

FILE = pathlib.Path(__file__).resolve().parents[5] / "bench/peers/migration/run"
LOADER = importlib.machinery.SourceFileLoader("migration_bench", str(FILE))
bench = importlib.util.module_from_spec(importlib.util.spec_from_loader(LOADER.name, LOADER))
LOADER.exec_module(bench)

REASON = "does not converge" + ", and why" * 200
FAILED = {"outcome": "failed", "why": REASON}
SIDE = {"cpu_s": 1, "guest_cpu_s": 0}
COSTS = {"load": 0, "link_bytes": 10**6, "source": SIDE, "destination": SIDE}
STOPPED = {"outcome": "stopped", "not_before_s": 200, **COSTS}


def took(seconds, whole=True):
    return {"outcome": "completed", "total_s": seconds, "downtime_s": seconds / 100, "whole": whole,
            "health": "bad words", "told": {}, **COSTS}


class Failures(unittest.TestCase):
    def run_bench(self, runs, links="far", boots=None):
        """Returns the result; `self.printed` is the output, and `self.labs` the number of labs."""
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "result.json")
        arguments = ["run", "--only", links, "--peers", "zstd", "--times", str(len(runs)), "--out", str(file)]
        with (mock.patch.object(sys, "argv", arguments), mock.patch.dict(os.environ, DWCP_PROGRAM="true"),
              mock.patch.multiple(bench, Lab=mock.DEFAULT, give_qemu_certificates=mock.DEFAULT,
                                  versions=lambda lab: {}) as mocks,
              mock.patch.object(type(bench.LINKS[0]), "between_hosts"),
              mock.patch.object(type(bench.LINKS[0]), "payload_rate", return_value=1e7),
              mock.patch.object(bench.content, "measure", return_value=(3, 2, 1)),
              mock.patch.object(bench.cases, "new_guest", side_effect=boots),
              mock.patch.object(bench.cases, "measured", side_effect=runs),
              contextlib.redirect_stdout(io.StringIO()) as printed):
            self.assertEqual(bench.main(), 0)
        self.printed, self.labs = printed.getvalue(), mocks["Lab"].call_count
        return json.loads(file.read_text())

    def test_without_a_failure_none_is_printed(self):
        result = self.run_bench([took(3), took(1), took(2)])
        self.assertEqual((result["completed_runs"], result["total_runs"], result["failures"], self.labs), (3, 3, [], 1))
        self.assertIn("medians of 3", self.printed)
        self.assertNotIn("FAILED", self.printed)

    def test_it_goes_on_in_a_fresh_lab_and_takes_medians_of_completed_runs(self):
        result = self.run_bench([FAILED, took(9), STOPPED, took(1), OSError("no memory"), took(2)])
        case = result["links"][0]["cases"]["zstd"]
        self.assertEqual((case["outcome"], case["total_s"], case["downtime_s"]), ("completed", 2, 0.02))
        for counted in case, result:
            self.assertEqual((counted["completed_runs"], counted["total_runs"]), (3, 6))
            for reason, part in zip(counted["failures"], (REASON, "200 s", "no memory"), strict=True):
                self.assertIn(part, reason)
        self.assertEqual(self.labs, 4)
        for text in self.printed, "\n".join(bench.report.whole_table(result)):
            self.assertIn("3 of 6 runs completed", text)
            self.assertIn(f"FAILED: {REASON}", text)

    def test_medians_do_not_hide_a_damaged_guest(self):
        case = self.run_bench([took(1), took(1, whole=False), took(1)])["links"][0]["cases"]["zstd"]
        self.assertEqual((case["whole"], case["completed_runs"], case["total_runs"]), (False, 2, 3))

    def test_a_case_without_a_completed_run_has_no_figure(self):
        result = self.run_bench([FAILED, FAILED])
        self.assertEqual(result["rows"][0]["peers"], {"zstd": None})
        self.assertIn("0 of 2 runs completed", self.printed)

    def test_the_runs_of_a_link_whose_lab_fails_count(self):
        result = self.run_bench([took(1), took(1)], "far,1g", [RuntimeError("no boot"), mock.Mock()])
        self.assertEqual((result["completed_runs"], result["total_runs"]), (2, 4))

    def test_the_reason_in_a_long_report_comes_first(self):
        report = json.dumps({"outcome": "failed", "reason": "does not converge", "rounds": list(range(500))})
        process = subprocess.Popen(["sh", "-c", 'echo "$0"; exit 1', report], stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE, text=True)
        with self.assertRaises(RuntimeError) as raised:
            sys.modules["movers"].finish(process, 60, "dwcp migrate")
        self.assertEqual(str(raised.exception).splitlines(), ["dwcp migrate: status 1: does not converge", report])


if __name__ == "__main__":
    unittest.main()
