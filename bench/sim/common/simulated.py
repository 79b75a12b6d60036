"""Runs generated scenarios for the simulator's benchmarks."""
import argparse
import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

REPOSITORY = Path(__file__).resolve().parents[3]
sys.path[:0] = [str(REPOSITORY / "bench/peers/common"), str(REPOSITORY / "bench/tables")]
import marked  # noqa: E402
import result as results  # noqa: E402
from tally import Tally  # noqa: E402

Json = dict[str, Any]


@dataclass(frozen=True)
class Simulated:
    result: Json
    cpu_s: float
    peak_bytes: int


def program() -> str:
    return os.environ.get("DWCP_PROGRAM") or sys.exit("DWCP_PROGRAM must name the program; use ./dwcp bench")


def run_measured(*arguments: str) -> tuple[int, Simulated]:
    """Runs a command of dwcp that prints JSON. Returns its wait status, too."""
    with subprocess.Popen([program(), *arguments], stdout=subprocess.PIPE) as process:
        assert process.stdout
        result = json.loads(process.stdout.read() or "{}")
        _, status, usage = os.wait4(process.pid, 0)
    return status, Simulated(result, usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024)


def simulate(scenario: Json | Path, *arguments: str) -> Simulated:
    """Raises RuntimeError unless the run passes."""
    with tempfile.TemporaryDirectory() as out:
        if isinstance(scenario, Path):
            file = scenario
        else:
            file = Path(out, "scenario.yaml")
            file.write_text(json.dumps(scenario))
        status, run = run_measured("run", str(file), "--json", "--quiet", "--no-report", "--out", out, *arguments)
    if status != 0:
        reasons = [run.result.get(key) for key in ("reason", "violations", "unmet")]
        raise RuntimeError(f"{run.result.get('scenario')} failed: {reasons}")
    return run


def parse_options(bench: str, cases: list[str], quick: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog=f"dwcp bench {bench}")
    parser.add_argument("--quick", action="store_true", help="run only " + ", ".join(quick))
    parser.add_argument("--only", nargs="+", choices=cases, metavar="CASE", help="of " + ", ".join(cases))
    parser.add_argument("--runs", type=int, choices=range(1, 100), default=3, metavar="N", help="median of N (3)")
    parser.add_argument("--json", action="store_true", help="print the result as JSON")
    options = parser.parse_args()
    options.cases = options.only or (quick if options.quick else cases)
    options.result = {**results.begun(bench, program()), "runs": options.runs}
    options.tally = Tally()
    return options


def report(options: argparse.Namespace, table: Callable[[Json], list[list[str]]]) -> int:
    """Prints options.result. Returns 1 if a run failed, and 99 if a row misses its target."""
    options.result.update(options.tally.fields())
    if options.json:
        print(json.dumps(options.result))
    else:
        print(*marked.markdown(table(options.result)), "", options.tally, sep="\n")
    if options.tally.failures:
        return 1
    return 0 if all(row["met"] for row in options.result["rows"]) else 99
