"""The table of this directory's README.md (bench/tables)."""
from typing import Any

FILE = "bench/peers/replication/README.md"
QUICK = None
FULL: list[str] = []


def rows(result: dict[str, Any]) -> list[list[str]]:
    table = [["", "dwcp", "Compared with", "Load"]]
    for row in result["rows"]:
        peers = "; ".join(f"{name} {value:.3g} {row['unit']}" for name, value in row["peers"].items())
        table.append([row["case"], f"{row['ours']:.3g} {row['unit']}", peers, f"{row['load']:.1f}"])
    return table


def seeds(result: dict[str, Any]) -> str:
    return "one run of each"
