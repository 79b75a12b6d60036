"""Plants bugs in engine/migration, engine/amst and cli, one at a time, and says which of them no test finds (tests/mutants/README.md)."""

from __future__ import annotations

import argparse
import json
import os
import random
import re
import sys
import tempfile
import threading
import time
import zlib
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TypeVar

import cases
import tree
from findings import Findings
from rewriting import Mutant

Item = TypeVar("Item")
FOUND, LIVES, OPEN, UNREACHED = "found", "lives", "open", "unreached"
FAILED, USAGE = 1, 2
guard = threading.Lock()  # of the findings


def pattern(text: str) -> str:
    try:
        return re.compile(text).pattern
    except re.error as error:
        raise argparse.ArgumentTypeError(f"'{text}' is no regular expression: {error}") from error


def options_of(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dwcp test --mutants", description=__doc__)
    parser.add_argument("places", nargs="*", metavar="PLACE", help="a folder, a file, FILE:LINE or FILE:FROM-TO; all by default")
    parser.add_argument("--draw", type=int, metavar="N", help="only N of those mutants, drawn by lot")
    parser.add_argument("--seed", type=int, default=1, help="of the lot (1)")
    parser.add_argument("--bugs", type=Path, metavar="FILE", help="plant the bugs that a JSON file describes instead")
    parser.add_argument("--budget", type=float, default=5, metavar="SECONDS", help="of tests for each mutant (5); 0 only reports; inf")
    parser.add_argument("-R", dest="changed", type=pattern, metavar="REGEX", help="tests that are new or were changed: only they are run")
    parser.add_argument("--target", action="append", default=[], help="build only this, such as test_migration; may be repeated")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), metavar="N", help="tests at once (the processors)")
    parser.add_argument("--all", action="store_true", help="list those that were found, too")
    parser.add_argument("--json", action="store_true", help="every mutant and its fate, for programs")
    options = parser.parse_args(words)
    for name, value in (("draw", options.draw), ("jobs", options.jobs)):
        if value is not None and value < 1:
            parser.error(f"--{name} {value}: at least 1 would be right")
    return options


def within(places: list[str], mutants: list[Mutant]) -> list[Mutant]:
    chosen = set() if places else set(mutants)
    for place in places:
        parts = re.fullmatch(r"(.*?)/?(?::(\d+)(?:-(\d+))?)?", place)
        assert parts
        path, first, last = parts[1], int(parts[2] or 0), int(parts[3] or parts[2] or sys.maxsize)
        here = {one for one in mutants if f"{one.path}/".startswith(f"{path}/") and first <= one.line <= last}
        if not here:
            raise tree.Refusal(f"no mutant is at '{place}'; they are in the .cpp files of {', '.join(tree.FOLDERS)}")
        chosen |= here
    return [one for one in mutants if one in chosen]


def for_each(what: str, items: Sequence[Item], jobs: int, work: Callable[[Item], None]) -> None:
    told = time.monotonic()
    pool = ThreadPoolExecutor(jobs)
    try:
        for done, _ in enumerate(pool.map(work, items), 1):
            if time.monotonic() - told > 20:
                print(f"mutants: {what} {done} of {len(items)}", file=sys.stderr, flush=True)
                told = time.monotonic()
    finally:
        pool.shutdown(cancel_futures=True)


def survey(findings: Findings, case: cases.Case) -> None:
    with tempfile.NamedTemporaryFile(dir=tree.HOME) as marks:
        marks.truncate(tree.MARKS)
        run = cases.run(case, processor_most=300, wall_most=300, marks=Path(marks.name))
        with guard:
            findings.survey(case.name, run, marks.read())
    if not run.passed:
        print(f"{run.output}\nmutants: {case.name} fails without a mutant, and is left out", file=sys.stderr, flush=True)


