"""The API's lists as data frames."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from . import _frames

if TYPE_CHECKING:
    import pandas

_COLUMNS = {
    "hosts": ["name", "state", "guests", "processors", "processors_used", "memory_bytes", "memory_free_bytes",
              "takes_guests", "outgoing", "incoming", "text"],
    "guests": ["name", "host", "state", "memory_bytes", "vcpus", "migration", "note", "uuid"],
    "paths": ["from", "to", "mode", "rtt_s", "rate_bps", "loss", "text"],
    "migrations": ["id", "guest", "from", "to", "state", "outcome", "reason", "total_time_s", "downtime_s", "rounds",
                   "asked_by", "asked_at", "began_at", "ended_at"],
    "plans": ["id", "kind", "host", "state", "asked_by", "asked_at"],
    "replications": ["guest", "from", "to", "state", "lag_s", "rpo_s", "rpo_missed", "point_count", "problem",
                     "obstacle", "uuid"],
    "rules": ["id", "rule", "broken"],
}  # fmt: skip


def _with_report(row: Mapping[str, Any]) -> Mapping[str, Any]:
    # A migration's report has the columns that Result.migrations has.
    report = {key: value for key, value in (row.get("report") or {}).items() if key != "vm"}
    return report | {key: value for key, value in row.items() if key != "report" and (key != "progress" or value)}


def frame(what: str, rows: Iterable[Mapping[str, Any]]) -> pandas.DataFrame:
    """Nested fields get dotted names, and timestamps become datetimes."""
    found = _frames.frame_of((_frames.flat(_with_report(row)) for row in rows), _COLUMNS[what])
    if times := [name for name in found.columns if name.endswith("_at")]:
        import pandas

        for name in times:
            found[name] = pandas.to_datetime(found[name], utc=True)
    return found
