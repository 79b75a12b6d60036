"""dwcp gate, of results and other builds that are made up here: what it records, what it prints where, and what it refuses."""

from __future__ import annotations

import json
import unittest
from datetime import datetime, timezone
from xml.etree import ElementTree

from program_case import ABORTED, FAILED, INVALID, PASSED, SCENARIO, THRESHOLD, USAGE, ProgramCase, result
from transcript import expect_transcript

UPDATE = "--update --why because"


class Gate(ProgramCase):
    def recorded(self) -> None:
        self.file("good/result.json", result())
        self.file("bad/result.json", result(wire=2_000_000))
        self.output(f"gate good --baseline base.json {UPDATE}")

    def test_a_regression_says_that_the_scenario_has_changed(self) -> None:
        self.recorded()
        self.file("edited/result.json", result(wire=2_000_000, scenario_hash="2"))
        said = {name: self.dwcp(f"gate {name} --baseline base.json")[1] for name in ("bad", "edited")}
        self.assertEqual(["changed" in text for text in said.values()], [False, True])

    def test_a_folder_has_a_baseline_of_each_suite(self) -> None:
        for i, name in enumerate(("north/a", "north/b", "south/a")):
            self.file(f"runs/{i}/result.json", result(name))
        self.file("runs/bench.json", '{"bench": "codecs", "rows": []}')
        (self.folder / "there.json").mkdir()
        days = {datetime.now(timezone.utc).date().isoformat()}
        for folder in ("new", "there.json"):
            self.shows(f"gate runs --baseline {folder} {UPDATE}")
            self.assertEqual(self.names_in(folder), ["north.json", "south.json"])
        days.add(datetime.now(timezone.utc).date().isoformat())
        (entry,) = json.loads(self.text_of("new/south.json"))["history"]
        self.assertEqual(entry["why"], "because")
        self.assertIn(entry["date"], days)

    def test_an_update_tells_what_became_of_the_rest(self) -> None:
        self.recorded()
        self.file("other/result.json", result(seed=2))
        for words in ("other", "good --drop-missing", "good --spread other --spread bad"):
            self.shows(f"gate {words} --baseline base.json {UPDATE}")
        self.output("gate bad --baseline base.json")

    def test_nothing_is_recorded_unless_all_is_fit(self) -> None:
        self.file("runs/1/result.json", result("north/a", commit="abc-dirty"))
        self.file("runs/2/result.json", result("south/a", world="live"))
        self.assertEqual(self.dwcp(f"gate runs --baseline base {UPDATE}")[0], USAGE)
        self.assertEqual(self.names_in("."), ["runs"])
        self.shows(f"gate runs/1 --baseline base {UPDATE}")

    def test_quiet_is_one_line_only_where_all_is_well(self) -> None:
        self.recorded()
        self.file("other/result.json", result(seed=2))
        self.assertRegex(self.output("gate good --baseline base.json --quiet"), r"^\d+ metrics within their limits, 1 run\n$")
        self.assertIn("✗ migration.bytes_wire", self.output("gate bad --baseline base.json --quiet", THRESHOLD))
        self.assertIn("has no result", self.output("gate other --baseline base.json --quiet", FAILED))
        plain = self.output("gate good --baseline base.json")
        self.assertRegex(plain, r"✓ \d+ metrics within their limits")
        self.assertNotIn("migration.bytes_wire", plain)
        self.assertIn("migration.bytes_wire", self.output("gate good --baseline base.json --all"))

    def test_annotations_are_for_github_and_never_among_json(self) -> None:
        self.recorded()
        gate, annotation = "gate bad --baseline base.json", "::error file=a.yaml"
        self.assertNotIn(annotation, self.output(gate, THRESHOLD, GITHUB_ACTIONS="false"))
        self.assertIn(annotation, self.output(gate, THRESHOLD, GITHUB_ACTIONS="true"))
        status, output, beside = self.dwcp(f"{gate} --annotations --json --junit gate.xml")
        self.assertEqual((status, json.loads(output)["verdict"]), (THRESHOLD, "regressed"))
        self.assertIn(annotation, beside)
        self.assertIn("<failure", self.text_of("gate.xml"))
        status, _, said = self.dwcp(f"{gate} --junit base.json/gate.xml")
        expect_transcript(self, "gate --junit base.json/gate.xml", (status, "", said), FAILED, "storage failed")

    def test_junit_gets_its_directory_and_reports_what_stopped_the_gate(self) -> None:
        def failures(words, status):
            self.assertEqual(self.dwcp(f"gate {words} --junit new/reports/gate.xml")[0], status)
            cases = ElementTree.fromstring(self.text_of("new/reports/gate.xml")).findall(".//testcase[failure]")
            return {case.get("classname"): case.findtext("failure") for case in cases}

        self.recorded()
        self.file("valid.yaml", SCENARIO)
        self.file("a.yaml", SCENARIO.replace("1MiB", "<much>"))
        self.file("b.yaml", SCENARIO.replace("to: b", "to: nowhere"))
        self.assertEqual(failures("good --baseline base.json", PASSED), {})
        invalid = failures("a.yaml valid.yaml b.yaml --baseline base.json", INVALID)
        self.assertEqual(list(invalid), ["a.yaml", "b.yaml"])
        self.assertIn("<much>", invalid["a.yaml"])
        self.assertIn("nowhere", invalid["b.yaml"])
        self.assertIn("missing.json", failures("good --baseline missing.json", USAGE)["gate"])

    def test_what_is_missing_of_its_command_line_is_named(self) -> None:
        for words in ("runs", "--baseline base.json", "runs --baseline base.json --update", f"runs --against ./other {UPDATE}",
                      "runs --against ./other"):
            self.refuses(f"gate {words}", USAGE, "bad value")

    def test_it_runs_suites_and_files_and_misses_nothing_else(self) -> None:
        self.file("library/suite/a.yaml", SCENARIO)
        self.file("b.yml", SCENARIO.replace("suite/a", "suite/b"))
        self.file("elsewhere/result.json", result("suite/c"))
        status, output, said = self.dwcp(f"gate b.yml elsewhere --suite suite --scenarios library --baseline base.json --out a/b --quiet {UPDATE}")
        if "has no simulator" in said:
            self.skipTest("a build without a simulator")
        self.assertEqual((status, output), (PASSED, "base.json: 3 recorded, 3 new\n"), said)
        self.assertEqual(len(list(self.folder.glob("a/b/*/suite/*/latest"))), 2)
        self.assertRegex(self.output("gate --suite suite --scenarios library --baseline base.json --out a/b --quiet"), "limits, 1 run\n$")

    def test_the_self_test_tells_each_case(self) -> None:
        *cases, last = self.output("gate --self-test").splitlines()
        self.assertEqual(last, "gate self-test passed")
        self.assertGreater(len(cases), 10)
        for case in cases:
            self.assertRegex(case, r"^  ✓ \w.*  \(.+\)$")


