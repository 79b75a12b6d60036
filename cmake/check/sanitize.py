"""Run tests under sanitizers, for the changed code and a rotating share of the rest."""

from __future__ import annotations

import argparse
import hashlib
import os
import re
import signal
import subprocess
import sys
import time
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from typing import TypeVar

from changes import Refusal, changed_since, git
from check import ROOT, group_names, show
from graph import Graph, Test, distances, target_of
from instrument import ADDRESS, THREAD, Instrumented

Item = TypeVar("Item")
PASSED = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "dwcp/sanitized-files"
COMMITS_MAX = 30
PASSED_MAX = 5000
ROTATION_DAYS = 28
SLOWDOWN = 4  # of a test with instrumented objects, as an estimate
THREADED = re.compile(r"std::(j?thread|mutex|atomic|condition_variable)|\blane\(|compute\(\)|platform::on\(|asio::post")
THREAD_SOURCE = "dwcp_native"  # without it, all executors are one queue


def oldest_recent_commit() -> str:
    return git(ROOT, "rev-list", f"--max-count={COMMITS_MAX + 1}", "HEAD").split()[-1]


def digest_of(file: str) -> str:
    return hashlib.sha256((ROOT / file).read_bytes() if (ROOT / file).is_file() else b"").hexdigest()


def passed_digests() -> list[str]:
    """Return the contents that have been instrumented and have passed on this machine, oldest first."""
    return PASSED.read_text().split() if PASSED.exists() else []


def record_pass(files: list[str]) -> None:
    digests = [*passed_digests(), *map(digest_of, files)]
    PASSED.parent.mkdir(parents=True, exist_ok=True)
    PASSED.write_text("\n".join(digests[-PASSED_MAX:]))


def until(deadline: float, work: Callable[[Item], object], items: Sequence[Item], always: int = 0) -> None:
    """Work on the items in order, on all CPUs. After the deadline, only the first `always` items are started."""
    def attempt(index: int) -> None:
        if index < always or time.monotonic() < deadline:
            work(items[index])

    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        list(pool.map(attempt, range(len(items))))


def batches(graph: Graph) -> list[Test]:
    """Return the tests that can run under a sanitizer. The cases of one GoogleTest suite share a process."""
    groups = defaultdict(list)
    for test in graph.tests:
        if not {"slow", "release_only", "whole_tree"} & set(test.labels) and "dwcp_python" not in test.links \
                and test.links and not test.name.startswith("install."):
            groups[test.name.rsplit(".", 1)[0] if test.suite else test.name].append(test)
    merged = []
    for name, tests in groups.items():
        cases = ":".join(test.command[-1].removeprefix("--gtest_filter=") for test in tests)
        command = [tests[0].command[0], f"--gtest_filter={cases}"] if tests[0].suite else tests[0].command
        merged.append(replace(tests[0], name=name, command=command, cost=sum(test.cost for test in tests)))
    return merged


def words_of(path: str) -> set[str]:
    return {word.rstrip("s") for word in re.split(r"[/._]", path) if len(word) > 2} - {"cpp", "hpp", "engine", "test"}


def ranked(graph: Graph, tests: list[Test], objects: dict[str, str]) -> list[Test]:
    """Return the tests that can reach the objects, the likeliest first. `objects` gives each one's changed file."""
    rank: dict[str, tuple[int, float]] = {}
    for output, file in objects.items():
        reach = distances(graph.linked_by, [] if output in graph.suites_in else [target_of(output) or ""])
        for test in tests:
            if test.suite in graph.suites_in.get(output, ()) or 0 in map(reach.get, test.links - {"dwcp_program"}):
                tier = 0
            elif test.links & reach.keys():
                tier = 1 if words_of(file) & words_of(test.name.lower()) else 2
            else:
                continue
            rank[test.name] = min(rank.get(test.name, (tier, test.cost)), (tier, test.cost))
    # Suites take turns, so that one with many cheap groups does not use up the time.
    turns: Counter[str] = Counter()
    order: list[tuple[int, int, int, Test]] = []
    for test in sorted((test for test in tests if test.name in rank), key=lambda test: rank[test.name]):
        turns[test.suite or test.name] += 1
        order.append((rank[test.name][0], turns[test.suite or test.name], len(order), test))
    return [entry[-1] for entry in sorted(order)]


