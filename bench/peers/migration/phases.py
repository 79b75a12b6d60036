"""Splits a migration's time into phases, from the source agent's log and report."""
import json
from datetime import datetime
from typing import Any


def phases(log: str, report: dict[str, Any]) -> dict[str, float]:
    """Seconds by phase. Empty unless the log holds exactly one attempt."""
    records = [json.loads(line) for line in log.splitlines() if line.startswith("{")]
    if sum(record["name"] == "migration.started" for record in records) != 1:
        return {}
    records = records[[record["name"] for record in records].index("node.job_added"):]  # without a dry run's session
    at = {record["name"]: datetime.fromisoformat(record["time"]).timestamp() for record in reversed(records)}
    ends = {
        "checks": at["migration.started"],
        "connection": at["amst.session_opened"],
        "probe": at.get("path.probed", at["amst.session_opened"]),
    }
    copy = report["bytes_acknowledged"] * 8 / max(report["goodput_bps"], 1)
    ends["QEMU's start"] = at["migration.guest_stopped"] - copy
    ends["copy and switchover"] = at["migration.decided"]
    ends["QEMU's exit"] = at["migration.ended"]
    starts = [at["node.job_added"], *ends.values()]
    return {name: end - start for (name, end), start in zip(ends.items(), starts)}
