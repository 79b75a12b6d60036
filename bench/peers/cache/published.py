"""The table of this directory's README.md (bench/tables)."""
from typing import Any

FILE = "bench/peers/cache/README.md"
QUICK = None
FULL: list[str] = []
SIZES = {"data": "Nonzero data", "replication": "dwcp replicate", "migration": "dwcp migrate", "rsync": "rsync -z",
         "rsync_4k": "rsync -z -B 4096"}


def rows(result: dict[str, Any]) -> list[list[str]]:
    table = [["Second image", "Found in the cache", *SIZES.values(), "replicate / best rsync"]]
    for row in result["rows"]:
        table.append([row["case"], f"{100 * row['hit_ratio']:.1f} %", *(f"{row[key] / 2**20:.3g} MiB" for key in SIZES),
                      f"{row['replication'] / min(row['rsync'], row['rsync_4k']):.2f}"])
    return table


def seeds(result: dict[str, Any]) -> str:
    return "one run of each" if result["runs"] == 1 else f"median of {result['runs']} runs"
