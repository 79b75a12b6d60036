"""Tests the stress lab itself: with one fix reverted, it must find the fault that the fix removed.

An entry of reverts.json names the actions that provoke the fault, a pattern for the judge's finding, and edits of the
form [file, text, replacement]. In a replacement, ORIGINAL stands for the text, and REVERTED is true while that entry is
tested. All entries are compiled into one copy of the program.
"""
import json
import re
import shlex
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

from hosts import Failed, cache

from . import trial

SECONDS = 240  # a seed ends at its first finding


class Revert(NamedTuple):
    name: str
    actions: list[str]
    finding: str
    edits: list[list[str]]
    guests: int = 12
    far: str = ""
    busy: bool = False


REVERTS = [Revert(**entry) for entry in json.loads(Path(__file__).with_suffix(".json").read_text())]


def edited_sources() -> dict[str, str]:
    sources: dict[str, str] = {}
    for revert in REVERTS:
        switch = f'(std::getenv("REVERT_{revert.name}") != nullptr)'
        for file, text, replacement in revert.edits:
            source = sources.get(file) or (cache.repository / file).read_text()
            if source.count(text) != 1:
                raise Failed(f"{file} has '{text}' {source.count(text)} times; update {revert.name} in reverts.json")
            sources[file] = source.replace(text, replacement.replace("REVERTED", switch).replace("ORIGINAL", text))
    return sources


def tree() -> Path:
    return cache.folder() / "reverted"


def build(tree: Path) -> Path:
    """Unchanged files keep their times, so a second build is incremental."""
    edited = edited_sources()
    for name in subprocess.check_output(["git", "ls-files"], cwd=cache.repository, text=True).splitlines():
        source, copy = cache.repository / name, tree / name
        content = edited[name].encode() if name in edited else source.read_bytes()
        if not copy.exists() or copy.read_bytes() != content:
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_bytes(content)
            shutil.copymode(source, copy)
    subprocess.run([tree / "dwcp", "build"], check=True)
    return tree / "build/release/cli/dwcp"


def is_found(revert: Revert, program: Path, seed: int, logs: Path) -> bool:
    wrapper = program.with_name(f"dwcp-{revert.name}")
    wrapper.write_text(f'#!/bin/sh\nREVERT_{revert.name}=1 exec {shlex.quote(str(program))} "$@"\n')
    wrapper.chmod(0o755)
    outcome = trial.run(seed, trial.Settings(wrapper, revert.guests, revert.actions, migrations=0, seconds=SECONDS,
                                             rest=0.3, logs=logs / revert.name, keeps_all_logs=True, far=revert.far,
                                             busy=revert.busy))
    found = bool(re.search(revert.finding, outcome.failure))
    print(f"{'found ' if found else 'MISSED'}  {revert.name}, after {outcome.counts['migrations']} migrations: "
          f"{outcome.failure or 'the seed passed'}\nlogs: {outcome.logs}", flush=True)
    return found


def run(names: list[str], seed: int, logs: Path) -> int:
    """Returns the exit status. Without names, it tests all."""
    program = build(tree())
    found = [is_found(revert, program, seed, logs) for revert in REVERTS if not names or revert.name in names]
    print(f"{found.count(True)} passed, {found.count(False)} failed")
    return 0 if all(found) else 1
