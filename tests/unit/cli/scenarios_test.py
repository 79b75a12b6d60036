"""dwcp scenario, schema, run, explore, report and compare: what their options ask for is what is printed and written."""

from __future__ import annotations

import json
import os
import re
import unittest
from pathlib import Path

from program_case import FAILED, INVALID, SCENARIO, THRESHOLD, USAGE, ProgramCase, result

ROOT = Path(__file__).resolve().parents[3]
FAILS = "--set 'expect=[migrations.completed == 2]'"


class WithSuites(ProgramCase):
    def setUp(self) -> None:
        super().setUp()
        self.file("a.yaml", SCENARIO)
        for suite in ("north", "south"):
            self.file(f"library/{suite}/a.yaml", SCENARIO.replace("suite/a", f"{suite}/a"))


class Scenario(WithSuites):
    def test_each_file_is_told_of_when_it_is_checked(self) -> None:
        self.file("swept.yaml", SCENARIO + "sweep: {engine.streams: [1, 2, 3]}\n")
        self.file("wrong.yaml", SCENARIO + "nokey: 1\n")
        status, output, said = self.dwcp("scenario check a.yaml wrong.yaml swept.yaml")
        self.assertEqual((status, output), (INVALID, "a.yaml: valid\nswept.yaml: valid (3 combinations)\n"))
        self.assertRegex(said, "^dwcp: bad scenario: wrong.yaml:9:1: nokey: unknown key")
        self.assertEqual(self.json_of("scenario check a.yaml wrong.yaml", INVALID), [
            {"file": "a.yaml", "valid": True, "problems": ""},
            {"file": "wrong.yaml", "valid": False, "problems": said.removeprefix("dwcp: bad scenario: ").removesuffix("\n")}])
        self.assertFalse(self.json_of("scenario check --set engine.streams=0 a.yaml", INVALID)[0]["valid"])

    def test_suites_are_listed_and_a_wrong_file_hides_no_other(self) -> None:
        lines = "".join(f"{name:36} one guest moves\n" for name in ("north/a", "south/a"))
        self.assertEqual(self.output("scenario list --scenarios library"), lines)
        self.file("library/north/0.yaml", SCENARIO + "nokey: 1\n")
        self.assertEqual(self.json_of("scenario list south --scenarios library"),
                         [{"name": "south/a", "file": "library/south/a.yaml", "about": "one guest moves"}])
        status, output, said = self.dwcp("scenario list --scenarios library")
        self.assertEqual((status, output), (INVALID, lines))
        self.assertRegex(said, "^dwcp: bad scenario: library/north/0.yaml:9:1: nokey")

    def test_one_is_shown_as_it_runs_unless_it_cannot(self) -> None:
        self.assertIn("\nduration: 5s\n", self.output("scenario show a.yaml --set duration=5s"))
        self.assertEqual(self.json_of("scenario show a.yaml")["duration"], "60s")
        self.refuses("scenario show none.yaml", USAGE, "not found")
        status, output, said = self.dwcp("scenario show a.yaml --set engine.streams=0 --set nokey=1")
        self.assertEqual((status, output), (INVALID, ""))
        self.assertRegex(said, r"(?s)engine.streams.*\n.*nokey|nokey.*\n.*engine.streams", "each problem has its line")

    def test_a_new_one_goes_where_its_name_says_and_is_valid(self) -> None:
        self.shows("scenario new east/b --scenarios library")
        self.assertEqual(self.json_of("scenario list east --scenarios library")[0]["name"], "east/b")
        self.shows("scenario new east/b --out b.yaml")
        (self.folder / "link.yaml").symlink_to("none/b.yaml")
        self.refuses("scenario new east/b --out link.yaml", FAILED, "storage failed")
        status, _, said = self.dwcp("scenario new east/b --out a.yaml/b.yaml")
        self.assertEqual(status, FAILED)
        self.assertRegex(said, r"^dwcp: .*Not a directory.*a\.yaml.*\n$")


