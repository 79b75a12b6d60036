"""Runs one share of the tests of a finished build.

A test's name alone decides its share, so each test is in exactly one, and stays there when others are added.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
import zlib
from pathlib import Path
from xml.etree import ElementTree


def chosen_tests(build: Path, share: int, shares: int, without: set[str]) -> dict[int, str]:
    """Return the names by ctest's numbers."""
    listing = subprocess.check_output(["ctest", "--test-dir", build, "--show-only=json-v1"], text=True)
    chosen = {}
    for number, test in enumerate(json.loads(listing)["tests"], 1):
        properties = {one["name"]: one["value"] for one in test.get("properties", [])}
        if zlib.crc32(test["name"].encode()) % shares == share - 1 and without.isdisjoint(properties.get("LABELS", [])):
            chosen[number] = test["name"]
    return chosen


def run(build: Path, tests: dict[int, str], results: Path) -> int:
    jobs = len(os.sched_getaffinity(0)) + 1  # as ./dwcp test
    # By number, because a pattern with hundreds of names is too long for ctest. Its filters would renumber the tests.
    status = subprocess.call(["ctest", "--test-dir", build, "-j", str(jobs), "--output-on-failure", "--no-tests=error",
                              "--no-label-summary", "--output-junit", results,
                              "-I", ",".join(map(str, [0, 0, 0, *tests]))])
    cases = [(case.attrib["name"], case.attrib["status"]) for case in ElementTree.parse(results).iter("testcase")]
    if sorted(name for name, _ in cases) != sorted(tests.values()):
        print(f"shard: ctest ran other tests than the {len(tests)} that were chosen; see {results}")
        return 1
    for name, state in cases:
        if state not in ("run", "fail"):
            print(f"shard: skipped {name}")
    print(f"shard: {sum(state == 'run' for _, state in cases)} passed of {len(cases)}")
    return status


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("share", type=int, help="from 1")
    parser.add_argument("shares", type=int)
    parser.add_argument("results", type=Path, help="the JUnit file to write")
    parser.add_argument("--without", nargs="*", default=[], metavar="LABEL")
    options = parser.parse_args()
    tests = chosen_tests(options.build, options.share, options.shares, set(options.without))
    if not tests:
        print("shard: 0 passed of 0")
        return 0
    return run(options.build, tests, options.results.resolve())


if __name__ == "__main__":
    sys.exit(main())