def hunt(findings: Findings, known: dict[str, cases.Case], mutant: Mutant, budget: float) -> None:
    """Runs tests that reach the mutant until one fails, or the budget is spent. The first may cost several budgets."""
    with guard:
        names = [] if findings.finder(mutant) else [name for name in findings.most_promising(mutant) if name in known]
    spent = 0.0
    for name in names:
        cost = findings.costs[name]
        if spent + cost.seconds > budget * (1 if spent else 4):
            continue
        spent += cost.seconds
        run = cases.run(known[name], 4 * cost.processor + 1, 2 * cost.wall + 20 * cost.processor + 8, mutant=mutant.number)
        with guard:
            findings.record(mutant, name, not run.passed)
        if not run.passed:
            return


def fate_of(findings: Findings, mutant: Mutant) -> tuple[str, str]:
    if finder := findings.finder(mutant):
        return FOUND, f"by {finder}"
    reaching, untried = len(findings.reaching(mutant)), len(findings.untried(mutant))
    if not reaching:
        return UNREACHED, ""
    return OPEN if untried else LIVES, f"{reaching - untried} of {reaching} tests tried"


def report(findings: Findings, mutants: list[Mutant], options: argparse.Namespace) -> bool:
    fates = {one: fate_of(findings, one) for one in mutants}
    counts = Counter(fate for fate, _ in fates.values())
    if options.json:
        print(json.dumps([{"file": one.path, "line": one.line, "change": one.change, "number": one.number, "fate": fate, "detail": detail}
                          for one, (fate, detail) in fates.items()], indent=1))  # fmt: skip
    else:
        by_file = defaultdict(list)
        for one, (fate, detail) in fates.items():
            if options.all or fate != FOUND:
                by_file[one.path].append(f"{one.line:5}  {fate:9}  {one.change}" + (f"  [{detail}]" if detail else ""))
        for path, lines in by_file.items():
            print(path, *lines, sep="\n")
        print(f"{counts[FOUND]} of {len(mutants)} found; {counts[LIVES]} live, {counts[OPEN]} open, {counts[UNREACHED]} unreached")
    return counts[FOUND] == len(mutants)


def bugs_of(file: Path | None) -> list[dict[str, str]]:
    try:
        bugs = json.loads(file.read_text()) if file else []
        if file and not bugs:
            raise ValueError("no bug is in it")
        return [{key: str(bug[key]) for key in ("name", "file", "old", "new")} for bug in bugs]
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise tree.Refusal(f"{file}: {error!r}; it is a JSON list of objects with name, file, old and new") from error


def main(options: argparse.Namespace) -> int:
    bugs = bugs_of(options.bugs)
    mutants, planted = tree.rewrite(bugs)
    chosen = within(options.places, planted if bugs else mutants)
    if options.draw is not None:
        lot = set(random.Random(options.seed).sample(chosen, min(options.draw, len(chosen))))
        chosen = [one for one in chosen if one in lot]
    store = f"bugs-{zlib.crc32(json.dumps(bugs).encode()):08x}" if bugs else "mutants"
    findings = Findings(tree.HOME / f"{store}.sqlite", planted if bugs else mutants)
    if options.budget > 0:
        by_ctest = tree.build(options.target)
        every = cases.listed(by_ctest)
        known = {case.name: case for case in every if re.search(options.changed or "", case.name)}
        if not known:
            raise tree.Refusal(f"no test that could reach a mutant matches '{options.changed}'; `ctest -N` in build/release lists tests")
        new = list(known) if options.changed else findings.unsurveyed(known, chosen)
        for_each("what tests reach:", new, options.jobs, lambda name: survey(findings, known[name]))
        findings.end_survey(None if "_NOT_BUILT" in by_ctest else {case.name for case in every})
        # Neighbours far apart in time: each learns from what found the others.
        for_each("trying", random.Random(0).sample(chosen, len(chosen)), options.jobs, lambda one: hunt(findings, known, one, options.budget))
    return 0 if report(findings, chosen, options) else FAILED


if __name__ == "__main__":
    try:
        sys.exit(main(options_of(sys.argv[1:])))
    except tree.Refusal as refusal:
        print(f"mutants: {refusal}", file=sys.stderr)
        sys.exit(USAGE)
