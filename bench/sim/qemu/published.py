"""The table of README.md (bench/tables)."""
from typing import Any

FILE = "bench/sim/qemu/README.md"
QUICK = None
FULL = ["--reuse"]


def rows(result: Any) -> list[list[str]]:
    table = [["Link, RTT", "dwcp: lab", "model", "Default: lab", "model", "Error", "multifd + zstd: lab", "model",
              "Error"]]
    for row in result["rows"]:
        cells = [row["link"], *(f"{time:.2f} s" for time in row["times"]["dwcp"])]
        for lab, model in row["ratios"].values():
            cells += [f"{lab:.2f}×", f"{model:.2f}×", f"{round(100 * (model / lab - 1)):+d} %"]
        table.append(cells)
    return table


def seeds(result: Any) -> str:
    return f"lab measured on {result['lab_time'][:10]}, medians of {result['runs']}; flow fidelity, seed 1"