class Against(ProgramCase):
    """The other build is a script, which is called as `run SCENARIO --quiet --out FOLDER`."""

    GATE = "gate a.yaml --against ./other --out out"
    LEAVES = 'mkdir "$5" && cp left.json "$5/result.json"'

    def test_what_the_other_build_refuses_is_told(self) -> None:
        self.refuses(self.GATE, USAGE, "not found")
        for does, status, error in (
            ("exit 104", INVALID, "bad scenario"),
            ("exit 2", USAGE, "bad value"),
            ("echo nobody hears this; exit 3", FAILED, "internal error"),
            ("kill -9 $$", FAILED, "internal error"),
            ("exit 105", ABORTED, "cancelled"),
        ):
            self.script("other", does)
            self.refuses(self.GATE, status, error)
        self.assertEqual(len(self.names_in("out")), 6, "each has a folder of its own, also within one second")
        for name in self.names_in("out"):
            self.assertRegex(name, r"^20\d{6}-\d{6}(-[2-6])?$")

    def test_an_interruption_is_told_from_a_run_that_gave_up(self) -> None:
        self.script("other", f"{self.LEAVES}; exit 105")
        self.file("left.json", result())
        self.refuses(self.GATE, ABORTED, "cancelled")
        self.file("left.json", result(verdict="aborted", reason="time is up"))
        status, _, said = self.dwcp(self.GATE)
        self.assertEqual(status, USAGE)
        self.assertRegex(said, "^dwcp: bad value: suite/a did not pass: .*time is up")
        self.refuses("gate a.yaml --against ./other --out other/out", FAILED, "storage failed")

    def test_the_two_take_turns_in_beginning_and_the_slower_is_found(self) -> None:
        self.file("a.yaml", SCENARIO)
        self.file("left.json", result(wall_time_s=1e-6))
        self.script("other", f'echo "$@" >>calls; {self.LEAVES}')
        wall = {one["metric"]: one for one in self.json_of(f"{self.GATE} --repeats 6", THRESHOLD)["wall_clock"]}
        self.assertEqual({metric: (one["scenario"], one["count_before"], one["count_now"]) for metric, one in wall.items()},
                         {"run.cpu_time_s": ("suite/a", 6, 6), "run.wall_time_s": ("suite/a", 6, 6)})
        self.assertEqual((wall["run.wall_time_s"]["median_before"], wall["run.wall_time_s"]["outcome"]), (1e-6, "regression"))
        (folder,) = self.names_in("out")
        self.assertIn("2-now", self.names_in(f"out/{folder}"))
        self.assertEqual(self.text_of("calls").splitlines(), [f"run a.yaml --quiet --out out/{folder}/{turn}-before" for turn in (1, 4, 5, 8, 9, 12)])


if __name__ == "__main__":
    unittest.main()
