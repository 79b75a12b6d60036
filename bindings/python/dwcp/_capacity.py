"""dwcp.capacity: whether every host of a fleet can be drained, and how long that takes."""

from __future__ import annotations

import contextlib
import json
import os
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from . import _check, _frames, _html
from ._duration import Seconds, in_seconds
from ._folders import Stage
from ._import import import_arguments, run_import
from ._job import Job, build_of
from ._printable import escape, printable
from ._program import find_program
from ._scenario import Scenario, as_source
from ._store import Store

if TYPE_CHECKING:
    import pandas
    from distributed import Client

_NOT_ENOUGH = 99


class Capacity:
    """The result of :func:`capacity`."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.data = dict(data)
        """As `dwcp capacity --json` prints it."""
        self.passed: bool = data["passed"]
        """Whether every host can be drained, within the deadline if there is one."""
        self.answer: str = data["answer"]
        """In one sentence."""
        self.patch_round_s: float | None = data["patch_round_s"]
        """With one host of each cluster at a time; None if a cluster cannot be patched."""
        self.assumptions: tuple[str, ...] = tuple(data["assumptions"])
        """What the input does not say."""

    @property
    def hosts(self) -> pandas.DataFrame:
        """One row per host: name, cluster, can_drain, time_s, time_least_s, time_most_s, limit, problem, ..."""
        return _frames.frame_of(self.data["hosts"], ["name", "cluster", "can_drain", "time_s"])

    @property
    def clusters(self) -> pandas.DataFrame:
        """One row per cluster: name, can_lose_host, can_lose_rack, missing, hosts_to_add, patch_round_s, ..."""
        return _frames.frame_of(self.data["clusters"], ["name", "can_lose_host", "can_lose_rack"])

    @property
    def racks(self) -> pandas.DataFrame:
        """One row per rack of a cluster that has several: name, cluster, can_drain, problem, ..."""
        return _frames.frame_of(self.data["racks"], ["name", "cluster", "can_drain"])

    def __repr__(self) -> str:
        return printable(f"<dwcp.Capacity {self.answer}>")

    def _repr_html_(self) -> str:
        words = {True: "yes", False: "no", None: ""}
        rows = [(escape(one["name"]), words[one["can_lose_host"]], words[one["can_lose_rack"]], escape(one["missing"]))
                for one in self.data["clusters"][:_html.ROWS_MAX]]
        head = f"<p><b>{escape(self.answer)}</b> {escape(self.data['caveat'])}</p>"
        table = _html.table(("cluster", "can lose any host", "any rack", "missing"), rows)
        return head + table + _html.left_out(len(self.data["clusters"]))


def capacity(
    *sources: str | os.PathLike[str] | pandas.DataFrame | Scenario, deadline: Seconds | None = None,
    maintenance: Seconds | None = None, confirm: int | None = None, report: str | os.PathLike[str] | None = None,
    set: Mapping[str, object] | None = None, columns: Mapping[str, str] | None = None, client: Client | None = None,
    program: str | os.PathLike[str] | None = None, **options: object,
) -> Capacity:
    """Runs `dwcp capacity` on what :func:`import_scenario` reads, or on one scenario.

    :param deadline: for the drain of each host, such as "30min".
    :param maintenance: how long a drained host is away in a patch round.
    :param confirm: how many of the slowest hosts are simulated.
    :param report: a file for the HTML report.
    :param client: a `distributed.Client`, whose workers run those simulations.
    :param options: those of the command, with underscores: ``racks=True``, ``cluster=True``, ``port_rate="25Gbps"``.

    Raises ScenarioError for rejected input.
    """
    found = find_program(program)
    for name, time in ("deadline", deadline), ("maintenance", maintenance):
        options[name] = None if time is None else f"{in_seconds(time, name):f}s"
    options.update(confirm=confirm, report=report, no_report=report is None)
    command = [os.fspath(found), "capacity", "--json", *_check.arguments_of(_check.overrides_of(set))]
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="dwcp-frames-"))
        paths = [_file_of(stack, one, Path(directory)) if isinstance(one, Scenario) else one for one in sources]
        command += import_arguments(paths, columns, options, directory)
        if client is None:
            data = run_import(command, directory, _NOT_ENOUGH)
        else:
            data = _on_dask(command, directory, found, client)
    return Capacity(data)


def _file_of(stack: contextlib.ExitStack, scenario: Scenario, directory: Path) -> Path:
    """The command knows a scenario by its suffix."""
    file = Path(stack.enter_context(as_source(scenario)).file)
    if file.suffix in (".yaml", ".yml"):
        return file
    (directory / "scenario.yaml").write_bytes(file.read_bytes())
    return directory / "scenario.yaml"


def _on_dask(command: list[str], directory: str, program: Path, client: Any) -> dict[str, Any]:
    # The program names the drains that it wants simulated, until it has all.
    from ._dask import run_on_dask

    known: dict[str, str] = {}
    with Stage(None) as stage:
        store = Store(stage)
        file = store.part() / "results.json"
        while True:
            file.write_text(json.dumps(known), encoding="utf-8")
            answer = run_import([*command, "--results", os.fspath(file)], directory, _NOT_ENOUGH)
            if "needs" not in answer:
                return answer
            hosts = {text: host for host, text in answer["needs"].items()}
            batch = [Job("capacity/drain", text, json.loads(text).get("seed", 1), (), build_of(program), report=False)
                     for text in hosts]
            for job, folder in run_on_dask(batch, store, client):
                known[hosts[job.text]] = os.fspath(folder / "result.json")
