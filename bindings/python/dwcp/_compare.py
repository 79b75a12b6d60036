"""dwcp.compare and dwcp.gate: results against results, and against figures that were accepted."""

from __future__ import annotations

import functools
import json
import os
import shutil
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any

from . import _frames, _html, _process
from ._printable import escape
from ._program import find_program
from ._result import Result
from ._results import Results
from .errors import RunFailed

if TYPE_CHECKING:
    import pandas

ResultsLike = str | os.PathLike[str] | Result | Results
# As the program's own (cli/exit_codes.hpp).
_PASSED, _INCOMPLETE, _REGRESSED = 0, 1, 99


@contextmanager
def _folder_of(results: ResultsLike) -> Iterator[Path]:
    # What the program reads of runs is their result.json.
    if not isinstance(results, (Result, Results)):
        yield Path(results)
        return
    with tempfile.TemporaryDirectory(prefix="dwcp-compare-") as folder:
        for number, result in enumerate([results] if isinstance(results, Result) else results):
            place = Path(folder) / str(number)
            place.mkdir()
            shutil.copy2(result.folder / "result.json", place)
        yield Path(folder)


def _ask(command: _process.Command, known: Iterable[int]) -> dict[str, Any]:
    done = _process.run(command, keep_output=True)
    if done.status not in known or not done.output:
        raise RunFailed(_process.quoted(command), done.status, done.said)
    answer: dict[str, Any] = json.loads(done.output)
    return answer


class Comparison:
    """Differences between two sets of results and their significance, as from `dwcp compare --json`."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.data = dict(data)
        """As docs/gate.md describes it."""

    @functools.cached_property
    def frame(self) -> pandas.DataFrame:
        """One row for each metric of each scenario: subject, metric, finding, median_a, median_b, relative, p, ..."""
        rows = [{"subject": g["subject"], **g["swept"], **m} for g in self.data["groups"] for m in g["metrics"]]
        return _frames.frame_of(rows, ["subject", "metric", "finding", "median_a", "median_b", "relative"])

    def found(self, finding: str) -> list[tuple[str, str]]:
        """Scenario and metric of all that are "worse", "better" or "changed"."""
        return [(g["subject"], m["metric"]) for g in self.data["groups"] for m in g["metrics"] if m["finding"] == finding]

    def __repr__(self) -> str:
        return f"<dwcp.Comparison: {len(self.found('worse'))} worse, {len(self.found('better'))} better>"

    def _repr_html_(self) -> str:
        rows = [
            (escape(g["subject"]), escape(m["metric"]), escape(m["finding"]), f"{m['median_a']:.6g}", f"{m['median_b']:.6g}")
            for g in self.data["groups"]
            for m in g["metrics"]
            if m["finding"] in ("worse", "better", "changed")
        ]
        return f"<p>{escape(repr(self)[1:-1])}</p>" + _html.table(("scenario", "metric", "finding", "A", "B"), rows)


def compare(
    a: ResultsLike,
    b: ResultsLike,
    *,
    metrics: Sequence[str] = (),
    relevant: float | None = None,
    level: float | None = None,
    program: str | os.PathLike[str] | None = None,
) -> Comparison:
    """Compares results with others, metric by metric; also accepts result directories.

    :param metrics: only these; `*` stands for any text.
    :param relevant: ignore relative changes below this (default: 1 %).
    :param level: the false discovery rate (default: 5 %).

    Raises RunFailed where they have nothing in common.
    """
    with _folder_of(a) as first, _folder_of(b) as second:
        command: list[str | os.PathLike[str]] = [find_program(program), "compare", first, second, "--json"]
        for metric in metrics:
            command += ["--metric", metric]
        for name, value in (("--relevant", relevant), ("--level", level)):
            if value is not None:
                command += [name, str(value)]
        return Comparison(_ask(command, (_PASSED,)))


class Gate:
    """Results checked against a baseline, as from `dwcp gate --json`."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.data = dict(data)
        """As docs/gate.md describes it."""

    @property
    def verdict(self) -> str:
        """"passed", "regressed", or "incomplete" where a scenario is missing on either side."""
        return str(self.data["verdict"])

    @property
    def passed(self) -> bool:
        """Whether every gated figure is within its limit."""
        return self.verdict == "passed"

    @functools.cached_property
    def frame(self) -> pandas.DataFrame:
        """One row for each figure of each scenario: scenario, metric, outcome, baseline, value, limit, ..."""
        rows = [{"scenario": s["scenario"], **f} for s in self.data["scenarios"] for f in s.get("figures", [])]
        return _frames.frame_of(rows, ["scenario", "metric", "outcome", "baseline", "value"])

    def __repr__(self) -> str:
        return f"<dwcp.Gate: {self.verdict}, {self.data['regressions']} regressions>"


def gate(
    results: ResultsLike,
    baseline: str | os.PathLike[str],
    *,
    partial: bool = False,
    program: str | os.PathLike[str] | None = None,
    update: str | None = None,
) -> Gate:
    """Checks results against a baseline: a file, or a directory of them.

    :param partial: ignore baseline entries that have no result.
    :param update: the reason for accepting these figures: they are first recorded in the baseline, which is
        created if missing, as `dwcp gate --update --why` does.
    """
    with _folder_of(results) as folder:
        if update is not None:
            record: list[str | os.PathLike[str]] = [
                find_program(program), "gate", "--baseline", os.fspath(baseline), folder, "--update", "--why", update,
            ]  # fmt: skip
            done = _process.run(record)
            if done.status != _PASSED:
                raise RunFailed(_process.quoted(record), done.status, done.said)
        command: list[str | os.PathLike[str]] = [
            find_program(program), "gate", "--baseline", os.fspath(baseline), folder, "--json",
        ]  # fmt: skip
        if partial:
            command.append("--partial")
        return Gate(_ask(command, (_PASSED, _INCOMPLETE, _REGRESSED)))
