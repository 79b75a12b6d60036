"""The result of one run, simulated or live."""

from __future__ import annotations

import functools
import json
import os
import shutil
import tempfile
import weakref
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from . import _frames, _html
from ._pack import pack, unpack
from ._printable import escape, printable
from .errors import Aborted, Error, InvariantViolated, ThresholdFailed

if TYPE_CHECKING:
    import pandas
    from matplotlib.axes import Axes
    from matplotlib.figure import Figure

SCHEMA = 1


class Scratch:
    """A temporary folder that is removed when nothing refers to this any more."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._remove = weakref.finalize(self, shutil.rmtree, folder, ignore_errors=True)
        _of_this_process[folder] = self


# By folder, as long as anything refers to them.
_of_this_process: weakref.WeakValueDictionary[Path, Scratch] = weakref.WeakValueDictionary()


class Result:
    """One run's result: what result.json holds, and the other files of its directory. Migrations and plans of a live cluster have
    such results, too.

    Frames need pandas, plots matplotlib; everything else needs neither.
    """

    def __init__(
        self, folder: str | os.PathLike[str], *, parameters: Mapping[str, Any] | None = None,
        scratch: Scratch | None = None,
    ) -> None:
        self.folder = Path(folder)
        """Where its files are. A temporary directory, which lives as long as the result, when no `out` was given."""
        self.data: dict[str, Any] = _read(self.folder / "result.json")
        """The contents of result.json."""
        self.parameters: dict[str, Any] = dict(parameters) if parameters is not None else self._own_parameters()
        """This run's sweep parameters, by key."""
        self._scratch = scratch

    def __getstate__(self) -> dict[str, Any]:
        # A temporary folder goes with the process that made it: its files travel along.
        return {
            "folder": self.folder, "data": self.data, "parameters": self.parameters,
            "scratch": None if self._scratch is None else self._scratch.folder,
            "files": {} if self._scratch is None else pack(self.folder),
        }  # fmt: skip

    def __setstate__(self, state: dict[str, Any]) -> None:
        self.folder, self.data, self.parameters = state["folder"], state["data"], state["parameters"]
        self._scratch = None if state.get("scratch") is None else _of_this_process.get(state["scratch"])
        if self._scratch is None and state.get("files"):
            self._scratch = Scratch(Path(tempfile.mkdtemp(prefix="dwcp-")))
            self.folder = self._scratch.folder
            unpack(state["files"], self.folder)

    def _own_parameters(self) -> dict[str, Any]:
        job = self.folder / "job.json"
        if job.is_file():
            return dict(json.loads(job.read_text(encoding="utf-8")).get("parameters", {}))
        return dict(self.data.get("swept", {}))

    @property
    def scenario(self) -> str:
        """The scenario's name."""
        return str(self.data["scenario"])

    @property
    def seed(self) -> int:
        """The seed that it ran with; 0 where nothing was simulated."""
        return int(self.data["seed"])

    @property
    def simulated(self) -> bool:
        """False for results from a live cluster."""
        return bool(self.data.get("world") != "cluster")

    @property
    def name(self) -> str:
        """The scenario's name, with the seed if there is one."""
        return f"{self.scenario}, seed {self.seed}" if self.simulated else self.scenario

    @property
    def verdict(self) -> str:
        """"passed", "failed" or "aborted"."""
        return str(self.data["verdict"])

    @property
    def build(self) -> str:
        """The program's commit; for a build with uncommitted changes, also the program's identity if known."""
        job = self.folder / "job.json"
        if job.is_file():
            return str(json.loads(job.read_text(encoding="utf-8")).get("build", self.data["commit"]))
        return str(self.data["commit"])

    @property
    def passed(self) -> bool:
        """Whether every threshold held, every request was met and no invariant was violated."""
        return self.verdict == "passed"

    @property
    def reproduce(self) -> str:
        """The command that runs this again."""
        return str(self.data.get("reproduce", ""))

    @property
    def answer(self) -> dict[str, Any] | None:
        """What the run was made for: what, time_s, text, problem and limited_by. None if nothing was to migrate."""
        return dict(self.data["answer"]) if "answer" in self.data else None

    @property
    def assumptions(self) -> tuple[str, ...]:
        """What the scenario assumes because its sources do not say."""
        return tuple(self.data.get("assumptions", ()))

    def metric(self, name: str) -> float:
        """A metric by its name, or one figure of a distribution: "NAME.p90". Raises KeyError when it is not there."""
        metrics = self.data["metrics"]
        if name in metrics and not isinstance(metrics[name], Mapping):
            return float(metrics[name])
        whole, _, figure = name.rpartition(".")
        if isinstance(metrics.get(whole), Mapping) and figure in metrics[whole]:
            return float(metrics[whole][figure])
        raise KeyError(f"{name}: this run has no such metric; it has: {', '.join(metrics)}")

    def check(self) -> Result:
        """Returns self if it passed. Raises ThresholdFailed, InvariantViolated or Aborted, each with the result."""
        if self.data["violations"]:
            raise InvariantViolated(self)
        if self.verdict == "aborted":
            raise Aborted(printable(f"{self.name} was aborted: {self.data.get('reason', '')}"), self)
        if not self.passed:
            raise ThresholdFailed(self)
        return self

    @functools.cached_property
    def migrations(self) -> pandas.DataFrame:
        """One row per migration: vm, from, to, outcome, times in seconds, bytes, classes.zstd.bytes_in and such."""
        return _frames.migrations(self.data)

    @functools.cached_property
    def metrics(self) -> pandas.DataFrame:
        """One row per metric, indexed by name: value, or p50, p90, p99 and max of a distribution."""
        return _frames.metrics(self.data)

    @functools.cached_property
    def limits(self) -> pandas.DataFrame:
        """One row per phase and what limited it: phase, limit, where, and time_s summed over the migrations."""
        return _frames.frame_of(self.data.get("limits", []), ["phase", "limit", "where", "time_s"])

    @functools.cached_property
    def alternatives(self) -> pandas.DataFrame:
        """One row per variant of the scenario's `range`, and per QEMU method: kind, name, time_s, downtime_s, ..."""
        return _frames.frame_of(self.data.get("alternatives", []), ["kind", "name", "time_s", "downtime_s", "problem"])

    @functools.cached_property
    def thresholds(self) -> pandas.DataFrame:
        """One row per threshold: expr, value, ok."""
        return _frames.thresholds(self.data)

    @functools.cached_property
    def unmet(self) -> pandas.DataFrame:
        """One row per unmet request: what, vm, time_s, detail, expected."""
        return _frames.unmet(self.data)

    @functools.cached_property
    def violations(self) -> pandas.DataFrame:
        """One row per invariant violation: checker, time_s, detail."""
        return _frames.violations(self.data)

    @functools.cached_property
    def event_list(self) -> list[dict[str, Any]]:
        """Everything that happened, in order, as dictionaries; `time_s` is in seconds of virtual time. Needs no pandas."""
        return _frames.event_list(self.folder)

    @functools.cached_property
    def events(self) -> pandas.DataFrame:
        """One row per event: time_s, time_ns, source, event, and a column for each key that any event has."""
        return _frames.events(self.folder)

    @functools.cached_property
    def timeline(self) -> pandas.DataFrame:
        """One row per sample: t_s, metric, unit, value, and a column for each label, such as link and direction.

        Raises Error where the program that ran this wrote no timeline.
        """
        return _frames.timeline(self.folder, self.data)

    def plot(self, *, vm: str | None = None, axes: Axes | None = None) -> Figure:
        """The rate over time, rounds and the downtime as bands, and faults as marks.

        With a timeline of links: throughput per link and direction; without: the goodput that migrations reported. `vm`:
        whose rounds are shown, where several moved; the first one's by default. Needs matplotlib.
        """
        from ._plot import plot_events

        series = _frames.timeline_series(self.folder, self.data) if (self.folder / "timeline.json").is_file() else None
        clock = "virtual time (s)" if self.simulated else "time (s)"
        return plot_events(self.event_list, series, vm, axes, f"{self.name}: {self.verdict}", clock)

    def __repr__(self) -> str:
        return f"<dwcp.Result {printable(self.name)}: {self.verdict}>"

    def _repr_html_(self) -> str:
        return _result_html(self)


