"""What has and has not run, as a JSON document and as text."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from typing import Any

from checkout import Checkout
from record import FAILED, PASSED, SKIPPED, Record
from shard import SHARD_MINUTES
from standing import EARLIER, STATES, Standing

Document = dict[str, Any]
COMMIT_DIGITS = 8
SKIPS_SHOWN = 5


def describe_shard(standing: Standing, record: Record) -> Document:
    name = standing.shard.name
    attempts = {one.id: asdict(one) | {"log": str(record.log(name, one))} for one in standing.attempts}
    return {"name": name, "state": standing.state, "unit": standing.shard.unit,
            "last": attempts[standing.last.id] if standing.last else None,
            "failures": [attempts[one.id] for one in standing.failures]}


def describe_part(name: str, shards: list[Document]) -> Document:
    """Passes are summed for each commit, never across commits."""
    passes: dict[str, Document] = {}
    for shard in shards:
        if shard["state"] in (PASSED, EARLIER):
            last = shard["last"]
            total = passes.setdefault(last["commit"], {"commit": last["commit"], "earlier": shard["state"] == EARLIER,
                                                       "shards": 0, "counts": Counter(), "seconds": 0})
            total["shards"] += 1
            total["counts"][shard["unit"]] += last["count"]
            total["seconds"] += last["seconds"]
    return {"name": name, **{state: sum(shard["state"] == state for shard in shards) for state in STATES},
            "passes": sorted(passes.values(), key=lambda total: bool(total["earlier"])), "shards": shards}


def describe(standings: Sequence[Standing], checkout: Checkout, record: Record) -> Document:
    parts: dict[str, list[Document]] = {}
    for standing in standings:
        parts.setdefault(standing.shard.part, []).append(describe_shard(standing, record))
    return {"commit": checkout.commit, "changes": checkout.changes, "record": str(record.directory),
            "passed": all(standing.state == PASSED for standing in standings),
            "parts": [describe_part(name, shards) for name, shards in parts.items()]}


def duration(seconds: float) -> str:
    return f"{seconds:.0f} s" if seconds < 120 else f"{seconds / 60:.0f} min"


def passes_text(total: Document) -> str:
    counts = ", ".join(f"{count} {unit}" for unit, count in total["counts"].items())
    return (f"{total['shards']} at {'earlier ' if total['earlier'] else ''}{total['commit'][:COMMIT_DIGITS]}: "
            f"{counts}, {duration(total['seconds'])}")


def remarks(shard: Document) -> Iterator[str]:
    last, failures = shard["last"], shard["failures"]
    if shard["state"] in (FAILED, SKIPPED):
        yield f"{shard['state'].upper()} at {last['commit'][:COMMIT_DIGITS]}: {last['reason']}; {last['log']}"
    elif last:
        if failures:
            yield (f"passed after {len(failures)} failed, the last at {failures[-1]['commit'][:COMMIT_DIGITS]}; "
                   f"{failures[-1]['log']}")
        if skipped := last["skipped"]:
            more = ", ..." if len(skipped) > SKIPS_SHOWN else ""
            yield f"left out {len(skipped)}: {', '.join(skipped[:SKIPS_SHOWN])}{more}"
        if last["seconds"] > SHARD_MINUTES * 60:
            yield f"took {duration(last['seconds'])}, more than {SHARD_MINUTES}"


def render(status: Document) -> str:
    title = f"commit {status['commit'][:COMMIT_DIGITS]}" if status["commit"] else "uncommitted files"
    lines = [f"{title}; the record is {status['record']}",
             f"{'part':12}  shards  passed  earlier  failed  skipped  not run  passes"]
    for part in status["parts"]:
        counts = "".join(f"{part[state]:{width}}" for state, width in zip(STATES, (8, 9, 8, 9, 9)))
        passes = "; ".join(map(passes_text, part["passes"]))
        lines.append(f"{part['name']:12}{len(part['shards']):8}{counts}  {passes}".rstrip())
    shards = [shard for part in status["parts"] for shard in part["shards"]]
    lines += [f"{shard['name']}: {remark}" for shard in shards for remark in remarks(shard)]
    lines.append(f"{sum(part[PASSED] for part in status['parts'])} of {len(shards)} shards passed for {title}")
    return "\n".join(lines)
