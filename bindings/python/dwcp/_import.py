"""Scenarios from inventories, topologies and live clusters."""

from __future__ import annotations

import json
import os
import tempfile
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from . import _check, _process
from ._program import find_program
from ._scenario import Scenario
from .errors import Problem, RunFailed, ScenarioError

if TYPE_CHECKING:
    import pandas

_USAGE, _INVALID_SCENARIO = 2, 104


class Imported(NamedTuple):
    """The result of :func:`import_scenario`."""

    scenario: Scenario
    """Ready to be changed or simulated."""
    notes: tuple[str, ...]
    """What was assumed or skipped."""
    yaml: str
    """The scenario as an editable file."""


def _argument(source: str | os.PathLike[str] | pandas.DataFrame, file: Path) -> str:
    if isinstance(source, (str, os.PathLike)):
        # After "--" the paths would belong to the parent command.
        return ("./" if os.fspath(source).startswith("-") else "") + os.fspath(source)
    # An index that only numbers the rows is no column. As JSON, numbers cannot be mistaken for grouped digits.
    is_numbering = source.index.names == [None] and source.index.dtype.kind in "iu"
    table = (source if is_numbering else source.reset_index()).rename(columns=str)
    table.to_json(file, orient="records", double_precision=15, default_handler=str)
    return os.fspath(file)


def import_arguments(paths: Iterable[str | os.PathLike[str] | pandas.DataFrame], columns: Mapping[str, str] | None,
                     options: Mapping[str, object], directory: str) -> list[str]:
    """Frames become files in `directory`."""
    words = [f"--column={field}={header}" for field, header in (columns or {}).items()]
    for name, value in options.items():
        flag = "--" + name.replace("_", "-")
        if value is True:
            words.append(flag)
        elif value is not None and value is not False:
            words += [flag, os.fspath(value) if isinstance(value, os.PathLike) else str(_check.written(value))]
    return words + [_argument(path, Path(directory, f"frame-{number}")) for number, path in enumerate(paths, 1)]


def run_import(command: list[str], directory: str, also_answers: int = 0) -> dict[str, Any]:
    """Returns the command's JSON, in which the files of `directory` have their bare names."""
    done = _process.run(command, keep_output=True)
    if done.status in (_USAGE, _INVALID_SCENARIO):
        said = done.said.removeprefix("dwcp: ").replace(directory + os.sep, "")
        raise ScenarioError((Problem("", None, None, said),))
    if done.status not in (0, also_answers):
        raise RunFailed(_process.quoted(command), done.status, done.said)
    return dict(json.loads(done.output.replace(directory + os.sep, "")))


def import_scenario(
    *paths: str | os.PathLike[str] | pandas.DataFrame,
    columns: Mapping[str, str] | None = None,
    program: str | os.PathLike[str] | None = None,
    **options: object,
) -> Imported:
    """Runs `dwcp scenario import` on files and data frames: inventories, latency matrices, GraphML or libvirt XML.

    `columns` maps fields to headers: ``{"memory": "RAM:GiB"}``. `options` are those of the command, with underscores:
    ``evacuate="r1"``, ``port_rate="25Gbps"``, ``cluster=True``, ``out="fleet.yaml"``.
    Raises ScenarioError for rejected input.
    """
    command = [os.fspath(find_program(program)), "scenario", "import", "--json"]
    with tempfile.TemporaryDirectory(prefix="dwcp-frames-") as directory:
        result = run_import(command + import_arguments(paths, columns, options, directory), directory)
    with tempfile.TemporaryDirectory(prefix="dwcp-import-") as directory:
        file = Path(directory) / "scenario.yaml"
        file.write_text(result["yaml"], encoding="utf-8")
        return Imported(Scenario.from_file(file, program=program), tuple(result["notes"]), result["yaml"])