class Runner:
    """Runs tests with instrumented programs. Only reports count, because the release build judges assertions."""

    def __init__(self, build: Instrumented) -> None:
        self.build, self.graph = build, build.graph
        self.reports = build.directory / ".reports"  # the other names there mirror the source tree
        self.reports.mkdir(parents=True)
        self.ran: set[str] = set()
        self.failed: list[str] = []

    def run(self, tests: list[Test], deadline: float) -> None:
        programs = {name: path for path, name in self.graph.programs.items()}
        wanted = {self.graph.relative(test.command[0]) for test in tests if test.suite}
        wanted |= {programs[name] for test in tests for name in test.links & programs.keys()}
        until(float("inf"), self.build.link, sorted(wanted))
        paths = {str(ROOT / program): str(self.build.path_of(program)) for program in wanted}
        paths[""] = str(self.build.path_of(programs["dwcp_program"]))
        until(deadline, lambda test: self._run(test, paths, deadline), tests)

    def _run(self, test: Test, paths: dict[str, str], deadline: float) -> None:
        if test.name in self.ran or time.monotonic() + SLOWDOWN * test.cost > deadline:
            return
        self.ran.add(test.name)
        variables = dict(setting.split("=", 1) for setting in test.properties.get("ENVIRONMENT", []))
        variables = {name: paths.get(value, value) if value else value for name, value in variables.items()}
        log = f"log_path={self.reports / re.sub('[^A-Za-z0-9_.]', '_', test.name)}"  # child processes report there too
        # Leaks are left to ./dwcp test --asan: they would be found in unchanged code too, and without a stack.
        variables |= {"ASAN_OPTIONS": f"{log}:detect_leaks=0:verify_asan_link_order=0:allocator_may_return_null=1",
                      "UBSAN_OPTIONS": f"{log}:print_stacktrace=1", "TSAN_OPTIONS": log,
                      "DWCP_TEST_PROGRAM": paths[""]}
        with subprocess.Popen([paths.get(word, word) for word in test.command], env=os.environ | variables,
                              cwd=test.properties["WORKING_DIRECTORY"], stdin=subprocess.DEVNULL, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace",
                              start_new_session=True) as process:
            try:
                output = process.communicate(timeout=deadline - time.monotonic() + 20)[0]
            except subprocess.TimeoutExpired:
                os.killpg(process.pid, signal.SIGKILL)
                self.ran.discard(test.name)
                return
        if "runtime error: " in output:  # beside ASan, g++'s UBSan ignores log_path
            start = output.rfind("\n", 0, output.index("runtime error: ")) + 1
            (self.reports / f"ubsan.{process.pid}").write_text(f"{test.name}\n{output[start:]}")
        if process.returncode not in (0, test.properties.get("SKIP_RETURN_CODE", 0)):
            self.failed.append(test.name)

    def conclude(self, objects: Sequence[str], tests: list[Test]) -> bool:
        name = self.build.sanitizer.name
        reports = [path for path in sorted(self.reports.iterdir())
                   if re.search("SUMMARY: |runtime error: ", path.read_text(errors="replace"))]
        for report in reports[:5]:
            print(f"--- {report.relative_to(ROOT)}\n{report.read_text(errors='replace')[:5000]}", file=sys.stderr)
        missed = {target_of(output) or output for output in objects if output not in self.build.objects}
        show(f"{name}: no time to compile", sorted(missed))
        show(f"{name}: no time to run all of", group_names(test for test in tests if test.name not in self.ran))
        show(f"{name}: failed without a report of their own", [] if reports else sorted(self.failed))
        print(f"{name}: {len(self.build.objects)} objects, {len(self.ran)} of {len(tests)} test groups, "
              f"{len(reports)} reports", flush=True)
        return not reports


