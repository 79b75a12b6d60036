"""dwcp.advise: what limits a scenario, and which changes make it faster."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from . import _check, _frames, _html, _process
from ._duration import Seconds, in_seconds
from ._folders import Stage
from ._job import Job, build_of
from ._printable import escape, printable
from ._program import find_program
from ._scenario import as_source
from ._simulate import ScenarioLike
from ._store import Store

if TYPE_CHECKING:
    import pandas
    from distributed import Client

_DEADLINE_MISSED = 99


class Change(NamedTuple):
    """A change to a scenario, and its simulated effect. The figures are None if it moved fewer VMs."""

    title: str
    gain: float | None
    """The share of the time that it saves."""
    time_s: float | None
    downtime_s: float | None
    caveat: str
    problem: str
    set: dict[str, str]
    """For ``dwcp.simulate(scenario, set=...)``."""


def _change(data: Mapping[str, Any]) -> Change:
    values = dict(override.split("=", 1) for override in data["overrides"])
    return Change(data["title"], data["gain"], data["time_s"], data["downtime_s"], data["caveat"], data["problem"],
                  values)


class Advice:
    """The result of :func:`advise`."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.data = dict(data)
        """As `dwcp advise --json` prints it."""
        self.time_s = float(data["answer"]["time_s"])
        """Without a change."""
        self.changes = [_change(one) for one in data["changes"]]
        """By gain."""
        deadline = data.get("deadline", {})
        self.meets_deadline: bool | None = deadline.get("met")
        """Without a change; None without a deadline."""
        self.smallest = _change(deadline["smallest"]) if deadline.get("smallest") else None
        """The least effort that meets the deadline, if a change is needed and one is enough."""

    @property
    def frame(self) -> pandas.DataFrame:
        """One row per change: title, gain, time_s, downtime_s, overrides, command, ..."""
        return _frames.frame_of(self.data["changes"], ["title", "gain", "time_s", "downtime_s"])

    @property
    def limits(self) -> pandas.DataFrame:
        """As :attr:`Result.limits`."""
        return _frames.frame_of(self.data["limits"], ["phase", "limit", "where", "time_s"])

    def __repr__(self) -> str:
        return printable(f"<dwcp.Advice {self.data['scenario']}: {self.data['answer']['text']}>")

    def _repr_html_(self) -> str:
        answer = self.data["answer"]
        rows = [(escape(one.title), "" if one.gain is None else f"{one.gain:.0%}",
                 "" if one.time_s is None else _html.seconds(one.time_s), escape(one.problem or one.caveat))
                for one in self.changes]
        head = f"<p><b>{escape(answer['text'])}</b>, limited by {escape(answer['limited_by'])}</p>"
        return head + _html.table(("change", "gain", "time", ""), rows)


def advise(
    scenario: ScenarioLike, *, deadline: Seconds | None = None, set: Mapping[str, object] | None = None,
    seed: int | None = None, jobs: int | None = None, client: Client | None = None,
    program: str | os.PathLike[str] | None = None,
) -> Advice:
    """Runs `dwcp advise`: simulates the plausible changes to a scenario, and ranks them by gain.

    :param deadline: also find the smallest change that finishes within this time, such as "10min".
    :param jobs: parallel runs on this machine; all CPUs by default. Not with `client`.
    :param client: a `distributed.Client`, whose workers run the simulations, as for :func:`dwcp.sweep`.

    Raises ScenarioError for an invalid scenario, and RunFailed if none of its migrations completes.
    """
    if jobs is not None and client is not None:
        raise ValueError("jobs and client are mutually exclusive: Dask workers set their own concurrency")
    found = find_program(program)
    options = {"deadline": None if deadline is None else f"{in_seconds(deadline, 'deadline'):f}s", "seed": seed,
               "jobs": jobs}
    with as_source(scenario) as source:
        command = [os.fspath(found), "advise", os.path.abspath(source.file), "--json"]
        command += [f"--{name}={value}" for name, value in options.items() if value is not None]
        command += _check.arguments_of(_check.overrides_of(set))
        if client is None:
            return Advice(_ask(command, source))
        return Advice(_on_dask(command, source, found, seed, client))


def _ask(command: list[str], source: _check.Source) -> dict[str, Any]:
    done = _process.run(command, keep_output=True)
    if done.status not in (0, _DEADLINE_MISSED):
        _check.raise_for(command, done, source)
    return dict(json.loads(done.output))


def _on_dask(command: list[str], source: _check.Source, program: Path, seed: int | None, client: Any) -> dict[str, Any]:
    # The program names the runs that it needs next, until it has all.
    from ._dask import run_on_dask

    document: dict[str, Any] = {**_check.resolve(program, source), "repeat": 1, "versus": "none"}
    text, build = json.dumps(document, ensure_ascii=False), build_of(program)
    known: list[tuple[tuple[str, ...], str]] = []
    with Stage(None) as stage:
        store = Store(stage)
        file = store.part() / "results.json"
        while True:
            file.write_text(json.dumps(known), encoding="utf-8")
            answer = _ask([*command, "--results", os.fspath(file)], source)
            if "needs" not in answer:
                return answer
            needs: list[list[str]] = answer["needs"]
            batch = [Job(document["name"], text, document.get("seed", 1) if seed is None else seed, overrides, build,
                         report=False) for overrides in dict.fromkeys(tuple(one) for one in needs)]
            known += [(job.overrides, os.fspath(folder / "result.json"))
                      for job, folder in run_on_dask(batch, store, client)]
