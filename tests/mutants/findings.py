"""Which case reaches which mutant, and what came of trying it: kept between calls, so that only what is new is run."""

from __future__ import annotations

import sqlite3
from array import array
from collections import Counter, defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from cases import Run
from rewriting import Mutant

TABLES = """
    pragma journal_mode = wal;
    pragma synchronous = off;
    create table if not exists mutants (id integer primary key, name text unique);
    create table if not exists cases (name text primary key, passed integer, processor real, wall real, newest integer, reach blob);
    create table if not exists trials (mutant integer, test text, found integer, primary key (mutant, test));
"""
LINES_NEAR = 10


@dataclass(frozen=True)
class Cost:
    processor: float
    wall: float

    @property
    def seconds(self) -> float:
        """Waiting is cheaper than computing: others run meanwhile."""
        return self.processor + max(0.0, self.wall - 4 * self.processor) / 4


class Findings:
    def __init__(self, file: Path, mutants: list[Mutant]) -> None:
        self._store = sqlite3.connect(file, timeout=60, check_same_thread=False)
        self._store.executescript(TABLES)
        with self._store:
            self._store.executemany("insert or ignore into mutants (name) values (?)", [(one.name,) for one in mutants])
        ids = dict(self._store.execute("select name, id from mutants"))
        self._ids: dict[Mutant, int] = {one: ids[one.name] for one in mutants}
        self._load()

    def _load(self) -> None:
        self.costs: dict[str, Cost] = {}  # of the cases that pass without a mutant
        self._newest: dict[str, int] = {}  # of the mutants that there were when it ran
        self._reached_by: dict[int, list[str]] = defaultdict(list)
        for name, passed, processor, wall, newest, reach in self._store.execute("select * from cases"):
            if passed:
                self.costs[name], self._newest[name] = Cost(processor, wall), newest
                for mutant in array("I", reach):
                    self._reached_by[mutant].append(name)
        self._trials: dict[int, dict[str, bool]] = defaultdict(dict)
        self._in_file: dict[str, list[tuple[int, str, bool]]] = defaultdict(list)
        self._tally: Counter[tuple[str, bool]] = Counter()
        by_id = {number: one for one, number in self._ids.items()}
        for mutant, case, found in self._store.execute("select * from trials"):
            if mutant in by_id:
                self._remember(by_id[mutant], case, bool(found))

    def _remember(self, mutant: Mutant, case: str, found: bool) -> None:
        self._trials[self._ids[mutant]][case] = found
        self._in_file[mutant.path].append((mutant.line, case, found))
        self._tally[case, found] += 1

    def unsurveyed(self, cases: Iterable[str], mutants: list[Mutant]) -> list[str]:
        """Those of which it is not known whether they reach all of these."""
        newest = max(self._ids[one] for one in mutants)
        return [case for case in cases if self._newest.get(case, 0) < newest]

    def survey(self, case: str, run: Run, marks: bytes) -> None:
        """What came of it so far is forgotten: it, or what it tests, may have been changed."""
        reach = array("I", [number for one, number in self._ids.items() if marks[one.number]])
        with self._store:
            self._store.execute("replace into cases values (?, ?, ?, ?, ?, ?)",
                                (case, run.passed, run.processor, run.wall, max(self._ids.values()), reach.tobytes()))  # fmt: skip
            self._store.execute("delete from trials where test = ?", (case,))

    def end_survey(self, cases: set[str] | None) -> None:
        """What tests found that are gone counts no more. None: it is not known which there are."""
        with self._store:
            for (name,) in self._store.execute("select name from cases").fetchall():
                if cases is not None and name not in cases:
                    self._store.execute("delete from cases where name = ?", (name,))
                    self._store.execute("delete from trials where test = ?", (name,))
        self._load()

    def record(self, mutant: Mutant, case: str, found: bool) -> None:
        with self._store:
            self._store.execute("replace into trials values (?, ?, ?)", (self._ids[mutant], case, found))
        self._remember(mutant, case, found)

    def finder(self, mutant: Mutant) -> str | None:
        return next((case for case, found in self._trials[self._ids[mutant]].items() if found), None)

    def reaching(self, mutant: Mutant) -> list[str]:
        return self._reached_by[self._ids[mutant]]

    def untried(self, mutant: Mutant) -> list[str]:
        return [case for case in self.reaching(mutant) if case not in self._trials[self._ids[mutant]]]

    def most_promising(self, mutant: Mutant) -> list[str]:
        """The untried ones, by what they found for their cost: near this line above all."""
        near: dict[tuple[str, bool], float] = defaultdict(float)
        for line, case, found in self._in_file[mutant.path]:
            near[case, found] += 1 / (1 + abs(line - mutant.line) / LINES_NEAR)

        def promise(case: str) -> float:
            anywhere = (self._tally[case, True] + 0.3) / (self._tally[case, True] + self._tally[case, False] + 2)
            return (near[case, True] + anywhere) / (near[case, True] + near[case, False] + 1) / (self.costs[case].seconds + 0.02)

        return sorted(self.untried(mutant), key=promise, reverse=True)