class Schema(ProgramCase):
    KEPT = ("scenarios/schema.json", "docs/reference/scenario.md", "docs/reference/agent.md")

    def test_each_is_printed_as_a_checkout_has_it(self) -> None:
        for words, kept in zip(("", "--markdown", "--agent --markdown"), self.KEPT):
            self.assertTrue(self.output(f"schema {words}") == (ROOT / kept).read_text(), kept)
        self.assertIn("listen", json.loads(self.output("schema --agent"))["properties"])

    def test_what_is_written_is_told_and_so_is_what_is_not(self) -> None:
        for kept in self.KEPT[:2]:
            self.file(kept, "of before")
        self.refuses("schema --write", USAGE, "not found")
        self.assertEqual(self.text_of(self.KEPT[0]), "of before")
        (self.folder / self.KEPT[2]).mkdir()
        self.shows("schema --write", FAILED, "storage failed")


class Run(WithSuites):
    def test_a_suite_runs_so_often_from_the_seed_that_is_said(self) -> None:
        self.output("run --suite south --scenarios library --seed 5 --repeat 2 --jobs 2 --no-report --quiet --out out")
        runs = [json.loads(file.read_text()) for file in self.folder.glob("out/*/a/2*/result.json")]
        self.assertCountEqual([(run["scenario"], run["seed"]) for run in runs], [("south/a", 5), ("south/a", 6)])
        self.assertEqual(list(self.folder.glob("out/**/report.html")), [])

    def test_one_run_leaves_what_is_asked_for(self) -> None:
        self.assertEqual(self.json_of("run a.yaml --seeds 7..7 --trace trace.json --pcap captures")["seed"], 7)
        self.assertIn("report.html", self.names_in("results/suite/a/latest"))
        self.assertIn("traceEvents", self.text_of("trace.json"))
        self.assertTrue(self.names_in("captures"))


class Explore(WithSuites):
    def test_only_the_seeds_that_are_said_are_tried(self) -> None:
        found = self.json_of("explore a.yaml --seeds 4..5 --jobs 3 --out out")
        self.assertEqual((found["seeds"], found["jobs"]), ({"tried": 2, "first": 4, "last": 5, "passed": 2, "failed": 0}, 3))
        self.assertTrue(self.names_in("out"))

    def test_a_suite_is_explored_on_all_processors(self) -> None:
        found = self.json_of("explore --suite south --scenarios library --seeds 1..1")
        self.assertEqual([one["scenario"] for one in found["scenarios"]], ["south/a"])
        self.assertIn(found["jobs"], (os.cpu_count(), len(os.sched_getaffinity(0))))

    def test_what_fails_decides_the_status(self) -> None:
        self.assertEqual(self.json_of(f"explore a.yaml --seeds 1..1 --jobs 1 {FAILS}", THRESHOLD)["seeds"]["failed"], 1)

    def test_what_cannot_be_explored_is_refused(self) -> None:
        self.refuses("explore", USAGE, "bad value")
        for option in ("--time", "--run-time"):
            status, _, said = self.dwcp(f"explore a.yaml --seeds 1..1 {option} soon")
            self.assertEqual(status, USAGE)
            self.assertRegex(said, f" {option}.*soon")


