"""Runs a command so that an interruption or a deadline ends all of it.

Commands stay in this process group: sudo can ask on the terminal, and a signal to the group reaches everything.
"""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import IO

CLEAN_UP_S = 120  # for a lab to remove its hosts
SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


class Interrupted(BaseException):
    """A signal asks the run to end."""


def raise_on_signals() -> None:
    def interrupt(*_: object) -> None:
        for other in SIGNALS:
            signal.signal(other, signal.SIG_IGN)
        raise Interrupted

    for number in SIGNALS:
        if signal.getsignal(number) != signal.SIG_IGN:  # as under nohup
            signal.signal(number, interrupt)


def parents_in_group() -> dict[int, int]:
    """Return the parent of each running process in this process group."""
    parents = {}
    for path in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError, IndexError):  # it has just ended
            state, parent, group = (path / "stat").read_text(errors="replace").rsplit(")", 1)[1].split()[:3]
            if state != "Z" and int(group) == os.getpgrp():
                parents[int(path.name)] = int(parent)
    return parents


def end_with_descendants(pid: int) -> None:
    """Processes in groups of their own, such as compilers and lab hosts, are ended by whoever started them."""
    parents, family = parents_in_group(), [pid]
    for member in family:
        family += [child for child, parent in parents.items() if parent == member]
    for number in (signal.SIGTERM, signal.SIGKILL):
        for member in family:
            with contextlib.suppress(ProcessLookupError, PermissionError):  # ended, or under sudo
                os.kill(member, number)
        deadline = time.monotonic() + CLEAN_UP_S
        while (family := list(parents_in_group().keys() & family)) and time.monotonic() < deadline:
            time.sleep(0.1)


def execute(command: Sequence[str], directory: Path, environment: Mapping[str, str], log: IO[bytes] | None = None,
            seconds: float | None = None) -> int | None:
    """Return the exit status, or None if `seconds` passed first. Without a log, only standard error is shown."""
    process = subprocess.Popen(command, cwd=directory, env=environment, stdin=subprocess.DEVNULL,
                               stdout=log or subprocess.DEVNULL, stderr=log)
    try:
        return process.wait(seconds)
    except subprocess.TimeoutExpired:
        return None
    finally:
        if process.poll() is None:
            end_with_descendants(process.pid)
            process.wait()
