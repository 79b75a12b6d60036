"""Splits the cases that the labs list into shards."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import groupby
from pathlib import Path
from typing import NamedTuple

import tallies
from shard import Command, Refusal, Shard

MIGRATION, RDMA = "tests/lab/migration/run", "tests/lab/rdma/run"
BUILD = ("./dwcp", "test", "--lab", "--list")  # checks for root, and builds before it lists
BUILD_RELEASE = "tests/lab/migration/released.py"
USUAL_LIMIT_S = 1200  # a case with a longer timeout gets a shard of its own
TIMEOUT_FACTOR = 3  # the usual timeout is several times what a case takes on a busy machine
GROUP_MINUTES = 27  # four usual cases
WAITING_MINUTES = {"staging.for_an_hour": 65}  # its time is what it tests, so it cannot be split


class Case(NamedTuple):
    name: str
    limit_s: float
    release: str | None  # the commit of a released agent that it uses

    @property
    def module(self) -> str:
        return self.name.partition(".")[0]

    @property
    def minutes(self) -> float:
        if self.limit_s > USUAL_LIMIT_S:
            return WAITING_MINUTES.get(self.name, GROUP_MINUTES)
        return self.limit_s / 60 / TIMEOUT_FACTOR


def listing(root: Path, runner: str, *options: str) -> str:
    result = subprocess.run([root / runner, "--list", *options], cwd=root, capture_output=True, text=True)
    if result.returncode or not result.stdout.strip():
        raise Refusal(f"{runner} --list names no cases: {result.stderr.strip()}")
    return result.stdout


def groups(cases: Sequence[Case]) -> list[list[Case]]:
    found: list[list[Case]] = []
    for case in cases:
        if (not found or case.release != found[-1][0].release  # building a release takes longer than most cases
                or sum(other.minutes for other in found[-1]) + case.minutes > GROUP_MINUTES):
            found.append([])
        found[-1].append(case)
    return found


def migration_shard(name: str, cases: Sequence[str], minutes: float, release: str | None = None) -> Shard:
    builds: tuple[Command, ...] = (BUILD, (BUILD_RELEASE, release)) if release else (BUILD,)
    return Shard(name, builds, (MIGRATION, "--exact", *cases), partial(tallies.lab, cases), "cases", minutes)


def shards(root: Path) -> Iterator[Shard]:
    listed = [Case(**entry) for entry in json.loads(listing(root, MIGRATION, "--json"))]
    for module, cases in groupby(listed, lambda case: case.module):
        found = groups(list(cases))
        for number, group in enumerate(found, 1):
            yield migration_shard(f"lab/{module}-{number}" if len(found) > 1 else f"lab/{module}",
                                  [case.name for case in group], sum(case.minutes for case in group),
                                  group[0].release)
    # All cases share one boot of a guest, which has a timeout of 30 minutes.
    yield Shard("lab/rdma", (BUILD,), (RDMA, "--or-skip"), partial(tallies.lab, listing(root, RDMA).split()),
                "cases", 15)