class Report(ProgramCase):
    def setUp(self) -> None:
        super().setUp()
        for seed in (1, 2):
            self.file(f"runs/suite/a/20260101-000000-{seed}/result.json", result(seed=seed, wire=seed))
        self.file("runs/suite/a/latest", "20260101-000000-2")  # as an archive without links has it

    def kind_of(self, file: str) -> str:
        return self.text_of(file).split('"kind":"')[1].split('"')[0]

    def test_is_of_what_the_folders_hold_and_lies_beside_it(self) -> None:
        first, last = "runs/suite/a/20260101-000000-1", "runs/suite/a/20260101-000000-2"
        for words, file, kind in (
            ("runs/suite/a/latest", f"{last}/report.html", "run"),
            ("runs", "runs/report.html", "runs"),
            (f"{first} runs/suite/a/latest", f"{last}/comparison.html", "comparison"),
            (f"{first} --out page.html", "page.html", "run"),
        ):
            self.assertEqual(self.output(f"report {words}"), f"{file}\n")
            self.assertEqual(self.kind_of(file), kind)
        self.refuses("report runs page.html", USAGE, "not found")

    def test_is_opened_only_when_that_is_asked_for(self) -> None:
        path = {"PATH": str(self.folder / "bin")}
        self.script("bin/xdg-open", 'echo "$@" >>opened')
        self.output("report runs", **path)
        self.output("report runs --open", **path)
        self.assertEqual(self.text_of("opened"), f"{self.folder}/runs/report.html\n")
        for does in ("exit 3", "kill -9 $$"):
            self.script("bin/xdg-open", does)
            self.shows("report runs --open", USAGE, "not found", **path)


class Compare(ProgramCase):
    def setUp(self) -> None:
        super().setUp()
        for seed in range(1, 9):
            self.file(f"a/{seed}/result.json", result(seed=seed, wire=1_000_000 + seed))
            self.file(f"b/{seed}/result.json", result(seed=seed, wire=2_000_000 + 2 * seed))

    def test_only_what_differs_is_shown_unless_all_is_asked_for(self) -> None:
        shown = self.output("compare a b --html page.html")
        self.assertIn("migration.bytes_wire", shown)
        self.assertNotIn("run.virtual_time_s", shown)
        self.assertTrue(shown.endswith("\n  page.html\n"), shown)
        self.assertIn('"kind":"comparison"', self.text_of("page.html"))
        self.assertIn("run.virtual_time_s", self.output("compare a b --all"))
        self.assertIn("groups", self.json_of("compare a b --html page.html"))

    def test_it_fails_on_what_it_is_told_to(self) -> None:
        self.output("compare a b --fail-on better,worse", THRESHOLD)
        for words in ("--fail-on better,changed", "--fail-on worse --level 0.0001", "--fail-on worse --metric 'run.*'"):
            self.output(f"compare a b {words}")


class CommandLine(ProgramCase):
    def test_a_command_of_several_parts_needs_one_of_them(self) -> None:
        for command in ("audit", "cluster", "pki", "scenario"):
            self.assertEqual(self.dwcp(command), (USAGE, "", "dwcp: A subcommand is required\nSee: dwcp --help\n"), command)

    def test_one_command_is_taken_at_a_time(self) -> None:
        status, output, said = self.dwcp("schema explore")
        self.assertEqual((status, output), (USAGE, ""))
        self.assertIn("not expected: explore", said)

    def test_help_tells_the_bounds_and_the_defaults(self) -> None:
        for command, words, options in (
            ("send", "send [OPTIONS] FILE... ADDR:PORT\n", {"streams": "1 - 64] 4", "congestion": "auto", "codec": "auto", "patience": "5min",
                                                           "connect-timeout": "15s", "pki": "/etc/dwcp/pki"}),
            ("receive", "--no-replace", {"resume-timeout": "1min", "congestion": "auto"}),
            ("try", "Examples:", {"hosts": "2 - 100] 4", "guests": "0 - 50] 3"}),
            ("explore", "--quiet", {"time": "10min", "run-time": "2min"}),
            ("gate", "--partial", {"repeats": "5 - 1000] 10", "jobs": "1 - 1024] 1", "out": "results/gate", "scenarios": "scenarios"}),
            ("cluster join", "--token", {"folder": "/etc/dwcp", "state": "/var/lib/dwcp"}),
        ):
            said = self.output(f"{command} --help")
            self.assertIn(words, said)
            for option, ends in options.items():  # versions of CLI11 write =4 or [4]
                self.assertRegex(said, rf"--{option} [^\n]*" + re.escape(ends).replace(r"\]\ ", r'\]\W{1,3}') + r'["\]]*\s', command)


if __name__ == "__main__":
    unittest.main()
