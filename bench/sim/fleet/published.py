"""The table in README.md (bench/tables)."""
from typing import Any

FILE = "bench/sim/fleet/README.md"
QUICK = None
FULL: list[str] = []


def rows(result: dict[str, Any]) -> list[list[str]]:
    table = [["World", "Strategy", "Time: flow", "fleet", "Difference", "Downtime: flow", "fleet"]]
    for row in result["rows"]:
        both = flow, fleet = row["flow"], row["fleet"]
        table.append([row["case"], " ≠ ".join(dict.fromkeys(one["strategy"] for one in both)),
                      *(f"{one['total_time_s']:.2f} s" for one in both),
                      f"{100 * (fleet['total_time_s'] / flow['total_time_s'] - 1):+.0f} %",
                      *(f"{1000 * one['downtime_s']:.0f} ms" for one in both)])
    return table


def seeds(result: dict[str, Any]) -> str:
    met = sum(row["met"] for row in result["rows"])
    return f"medians of seeds 1 to {result['runs']}; {met} of {len(result['rows'])} agree"
