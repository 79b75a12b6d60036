"""What the program says of scenarios that are not valid, as exceptions; and scenarios as the program resolves them."""

from __future__ import annotations

import datetime
import json
import os
import re
import warnings
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from . import _process
from .errors import Aborted, Problem, RunFailed, ScenarioError

INVALID_SCENARIO = 104
ABORTED = 105

_IN_FILE = re.compile(r"^(?P<file>.+?):(?P<line>\d+):(?P<column>\d+): (?P<message>.*)$", re.DOTALL)
_IN_OVERRIDE = re.compile(r"^(?P<file>--set [^=\s]+=.*?): (?P<message>\S.*)$", re.DOTALL)
_PREFIX = re.compile(r"^dwcp: (?:bad scenario|not found): ?")


def problems_in(said: str, shown_as: Mapping[str, str] | None = None) -> tuple[Problem, ...]:
    """The problems that the program printed, one a line. `shown_as`: other names for files."""
    names = shown_as or {}
    problems = []
    for line in _PREFIX.sub("", said.strip()).splitlines():
        text = line.strip()
        if not text:
            continue
        if match := _IN_FILE.match(text):
            file = names.get(match["file"], match["file"])
            problems.append(Problem(file, int(match["line"]), int(match["column"]), match["message"]))
        elif match := _IN_OVERRIDE.match(text):
            problems.append(Problem(match["file"], None, None, match["message"]))
        else:
            problems.append(Problem("", None, None, text))
    return tuple(problems)


def pass_on_warnings(done: _process.Completed, source: Source) -> None:
    """Issues the program's warnings about a scenario as UserWarning."""
    for text in re.findall(r"^dwcp: warning: (.*)$", done.said, re.MULTILINE):
        warnings.warn(text.replace(os.fspath(source.file), source.name), stacklevel=4)


def raise_for(command: _process.Command, done: _process.Completed, source: Source) -> None:
    """For a program that ended without a result."""
    missing = done.status == 2 and done.said.startswith("dwcp: not found: file")
    if done.status == INVALID_SCENARIO or missing:
        problems = problems_in(done.said, {os.fspath(source.file): source.name})
        if problems:
            raise ScenarioError(problems, source.text)
    if done.status == ABORTED:
        raise Aborted(f"'{_process.quoted(command)}' was interrupted" + (f": {done.said}" if done.said else ""))
    raise RunFailed(_process.quoted(command), done.status, done.said)


class Source:
    """A scenario file that the program can read; `text` is that of a file made here, `name` how messages call it."""

    def __init__(self, file: Path, name: str, text: str | None = None) -> None:
        self.file = file
        self.name = name
        self.text = text


def overrides_of(values: Mapping[str, object] | None) -> tuple[str, ...]:
    """As `--set` takes them. True and False are `true` and `false`, lists and mappings are written out."""
    return () if values is None else tuple(f"{key}={text_of(value)}" for key, value in values.items())


def text_of(value: object) -> str:
    """A value as a scenario file would have it."""
    return value if isinstance(value, str) else json.dumps(written(value), ensure_ascii=False)


def written(value: object) -> Any:
    """A value of a scenario as JSON has it: NumPy's and pandas' as Python's, whole numbers without a point, and durations
    with their unit. Raises TypeError for what no scenario can hold."""
    if isinstance(value, Mapping):
        return {str(key): written(item) for key, item in value.items()}
    if isinstance(value, (list, tuple, range)):
        return [written(item) for item in value]
    if isinstance(value, datetime.timedelta):
        return f"{value // datetime.timedelta(microseconds=1)}us"
    if isinstance(value, float) and value.is_integer():
        return int(value)
    if value is None or isinstance(value, (str, bool, int, float)):
        return value
    given = plain(value)
    if given is value:
        raise TypeError(f"{value!r} is not a scenario value; expected a number, string, list or mapping")
    return written(given)


def plain(value: object) -> Any:
    """NumPy's numbers and arrays, and pandas' series, as Python's; everything else as it is."""
    listed = getattr(value, "tolist", None)
    return listed() if callable(listed) else value


def arguments_of(overrides: Sequence[str]) -> list[str]:
    """The overrides as arguments."""
    return [word for override in overrides for word in ("--set", override)]


def check(program: Path, source: Source, overrides: Sequence[str] = ()) -> None:
    """Raises ScenarioError with all that is wrong."""
    command: _process.Command = [program, "scenario", "check", source.file, *arguments_of(overrides)]
    done = _process.run(command)
    if done.status != 0:
        raise_for(command, done, source)
    pass_on_warnings(done, source)


def resolve(program: Path, source: Source, overrides: Sequence[str] = ()) -> dict[str, Any]:
    """The scenario as it runs: files that it includes, and overrides, merged. Raises ScenarioError."""
    command: _process.Command = [program, "scenario", "show", "--json", "--anchors", source.file]
    command = [*command, *arguments_of(overrides)]
    done = _process.run(command, keep_output=True)
    if done.status != 0:
        raise_for(command, done, source)
    document: dict[str, Any] = json.loads(done.output)
    for item, key in _files_in(document):  # relative to a file that will be another one
        item[key] = os.fspath((source.file.parent / item[key]).resolve())
    return document


def _files_in(document: dict[str, Any]) -> Iterator[tuple[dict[str, Any], str]]:
    # Every place of a scenario that names a file.
    for vm in document.get("vms", {}).values():
        if "image" in vm:
            yield vm, "image"
        if isinstance(vm.get("dirty"), dict) and "trace" in vm["dirty"]:
            yield vm["dirty"], "trace"
    for link in document.get("topology", {}).get("links", []):
        if "trace" in link:
            yield link, "trace"
