"""Results that are on disk."""

from __future__ import annotations

import os
import re
from pathlib import Path

from ._result import Result
from ._results import Results
from .errors import Error


def load(path: str | os.PathLike[str]) -> Result | Results:
    """One run's directory, or its result.json, as a Result; a directory above such directories as Results, by their paths.

    Where several builds of the program made them, `build` is one of their parameters: a column of the frame, and a line of its own
    in a plot. Symbolic links below the directory (`latest`) are not followed, and hidden directories are skipped. Needs neither
    the program nor other packages. Raises Error when there is no result.
    """
    top = Path(path)
    if top.is_file():
        return Result(top.parent)
    if (top / "result.json").is_file():
        return Result(top)
    if not top.is_dir():
        raise Error(f"{top} does not exist; dwcp.load expects a directory that dwcp run wrote, or one above it")
    folders = []
    for folder, below, files in os.walk(top):
        below[:] = sorted(name for name in below if not name.startswith("."))
        if "result.json" in files:
            folders.append(folder)
    if not folders:
        raise Error(f"{top} holds no result.json, nor does any directory below it")
    return Results(_told_apart([Result(folder) for folder in sorted(folders, key=_natural)]))


def _told_apart(results: list[Result]) -> list[Result]:
    # Runs of several builds are no repeats of one another: what ran them is then a parameter like any other.
    if len({result.build for result in results}) > 1:
        for result in results:
            result.parameters = {"build": result.build, **result.parameters}
    return results


def _natural(folder: str) -> list[tuple[int, str]]:
    # Seed 2 before seed 10.
    return [(int(part), "") if part.isdigit() else (-1, part) for part in re.split(r"(\d+)", folder)]
