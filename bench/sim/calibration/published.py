"""The table of docs/calibration.md (bench/tables)."""
from typing import Any

FILE = "docs/calibration.md"
QUICK = None
FULL: list[str] = []

KINDS = {"carry": "pass-through", "encode": "encoded"}


def rows(result: Any) -> list[list[str]]:
    table = [
        [
            "Link, RTT",
            "Kind",
            "Memory, dirty rate",
            "Lab runs",
            "Time: lab",
            "ns-3",
            "Error",
            "Downtime: lab",
            "ns-3",
            "Error",
        ]
    ]
    for row in result["rows"]:
        total, down = row["total_time_s"], row["downtime_s"]
        table.append(
            [
                row["link"],
                KINDS.get(row["kind"], row["kind"]) + (", disk" if row["disk_data_mib"] else ""),
                f"{row['memory_mib']} MiB, {row['dirty_mib_s']} MiB/s",
                str(len(total["lab_runs"])),
                f"{total['lab']:.2f} s",
                f"{total['simulated']:.2f} s",
                f"{round(100 * total['error']):+d} %",
                f"{1000 * down['lab']:.0f} ms",
                f"{1000 * down['simulated']:.0f} ms",
                f"{round(100 * down['error']):+d} %",
            ]
        )
    for label, part in (("Median absolute error", "error"), ("Without a profile", "default_error")):
        total, down = (f"{100 * result['medians'][key][part]:.0f} %" for key in ("total_time_s", "downtime_s"))
        table.append([label, "", "", "", "", "", total, "", "", down])
    return table


def seeds(result: Any) -> str:
    automatic = [row["same_strategy"] for row in result["rows"] if row["kind"] == "auto"]
    return (
        f"lab measured on {result['lab_time'][:10]}; {result['fidelity']} fidelity, seed 1; "
        f"the lab's strategy in {sum(automatic)} of {len(automatic)} automatic cases"
    )
