"""Lint the changed files, and run the tests and scenario suites that they affect. The build is up to date."""

from __future__ import annotations

import argparse
import re
import subprocess
import sys
import textwrap
from collections.abc import Iterable
from pathlib import Path

from changes import Refusal, changed_since, default_base
from graph import Graph, Test
from selection import Selection, scenario_suites, select

ROOT = Path(__file__).resolve().parents[2]
PATTERN_BYTES_MAX = 20_000  # CMake's regular expressions have a size limit


def show(title: str, items: Iterable[str]) -> None:
    if text := ", ".join(items):
        print(textwrap.fill(f"{title}: {text}", 120, subsequent_indent="       ", break_on_hyphens=False))


def group_names(tests: Iterable[Test]) -> list[str]:
    return sorted({test.suite or test.name for test in tests})


def explain(graph: Graph, files: list[str], selection: Selection, tests: list[Test]) -> None:
    chosen = {test.name for test in tests}
    others = [test for test in graph.tests if test.name not in chosen and "slow" not in test.labels]
    slow = [test for test in selection.tests if test.name not in chosen]
    print(f"check: {len(files)} changed files affect {len(tests)} of {len(tests) + len(others)} tests "
          f"and {len(selection.suites)} scenario suites")
    changed = [name.removeprefix("dwcp_") for name, distance in selection.targets.items() if not distance]
    show("check: changed", sorted(changed))
    show("check: no test names", selection.unread)
    show("check: left out as unaffected", group_names(others))
    show("check: left out as unaffected, scenario suites", sorted(set(scenario_suites(ROOT)) - set(selection.suites)))
    show("check: left out as slow (./dwcp test --slow)", group_names(slow))
    print("check: left to .ci/run: sanitizers, chaos seeds, SDK builds and the lab", flush=True)


def ctest_pattern(tests: list[Test]) -> str:
    parts = {re.escape(test.suite) + r"\." if test.suite else re.escape(test.name) + "$" for test in tests}
    pattern = f"^({'|'.join(sorted(parts))})"
    assert len(pattern) < PATTERN_BYTES_MAX, len(pattern)
    return pattern


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dwcp check", description=__doc__)
    parser.add_argument("--since", metavar="COMMIT", help="check all changes after this commit (default: uncommitted "
                        "edits, or else unpushed commits, or else the last commit)")
    parser.add_argument("--list", action="store_true", help="print what would run, and run nothing")
    options = parser.parse_args()
    files = changed_since(ROOT, options.since or default_base(ROOT))
    graph = Graph(ROOT, ROOT / "build/release")
    selection = select(graph, files)
    tests = [test for test in selection.tests if "slow" not in test.labels]
    explain(graph, files, selection, tests)
    if options.list:
        show("check: would run", group_names(tests) + selection.suites)
        return 0
    steps = [["lint", "--among", *files]] if files else []
    steps += [["test", "--stop-on-failure", "-R", ctest_pattern(tests)]] if tests else []
    steps += [["test", "--suites", *selection.suites]] if selection.suites else []
    for step in steps:
        if subprocess.run([ROOT / "dwcp", *step], cwd=ROOT).returncode:
            print("check: failed", file=sys.stderr)
            return 1
    print("check: passed")
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except Refusal as refusal:
        sys.exit(f"check: {refusal}")