def _read(file: Path) -> dict[str, Any]:
    try:
        data = json.loads(file.read_text(encoding="utf-8"))
    except FileNotFoundError:
        raise Error(f"{file} does not exist; dwcp.load expects a directory that dwcp run wrote, or one above it") from None
    except (json.JSONDecodeError, UnicodeDecodeError) as error:
        raise Error(f"{file}: {error}; expected a result.json from dwcp run") from None
    if not isinstance(data, dict) or data.get("schema") != SCHEMA:
        schema = data.get("schema") if isinstance(data, dict) else None
        raise Error(f"{file} has schema {schema!r}; this dwcp package reads schema {SCHEMA}")
    return data


def _result_html(one: Result) -> str:
    """One run."""
    data = one.data
    parts = [f"<p>{_html.verdict(one.verdict)} &nbsp; {escape(one.scenario)}"]
    if one.simulated:
        parts.append(f" · seed {one.seed}")
    if data.get("reason"):
        parts.append(f" · {escape(str(data['reason']))}")
    if data.get("about"):
        parts.append(f"<br><small>{escape(str(data['about']))}</small>")
    parts.append("</p>")
    if "answer" in data:
        parts.append(f"<p><b>{escape(data['answer']['text'])}</b></p>")
        if limits := data["answer"].get("limited_by"):
            parts.append(f"<p>Limited by {escape(limits)}.</p>")
    if one.assumptions:
        items = "".join(f"<li>{escape(assumption)}</li>" for assumption in one.assumptions)
        parts.append(f"<details><summary>Assumptions</summary><ul>{items}</ul></details>")
    for unmet in [u for u in data.get("unmet", []) if not u["expected"]][:_html.ROWS_MAX]:
        parts.append(f"<p>{_html.verdict('failed')} {escape(unmet['detail'])}</p>")
    rows = [
        (
            escape(f"{m['vm']}: {m['from']} → {m['to']}"), escape(str(m["outcome"])), _html.seconds(m["total_time_s"]),
            _html.seconds(m["downtime_s"]), str(m["rounds"]), _html.rate(m["goodput_bps"]), _html.size(m["bytes_wire"]),
        )
        for m in data["migrations"][:_html.ROWS_MAX]
    ]
    if rows:
        head = ("migration", "outcome", "total time", "downtime", "rounds", "goodput", "on the wire")
        parts.append(_html.table(head, rows))
        parts.append(_html.left_out(len(data["migrations"])))
    judged = [
        (_html.verdict("passed" if t["ok"] else "failed"), escape(t["expr"]),
         "no such metric" if t["value"] is None else f"{t['value']:.6g}")
        for t in data["thresholds"]
    ]
    if judged:
        parts.append(_html.table(("", "threshold", "value"), judged))
    for violation in data["violations"][:_html.ROWS_MAX]:
        parts.append(
            f"<p>{_html.verdict('failed')} {escape(violation['checker'])} at {_html.seconds(violation['time_s'])}: "
            f"{escape(violation['detail'])}</p>"
        )
    parts.append(f"<p><small><code>{escape(one.reproduce)}</code></small></p>")
    return "".join(parts)
