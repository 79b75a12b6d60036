"""The table in README.md (bench/tables)."""
from typing import Any

FILE = "bench/sim/scale/README.md"
QUICK = None
FULL: list[str] = []


def rows(result: dict[str, Any]) -> list[list[str]]:
    return [["Scenario", "Migrations", "Simulated", "CPU time", "Peak memory"]] + [
        [row["case"], f"{row['migrations']:.0f}", f"{row['virtual_s']:.0f} s", f"{row['cpu_s']:.1f} s",
         f"{row['peak_bytes'] / 2**30:.2f} GiB"]
        for row in result["rows"]]


def seeds(result: dict[str, Any]) -> str:
    return f"seed 1; runs of each: {result['runs']}; first-migration took {result['reference_s']:.1f} s"