def check_addresses(graph: Graph, changed: dict[str, str], day: int, seconds: float) -> tuple[bool, set[str]]:
    """Return whether there was no report, and the objects that were instrumented."""
    started, tests = time.monotonic(), batches(graph)
    product = distances(graph.links, ["dwcp_program"])
    everything = [output for target in sorted(product) for output in graph.objects.get(target, [])
                  if "dwcp_allocator" not in output]
    share = {output: output for output in everything[day % ROTATION_DAYS::ROTATION_DAYS] if output not in changed}
    runner = Runner(Instrumented(graph, ADDRESS))
    objects = [*list(changed)[:2], *share, *list(changed)[2:]]
    until(started + 0.45 * seconds, runner.build.compile, objects, always=2)
    deadline = max(started + seconds, time.monotonic() + 0.4 * seconds)
    first = ranked(graph, tests, {output: changed[output] for output in changed if output in runner.build.objects})
    second = ranked(graph, tests, {output: output for output in share if output in runner.build.objects})
    runner.run(first, deadline - (0.1 * seconds if second else 0))
    runner.run(second, min(deadline, time.monotonic() + 0.25 * seconds))
    passed = runner.conclude(objects, list({test.name: test for test in first + second}.values()))
    return passed, set(runner.build.objects)


def check_threads(graph: Graph, changed: dict[str, str], seconds: float) -> bool:
    """ThreadSanitizer must see all synchronisation, so a test runs only if all that it links is instrumented."""
    def needs(test: Test) -> list[str]:
        own = [output for output, suites in graph.suites_in.items() if test.suite in suites]
        return own + [output for target in distances(graph.links, test.links) if target != "dwcp_allocator"
                      for output in graph.objects.get(target, [])]

    started, runner = time.monotonic(), Runner(Instrumented(graph, THREAD))
    threaded = [test for test in batches(graph) if THREAD_SOURCE in distances(graph.links, test.links)]
    tests = ranked(graph, threaded, changed)
    nearest = sorted(tests[:20], key=lambda test: len(needs(test)))
    objects = list(dict.fromkeys(output for test in nearest + tests for output in needs(test)))
    until(started + 0.7 * seconds, runner.build.compile, objects)
    ready = [test for test in tests if runner.build.objects.issuperset(needs(test))]
    runner.run(ready, max(started + seconds, time.monotonic() + 0.3 * seconds))
    return runner.conclude(objects, tests)


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dwcp test --sanitize", description=__doc__)
    parser.add_argument("--since", metavar="COMMIT", help=f"default: {COMMITS_MAX} commits back, without the files "
                        "that have passed on this machine")
    parser.add_argument("--seconds", type=float, default=330, help="the time budget (default: %(default)s)")
    options = parser.parse_args()
    graph = Graph(ROOT, ROOT / "build/release")
    skipped = set() if options.since else set(passed_digests())
    files = [file for file in changed_since(ROOT, options.since or oldest_recent_commit())
             if digest_of(file) not in skipped]
    objects = {file: [output for output in graph.objects_of(file) if (ROOT / output).exists()]
               for file in files if file.endswith((".cpp", ".hpp", ".def"))}
    changed: dict[str, str] = {}
    for count in (1, None):  # each file's own object, newest first; then the others that include it
        for file, outputs in objects.items():
            changed |= {output: file for output in outputs[:count] if output not in changed}
    threaded = {outputs[0]: file for file, outputs in objects.items()
                if outputs and (ROOT / file).exists() and THREADED.search((ROOT / file).read_text())}
    day = int(git(ROOT, "log", "-1", "--format=%ct")) // 86400
    passed, instrumented = check_addresses(graph, changed, day, options.seconds * (0.6 if threaded else 1))
    if threaded:
        passed &= check_threads(graph, threaded, options.seconds * 0.4)
    else:
        print("tsan: no threaded code has changed")
    if passed and not options.since:
        record_pass([file for file, outputs in objects.items() if outputs and outputs[0] in instrumented])
    return 0 if passed else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except Refusal as refusal:
        sys.exit(f"sanitize: {refusal}")
